-- USING reads columns that the same statement drops.
CREATE TABLE t (a int, b int, c int, UNIQUE (a, b));
INSERT INTO t VALUES (1, 2, 3);
ALTER TABLE t DROP b, ALTER a TYPE text USING CASE t.c WHEN 3 THEN a + b END, DROP c, ADD b date;
TABLE t;
ALTER TABLE t DROP b, ALTER b TYPE text USING b;
CREATE TABLE tree (k int, a int, b int) PARTITION BY LIST (k);
CREATE TABLE leaf PARTITION OF tree DEFAULT;
INSERT INTO tree VALUES (1, 2, 3);
ALTER TABLE tree ALTER a TYPE bigint USING a * b, DROP b;
TABLE leaf;
DROP TABLE t, tree;
