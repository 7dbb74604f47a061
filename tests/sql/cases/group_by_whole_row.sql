-- A sub-query may read the whole row by which its outer query groups.
CREATE TABLE t (a int, b text);
CREATE TABLE u (a int);
INSERT INTO t VALUES (1, 'x'), (1, 'x'), (2, NULL), (NULL, NULL);
INSERT INTO u VALUES (1), (3), (NULL);
CREATE FUNCTION f(t) RETURNS text LANGUAGE sql AS 'SELECT $1::text';
SELECT (SELECT f(t)) FROM t GROUP BY t ORDER BY 1;
SELECT (SELECT (SELECT t)) AS x, (SELECT t.*::text) AS y, count(*) FROM t GROUP BY t ORDER BY 1;
SELECT t, (SELECT count(*) FROM t AS i WHERE i = t) FROM t GROUP BY t ORDER BY (SELECT t);
SELECT t FROM t GROUP BY t HAVING EXISTS (SELECT FROM u WHERE f(t) LIKE '(' || u.a || '%');
SELECT t FROM t GROUP BY t HAVING (SELECT t IS NULL);
SELECT (SELECT f(t)), grouping(t), count(*) FROM t GROUP BY ROLLUP (t) ORDER BY 2, 1;
SELECT (SELECT t) AS x, (SELECT t IS NULL), count(*) FROM u LEFT JOIN t ON t.a IS NOT DISTINCT FROM u.a GROUP BY t ORDER BY 1;
SELECT (SELECT s) AS x, count(*) FROM u LEFT JOIN (SELECT a, b FROM t) s ON s.a IS NOT DISTINCT FROM u.a GROUP BY s ORDER BY 1;
SELECT (SELECT to_json(s)::text) FROM (SELECT a + 1 AS n FROM t) s GROUP BY s ORDER BY 1;
SELECT rank() OVER (ORDER BY (SELECT t)), (SELECT max(t.a) || f(t)) FROM t GROUP BY t ORDER BY 1;
SELECT (SELECT x FROM (SELECT f(t) AS x) s), (SELECT max(f(t) || u.a) FROM u) FROM t GROUP BY t ORDER BY 1;
SELECT * FROM (SELECT (SELECT f(t)) AS x, a FROM t GROUP BY t, a) s WHERE x > '(1' AND a < 2;
SELECT (SELECT f(t)) FROM t WHERE false GROUP BY t;
CREATE VIEW v AS SELECT (SELECT f(t)) AS x, count(*) FROM t GROUP BY t;
SELECT * FROM v ORDER BY 1;
SELECT pg_get_viewdef('v');
SELECT (SELECT f(t.*) AS f) FROM t GROUP BY t.* ORDER BY t.*;
-- Its columns are no groups.
SELECT (SELECT t.a) FROM t GROUP BY t;
SELECT (SELECT f(t) || b) FROM t GROUP BY t;
DROP VIEW v;
DROP FUNCTION f;
DROP TABLE t, u;
