-- REFRESH CONCURRENTLY writes only the rows that differ.
CREATE TABLE t (id int, "is new" numeric, image json, c0 text);
INSERT INTO t VALUES (1, 1.0, '{}', 'a'), (2, 1.0, '{}', NULL), (3, 1.0, '{}', 'c'), (4, 1, '[]', 'd'), (NULL, 1, '1', 'e'), (NULL, 1, '1', 'e'),
                     (6, 1, '1', repeat(md5('x'), 5000));
CREATE MATERIALIZED VIEW v AS TABLE t;
CREATE UNIQUE INDEX ON v (id);
CREATE TABLE first AS SELECT DISTINCT xmin::text AS writer FROM v;
PREPARE shown AS SELECT id, "is new", image, left(c0, 3), v.xmin::text = writer AS stayed FROM v, first ORDER BY id;
UPDATE t SET "is new" = 1.00 WHERE id = 3;
UPDATE t SET id = 5 WHERE id = 4;
REFRESH MATERIALIZED VIEW CONCURRENTLY v;
EXECUTE shown;
INSERT INTO t SELECT * FROM t WHERE id IN (1, 2);
REFRESH MATERIALIZED VIEW CONCURRENTLY v;
DELETE FROM t a USING t b WHERE a.id = 1 AND b.id = 1 AND a.ctid > b.ctid;
\set VERBOSITY sqlstate
REFRESH MATERIALIZED VIEW CONCURRENTLY v;
DELETE FROM t a USING t b WHERE a.id = b.id AND a.ctid > b.ctid;
INSERT INTO t VALUES (1, 2, '{}', 'other');
REFRESH MATERIALIZED VIEW CONCURRENTLY v;
DELETE FROM t WHERE id IS DISTINCT FROM 2;
SET search_path = '';
REFRESH MATERIALIZED VIEW CONCURRENTLY public.v;
RESET search_path;
EXECUTE shown;
DROP MATERIALIZED VIEW v;
DROP TABLE t, first;
