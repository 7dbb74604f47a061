-- EXPLAIN shows a field of a column
CREATE TYPE pair AS (a int, b text);
CREATE TABLE t (p pair);
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE (p).a = 1;
DROP TABLE t;
DROP TYPE pair;
