-- Databases have their own objects, and share roles.
CREATE ROLE db_ann LOGIN CREATEDB;
CREATE ROLE db_bob LOGIN;
CREATE TABLE t (in_postgres int);
CREATE TYPE mood AS ENUM ('only here');
CREATE FUNCTION f() RETURNS text LANGUAGE sql AS $$SELECT 'postgres'$$;
SELECT lo_from_bytea(4711, 'of postgres');
CREATE DATABASE shop ENCODING 'nope';
CREATE DATABASE shop ENCODING 'SJIS';
CREATE DATABASE shop ENCODING '6';
CREATE DATABASE shop ENCODING 99;
CREATE DATABASE shop OWNER db_ann ENCODING 'utf-8' CONNECTION LIMIT 7 TABLESPACE pg_default;
CREATE DATABASE sorted TEMPLATE template0 LC_COLLATE 'C' ALLOW_CONNECTIONS off IS_TEMPLATE 1;
COMMENT ON DATABASE shop IS 'sells things';
ALTER DATABASE shop SET work_mem = '7MB';
ALTER ROLE db_ann IN DATABASE shop SET app.site = 'north';
SELECT datname, datdba::regrole, encoding, datcollate, datistemplate, datallowconn, datconnlimit, datacl,
       shobj_description(oid, 'pg_database')
FROM pg_database WHERE oid >= 16384 ORDER BY 1;

\c shop db_ann
SELECT current_database(), current_setting('work_mem'), current_setting('app.site');
SELECT nspname, nspowner::regrole, nspacl, obj_description(oid, 'pg_namespace') FROM pg_namespace WHERE nspname = 'public';
SELECT to_regclass('t'), to_regtype('mood'), to_regproc('f');
SELECT (SELECT count(*) FROM pg_class WHERE relname = 't'), (SELECT count(*) FROM pg_attribute WHERE attname = 'in_postgres'),
       (SELECT count(*) FROM pg_enum), (SELECT count(*) FROM pg_largeobject_metadata),
       (SELECT count(*) FROM information_schema.tables WHERE table_schema = 'public'),
       (SELECT count(*) FROM pg_stat_user_tables);
SELECT lo_get(4711);
SELECT lo_from_bytea(4711, 'of shop');
SELECT encode(lo_get(4711), 'escape');
\set VERBOSITY terse
SELECT lo_create(4711);
\set VERBOSITY default
SELECT lomowner::regrole FROM pg_largeobject_metadata WHERE oid = 4711;
CREATE TABLE t (id serial PRIMARY KEY, in_shop text CHECK (in_shop <> ''));
INSERT INTO t (in_shop) VALUES ('a') RETURNING *;
CREATE FUNCTION f() RETURNS text LANGUAGE sql AS $$SELECT 'shop'$$;
CREATE SCHEMA sales;
CREATE TEMP TABLE scratch (n int);
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO db_bob;
CREATE TABLE sales.orders (n int);
SELECT defaclrole::regrole, defaclnamespace, defaclacl FROM pg_default_acl;
SELECT relname, relacl FROM pg_class WHERE relname IN ('orders', 'scratch') ORDER BY 1;
SELECT f(), shop.public.t.id FROM shop.public.t;
SELECT * FROM postgres.public.t;
DROP DATABASE shop;
ALTER DATABASE shop RENAME TO store;
ALTER DATABASE shop ALLOW_CONNECTIONS false;
CREATE DATABASE other OWNER db_bob;
CREATE DATABASE other TEMPLATE postgres;

\c shop db_bob
CREATE TABLE mine (n int);
CREATE SCHEMA mine;
CREATE DATABASE mine;
DROP DATABASE sorted;
ALTER DATABASE shop IS_TEMPLATE true;
COMMENT ON DATABASE shop IS 'mine';
TABLE sales.orders;

\c postgres postgres
SELECT f(), to_regnamespace('sales'), current_setting('work_mem') = '7MB', (SELECT count(*) FROM pg_default_acl);
SELECT attname FROM pg_attribute WHERE attrelid IN (SELECT oid FROM pg_class WHERE relname = 't') AND attnum > 0;
SELECT datname, xact_commit > 0 FROM pg_stat_database WHERE datname IN ('shop', 'sorted') ORDER BY 1;
SELECT pg_database_size(0::oid);
SELECT pg_database_size('nowhere');
ALTER DEFAULT PRIVILEGES FOR ROLE db_ann GRANT INSERT ON TABLES TO db_bob;
DROP ROLE db_bob;
DROP OWNED BY db_bob;
DROP ROLE db_bob;
ALTER ROLE db_bob RENAME TO db_rob;
ALTER DATABASE shop RENAME TO sorted;
ALTER DATABASE shop RENAME TO store;

\c store
SELECT relacl FROM pg_class WHERE relname = 'orders';
DROP OWNED BY db_rob;
DROP ROLE db_rob;
REASSIGN OWNED BY db_ann TO postgres;
SELECT datdba::regrole, current_setting('work_mem') FROM pg_database WHERE datname = current_database();

\c postgres
CREATE DATABASE store;
CREATE DATABASE x TEMPLATE nowhere;
CREATE DATABASE x OWNER nobody;
CREATE DATABASE x COLOUR red;
CREATE DATABASE x OWNER postgres OWNER postgres;
CREATE DATABASE x IS_TEMPLATE 2;
CREATE DATABASE x CONNECTION LIMIT -2;
CREATE DATABASE x LC_COLLATE 'C';
CREATE DATABASE x STRATEGY fast;
CREATE DATABASE x TABLESPACE nowhere;
CREATE DATABASE x TABLESPACE pg_global;
BEGIN;
CREATE DATABASE x;
ROLLBACK;
BEGIN;
DROP DATABASE store;
ROLLBACK;
DROP DATABASE sorted;
ALTER DATABASE sorted IS_TEMPLATE false ALLOW_CONNECTIONS true;
\c sorted
SHOW lc_collate;
\c postgres
DROP DATABASE sorted WITH (FORCE);
DROP DATABASE store;
DROP DATABASE store;
DROP DATABASE IF EXISTS store;
DROP ROLE db_ann;
SELECT (SELECT count(*) FROM pg_db_role_setting), (SELECT count(*) FROM pg_shdescription WHERE objoid >= 16384);
SELECT encode(lo_get(4711), 'escape');
\set VERBOSITY terse
SELECT lo_create(4711);
\set VERBOSITY default
SELECT lo_unlink(4711);
DROP TABLE t;
DROP TYPE mood;
DROP FUNCTION f();
