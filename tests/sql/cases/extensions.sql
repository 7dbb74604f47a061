-- CREATE, ALTER, DROP and COMMENT of extensions, with uuid-ossp as the example.
\dx
CREATE EXTENSION plpgsql;
CREATE EXTENSION IF NOT EXISTS plpgsql WITH SCHEMA pg_catalog;
COMMENT ON EXTENSION plpgsql IS 'PL/pgSQL procedural language';
SELECT * FROM pg_available_extensions WHERE name IN ('plpgsql', 'uuid-ossp', 'pg_stat_statements') ORDER BY 1;
SELECT * FROM pg_available_extensions() WHERE name = 'uuid-ossp';
SELECT uuid_nil();
CREATE EXTENSION "uuid-ossp" VERSION '9';
CREATE EXTENSION "uuid-ossp" SCHEMA nowhere CASCADE;
CREATE EXTENSION "uuid-ossp" SCHEMA public SCHEMA public;
ALTER EXTENSION "uuid-ossp" UPDATE;
COMMENT ON EXTENSION "uuid-ossp" IS 'none';
DROP EXTENSION "uuid-ossp";

-- A user's function of a member's name.
CREATE FUNCTION uuid_nil() RETURNS text LANGUAGE sql AS $$SELECT 'own'$$;
CREATE EXTENSION "uuid-ossp";
CREATE SCHEMA e;
CREATE EXTENSION "uuid-ossp" WITH SCHEMA e VERSION '1.1' CASCADE;
CREATE EXTENSION "uuid-ossp";
CREATE EXTENSION IF NOT EXISTS "uuid-ossp";
SELECT uuid_nil(), e.uuid_nil();
SELECT uuid_ns_dns();
SET search_path = e, public;
SELECT uuid_nil();
RESET search_path;
ALTER EXTENSION "uuid-ossp" SET SCHEMA public;
DROP FUNCTION uuid_nil();

-- Catalogs.
\dx
SELECT extname, extowner::regrole, extnamespace::regnamespace, extrelocatable, extversion, extconfig FROM pg_extension ORDER BY 1;
SELECT * FROM pg_available_extension_versions WHERE name IN ('plpgsql', 'uuid-ossp') ORDER BY 1;
SELECT pg_get_function_arguments(p.oid), proname, prosrc, probin, lanname, provolatile, proisstrict, proparallel, procost
FROM pg_depend d JOIN pg_proc p ON (p.tableoid, p.oid) = (classid, objid) JOIN pg_language l ON l.oid = prolang
JOIN pg_extension x ON (x.tableoid, x.oid) = (refclassid, refobjid) WHERE deptype = 'e' AND extname = 'uuid-ossp' ORDER BY proname;
SELECT refobjid::regnamespace, deptype FROM pg_depend WHERE classid = 'pg_extension'::regclass;
\sf e.uuid_generate_v5
COMMENT ON EXTENSION "uuid-ossp" IS 'keys';
SELECT obj_description(oid, 'pg_extension') FROM pg_extension ORDER BY extname;
ALTER EXTENSION "uuid-ossp" UPDATE;
ALTER EXTENSION "uuid-ossp" UPDATE TO '2';

-- Dependencies.
CREATE TABLE t (id uuid DEFAULT e.uuid_generate_v4());
CREATE VIEW v AS SELECT e.uuid_generate_v5(name => 'a', namespace => '6ba7b811-9dad-11d1-80b4-00c04fd430c8');
DROP FUNCTION e.uuid_nil() CASCADE;
DROP SCHEMA e;
ALTER EXTENSION "uuid-ossp" SET SCHEMA public;
ALTER EXTENSION plpgsql SET SCHEMA public;
DROP SCHEMA e;
\d t
TABLE v;
DROP VIEW v;
DROP EXTENSION "uuid-ossp";
BEGIN;
DROP EXTENSION IF EXISTS none_such, "uuid-ossp" CASCADE;
\d t
ROLLBACK;
INSERT INTO t DEFAULT VALUES RETURNING id IS NOT NULL;
CREATE SCHEMA e;
ALTER EXTENSION "uuid-ossp" SET SCHEMA e;
DROP SCHEMA e CASCADE;
DROP TABLE t;
SELECT count(*) FROM pg_proc WHERE proname = 'uuid_nil';
CREATE EXTENSION "uuid-ossp" SCHEMA pg_catalog;
SELECT uuid_nil(), pg_catalog.uuid_nil();
DROP EXTENSION "uuid-ossp";

-- A member in another schema, a member that a built-in function hides, and a repeated name.
CREATE EXTENSION pgcrypto;
CREATE SCHEMA e;
ALTER FUNCTION crypt SET SCHEMA e;
ALTER EXTENSION pgcrypto SET SCHEMA e;
CREATE TABLE t (a uuid DEFAULT public.gen_random_uuid(), b uuid DEFAULT gen_random_uuid());
\d t
SELECT oid::regprocedure, pg_function_is_visible(oid) FROM pg_proc WHERE proname = 'gen_random_uuid' ORDER BY oid;
DROP EXTENSION pgcrypto, pgcrypto CASCADE;
DROP TABLE t;
DROP SCHEMA e;

-- Privileges, in a database of their own.
CREATE DATABASE ext_db;
\c ext_db
CREATE ROLE ext_maker;
CREATE ROLE ext_heir;
SET ROLE ext_maker;
CREATE EXTENSION "uuid-ossp";
RESET ROLE;
GRANT CREATE ON DATABASE ext_db TO ext_maker;
SET ROLE ext_maker;
CREATE EXTENSION pg_stat_statements;
CREATE EXTENSION "uuid-ossp";
SELECT extowner::regrole, proowner::regrole FROM pg_extension, pg_proc WHERE extname = 'uuid-ossp' AND proname = 'uuid_nil';
ALTER FUNCTION uuid_nil() RENAME TO mine;
SET ROLE ext_heir;
DROP EXTENSION "uuid-ossp";
COMMENT ON EXTENSION plpgsql IS 'PL/pgSQL procedural language';
RESET ROLE;
REVOKE EXECUTE ON FUNCTION uuid_nil() FROM PUBLIC;
SET ROLE ext_heir;
SELECT uuid_ns_oid();
SELECT uuid_nil();
RESET ROLE;
REVOKE CREATE ON DATABASE ext_db FROM ext_maker;
DROP ROLE ext_maker;
REASSIGN OWNED BY ext_maker TO ext_heir;
SELECT extowner::regrole FROM pg_extension ORDER BY extname;
DROP OWNED BY ext_heir;
DROP ROLE ext_maker, ext_heir;
SELECT extname FROM pg_extension;
\c postgres
DROP DATABASE ext_db;
