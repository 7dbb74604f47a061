-- pg_shdepend and applicable_roles.
CREATE ROLE dep_owner;
CREATE ROLE dep_user;
GRANT dep_user TO dep_owner WITH ADMIN OPTION;
CREATE SCHEMA s AUTHORIZATION dep_owner;
GRANT CONNECT ON DATABASE postgres TO dep_user;
SET ROLE dep_owner;
CREATE TABLE s.t (a int PRIMARY KEY, b int);
CREATE TYPE s.pair AS (a int, b int);
CREATE DOMAIN s.d AS int;
CREATE FUNCTION s.f() RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE POLICY p ON s.t TO dep_user USING (true);
GRANT SELECT (b) ON s.t TO dep_user;
GRANT EXECUTE ON FUNCTION s.f TO dep_user, pg_monitor;
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO dep_user;
SELECT lo_create(77);
TABLE information_schema.applicable_roles;
RESET ROLE;
SELECT classid::regclass::text, objsubid, refobjid::regrole::text, deptype, dbid = 0 FROM pg_shdepend
  WHERE classid <> 'pg_type'::regclass OR objid IN ('s.d'::regtype, 's.pair'::regtype) ORDER BY 1, 2, 3, 4;
SELECT refobjid::regclass, deptype FROM pg_depend WHERE classid = 'pg_policy'::regclass;
DROP OWNED BY dep_owner;
DROP OWNED BY dep_user;
SELECT count(*) FROM pg_shdepend;
DROP ROLE dep_owner, dep_user;
