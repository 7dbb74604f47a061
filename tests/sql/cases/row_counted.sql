-- count(*) in a row that is compared with a sub-query counts the rows of the outer query.
SELECT g % 2 AS odd FROM generate_series(1, 5) g GROUP BY 1 HAVING (min(g), count(*)) IN (SELECT 1, 3);
SELECT (count(*), 1) = (SELECT 5, 1), (1, count(*)) > ALL (SELECT 1, 7) FROM generate_series(1, 5);
SELECT 1 WHERE (1, count(*)) IN (SELECT 1, 1);
