-- LATERAL references deep in a sub-query's FROM, and where they may not stand; small forms of joins and orders.
CREATE TABLE a AS SELECT generate_series(1, 3) AS x;
CREATE TABLE b AS SELECT x, x * 10 AS y FROM a;
SELECT * FROM a, LATERAL (SELECT y FROM b WHERE b.x IN (SELECT x FROM b WHERE y = a.x * 10 OFFSET 0)) s ORDER BY 1 USING >;
SELECT * FROM a, LATERAL (SELECT c.y FROM b LEFT JOIN b c ON b.x = c.x AND c.x = a.x WHERE b.x = 2) s ORDER BY 1 USING <;
SELECT * FROM a, LATERAL (SELECT * FROM (SELECT sum(y) FROM b WHERE b.x <= a.x) i) s ORDER BY 1;
SELECT * FROM a RIGHT JOIN generate_series(1, a.x) g ON true;
DELETE FROM a USING LATERAL (SELECT a.x) s;
SELECT j.*, b.y FROM a JOIN b USING (x) AS j WHERE j.x = 2;
SELECT * FROM a JOIN b USING (x) AS b;
DROP TABLE a, b;
