-- A sub-query that is written twice is recognised in an aggregate, in a frame, and beside a row.
CREATE TABLE t AS SELECT n, n % 2 AS k FROM generate_series(1, 4) n;
CREATE SEQUENCE s;
SELECT array_agg(DISTINCT (SELECT nextval('s')) ORDER BY (SELECT nextval('s'))) FROM t;
SELECT array_agg((SELECT nextval('s') + n) ORDER BY (SELECT nextval('s') + n) DESC) FROM t;
SELECT sum((SELECT nextval('s'))), sum((SELECT nextval('s'))) FROM t;
SELECT array_agg(DISTINCT (SELECT n + 1) ORDER BY (SELECT n + 1) DESC) FROM t;
SELECT array_agg(DISTINCT (SELECT n + 2) ORDER BY (SELECT n + 2) DESC) FROM t;
SELECT array_agg(DISTINCT (SELECT n + 2) ORDER BY (SELECT n + 3) DESC) FROM t;
SELECT DISTINCT sum((SELECT n)) FROM t GROUP BY k ORDER BY sum((SELECT n));
SELECT DISTINCT sum(n) FILTER (WHERE n > (SELECT 1)) FROM t GROUP BY k ORDER BY sum(n) FILTER (WHERE n > (SELECT 1));
SELECT DISTINCT sum(n) OVER (ORDER BY n ROWS (SELECT 1) PRECEDING) FROM t ORDER BY sum(n) OVER (ORDER BY n ROWS (SELECT 1) PRECEDING);
SELECT array_agg(DISTINCT (n, k) < (SELECT 2, 2) ORDER BY (n, k) < (SELECT 2, 2) DESC) FROM t;
SELECT (n, k) < (SELECT 2, 2), count(*) FROM t GROUP BY (n, k) < (SELECT 2, 2) ORDER BY 1;
SELECT DISTINCT (n, k) < (SELECT 2, 2), (k, n) < (SELECT 2, 2), (n, k) > (SELECT 2, 2) FROM t ORDER BY (n, k) < (SELECT 2, 2);
DROP TABLE t;
DROP SEQUENCE s;
-- So is the sub-query of ANY or ALL, which the text of a view writes twice.
SELECT i > ANY (SELECT generate_series(2, 3)), count(*) FROM generate_series(1, 4) i
 GROUP BY i > ANY (SELECT generate_series(2, 3)) ORDER BY 1;
SELECT DISTINCT i <= ALL (SELECT 2) FROM generate_series(1, 4) i ORDER BY i <= ALL (SELECT 2);
SELECT array_agg(DISTINCT i > ANY (SELECT 2) ORDER BY i > ANY (SELECT 2)) FROM generate_series(1, 4) i;
SELECT DISTINCT i <= ALL (SELECT 2) FROM generate_series(1, 4) i ORDER BY i <= ALL (SELECT 3);
