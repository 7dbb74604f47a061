-- A row of NULLs that a sub-query, a view, VALUES, WITH or a function gave is not a missing row.
CREATE TABLE slot AS SELECT generate_series(1, 2) AS i, NULL::int AS n;
CREATE VIEW computed AS SELECT n + 1 AS m FROM slot WHERE i = 1;
SELECT i, to_json(v) FROM slot LEFT JOIN LATERAL (SELECT max(n) FROM slot s WHERE s.i = slot.i) v ON i = 1 ORDER BY i;
SELECT i, v, (SELECT v::text) FROM slot LEFT JOIN computed v ON i = 1 ORDER BY i;
SELECT v, count(*), count(v) FROM slot LEFT JOIN computed v ON i = 1 GROUP BY v ORDER BY v;
SELECT i, v FROM slot LEFT JOIN LATERAL (VALUES (n, n)) v ON i = 2 ORDER BY i;
SELECT i, v FROM slot LEFT JOIN jsonb_to_record('{}') v (a int, b int) ON i = 2 ORDER BY i;
WITH v AS MATERIALIZED (SELECT DISTINCT n FROM slot) SELECT i, v FROM slot LEFT JOIN v ON i = 1 ORDER BY i;
SELECT slot.i, v FROM slot LEFT JOIN (SELECT b.n FROM computed LEFT JOIN slot b ON false) v ON i = 1 ORDER BY 1;
SELECT v, w FROM (SELECT NULL::int UNION SELECT NULL) v FULL JOIN (VALUES (NULL::int)) w ON false ORDER BY v::text;
SELECT a.i, shown FROM slot a LEFT JOIN slot b ON a.i = b.i + 1, LATERAL (SELECT to_json(b) AS shown) s ORDER BY 1;
SELECT a.i, c.i FROM slot a LEFT JOIN slot b ON a.i = b.i + 1 LEFT JOIN slot c ON b::text IS NULL ORDER BY 1, 2;
SELECT i, e FROM computed v RIGHT JOIN slot ON i = 1 CROSS JOIN unnest(ARRAY[v::text]) e ORDER BY i;
DROP VIEW computed;
DROP TABLE slot;
