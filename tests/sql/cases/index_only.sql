-- A scan that needs only key columns gives the values of the rows. Each query runs twice, for the first run reads the heap.
\pset format unaligned
\pset null '(null)'
SET enable_seqscan = off;
SET enable_bitmapscan = off;
CREATE TABLE kinds (pad text, b bool, s int2, i int, l int8, o oid, d date, t timestamp, u uuid, x text, y bytea);
INSERT INTO kinds VALUES
    ('a', true, -32768, -2147483648, -9223372036854775808, 0, '-infinity', '-infinity', '00000000-0000-0000-0000-000000000001', '', ''),
    ('b', false, 32767, 2147483647, 9223372036854775807, 4294967295, 'infinity', 'infinity', 'ffffffff-0000-0000-0000-0000000000fe', 'é ', '\x00ff0001ff00'),
    ('c', true, -1, 0, 256, 2147483648, '1999-12-31', '2020-02-03 04:05:06.7', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 'Ab', '\xfffe'),
    ('d', NULL, 5, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
CREATE INDEX rising ON kinds (s, y, x, u, t, d, o, l, i, b);
VACUUM ANALYZE kinds;
EXPLAIN (COSTS OFF) SELECT b, s, i, l, o, d, t, u, x, y FROM kinds ORDER BY s;
SELECT b, s, i, l, o, d, t, u, x, y FROM kinds ORDER BY s \g
\g
EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF) SELECT x FROM kinds ORDER BY s DESC;
EXPLAIN (COSTS OFF) SELECT pad FROM kinds ORDER BY s;
EXPLAIN (COSTS OFF) SELECT s FROM kinds ORDER BY s FOR UPDATE;
SET enable_indexonlyscan = off;
EXPLAIN (COSTS OFF) SELECT s FROM kinds ORDER BY s;
RESET enable_indexonlyscan;
DROP INDEX rising;
CREATE INDEX falling ON kinds (s DESC, y DESC, lower(pad), x DESC NULLS LAST, u DESC, t DESC, d DESC, o DESC, l DESC, i DESC, b DESC);
SELECT b, s, i, l, o, d, t, u, x, y FROM kinds ORDER BY s \g
\g
-- changes after the entries were read
BEGIN;
DELETE FROM kinds WHERE pad = 'a';
UPDATE kinds SET x = 'new' WHERE pad = 'b';
SELECT s, x FROM kinds ORDER BY s \g
\g
ROLLBACK;
SELECT s, x FROM kinds ORDER BY s;
DELETE FROM kinds WHERE pad = 'c';
SELECT s, x FROM kinds ORDER BY s \g
\g
-- values that share a key
CREATE TABLE alike (k int, n numeric, f float8, c bpchar, v interval);
INSERT INTO alike VALUES (1, 1.0, '-0', 'a  ', '1 mon'), (2, 1.000, 0, 'a', '30 days');
CREATE INDEX ON alike (k, n);
SELECT k, n FROM alike ORDER BY k \g
\g
DROP INDEX alike_k_n_idx;
CREATE INDEX ON alike (k, f);
SELECT k, f FROM alike ORDER BY k \g
\g
DROP INDEX alike_k_f_idx;
CREATE INDEX ON alike (k, c);
SELECT k, octet_length(c) FROM alike ORDER BY k \g
\g
DROP INDEX alike_k_c_idx;
CREATE INDEX ON alike (k, v);
SELECT k, v FROM alike ORDER BY k \g
\g
-- values whose type tells what the key lacks
CREATE TABLE typed (n numeric(30, 6), h numeric(5, -2), c char(4), f float8, r float4, free numeric, k int);
INSERT INTO typed VALUES (0, 0, '', 0, 1, 1.50, 1), (-1.5, -149, 'é', -1.5, '-inf', 'inf', 2), (1e20 + 0.000001, 12345, 'a b', 1e300, 2.5, '-inf', 3),
    (-0.00001, 99, 'äöüß', 'inf', -1e-30, 0.0, 4), ('NaN', 'NaN', ' x', 3, 0, 'NaN', 5), (NULL, NULL, NULL, NULL, NULL, NULL, 6);
CREATE INDEX rising ON typed (n, h, c, f, r, free, k);
VACUUM ANALYZE typed;
SELECT n, h, c, f, r, k FROM typed ORDER BY n \g
\g
EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF) SELECT n, h, c, f, r, k FROM typed ORDER BY n;
DROP INDEX rising;
CREATE INDEX downwards ON typed (n DESC, h DESC, c DESC, f DESC, r DESC, free DESC, k);
SELECT n, h, c, f, r, k FROM typed ORDER BY n \g
\g
EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF) SELECT n FROM typed ORDER BY n;
UPDATE typed SET f = '-0' WHERE k = 1;
UPDATE typed SET r = 'NaN' WHERE k = 2;
SELECT count(n) FROM typed WHERE n < 5;
SELECT n, f, r FROM typed ORDER BY n \g
\g
ALTER TABLE typed ALTER n TYPE numeric, ALTER c TYPE bpchar;
INSERT INTO typed (n, c) VALUES (7.10, 'z');
SELECT count(*) FROM typed WHERE n > -9;
SELECT n, c FROM typed ORDER BY n \g
\g
ALTER TABLE typed ALTER n TYPE numeric(30, 7), ALTER c TYPE char(6);
SELECT n, c FROM typed ORDER BY n \g
\g
-- a column that the rows lack, and a long key
ALTER TABLE alike ADD added text DEFAULT 'missing';
INSERT INTO alike (k, added) VALUES (3, repeat('long', 5000));
CREATE INDEX ON alike (added);
SELECT length(added), right(added, 7) FROM alike ORDER BY added \g
\g
-- a partition with other column numbers, and a scan that skips
CREATE TABLE parted (a int, b int, c text) PARTITION BY LIST (a);
CREATE TABLE other (c text, b int, a int);
ALTER TABLE parted ATTACH PARTITION other DEFAULT;
INSERT INTO parted SELECT g % 3, g, 'c' FROM generate_series(1, 9000) g;
CREATE INDEX ON parted (a, b);
ANALYZE parted;
SELECT a, b FROM parted WHERE a = 1 AND b < 9 ORDER BY b \g
\g
SELECT b FROM other WHERE b IN (7, 8, 9) ORDER BY b \g
\g
DROP TABLE kinds, alike, typed, parted;
