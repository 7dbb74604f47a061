-- CHECKs and indexes show the order of rows as it was written.
CREATE TABLE t (k int, x text, CHECK ((k, x) < (5, 'z')));
CREATE UNIQUE INDEX t_late ON t (k) WHERE (k, x) >= (1, 'a');
SELECT pg_get_constraintdef(oid), pg_get_indexdef('t_late'::regclass) FROM pg_constraint WHERE conrelid = 't'::regclass;
INSERT INTO t VALUES (5, 'z');
INSERT INTO t VALUES (1, 'a'), (1, 'b'), (1, '') ON CONFLICT (k) WHERE (k, x) >= (1, 'a') DO NOTHING RETURNING *;
DROP TABLE t;
