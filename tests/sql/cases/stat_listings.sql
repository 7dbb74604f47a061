-- Which tables and indexes the statistics views list, and under which names.
\pset format unaligned
CREATE SCHEMA aside;
CREATE TABLE oldest (a int, b int);
CREATE TABLE aside.bare (a serial);
CREATE TABLE parent (a int PRIMARY KEY) PARTITION BY LIST (a);
CREATE TABLE aside.part PARTITION OF parent FOR VALUES IN (1);
CREATE MATERIALIZED VIEW kept AS SELECT 1 AS a;
CREATE VIEW shown AS SELECT 1 AS a;
CREATE TYPE pair AS (a int, b int);
CREATE TEMP TABLE own (a int UNIQUE DEFERRABLE);
CREATE INDEX kept_a ON kept (a);
CREATE INDEX oldest_b ON oldest (b);
CREATE INDEX oldest_a ON oldest ((a + 1));
\set tables 'SELECT left(schemaname, 7), relname, relid::regclass, idx_scan IS NULL FROM pg_stat_user_tables ORDER BY 2'
\set indexes 'SELECT left(schemaname, 7), relname, indexrelname, indexrelid::regclass FROM pg_stat_user_indexes WHERE relname <> ''parent'' ORDER BY 3'
:tables;
:indexes;
BEGIN;
ALTER SCHEMA aside RENAME TO moved;
ALTER TABLE oldest RENAME TO renamed;
ALTER INDEX oldest_b RENAME TO renamed_b;
DROP INDEX kept_a;
DROP TABLE own;
ALTER TABLE moved.bare ADD UNIQUE (a);
:tables;
:indexes;
ROLLBACK;
:indexes;
SELECT schemaname, relname FROM pg_stat_sys_indexes WHERE indexrelname = 'pg_class_oid_index';
DROP TABLE oldest, parent, own;
DROP MATERIALIZED VIEW kept;
DROP VIEW shown;
DROP TYPE pair;
DROP SCHEMA aside CASCADE;
:tables;
