-- The enable_* settings keep the planner from a way to scan a table, if there is another.
\pset format unaligned
SET jit = off;
CREATE TABLE items AS SELECT n AS id, ARRAY[n] AS tags, n::text AS word FROM generate_series(1, 5000) n;
CREATE UNIQUE INDEX by_id ON items (id);
CREATE INDEX by_tags ON items USING gin (tags);
ANALYZE items;
EXPLAIN (COSTS OFF) SELECT * FROM items WHERE tags @> '{7}' \g | grep Scan
SET enable_bitmapscan = off;
EXPLAIN (COSTS OFF) SELECT * FROM items WHERE tags @> '{7}' \g | grep Scan
EXPLAIN (COSTS OFF) SELECT * FROM items WHERE id > 0;
BEGIN;
SET LOCAL enable_seqscan = off;
EXPLAIN (COSTS OFF) SELECT * FROM items WHERE id > 0;
EXPLAIN (COSTS OFF) SELECT * FROM items WHERE word = '7';
COMMIT;
EXPLAIN (COSTS OFF) SELECT * FROM items WHERE id > 0;
SET enable_indexscan = off;
EXPLAIN (COSTS OFF) SELECT * FROM items WHERE id = 7;
EXPLAIN (COSTS OFF) SELECT * FROM items a JOIN items b ON b.id = a.id + 1 ORDER BY a.id LIMIT 1 \g | grep -c 'Seq Scan'
RESET enable_indexscan;
-- The same text does not keep its plan.
BEGIN;
SELECT seq_scan AS scans_before FROM pg_stat_xact_user_tables WHERE relname = 'items' \gset
SELECT word FROM items WHERE id = 7;
SET LOCAL enable_indexscan = off;
SELECT word FROM items WHERE id = 7;
SELECT seq_scan - :scans_before AS scans FROM pg_stat_xact_user_tables WHERE relname = 'items';
COMMIT;
CREATE TABLE parted (k int) PARTITION BY LIST (k);
CREATE TABLE one PARTITION OF parted FOR VALUES IN (1);
CREATE TABLE two PARTITION OF parted FOR VALUES IN (2);
EXPLAIN (COSTS OFF) SELECT * FROM parted WHERE k = 1;
SET enable_partition_pruning = off;
EXPLAIN (COSTS OFF) SELECT * FROM parted WHERE k = 1;
DROP TABLE items, parted;
