-- All grouping sets see the same value of a volatile argument or FILTER.
CREATE SEQUENCE numbers;
SELECT sum(s) FROM (SELECT sum(nextval('numbers')) AS s FROM generate_series(1, 4) i GROUP BY ROLLUP (i % 2)) x;
SELECT sum(n) FROM (SELECT count(*) FILTER (WHERE nextval('numbers') < 8) AS n FROM generate_series(1, 4) i GROUP BY ROLLUP (i % 2)) x;
DROP SEQUENCE numbers;
-- So they do when the groups do not fit into memory.
CREATE SEQUENCE numbers;
SET work_mem = '64kB';
SET enable_hashagg = off;
CREATE TABLE spilled AS
SELECT grouping(a, b) AS level, count(*) AS n, sum(nextval('numbers') * 0 + 1) AS ones,
       sum(random()::numeric) AS chance, count(*) FILTER (WHERE random() < 0.5) AS half,
       sum(length(repeat('x', (random() * 9)::int))) FILTER (WHERE random() < 0.5) AS lengths,
       max(i::text || 'x') FILTER (WHERE i % 3 = 0) AS third, sum(1 / (i % 2)) FILTER (WHERE i % 2 = 1) AS odd,
       min(i::text) FILTER (WHERE i < 0) AS nobody, sum(2) FILTER (WHERE i > 100) AS twos,
       length(string_agg(i::text, ',' ORDER BY i)) AS listed, count(DISTINCT ROW(i % 5, 'a'::text)) AS kinds, count(NULL) AS nulls
FROM (SELECT i, i % 20000 AS a, i % 3 AS b FROM generate_series(1, 40000) i) x GROUP BY ROLLUP (a, b);
SELECT currval('numbers');
SELECT level, sum(n) AS n, sum(ones) AS ones, max(third) AS third, sum(odd) AS odd, count(nobody) AS nobody, sum(twos) AS twos,
       sum(listed) AS listed, sum(kinds) AS kinds, sum(nulls) AS nulls
FROM spilled GROUP BY level ORDER BY level;
SELECT count(DISTINCT (chance, half, lengths))
FROM (SELECT sum(chance) AS chance, sum(half) AS half, sum(lengths) AS lengths FROM spilled GROUP BY level) x;
SELECT count(*), sum(n) FROM (SELECT count(*) AS n FROM generate_series(1, 20000) i GROUP BY CUBE (i, i % 2)) x;
CREATE TABLE long_values AS SELECT i, CASE WHEN i % 1000 = 0 THEN (SELECT string_agg(md5((i + k)::text), '') FROM generate_series(1, 400) k) END AS t
FROM generate_series(1, 20000) i;
SELECT sum(n), sum(m) FROM (SELECT count(t) AS n, count(t) FILTER (WHERE i > 5000) AS m FROM long_values GROUP BY ROLLUP (i)) x;
DROP TABLE spilled, long_values;
DROP SEQUENCE numbers;
