-- An index gives its columns of INCLUDE. Each query runs twice, for the first run reads the heap.
\pset format unaligned
\pset null '(null)'
SET enable_seqscan = off;
SET enable_bitmapscan = off;
CREATE TABLE covered (id int, a int, b int8, n numeric(8, 2), v varchar(9), c char(3), f float8, x text, p point);
INSERT INTO covered SELECT i, i % 4, nullif(20 - i, 15), i / 4.0, 'v' || i, 'c', CASE WHEN i = 1 THEN '-0'::float8 ELSE i END, 'x', '(1,2)' FROM generate_series(1, 12) i;
CREATE INDEX wide ON covered (a DESC) INCLUDE (x, b, n, a, v, c, f);
VACUUM ANALYZE covered;
SELECT pg_get_indexdef(indexrelid), indnatts, indnkeyatts, indkey, indoption FROM pg_index WHERE indrelid = 'covered'::regclass;
EXPLAIN (COSTS OFF) SELECT b, n, v, c, f FROM covered WHERE a = 1;
SELECT b, n, v, c || '.', c, f FROM covered WHERE a = 1 ORDER BY n \g
\g
SELECT count(b) FROM covered WHERE a = 2;
EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF) SELECT b, n, v FROM covered WHERE a = 2;
SELECT sum(b), count(*) FILTER (WHERE x = 'x') FROM covered WHERE a > 0 AND a <= 2;
SELECT (SELECT sum(b) FROM covered WHERE a >= 1 AND a < 3), (SELECT sum(b) FROM covered WHERE a IN (0, 3)), (SELECT max(a) FROM covered WHERE a < 3);
UPDATE covered SET b = -1, v = NULL WHERE id = 9;
DELETE FROM covered WHERE id = 5;
SELECT b, n, v FROM covered WHERE a = 1 ORDER BY n \g
\g
-- A column may lose its bound, or get another type.
ALTER TABLE covered ALTER v TYPE text, ALTER n TYPE numeric;
INSERT INTO covered (a, n, v, x) VALUES (1, 1.000, repeat('v', 2000), repeat('x', 2000));
SELECT b, n, length(v) FROM covered WHERE a = 1 ORDER BY n \g
\g
ALTER TABLE covered ALTER b TYPE int2;
REINDEX INDEX wide;
REINDEX INDEX CONCURRENTLY wide;
CLUSTER covered USING wide;
SELECT b FROM covered WHERE a = 1 ORDER BY b \g
\g
ALTER TABLE covered DROP f;
SELECT count(*) FROM pg_index WHERE indrelid = 'covered'::regclass;
CREATE INDEX CONCURRENTLY computed ON covered ((a + 1)) INCLUDE (p, b) WHERE id > 2;
SELECT b FROM covered WHERE a + 1 = 3 AND id > 2 ORDER BY b \g
\g
-- A unique index is unique on its keys alone.
CREATE UNIQUE INDEX once ON covered (id) INCLUDE (b);
INSERT INTO covered (id, b) VALUES (1, 77);
DROP TABLE covered;
-- A partition may have its columns in other places.
CREATE TABLE parted (a int, b int, c int) PARTITION BY RANGE (a);
CREATE INDEX ON parted (a) INCLUDE (b);
CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (5);
CREATE TABLE high (gone int, lost int, c int, a int, b int);
ALTER TABLE high DROP gone, DROP lost;
CREATE INDEX ON high (a) INCLUDE (b);
ALTER TABLE parted ATTACH PARTITION high FOR VALUES FROM (5) TO (10);
INSERT INTO parted SELECT i, i * 10, i * 100 FROM generate_series(0, 9) i;
SELECT count(*) FROM pg_index WHERE indrelid = 'high'::regclass;
SELECT a, b FROM parted WHERE a BETWEEN 4 AND 6 ORDER BY a \g
\g
SELECT a, c FROM parted WHERE a BETWEEN 4 AND 6 ORDER BY a;
DROP TABLE parted;
