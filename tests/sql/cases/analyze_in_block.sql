-- ANALYZE of a table that the same transaction has made and filled
BEGIN;
CREATE TABLE fresh AS SELECT g / 1000 AS n FROM generate_series(0, 4999) g;
ANALYZE fresh;
SELECT reltuples, relpages > 0 FROM pg_class WHERE relname = 'fresh';
SELECT n_distinct FROM pg_stats WHERE tablename = 'fresh';
ROLLBACK;
