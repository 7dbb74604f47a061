-- Volatile arguments of window functions are computed as often as in PostgreSQL, and in its order.
CREATE SEQUENCE m;
CREATE VIEW drawn AS SELECT i, nextval('m') AS x FROM generate_series(1, 4) i OFFSET 0;
SELECT x, lead(nextval('m')) OVER (), lag(i, -2) OVER () FROM drawn;
SELECT x, lead(nextval('m')) OVER (), nth_value(i, 3) OVER () FROM drawn;
SELECT x, sum(nextval('m')) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE CURRENT ROW) FROM drawn;
SELECT x, lead(i, nextval('m')::int % 3) OVER (), ntile(nextval('m')::int % 3 + 1) OVER () FROM drawn;
SELECT x, nth_value(nextval('m'), nextval('m')::int % 3 + 1) OVER () FROM drawn;
-- Equal calls are one if another step follows their window.
SELECT sum(nextval('m')) OVER (), sum(nextval('m')) OVER (), generate_series(1, 1) FROM generate_series(1, 2);
SELECT sum(nextval('m')) OVER (), sum(nextval('m')) OVER () FROM generate_series(1, 2) i ORDER BY i;
SELECT sum(nextval('m')) OVER (ORDER BY i), sum(nextval('m')) OVER (ORDER BY i), count(*) OVER () FROM generate_series(1, 2) i;
SELECT nextval('m');
DROP VIEW drawn;
DROP SEQUENCE m;
