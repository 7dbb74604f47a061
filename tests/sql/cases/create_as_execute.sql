-- CREATE TABLE AS of a prepared query; EXPLAIN of statements that have a query inside.
PREPARE counted (int, text) AS SELECT g, $2 AS label FROM generate_series(1, $1) g;
CREATE TABLE made (n) AS EXECUTE counted(2, 'x');
SELECT * FROM made ORDER BY n;
PREPARE emptied AS DELETE FROM made RETURNING *;
CREATE TABLE refused AS EXECUTE emptied;
CREATE TABLE refused AS EXECUTE missing;
EXPLAIN (COSTS off) CREATE TABLE shown AS SELECT * FROM made WHERE n > 1;
EXPLAIN (COSTS off) CREATE MATERIALIZED VIEW shown AS TABLE made;
EXPLAIN (ANALYZE, COSTS off, TIMING off, SUMMARY off) DECLARE c CURSOR FOR TABLE made;
DROP TABLE made;
