-- EXPLAIN shows all arguments of a call in the key of an index.
CREATE FUNCTION f(a int, b int DEFAULT 2, c int DEFAULT 3) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN a + b + c; END';
CREATE TABLE t (k int, j jsonb);
CREATE INDEX ON t (jsonb_set(j, '{b}', '1'));
CREATE INDEX ON t (f(k, c => 4));
SET enable_seqscan = off;
SET enable_bitmapscan = off;
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE jsonb_set(j, '{b}', '1') = '{}';
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE f(k, c => 4) = 1;
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE f(k, c => 4) = 1 AND f(k) = 2;
DROP TABLE t;
DROP FUNCTION f;
