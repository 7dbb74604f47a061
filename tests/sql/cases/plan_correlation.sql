-- A fifth of a large table is read by index if these rows lie together, and not if they are scattered.
CREATE TABLE spread AS SELECT n AS together, n * 7919 % 100000 AS scattered FROM generate_series(0, 99999) n;
CREATE INDEX ON spread (together);
CREATE INDEX ON spread (scattered);
ANALYZE spread;
SET enable_bitmapscan = off;
EXPLAIN (COSTS OFF) SELECT * FROM spread WHERE together < 20000;
EXPLAIN (COSTS OFF) SELECT * FROM spread WHERE scattered < 20000;
EXPLAIN (COSTS OFF) SELECT * FROM spread WHERE scattered < 100;
DROP TABLE spread;
