-- pg_attribute lists the system columns of relations that have them, with each kind of scan.
CREATE SCHEMA sc;
CREATE TABLE sc.plain (id serial PRIMARY KEY, note text NOT NULL);
CREATE TABLE sc.bare ();
CREATE TABLE sc.parted (n int PRIMARY KEY) PARTITION BY RANGE (n);
CREATE VIEW sc.seen AS SELECT note AS xmin FROM sc.plain;
CREATE MATERIALIZED VIEW sc.kept AS SELECT 1 AS n;
CREATE TYPE sc.pair AS (a int);
SELECT to_jsonb(a) - 'attrelid' AS attribute FROM pg_attribute a WHERE attrelid = 'sc.bare'::regclass ORDER BY attnum;
SELECT attname, format_type(atttypid, atttypmod), atttypid::regtype, typlen, typcategory, typinput
FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = 'sc.plain'::regclass ORDER BY attnum DESC;
SELECT relname, (SELECT count(*) FROM pg_attribute WHERE attrelid = c.oid AND attnum < 0) FROM pg_class c
WHERE relnamespace = 'sc'::regnamespace OR relname IN ('pg_class', 'pg_type', 'pg_tables') ORDER BY 1;
SELECT count(*) = 6 * (SELECT count(*) FROM pg_class WHERE relkind NOT IN ('v', 'c', 'i', 'I')) AS has_all
FROM pg_attribute WHERE attnum + 0 < 0;
-- Bounds, lists and orders of the index.
SET enable_seqscan = off;
SELECT attname FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass AND attnum = -1;
SELECT attname FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass AND attnum > -3 AND attnum <= 1 ORDER BY attnum;
SELECT attname FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass AND attnum >= -3 AND attnum < -1 ORDER BY attnum DESC;
SELECT attname FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass AND attnum IN (2, -6, -7, 0) ORDER BY attnum;
SELECT attname FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass AND attnum IS NULL;
SELECT attname FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass ORDER BY attnum DESC LIMIT 3;
SELECT min(attnum), max(attnum) FROM pg_attribute WHERE attrelid = 'sc.bare'::regclass;
SELECT attrelid::regclass, attnum FROM pg_attribute
WHERE attrelid IN ('sc.plain'::regclass, 'sc.bare'::regclass, 'sc.seen'::regclass) AND attname = 'xmin' ORDER BY attrelid DESC;
SELECT attrelid::regclass, attname FROM pg_attribute WHERE attrelid >= 'sc.bare'::regclass ORDER BY attrelid, attnum LIMIT 2;
RESET enable_seqscan;
SELECT attname FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass AND attnum < -4 ORDER BY attnum FOR UPDATE;
SELECT count(DISTINCT ctid::text) FROM pg_attribute WHERE attrelid IN ('sc.plain'::regclass, 'sc.bare'::regclass);
-- Functions take what the catalog lists.
CREATE ROLE sc_reader;
GRANT SELECT ON sc.plain TO sc_reader;
GRANT UPDATE (note) ON sc.plain TO sc_reader;
SELECT attname, has_column_privilege('sc_reader', attrelid, attnum, 'SELECT') AS reads,
       has_column_privilege('sc_reader', attrelid, attname, 'UPDATE') AS writes, pg_get_serial_sequence('sc.plain', attname),
       col_description(attrelid, attnum), pg_column_is_updatable(attrelid, attnum, false), pg_describe_object(1259, attrelid, attnum)
FROM pg_attribute WHERE attrelid = 'sc.plain'::regclass ORDER BY attnum;
SELECT has_column_privilege('sc.seen', -1::int2, 'SELECT'), has_column_privilege('sc.plain', -7::int2, 'SELECT');
SELECT has_column_privilege('sc.seen', 'ctid', 'SELECT');
-- The views leave them out.
SELECT (SELECT count(*) FROM information_schema.columns WHERE table_schema = 'sc') AS columns,
       (SELECT count(*) FROM information_schema.column_privileges WHERE table_schema = 'sc') AS privileges,
       (SELECT count(*) FROM information_schema.column_udt_usage WHERE table_schema = 'sc') AS udt,
       (SELECT count(*) FROM information_schema.data_type_privileges WHERE object_schema = 'sc') AS types,
       (SELECT count(*) FROM information_schema.table_constraints WHERE table_schema = 'sc') AS keys,
       (SELECT count(*) FROM information_schema.check_constraints WHERE constraint_schema = 'sc') AS checks,
       (SELECT count(*) FROM information_schema.view_column_usage WHERE view_schema = 'sc') AS used,
       (SELECT count(*) FROM pg_depend WHERE objsubid < 0) AS dependencies;
-- Temporary tables, and what is dropped or rolled back.
CREATE TEMP TABLE brief ();
SELECT count(*) FROM pg_attribute WHERE attrelid = 'brief'::regclass;
BEGIN;
SELECT 'sc.bare'::regclass::oid AS bare \gset
DROP TABLE sc.bare;
SELECT count(*) FROM pg_attribute WHERE attrelid = :bare;
ROLLBACK;
SELECT count(*) FROM pg_attribute WHERE attrelid = :bare;
DROP TABLE brief;
SET client_min_messages = warning;
DROP SCHEMA sc CASCADE;
DROP ROLE sc_reader;
