-- IN of a row is hashed, and is unknown where only NULLs keep two rows from being equal.
\pset format unaligned
CREATE TABLE cube3 AS SELECT n, nullif(n % 3, 0) AS a, nullif(n / 3 % 3, 0)::text AS b, nullif(n / 9, 0)::numeric AS c FROM generate_series(0, 26) n;
PREPARE among(int[]) AS SELECT array_agg((a, b, c) IN (SELECT a::int8, b::name, c * 1.0 FROM cube3 WHERE n = ANY ($1)) ORDER BY n) FROM cube3;
EXECUTE among('{}');
EXECUTE among('{0}');
EXECUTE among('{13,26}');
EXECUTE among('{4,17,18}');
EXPLAIN (COSTS OFF) SELECT n FROM cube3 WHERE (a, b) NOT IN (SELECT a, b FROM cube3 i);
SELECT sum(n) FROM cube3 WHERE (a, b) NOT IN (SELECT a, b FROM cube3 WHERE n IN (1, 8));
SELECT sum(n) FROM cube3 WHERE (a, b) <> ALL (SELECT a, b FROM cube3 WHERE n IN (1, 8));
SELECT sum(n) FROM cube3 WHERE (a, '2') IN (SELECT a, b FROM cube3 ORDER BY n LIMIT 8) OR n = 2;
SELECT sum(n) FROM cube3 o WHERE (a, b) NOT IN (SELECT a, b FROM cube3 WHERE n = o.n + 1);
SELECT sum((SELECT count(*) FROM cube3 WHERE (o.a, b) NOT IN (VALUES (1, '1'), (2, NULL)))) FROM cube3 o;
SELECT sum((WITH w AS MATERIALIZED (SELECT o.a, o.b) SELECT count(*) FROM cube3 WHERE (a, b) NOT IN (TABLE w))) FROM cube3 o;
SELECT a, (a, a) IN (SELECT 1, 1) FROM cube3 GROUP BY a ORDER BY a;
WITH RECURSIVE r(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE (i, i) NOT IN (SELECT 4, 4)) SELECT count(*) FROM r;
DROP TABLE cube3;
-- Keys of two types are hashed in the type in which they are compared.
SET TimeZone = 'Europe/Berlin';
SET enable_mergejoin = off;
SET enable_sort = off;
SET enable_hashagg = off;
SET jit = off;
CREATE TABLE pairs (d date, ts timestamp, tz timestamptz, f4 real, f8 float8, nm name, tx text);
INSERT INTO pairs (d, ts, tz) SELECT t, t, t
FROM unnest('{2024-03-31, 2024-03-31 02:30, 2024-03-31 03:30, 2024-10-27 02:30, infinity, -infinity}'::timestamp[]) t;
INSERT INTO pairs (d, tz) VALUES ('5000000-01-01', '2024-10-27 02:30+02');
INSERT INTO pairs (f4, f8, nm, tx) SELECT x::real, x::float8, repeat(x, 9), repeat(x, 9) FROM unnest('{0,-0,0.1,1.5,NaN,Infinity}'::text[]) x;
SELECT string_agg(format($$SELECT '%1$s %2$s' AS pair,
    (SELECT count(*) FROM pairs a JOIN pairs b ON a.%1$s = b.%2$s) AS joined,
    (SELECT count(*) FROM pairs WHERE %1$s IN (SELECT %2$s FROM pairs)) AS semi,
    (SELECT count(*) FROM pairs a WHERE NOT EXISTS (SELECT FROM pairs WHERE a.%1$s = %2$s)) AS anti,
    (SELECT sum(EXISTS (SELECT FROM pairs WHERE %2$s = a.%1$s)::int) FROM pairs a) AS asked,
    (SELECT count(*) FROM pairs WHERE %1$s NOT IN (SELECT %2$s FROM pairs WHERE %2$s IS NOT NULL)) AS not_in$$, x, y), ' UNION ALL ') AS counts
FROM (VALUES ('{d,ts,tz}'::text[]), ('{f4,f8}'), ('{nm,tx}')) f(c), unnest(c) x, unnest(c) y WHERE x <> y \gset
:counts ORDER BY 1;
-- Two timestamps that are one moment find a row once.
CREATE INDEX ON pairs (tz);
SELECT count(*) FROM pairs WHERE tz IN (VALUES (timestamp '2024-03-31 02:30'), ('2024-03-31 03:30'));
DROP TABLE pairs;
