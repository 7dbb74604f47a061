-- Aggregates whose states grow beyond work_mem, and frames that rows leave.
CREATE TABLE readings AS
SELECT g AS id, nullif(g % 701, 3) AS sensor, nullif(g * 7 % 1000, 14) AS n, nullif(md5((g % 977)::text), md5('5')) AS note,
       CASE g % 211 WHEN 0 THEN 'NaN' WHEN 50 THEN 1e30 WHEN 90 THEN 1e-20 WHEN 130 THEN 'infinity' WHEN 131 THEN NULL
                    ELSE round(g / 7.0, CASE WHEN g % 17 = 0 THEN 4 ELSE g % 3 END) END AS amount
FROM generate_series(1, 12000) g;
SET work_mem = '64kB';
SELECT count(*), md5(string_agg(s::text, '' ORDER BY s::text))
FROM (SELECT sensor, string_agg(note, ',' ORDER BY id DESC), cardinality(array_agg(note)), array_agg(DISTINCT n % 5),
             jsonb_object_agg(id, n) FILTER (WHERE sensor % 7 = 0), count(DISTINCT n), mode() WITHIN GROUP (ORDER BY note),
             percentile_disc(ARRAY[0.9, NULL, 0, 1, 0.9]) WITHIN GROUP (ORDER BY note DESC),
             percentile_cont(0.25) WITHIN GROUP (ORDER BY n), dense_rank('8', 1) WITHIN GROUP (ORDER BY left(note, 1), n % 2)
      FROM readings GROUP BY ROLLUP (sensor) HAVING sum(n) % 11 <> 0) s;
-- Values stay in the order in which they came.
SELECT bool_and(a = ARRAY(SELECT unnest(a) ORDER BY 1))
FROM (SELECT array_agg(id) AS a FROM (SELECT * FROM readings ORDER BY sensor, id) r GROUP BY sensor) s;
SELECT percentile_disc('{}'::float8[]) WITHIN GROUP (ORDER BY n), percentile_cont(NULL::float8[]) WITHIN GROUP (ORDER BY n) FROM readings;
SELECT md5(string_agg(s::text, '' ORDER BY id))
FROM (SELECT id, count(n) OVER a, sum(amount) OVER a, avg(amount) OVER b, avg(n) FILTER (WHERE id % 3 = 0) OVER b,
             sum(n) OVER c, count(*) OVER c
      FROM readings
      WINDOW a AS (ORDER BY id ROWS BETWEEN 9 PRECEDING AND 2 FOLLOWING),
             b AS (PARTITION BY id / 1000 ORDER BY id / 3 GROUPS BETWEEN 8 PRECEDING AND 1 PRECEDING),
             c AS (ORDER BY id ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING)) s;
RESET work_mem;
DROP TABLE readings;
