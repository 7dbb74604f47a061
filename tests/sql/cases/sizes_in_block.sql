-- The functions of sizes count what their own transaction has created, truncated or rewritten.
CREATE VIEW sizes AS SELECT pg_relation_size(t) > 100000 AS rows, pg_indexes_size(t) > 50000 AS indexes,
    pg_relation_size(to_regclass('t_a_idx')) > 50000 AS one_index, pg_total_relation_size(t) > 150000 AS total FROM to_regclass('t') t;
BEGIN;
CREATE TABLE t AS SELECT generate_series(1, 10000) AS a;
TABLE sizes;
COMMIT;
BEGIN;
CREATE INDEX ON t (a);
TABLE sizes;
COMMIT;
BEGIN ISOLATION LEVEL REPEATABLE READ;
SAVEPOINT filled;
TRUNCATE t;
TABLE sizes;
ROLLBACK TO filled;
TABLE sizes;
ALTER TABLE t ADD b text DEFAULT repeat(random()::text, 20);
SELECT pg_relation_size('t') > 2000000;
ROLLBACK;
DROP TABLE t;
DROP VIEW sizes;
