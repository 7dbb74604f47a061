-- Each database has its own privileges on system relations and schemas, and a copy has those of its template.
CREATE ROLE sys_ann;
CREATE ROLE sys_bob;
CREATE DATABASE hardened;
CREATE DATABASE untouched;
\set acls 'SELECT relname AS name, relacl::text AS acl FROM pg_class WHERE relname IN (''pg_authid'', ''pg_proc'', ''pg_roles'') UNION ALL SELECT nspname, nspacl::text FROM pg_namespace WHERE nspname IN (''pg_catalog'', ''information_schema'') ORDER BY 1'
\set uses 'SELECT datname, classid::regclass, deptype, count(*) FROM pg_shdepend JOIN pg_database d ON d.oid = dbid JOIN pg_roles r ON r.oid = refobjid WHERE rolname ~ ''^sys_'' GROUP BY 1, 2, 3 ORDER BY 1, 2'
\c hardened
REVOKE SELECT ON pg_proc, pg_roles FROM PUBLIC;
GRANT SELECT ON pg_authid, pg_roles TO sys_ann WITH GRANT OPTION;
REVOKE USAGE ON SCHEMA information_schema FROM PUBLIC;
GRANT USAGE ON SCHEMA information_schema TO sys_ann;
BEGIN;
GRANT CREATE ON SCHEMA pg_catalog TO sys_bob;
SELECT nspacl FROM pg_namespace WHERE nspname = 'pg_catalog';
ROLLBACK;
SET ROLE sys_ann;
GRANT SELECT ON pg_roles TO sys_bob;
SELECT count(*) > 0 FROM pg_authid;
SELECT count(*) FROM pg_proc;
SELECT count(*) FROM information_schema.sequences;
SET ROLE sys_bob;
SELECT count(*) > 0 FROM pg_roles;
SELECT count(*) FROM pg_authid;
SELECT count(*) FROM information_schema.sequences;
RESET ROLE;
:acls;
SELECT (c).relacl, n::text ~ 'sys_ann' AS in_row FROM pg_class c, pg_namespace n WHERE relname = 'pg_authid' AND nspname = 'information_schema';
COPY (SELECT nspacl FROM pg_namespace WHERE nspname = 'information_schema') TO STDOUT;
SELECT grantee, privilege_type FROM information_schema.table_privileges WHERE table_name = 'pg_roles' AND grantee <> 'postgres' ORDER BY 1;
CREATE VIEW shown AS SELECT relacl FROM pg_class WHERE relname = 'pg_authid' GROUP BY relacl;
SELECT pg_get_viewdef('shown');
TABLE shown;
\c untouched
:acls;
SELECT has_table_privilege('sys_ann', 'pg_authid', 'SELECT'), has_schema_privilege('sys_bob', 'information_schema', 'USAGE');
REVOKE SELECT ON ALL TABLES IN SCHEMA pg_catalog, information_schema FROM PUBLIC;
SELECT has_table_privilege('sys_ann', 'pg_class', 'SELECT'), has_table_privilege('sys_ann', 'information_schema.tables', 'SELECT');
GRANT SELECT ON ALL TABLES IN SCHEMA information_schema TO PUBLIC;
SELECT has_table_privilege('sys_ann', 'pg_class', 'SELECT'), has_table_privilege('sys_ann', 'information_schema.tables', 'SELECT');
\c postgres
:acls;
DROP DATABASE untouched;

CREATE DATABASE copied TEMPLATE hardened;
ALTER ROLE sys_ann RENAME TO sys_anna;
:uses;
DROP DATABASE hardened;
DROP ROLE sys_anna;
\c copied
:acls;
DROP ROLE sys_bob;
DROP OWNED BY sys_anna;
:acls;

\c postgres
DROP DATABASE copied;
GRANT SELECT ON pg_authid TO sys_bob;
GRANT CREATE ON SCHEMA information_schema TO sys_bob;
CREATE DATABASE copied TEMPLATE postgres;
DROP OWNED BY sys_bob;
:uses;
\c copied
:acls;
\c postgres
DROP DATABASE copied;
DROP ROLE sys_anna, sys_bob;
