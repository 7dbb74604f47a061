-- All grouping sets see the same value of a volatile argument or FILTER.
CREATE SEQUENCE numbers;
SELECT sum(s) FROM (SELECT sum(nextval('numbers')) AS s FROM generate_series(1, 4) i GROUP BY ROLLUP (i % 2)) x;
SELECT sum(n) FROM (SELECT count(*) FILTER (WHERE nextval('numbers') < 8) AS n FROM generate_series(1, 4) i GROUP BY ROLLUP (i % 2)) x;
DROP SEQUENCE numbers;
