-- A rewrite gives pg_class new counts.
CREATE VIEW counts AS SELECT relname, reltuples, relpages > 0 AS has_pages FROM pg_class WHERE relname ~ '^[tm](_|$)' ORDER BY 1;
CREATE TABLE t (k int PRIMARY KEY, n int) WITH (autovacuum_enabled = off);
CLUSTER t USING t_pkey;
TABLE counts;
ALTER TABLE t ADD serial_no serial;
TABLE counts;
INSERT INTO t VALUES (1, 1), (2, 2);
ALTER TABLE t ALTER n TYPE bigint;
TABLE counts;
INSERT INTO t VALUES (3, 3);
ALTER TABLE t ADD plain int DEFAULT 1;
TABLE counts;
ALTER TABLE t SET UNLOGGED;
TABLE counts;
-- Only the build of an index counts the rows.
ALTER TABLE t DROP CONSTRAINT t_pkey, ADD chance float8 DEFAULT random();
CREATE MATERIALIZED VIEW m AS SELECT 1 AS k;
ANALYZE m;
REFRESH MATERIALIZED VIEW m;
TABLE counts;
DROP MATERIALIZED VIEW m;
DROP VIEW counts;
DROP TABLE t;
