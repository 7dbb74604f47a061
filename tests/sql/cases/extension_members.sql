-- ALTER EXTENSION .. ADD and DROP: a member goes with its extension, and only with it.
CREATE EXTENSION moddatetime;
CREATE EXTENSION "uuid-ossp";
CREATE VIEW members AS SELECT extname, pg_describe_object(classid, objid, 0) COLLATE "C" AS object
    FROM pg_depend JOIN pg_extension e ON e.oid = refobjid WHERE deptype = 'e' AND extname <> 'plpgsql' ORDER BY 1, 2;
CREATE SCHEMA own;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TYPE pair AS (a int, m mood);
CREATE TYPE span AS RANGE (SUBTYPE = float8);
CREATE FUNCTION fits(int) RETURNS bool LANGUAGE sql IMMUTABLE RETURN $1 > 0;
CREATE DOMAIN positive AS int CHECK (fits(VALUE));
CREATE TABLE t (id serial PRIMARY KEY, m mood, p pair, n positive CHECK (fits(n)));
CREATE TABLE own.child (id int GENERATED ALWAYS AS IDENTITY REFERENCES t, whole t);
CREATE VIEW v AS SELECT id, m FROM t;
CREATE MATERIALIZED VIEW mv AS TABLE v;
CREATE PROCEDURE p() LANGUAGE sql AS '';
CREATE AGGREGATE total(int) (SFUNC = int4pl, STYPE = int);
CREATE OPERATOR !! (RIGHTARG = int, FUNCTION = fits);
CREATE FUNCTION rank_of(mood) RETURNS int LANGUAGE sql RETURN 1;
CREATE CAST (mood AS int) WITH FUNCTION rank_of;
CREATE FOREIGN DATA WRAPPER w;
CREATE SERVER s FOREIGN DATA WRAPPER w;
CREATE FOREIGN TABLE ft (a int) SERVER s;
CREATE FUNCTION watch() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE EVENT TRIGGER watching ON table_rewrite EXECUTE FUNCTION watch();
ALTER EXTENSION moddatetime ADD SCHEMA own;
ALTER EXTENSION moddatetime ADD TYPE mood;
ALTER EXTENSION moddatetime ADD TYPE pair;
ALTER EXTENSION moddatetime ADD TYPE span;
ALTER EXTENSION moddatetime ADD FUNCTION fits(int);
ALTER EXTENSION moddatetime ADD DOMAIN positive;
ALTER EXTENSION moddatetime ADD SEQUENCE t_id_seq;
ALTER EXTENSION moddatetime ADD TABLE t;
ALTER EXTENSION moddatetime ADD TABLE own.child;
ALTER EXTENSION moddatetime ADD VIEW v;
ALTER EXTENSION moddatetime ADD MATERIALIZED VIEW mv;
ALTER EXTENSION moddatetime ADD PROCEDURE p;
ALTER EXTENSION moddatetime ADD AGGREGATE total(int);
ALTER EXTENSION moddatetime ADD OPERATOR !! (NONE, int);
ALTER EXTENSION moddatetime ADD ROUTINE rank_of;
ALTER EXTENSION moddatetime ADD CAST (mood AS int);
ALTER EXTENSION moddatetime ADD FOREIGN DATA WRAPPER w;
ALTER EXTENSION moddatetime ADD SERVER s;
ALTER EXTENSION moddatetime ADD FOREIGN TABLE ft;
ALTER EXTENSION moddatetime ADD FUNCTION watch();
ALTER EXTENSION moddatetime ADD EVENT TRIGGER watching;
\dx+ moddatetime

-- Bad statements
ALTER EXTENSION moddatetime ADD TABLE t;
ALTER EXTENSION "uuid-ossp" ADD TABLE t;
ALTER EXTENSION "uuid-ossp" DROP TABLE t;
ALTER EXTENSION moddatetime ADD FUNCTION uuid_nil();
ALTER EXTENSION moddatetime DROP VIEW members;
ALTER EXTENSION missing ADD TABLE t;
ALTER EXTENSION moddatetime ADD TABLE missing;
ALTER EXTENSION moddatetime ADD FUNCTION missing();
ALTER EXTENSION moddatetime ADD EVENT TRIGGER missing;
ALTER EXTENSION moddatetime ADD TABLE v;
ALTER EXTENSION moddatetime ADD DOMAIN mood;
ALTER EXTENSION moddatetime ADD INDEX t_pkey;
ALTER EXTENSION moddatetime ADD ROLE postgres;
ALTER EXTENSION moddatetime SET SCHEMA own;
CREATE ROLE plain SUPERUSER;
SET ROLE plain;
CREATE SCHEMA of_plain;
CREATE EXTENSION fuzzystrmatch SCHEMA of_plain;
ALTER ROLE plain NOSUPERUSER;
ALTER EXTENSION moddatetime DROP TABLE t;
ALTER EXTENSION fuzzystrmatch ADD VIEW members;
ALTER EXTENSION fuzzystrmatch ADD SCHEMA of_plain;
ALTER EXTENSION fuzzystrmatch DROP FUNCTION uuid_nil;
CREATE TABLE of_plain.t ();
ALTER EXTENSION fuzzystrmatch ADD TABLE of_plain.t;
RESET ROLE;
DROP OWNED BY plain;
DROP ROLE plain;

-- No member can be dropped.
DROP SCHEMA own CASCADE;
DROP TYPE pair CASCADE;
DROP DOMAIN positive CASCADE;
DROP TABLE t CASCADE;
DROP SEQUENCE t_id_seq CASCADE;
DROP VIEW members, v CASCADE;
DROP MATERIALIZED VIEW mv;
DROP PROCEDURE p;
DROP AGGREGATE total(int);
DROP OPERATOR !! (NONE, int);
DROP CAST (mood AS int);
DROP FOREIGN TABLE ft;
DROP SERVER s CASCADE;
DROP EVENT TRIGGER watching;

-- It stays one when it is changed, and moves with its extension.
CREATE OR REPLACE FUNCTION fits(int) RETURNS bool LANGUAGE sql IMMUTABLE RETURN $1 > 1;
ALTER VIEW v RENAME TO v2;
ALTER TABLE t ADD extra int;
CREATE SCHEMA moved;
ALTER EXTENSION moddatetime SET SCHEMA moved;
BEGIN;
ALTER EXTENSION moddatetime DROP TABLE own.child;
ALTER EXTENSION moddatetime SET SCHEMA moved;
SELECT object FROM members WHERE extname = 'moddatetime';
ROLLBACK;

-- What needs a member needs CASCADE.
CREATE VIEW outside AS SELECT id FROM mv;
DROP EXTENSION moddatetime;
DROP VIEW outside;
CREATE TABLE own.stranger (a serial PRIMARY KEY);
DROP EXTENSION moddatetime;
BEGIN;
DROP EXTENSION moddatetime CASCADE;
ROLLBACK;
DROP TABLE own.stranger;
DROP EXTENSION moddatetime;
SELECT relname FROM pg_class WHERE oid >= 16384 AND relname NOT LIKE 'pg_toast%'
UNION ALL SELECT typname FROM pg_type WHERE oid >= 16384 AND typtype IN ('e', 'd', 'r', 'm')
UNION ALL SELECT proname FROM pg_proc WHERE oid >= 16384 AND proname NOT LIKE 'uuid%'
UNION ALL SELECT nspname FROM pg_namespace WHERE nspname = 'own'
UNION ALL SELECT fdwname FROM pg_foreign_data_wrapper UNION ALL SELECT evtname FROM pg_event_trigger;

-- A drop that reaches a member takes the extension.
CREATE EXTENSION moddatetime;
CREATE TYPE mood AS ENUM ('sad');
CREATE TABLE t (id serial, m mood);
CREATE VIEW v AS SELECT m FROM t;
CREATE TABLE moved.other ();
ALTER EXTENSION moddatetime ADD VIEW v;
ALTER EXTENSION moddatetime ADD TABLE moved.other;
DROP TABLE t;
ALTER TABLE t DROP m;
DROP SCHEMA moved;
BEGIN; DROP TABLE t CASCADE; SELECT to_regclass('moved.other'); ROLLBACK;
BEGIN; ALTER TABLE t DROP m CASCADE; SELECT to_regclass('moved.other'); ROLLBACK;
BEGIN; DROP SCHEMA moved CASCADE; SELECT to_regclass('v'); ROLLBACK;
BEGIN; SET LOCAL client_min_messages = warning; DROP TYPE mood CASCADE; SELECT to_regclass('moved.other'); ROLLBACK;
ALTER EXTENSION moddatetime DROP VIEW v;
DROP VIEW v;
ALTER EXTENSION moddatetime ADD SEQUENCE t_id_seq;
DROP TABLE t;
DROP EXTENSION moddatetime;
BEGIN; DROP TABLE t CASCADE; SELECT to_regclass('moved.other'); ROLLBACK;
BEGIN; SET LOCAL client_min_messages = warning; ALTER TABLE t DROP id CASCADE; SELECT to_regclass('moved.other'); ROLLBACK;
ALTER EXTENSION moddatetime DROP SEQUENCE t_id_seq;
CREATE TABLE parted (a int PRIMARY KEY) PARTITION BY LIST (a);
CREATE TABLE part1 PARTITION OF parted FOR VALUES IN (1);
CREATE TABLE part2 PARTITION OF parted FOR VALUES IN (2);
ALTER EXTENSION moddatetime ADD TABLE part1;
DROP TABLE parted;
BEGIN; DROP TABLE parted CASCADE; SELECT to_regclass('moved.other'); ROLLBACK;
ALTER EXTENSION moddatetime ADD TABLE parted;

-- Event triggers
CREATE FUNCTION tell() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
    IF tg_event = 'sql_drop' THEN
        RAISE NOTICE '%', ARRAY(SELECT object_identity FROM pg_event_trigger_dropped_objects()
            WHERE object_type IN ('extension', 'table') ORDER BY object_identity COLLATE "C");
    ELSE
        RAISE NOTICE '%', ARRAY(SELECT (command_tag, object_type, object_identity)::text FROM pg_event_trigger_ddl_commands());
    END IF;
END $$;
CREATE EVENT TRIGGER ended ON ddl_command_end EXECUTE FUNCTION tell();
CREATE EVENT TRIGGER dropped ON sql_drop EXECUTE FUNCTION tell();
ALTER EXTENSION moddatetime ADD TABLE t;
DROP EXTENSION moddatetime;
DROP EVENT TRIGGER ended, dropped;

-- A compiled function can leave, and then outlives its extension.
ALTER EXTENSION "uuid-ossp" DROP FUNCTION uuid_generate_v1mc();
DROP FUNCTION uuid_generate_v1mc();
ALTER EXTENSION "uuid-ossp" DROP FUNCTION uuid_nil();
ALTER EXTENSION "uuid-ossp" DROP FUNCTION uuid_ns_dns();
ALTER EXTENSION "uuid-ossp" ADD FUNCTION uuid_ns_dns();
TABLE members;
DROP EXTENSION "uuid-ossp";
SELECT uuid_nil(), to_regproc('uuid_ns_dns');
CREATE EXTENSION "uuid-ossp";
DROP FUNCTION uuid_nil, tell;
DROP TYPE mood;
DROP SCHEMA moved;
DROP VIEW members;
