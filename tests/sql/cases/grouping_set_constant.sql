-- A constant that is a key of a grouping set is not NULL as an operand.
CREATE TABLE g (k int);
INSERT INTO g VALUES (1), (2);
SELECT 0, 3 + 0, 1, k + 0, count(*) FROM g GROUP BY ROLLUP (1, k) ORDER BY 5, 4, grouping(0);
SELECT 'x' AS tag, concat('x', k), grouping('x'::text), count(*) FROM g GROUP BY CUBE (tag, k) ORDER BY 2, 3;
SELECT 5 AS five, sum(k) + 5, rank() OVER (ORDER BY sum(k) + 5) FROM g GROUP BY GROUPING SETS (five, ()) HAVING count(*) < 5 ORDER BY five;
SELECT 1 AS one, k, count(*) OVER (PARTITION BY 1) FROM g GROUP BY ROLLUP (1, k) ORDER BY k, 3;
SELECT 1 + 1, (1 + 1) * 2, upper('x') || k, upper('x') FROM g GROUP BY ROLLUP (1 + 1, k), upper('x') ORDER BY k, grouping(1 + 1);
SELECT c, c + 1 FROM (SELECT 0 AS c FROM g) s GROUP BY ROLLUP (c) ORDER BY 1;
SELECT * FROM (SELECT 0 AS c, 2 + 0 AS d FROM g GROUP BY ROLLUP (1)) s WHERE c IS NULL;
INSERT INTO g SELECT 9 FROM g GROUP BY ROLLUP (1);
SELECT k FROM g ORDER BY k;
DROP TABLE g;
