-- Every operator with ANY and ALL of a sub-query; rows compared with sub-queries and set from them.
CREATE TABLE a (x int, y int);
CREATE TABLE b (x bigint, y int);
INSERT INTO a VALUES (1, 1), (1, 2), (2, NULL), (3, 3), (NULL, NULL);
INSERT INTO b VALUES (1, 1), (2, 2), (3, NULL);
SELECT x, x > ANY (SELECT y FROM b), x >= ALL (SELECT x FROM b), x = ALL (SELECT y FROM b WHERE b.x < a.x), NOT x <> ANY (SELECT 1) FROM a ORDER BY 1;
SELECT x FROM a GROUP BY x HAVING count(*) >= ALL (SELECT count(*) FROM a GROUP BY x);
SELECT 'abc' LIKE ANY (VALUES ('a%'), ('z')), 1.5 < ALL (SELECT x FROM b), 'b' > ANY (SELECT 'a'::varchar);
SELECT *, (x, y) IN (TABLE b), (x, y) NOT IN (TABLE b), (x, y) < ANY (TABLE b), (x, y) <> ALL (SELECT * FROM b WHERE b.x = a.x) FROM a ORDER BY 1, 2;
SELECT * FROM a WHERE (x, y) IN (SELECT x, max(y) FROM a GROUP BY x) AND x > 0 ORDER BY 1;
SELECT * FROM a WHERE (x, y) IN (SELECT x, y FROM b WHERE b.y <= a.y LIMIT 1);
SELECT * FROM a WHERE (x, y) NOT IN (TABLE b);
SELECT *, (x, y) = (SELECT * FROM b WHERE b.x = a.x), (x, y) >= (SELECT 1, 2) FROM a ORDER BY 1, 2;
SELECT (1, 2) = (TABLE b);
SELECT (1, 2) IN (SELECT 1);
SELECT ROW() IN (SELECT);
CREATE VIEW v AS SELECT *, (x, y) > ALL (TABLE b) AS last FROM a WHERE (x, y) IN (VALUES (1, 2), (3, 3)) AND x < ANY (SELECT x FROM b);
TABLE v;
-- The text of the view is not PostgreSQL's, and means the same.
SELECT pg_get_viewdef('v') AS text \gset
:text
UPDATE a SET (y, x) = (SELECT b.x * 10, b.y FROM b WHERE b.x = a.y);
SELECT * FROM a ORDER BY 1, 2;
UPDATE a SET (x, y) = (TABLE b);
UPDATE a SET (x, y) = (SELECT 1);
UPDATE a SET (x, y) = 1;
DROP TABLE a, b CASCADE;
