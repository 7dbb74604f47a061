-- Programs name the schema public by 2200, in every database.
CREATE DATABASE second;
\c second
CREATE SCHEMA other;
CREATE TABLE here (id int PRIMARY KEY);
CREATE TABLE other.there (id int PRIMARY KEY);
CREATE FUNCTION twice(int) RETURNS int LANGUAGE sql AS 'SELECT $1 * 2';
CREATE TYPE mood AS ENUM ('calm');
SELECT relname FROM pg_class WHERE relnamespace = 2200 ORDER BY 1;
SELECT relname FROM pg_class WHERE '2200' = relnamespace AND relkind = 'r';
SELECT relname FROM pg_class WHERE relname = 'here' AND relnamespace = 2200::regnamespace;
SELECT relname FROM pg_class WHERE relname LIKE '%here' AND relnamespace <> 2200::oid;
SELECT relname FROM pg_class WHERE relname LIKE '%here' AND relnamespace IN (11, 2200);
SELECT relname FROM pg_class WHERE relname LIKE '%here' AND relnamespace NOT IN (11, 2200);
SELECT nspname FROM pg_namespace WHERE oid = 11;
SELECT nspname FROM pg_namespace WHERE oid = 2200;
SELECT nspname FROM pg_namespace WHERE oid = 11;
SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace AND n.oid = 2200 ORDER BY 1;
SELECT conname FROM pg_constraint WHERE connamespace = 2200;
SELECT proname FROM pg_proc WHERE pronamespace = 2200;
SELECT typname FROM pg_type WHERE typnamespace = 2200 AND typtype = 'e';
SELECT name FROM (SELECT DISTINCT relname AS name, relnamespace AS place FROM pg_class) r WHERE place = 2200 ORDER BY 1;
SELECT relname, relnamespace = 2200 FROM pg_class WHERE relname LIKE '%here' ORDER BY 1;
SELECT relname FROM pg_class WHERE relnamespace = ANY (ARRAY[99, 2200]) AND relkind = 'r' AND relnamespace::int = 2200;
COMMENT ON SCHEMA public IS 'of the second';
SELECT 2200::regnamespace, obj_description(2200, 'pg_namespace'), has_schema_privilege(2200, 'usage');
PREPARE in_schema(oid) AS SELECT count(*) FROM pg_class WHERE relnamespace = $1 AND relname LIKE '%here';
SET plan_cache_mode = force_generic_plan;
EXECUTE in_schema(11);
EXECUTE in_schema(2200);
CREATE VIEW other.tables AS SELECT relname FROM pg_class WHERE relnamespace = 2200 AND relkind = 'r';
TABLE other.tables;
-- A column of a user holds plain numbers.
CREATE TABLE other.copied (relnamespace oid);
INSERT INTO other.copied VALUES (2200);
SELECT * FROM other.copied WHERE relnamespace = 2200;
-- The number is shown, and found in any form.
SELECT oid, 'public'::regnamespace::oid FROM pg_namespace WHERE nspname = 'public';
SELECT relname, relnamespace FROM pg_class WHERE relnamespace = ANY ('{2200}') ORDER BY 1;
SELECT relname FROM pg_class JOIN other.copied USING (relnamespace) ORDER BY 1;
SELECT description FROM pg_description WHERE objoid = 2200;
SELECT privtype FROM pg_init_privs WHERE objoid = 2200;
ALTER SCHEMA public RENAME TO common;
SELECT 2200::regnamespace, 'common.here'::regclass, 'common.mood'::regtype, 'common.twice'::regproc;
TABLE other.tables;
CREATE SCHEMA public;
SELECT 'public'::regnamespace::oid = 2200;
-- A copy has the same names under the same number.
\c postgres
CREATE DATABASE third TEMPLATE second;
CREATE TABLE here (id int PRIMARY KEY);
CREATE TYPE mood AS ENUM ('wild');
SELECT obj_description(2200, 'pg_namespace');
\c third
SELECT 2200::regnamespace, obj_description(2200, 'pg_namespace'), enum_range(NULL::common.mood);
SELECT relname FROM pg_class WHERE relname = 'here' AND relnamespace = 2200;
CREATE TABLE common.here ();
COMMENT ON SCHEMA common IS NULL;
SELECT obj_description(2200, 'pg_namespace');
\c second
SELECT obj_description(2200, 'pg_namespace');
DROP SCHEMA common CASCADE;
SELECT count(*) FROM pg_class WHERE relnamespace = 2200;
SELECT count(*) FROM pg_description WHERE objoid = 2200;
\c third
TABLE other.tables;
\c postgres
BEGIN;
ALTER SCHEMA public RENAME TO common;
SELECT 'common.here'::regclass, pg_get_indexdef('common.here_pkey'::regclass);
ROLLBACK;
DROP TABLE here;
DROP TYPE mood;
DROP DATABASE third WITH (FORCE);
DROP DATABASE second WITH (FORCE);
