-- Rows with equal sort keys come in PostgreSQL's order, for each way of choosing the pivot.
CREATE DATABASE ties;
\c ties
CREATE TABLE t AS
    SELECT id, nullif(id * id * 7 % 11, 2) AS few, md5((id * 31 % 97)::text) AS many, id / 5 AS rising
      FROM generate_series(1, 1000) AS id;
\pset format unaligned
\pset tuples_only on
\pset recordsep ' '
SELECT id FROM t WHERE id <= 6 ORDER BY few;
SELECT id FROM t WHERE id <= 7 ORDER BY few;
SELECT id FROM t WHERE id <= 8 ORDER BY few DESC;
SELECT id FROM t WHERE id <= 40 ORDER BY few NULLS FIRST;
SELECT id FROM t WHERE id <= 41 ORDER BY few;
SELECT id FROM t WHERE id <= 50 ORDER BY rising;
SELECT id FROM t WHERE id <= 50 ORDER BY rising DESC;
SELECT id FROM t ORDER BY many, few > 4 \g | md5sum
\c postgres
DROP DATABASE ties;
