-- Lists, IS NULL, booleans and row comparisons as bounds, in indexes of each direction.
SET jit = off;
\pset format unaligned
CREATE TABLE grid AS SELECT nullif(n % 4, 0) AS a, nullif(n / 4 % 4, 0)::int2 AS b, nullif(n / 16, 0) AS c, nullif(n % 3, 0) = 1 AS flag, n FROM generate_series(0, 63) n;
CREATE TABLE probes AS SELECT * FROM unnest('{1,2,NULL}'::int[]) x, unnest('{-40000,2,3,40000,NULL}'::int[]) y, unnest('{2,NULL}'::int[]) z;
SELECT string_agg(format('SELECT %L AS test, sum((SELECT sum(n + 1) FROM grid WHERE %s)) FROM probes', t, t), ' UNION ALL ') AS sums FROM unnest(ARRAY[
  'a > x', 'a <= x', 'a = x AND b < y', 'a = x AND b IN (y, z, 2)', 'a IN (x, 3) AND b = y', 'a IN (x, 3) AND b >= y',
  'a = x AND b = ANY (ARRAY[y, 1]) AND c = z', 'a IN (x, 3) AND b IN (y, 1)', 'a = x AND b = ANY (''{}'')',
  'a IS NULL AND b = y', 'a = x AND b IS NULL AND c < z',
  '(a, b) > (x, y)', '(a, b) >= (x, y)', '(a, b) < (x, y)', '(x, y) >= (a, b)', '(a, b, c) > (x, y, z)', '(a, b, c) <= (x, y, z)',
  '(a, c) > (x, z)', '(a, y) > (x, b)', '(a, b) > (x, c)', 'a = x AND (b, c) < (y, z)', '(a, b) > (x, y) AND (a, b) <= (z, 2)',
  '(a, b, c, n) > (x, y, z, 40)', 'CASE WHEN a = x THEN b = y ELSE a > x END', 'CASE WHEN a = z THEN b > y ELSE a > x END']) t \gset
PREPARE sums AS :sums ORDER BY 1;
PREPARE orders AS SELECT
  ARRAY(SELECT n FROM grid WHERE a = 1 AND b IN (3, 1, 3) ORDER BY b, c LIMIT 6),
  ARRAY(SELECT n FROM grid WHERE a = 1 AND b IN (3, 1) ORDER BY b DESC, c DESC LIMIT 6),
  ARRAY(SELECT c FROM grid WHERE a = 1 AND b IN (3, 1) ORDER BY c LIMIT 6),
  ARRAY(SELECT n FROM grid WHERE a IN (3, 1) AND b IS NULL ORDER BY a, c LIMIT 6),
  ARRAY(SELECT n FROM grid WHERE (a, b) < (3, 2) ORDER BY a DESC, b DESC, c DESC LIMIT 6);
CREATE UNIQUE INDEX grid_key ON grid (a, b, c);
EXECUTE sums;
EXECUTE orders;
DROP INDEX grid_key;
CREATE INDEX grid_key ON grid (a DESC, b DESC NULLS LAST, c DESC);
EXECUTE sums;
EXECUTE orders;
DROP INDEX grid_key;
CREATE UNIQUE INDEX grid_key ON grid (a NULLS FIRST, b DESC, c);
EXECUTE sums;
EXECUTE orders;
-- A unique index holds any number of NULLs.
INSERT INTO grid VALUES (1, 1, NULL, true, 100);
SELECT n FROM grid WHERE a = 1 AND b = 1 AND c IS NULL ORDER BY n;
UPDATE grid SET b = b + 4 WHERE a = 1 AND b IN (1, 5, 9);
CREATE INDEX ON grid (flag, c);
SELECT (SELECT sum(n) FROM grid WHERE flag AND c = 1), (SELECT sum(n) FROM grid WHERE NOT flag AND c = 1),
       (SELECT sum(n) FROM grid WHERE flag IS FALSE AND c = 1), (SELECT sum(n) FROM grid WHERE flag IS NOT TRUE AND c = 1),
       (SELECT sum(n) FROM grid WHERE flag IS TRUE AND c = 1), (SELECT sum(n) FROM grid WHERE flag IS UNKNOWN AND c = 1);
SELECT count(*), sum(n) FROM probes LEFT JOIN grid ON a BETWEEN x AND y;
SELECT count(*), sum(n) FROM probes LEFT JOIN grid ON a = ANY (ARRAY[x, z]);
DROP TABLE grid, probes;
