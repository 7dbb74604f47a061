-- An aggregate with OVER computes a volatile argument each time it takes a row.
CREATE SEQUENCE s;
CREATE TABLE t (k int, g int);
INSERT INTO t VALUES (3, 1), (1, 1), (4, 2), (2, 1);
SELECT k, array_agg(nextval('s')) OVER (ORDER BY k), nextval('s') FROM t;
SELECT k, array_agg(nextval('s')) OVER w, array_agg(-nextval('s')) OVER w, sum(k) OVER w,
       lag(nextval('s')) OVER w
  FROM t WINDOW w AS (PARTITION BY g ORDER BY k DESC);
SELECT k, sum(nextval('s')) OVER (ORDER BY k ROWS 1 PRECEDING) FROM t;
SELECT k, array_agg(nextval('s')) OVER (ORDER BY k ROWS BETWEEN 1 FOLLOWING AND 2 FOLLOWING) FROM t;
SELECT k, array_agg(nextval('s')) OVER (ORDER BY k ROWS BETWEEN 3 PRECEDING AND 2 PRECEDING) FROM t;
SELECT k, array_agg(nextval('s')) OVER (ORDER BY k ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE CURRENT ROW) FROM t;
SELECT k, string_agg(k || ':' || nextval('s'), ' ') FILTER (WHERE nextval('s') % 3 > 0) OVER (ORDER BY k) FROM t;
SELECT k, sum(k) FILTER (WHERE nextval('s') % 2 = 0) OVER (ORDER BY k), count(*) FILTER (WHERE random() < 2) OVER (ORDER BY k) FROM t;
SELECT k, sum((SELECT nextval('s') + k)) OVER (ORDER BY k) FROM t LIMIT 2;
SELECT currval('s');
SET work_mem = 64;
SELECT sum(n * k) FROM (SELECT k, max(nextval('s') + k) OVER (ORDER BY k DESC ROWS 1 PRECEDING) AS n FROM generate_series(1, 5000) k) q;
SELECT k, sum(nextval('s')) OVER w, sum(nextval('s')) OVER w FROM t WINDOW w AS (ORDER BY k);
DROP TABLE t;
DROP SEQUENCE s;
