-- The rows of IN (query) are kept only while the outer row and the round that they read stay the same.
CREATE TABLE n AS SELECT generate_series(1, 12) AS i;
SELECT g, (SELECT count(*) FROM n WHERE i NOT IN (SELECT i FROM n WHERE i % g = 0)) FROM generate_series(2, 4) g ORDER BY g;
SELECT g, count(*) FROM generate_series(2, 4) g,
    LATERAL (SELECT FROM n WHERE (i, 0) NOT IN (SELECT i, i % g FROM n) OFFSET 0) s GROUP BY g ORDER BY g;
WITH RECURSIVE r (k) AS (SELECT 1 UNION ALL SELECT k + 1 FROM r WHERE k NOT IN (SELECT i FROM n WHERE i > 3)) SELECT max(k) FROM r;
WITH RECURSIVE r (k) AS (SELECT 1 UNION ALL (WITH last AS (TABLE r) SELECT i FROM n WHERE (i IN (SELECT k * 2 FROM last)) IS TRUE))
SELECT array_agg(k) FROM (TABLE r LIMIT 9) s;
WITH RECURSIVE r (k) AS (SELECT 1 UNION ALL (WITH last AS MATERIALIZED (TABLE r) SELECT i FROM n WHERE (i IN (SELECT k * 2 FROM last)) IS TRUE))
SELECT array_agg(k) FROM (TABLE r LIMIT 9) s;
DROP TABLE n;
