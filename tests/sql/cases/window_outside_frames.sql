-- The argument and the filter of an aggregate are not computed for a row that lies in no frame.
SELECT sum(12 / i) OVER (ORDER BY i ROWS BETWEEN 1 FOLLOWING AND 3 FOLLOWING) FROM generate_series(0, 4) i;
SELECT max((12 / i)::text) OVER (ORDER BY i RANGE BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) FROM generate_series(-3, 0) i;
SELECT count(*) FILTER (WHERE 2 / i > 1) OVER (PARTITION BY i > 0 ORDER BY i ROWS 1 PRECEDING EXCLUDE CURRENT ROW)
FROM generate_series(0, 3) i;
SELECT sum(12 / i) FILTER (WHERE i <> 0) OVER (ORDER BY i ROWS BETWEEN 1 FOLLOWING AND 1 FOLLOWING) FROM generate_series(-1, 1) i;
SELECT sum(12 / i) OVER (ORDER BY i ROWS BETWEEN 1 FOLLOWING AND 1 FOLLOWING) FROM generate_series(-1, 1) i;
