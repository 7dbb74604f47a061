CREATE TABLE pay (id int PRIMARY KEY, dept text, salary int, since date);
INSERT INTO pay VALUES (1, 'dev', 5200, '2007-08-01'), (2, 'dev', 4200, '2008-01-01'), (3, 'dev', 5200, '2007-08-15'),
    (4, 'dev', 6000, '2006-10-01'), (5, 'staff', 3500, '2007-12-10'), (6, 'staff', 3900, '2006-12-23'),
    (7, 'sales', 5000, '2006-10-01'), (8, 'sales', 4800, '2007-08-01'), (9, 'sales', 4800, NULL), (10, NULL, NULL, NULL);
SELECT id, dept, row_number() OVER (PARTITION BY dept ORDER BY salary DESC, id), rank() OVER w, dense_rank() OVER w,
       percent_rank() OVER w, cume_dist() OVER w FROM pay WINDOW w AS (PARTITION BY dept ORDER BY salary DESC) ORDER BY id;
SELECT id, ntile(3) OVER (ORDER BY id), lag(salary) OVER (ORDER BY id), lead(salary, 2, -1) OVER (ORDER BY id),
       lag(id, -1) OVER (ORDER BY id DESC) FROM pay ORDER BY id;
SELECT id, first_value(id) OVER w, last_value(id) OVER w, nth_value(id, 2) OVER w FROM pay
    WINDOW w AS (PARTITION BY dept ORDER BY id ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING) ORDER BY id;
SELECT id, sum(salary) OVER (), sum(salary) OVER (ORDER BY id), count(*) OVER (PARTITION BY dept),
       avg(salary) FILTER (WHERE id > 2) OVER (PARTITION BY dept ORDER BY id) FROM pay ORDER BY id;
-- frames
SELECT id, array_agg(id) OVER (ORDER BY salary, id ROWS BETWEEN 2 PRECEDING AND CURRENT ROW EXCLUDE CURRENT ROW) AS a,
       array_agg(id) OVER (ORDER BY salary ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE GROUP) IS NULL AS b,
       array_agg(salary) OVER (ORDER BY salary RANGE BETWEEN 200 PRECEDING AND 400 FOLLOWING) AS c,
       array_agg(salary) OVER (ORDER BY salary DESC NULLS LAST RANGE BETWEEN 200 PRECEDING AND 400 FOLLOWING EXCLUDE TIES) AS d,
       array_agg(salary) OVER (ORDER BY salary GROUPS BETWEEN 1 PRECEDING AND 1 FOLLOWING) AS e
FROM pay ORDER BY id;
SELECT id, since, count(*) OVER (ORDER BY since RANGE BETWEEN '3 months' PRECEDING AND '1 month' FOLLOWING),
       count(*) OVER (ORDER BY since NULLS FIRST RANGE BETWEEN '1 year' PRECEDING AND '1 day' PRECEDING) FROM pay ORDER BY id;
-- with groups, and in ORDER BY
SELECT dept, sum(salary), rank() OVER (ORDER BY sum(salary) DESC NULLS LAST), sum(sum(salary)) OVER (ORDER BY dept) FROM pay GROUP BY dept ORDER BY dept;
SELECT id FROM pay ORDER BY row_number() OVER (ORDER BY salary DESC, id) LIMIT 3;
SELECT * FROM (SELECT id, row_number() OVER (PARTITION BY dept ORDER BY salary, id) AS no FROM pay) x WHERE no = 1 ORDER BY id;
SELECT DISTINCT count(*) OVER (PARTITION BY dept) AS n FROM pay ORDER BY n;
SELECT id, count(*) OVER (a ROWS 1 PRECEDING) FROM pay WINDOW a AS (b ORDER BY id), b AS (PARTITION BY dept) ORDER BY id;
SELECT id, count(*) OVER (a ROWS 1 PRECEDING) FROM pay WINDOW b AS (PARTITION BY dept), a AS (b ORDER BY id) ORDER BY id;
-- errors
SELECT row_number() FROM pay;
SELECT rank() FROM pay;
SELECT lower(dept) OVER () FROM pay;
SELECT id FROM pay WHERE row_number() OVER () = 1;
SELECT id FROM pay GROUP BY row_number() OVER ();
SELECT sum(row_number() OVER ()) FROM pay;
SELECT rank() OVER (ORDER BY rank() OVER ()) FROM pay;
SELECT lag(row_number() OVER ()) OVER () FROM pay;
SELECT sum(id) OVER w FROM pay;
SELECT sum(id) OVER (w PARTITION BY id) FROM pay WINDOW w AS (PARTITION BY dept);
SELECT sum(id) OVER (w ORDER BY id) FROM pay WINDOW w AS (ORDER BY dept);
SELECT sum(id) OVER (w) FROM pay WINDOW w AS (ORDER BY dept ROWS 1 PRECEDING);
SELECT sum(id) OVER w FROM pay WINDOW w AS (), w AS ();
SELECT count(DISTINCT id) OVER () FROM pay;
SELECT array_agg(id ORDER BY id) OVER () FROM pay;
SELECT lag(id) FILTER (WHERE true) OVER () FROM pay;
SELECT mode() WITHIN GROUP (ORDER BY id) OVER () FROM pay;
SELECT sum(id) OVER (ORDER BY id ROWS -1 PRECEDING) FROM pay;
SELECT sum(id) OVER (ORDER BY id ROWS NULL PRECEDING) FROM pay;
SELECT sum(id) OVER (ORDER BY id ROWS id PRECEDING) FROM pay;
SELECT sum(id) OVER (ORDER BY id RANGE -1 PRECEDING) FROM pay;
SELECT sum(id) OVER (ORDER BY id, dept RANGE 1 PRECEDING) FROM pay;
SELECT sum(id) OVER (ORDER BY dept RANGE 1 PRECEDING) FROM pay;
SELECT sum(id) OVER (ORDER BY id RANGE '1 day'::interval PRECEDING) FROM pay;
SELECT sum(id) OVER (GROUPS 1 PRECEDING) FROM pay;
SELECT ntile(0) OVER () FROM pay;
SELECT nth_value(id, 0) OVER () FROM pay;
SELECT salary, sum(id) OVER () FROM pay GROUP BY dept;
SELECT dept, sum(salary) OVER () FROM pay GROUP BY dept;
SELECT dept, count(*) OVER (ORDER BY salary) FROM pay GROUP BY dept;
SELECT id, sum(id) OVER () FROM pay FOR UPDATE;
DROP TABLE pay;
-- an argument is not computed for the rows that FILTER drops
SELECT x, sum(6 / x) FILTER (WHERE x <> 0) OVER (ORDER BY x), array_agg((SELECT 6 / x)) FILTER (WHERE x IN (SELECT 2)) OVER ()
    FROM generate_series(0, 3) x ORDER BY x;
