-- Ranges of ctids up to a table's number of blocks have all rows, also after many deletions.
CREATE TABLE queue (n int);
INSERT INTO queue SELECT generate_series(1, 50000);
DELETE FROM queue WHERE n <= 49000;
VACUUM FULL queue;
VACUUM ANALYZE queue;
CREATE FUNCTION rows_below(blocks numeric) RETURNS bigint LANGUAGE sql
    AS $$ SELECT count(*) FROM queue WHERE ctid >= '(0,0)' AND ctid < format('(%s,0)', trunc(blocks))::tid $$;
SELECT rows_below(relpages) FROM pg_class WHERE relname = 'queue';
SELECT rows_below(pg_relation_size('queue') / 8192);
SELECT rows_below(pg_relation_size('queue', 'main') / current_setting('block_size')::int);
SELECT rows_below(ceil(pg_relation_size(oid)::numeric / 8192.0)) FROM pg_class WHERE relname = 'queue';
SELECT rows_below((pg_relation_size('queue') + 8191) / (SELECT setting::int FROM pg_settings WHERE name = 'block_size'));
-- The bytes are still those that are stored.
SELECT pg_relation_size('queue') < 200000, pg_relation_size('queue') / 1024 < 200, pg_relation_size('queue', 'init') / 8192;
EXPLAIN (VERBOSE, COSTS OFF) SELECT pg_relation_size('queue', 'main') / 8192;
DROP FUNCTION rows_below;
DROP TABLE queue;
