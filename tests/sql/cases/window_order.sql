-- A window that needs no sort reads its input only as far as its calls look ahead.
CREATE SEQUENCE s;
CREATE TABLE t (k int, g int);
INSERT INTO t VALUES (3, 1), (1, 1), (5, 3), (4, 2), (2, 1), (6, 3);
CREATE VIEW v AS SELECT k, g, nextval('s') AS below FROM t;
CREATE VIEW sorted AS SELECT k, g, nextval('s') AS below FROM t ORDER BY g, k;
SELECT below, row_number() OVER (), lag(below) OVER (), nextval('s') FROM v;
SELECT below, lead(below, 2) OVER (), nextval('s') FROM v;
SELECT below, count(*) OVER (), nextval('s') FROM v;
SELECT below, sum(k) OVER (ROWS 1 PRECEDING), nextval('s') FROM v;
SELECT below, last_value(k) OVER (ROWS BETWEEN CURRENT ROW AND 1 FOLLOWING), nextval('s') FROM v;
SELECT below, first_value(k) OVER (), nth_value(k, 3) OVER (), nextval('s') FROM v;
SELECT below, rank() OVER (ORDER BY k), nextval('s') FROM v;
SELECT below, array_agg(nextval('s')) OVER (), lag(nextval('s')) OVER () FROM v;
SELECT k, lag(nextval('s')) OVER w, lead(nextval('s')) OVER w, nextval('s') FROM t WINDOW w AS (ORDER BY k);
SELECT k, row_number() OVER (), nextval('s') FROM t WHERE nextval('s') % 3 > 0;
-- The input is sorted already.
SELECT below, rank() OVER (ORDER BY g), nextval('s') FROM sorted;
SELECT below, sum(k) OVER (ORDER BY g), nextval('s') FROM sorted;
SELECT below, ntile(2) OVER (PARTITION BY g ORDER BY k), nextval('s') FROM sorted;
SELECT below, sum(k) OVER (ORDER BY g GROUPS BETWEEN CURRENT ROW AND 1 FOLLOWING EXCLUDE TIES), nextval('s') FROM sorted;
SELECT below, sum(k) OVER (PARTITION BY g ORDER BY k RANGE BETWEEN 1 PRECEDING AND 1 FOLLOWING), nextval('s') FROM sorted;
SELECT below, sum(k) OVER (ORDER BY g DESC), nextval('s') FROM (TABLE sorted) q WHERE k > 2;
-- Several windows run in PostgreSQL's order.
SELECT k, row_number() OVER (), rank() OVER (ORDER BY k DESC) FROM t;
SELECT k, array_agg(nextval('s')) OVER (PARTITION BY g), array_agg(nextval('s')) OVER (PARTITION BY g ORDER BY k) FROM t;
SELECT k, sum(nextval('s')) OVER (ORDER BY k), sum(nextval('s')) OVER (ORDER BY -k), nextval('s') FROM t;
SELECT k, sum(nextval('s')) OVER (ORDER BY k), sum(nextval('s')) OVER (ORDER BY k DESC) FROM t ORDER BY k;
-- LIMIT and cursors stop early.
SELECT below, lead(k) OVER () FROM v LIMIT 2;
SELECT currval('s');
BEGIN;
DECLARE c CURSOR FOR SELECT below, row_number() OVER () FROM v;
FETCH 2 FROM c;
SELECT currval('s');
COMMIT;
WITH RECURSIVE r (n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM r) SELECT n, row_number() OVER (), lead(n::text) OVER () FROM r LIMIT 3;
SELECT k, (SELECT sum(n) OVER (ROWS BETWEEN CURRENT ROW AND 2 FOLLOWING) FROM generate_series(k, 6) n LIMIT 1) FROM t;
SET work_mem = 64;
SELECT sum(length(a)), sum(b), sum(c) FROM (SELECT lead(x, 3000) OVER w AS a, sum(n) OVER w AS b, rank() OVER w AS c
  FROM (SELECT n, n / 7 AS p, repeat('x', n % 50) AS x FROM generate_series(1, 20000) n ORDER BY 2, 1) q
  WINDOW w AS (ORDER BY p GROUPS BETWEEN 2 PRECEDING AND 2 FOLLOWING) LIMIT 19000) q;
DROP VIEW v, sorted;
DROP TABLE t;
DROP SEQUENCE s;
