-- lag() and its like compute an argument only for the rows that they take it from
CREATE TABLE t AS SELECT i, 'v' || i AS s FROM generate_series(1, 3) i;
SELECT lag(i, 1, 1 / (i - 2)) OVER (ORDER BY i) FROM t;
SELECT lag(1 / (i - 3)) OVER w, lead(1 / (i - 1)) OVER w FROM t WINDOW w AS (ORDER BY i);
SELECT first_value(1 / (i - 2)) OVER w, last_value(1 / (i - 2)) OVER w, nth_value(1 / (i - 1), 2) OVER w FROM t
    WINDOW w AS (ORDER BY i ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING);
SELECT lag(1 / (i - 2)) OVER (ORDER BY i) FROM t;
SELECT lag(s || i, nullif(i, 2) - 1, upper(s)) OVER (ORDER BY i), lead(nullif(s, 'v2'), 1, s || '!') OVER (ORDER BY i) FROM t;
SELECT lead((SELECT s FROM t inside WHERE inside.i >= t.i + 1)) OVER (ORDER BY i) FROM t;
SELECT lag(sum(i) + 1, 1, count(*) - 1) OVER (ORDER BY i) FROM t GROUP BY i;
SELECT (SELECT max(x) FROM (SELECT lag(j * t.i) OVER (ORDER BY j) AS x FROM generate_series(1, 3) j) q) FROM t ORDER BY i;
CREATE SEQUENCE q;
SELECT first_value(nextval('q')) OVER (ORDER BY i DESC) FROM t;
-- rows in a file
SET work_mem = '64kB';
SELECT count(*), md5(string_agg(a || b, '' ORDER BY i)) FROM (
    SELECT i, lag(s || i, 700, upper(s)) OVER w AS a, first_value(s || 1 / (2 - i)) OVER w AS b
    FROM (SELECT i, md5(i::text) AS s FROM generate_series(1, 6000) i) rows WINDOW w AS (ORDER BY i)) x;
DROP TABLE t;
DROP SEQUENCE q;
