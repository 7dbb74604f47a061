-- A key that only casts a column to its own type is an expression.
CREATE TABLE t (v varchar(5), p numeric(6, 2), x text);
CREATE UNIQUE INDEX t_p ON t ((p::numeric) DESC);
CREATE UNIQUE INDEX t_mixed ON t ((v::varchar), lower(x), p);
CREATE VIEW keys AS SELECT pg_get_indexdef(indexrelid), indkey, indoption, pg_get_expr(indexprs, indrelid)
    FROM pg_index WHERE indrelid = 't'::regclass ORDER BY 1;
TABLE keys;
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't_p'::regclass;
INSERT INTO t VALUES ('a', 1, 'X');
INSERT INTO t VALUES ('b', 1, 'y');
INSERT INTO t VALUES ('a', 1, 'x') ON CONFLICT ((v::varchar), lower(x), p) DO UPDATE SET x = 'z' RETURNING *;
ALTER TABLE t ALTER p TYPE numeric(8, 3);
TABLE keys;
DROP VIEW keys;
DROP TABLE t;
-- The bounds of such a partition key are not rounded to the column's scale.
CREATE TABLE t (p numeric(6, 2)) PARTITION BY RANGE ((p::numeric));
CREATE TABLE t_low PARTITION OF t FOR VALUES FROM (0) TO (1.004);
CREATE TABLE t_rest PARTITION OF t DEFAULT;
INSERT INTO t VALUES (1.00), (1.01) RETURNING tableoid::regclass, p;
SELECT pg_get_partkeydef('t'::regclass), pg_get_partition_constraintdef('t_low'::regclass);
SELECT * FROM t WHERE p = 1;
DROP TABLE t;
