-- An index serves a row that is compared with a sub-query, and a constant under a cast.
\pset format unaligned
\pset tuples_only on
CREATE TABLE step (job int, line int, at int, cents numeric(8, 2), PRIMARY KEY (job, line));
INSERT INTO step SELECT n / 4, n % 4, nullif(n / 3, 2), n / 4.0 FROM generate_series(1, 8000) n;
CREATE INDEX ON step (at, job);
CREATE INDEX ON step (line) WHERE cents > 1990;
CREATE INDEX ON step (cents) WHERE line IN (8, 9);
VACUUM ANALYZE step;
\set ECHO errors
\i cases/within.psql
\set ECHO all

\echo the sub-query runs once
SELECT within(5, 'SELECT at FROM step WHERE (job, line) = (SELECT 3, 1)');
SELECT within(20, 'SELECT at, job FROM step WHERE (at, job) < (SELECT at, job FROM step WHERE job = 900 AND line = 1) ORDER BY at DESC, job DESC LIMIT 3');
SELECT within(60, 'SELECT at FROM step WHERE (job, line::bigint) = (SELECT max(job), count(*) / 20 FROM step WHERE job < 10)');
SELECT within(9, 'SELECT b.at FROM (VALUES (1)) a (k) LEFT JOIN step b ON (b.job, b.line + a.k) = (SELECT 5, 2)');
SELECT within(9, 'SELECT at FROM (SELECT * FROM step WHERE (job, line) = (SELECT job, line FROM step WHERE at = 30 ORDER BY 1, 2 LIMIT 1 FOR UPDATE)) s');
\echo no row, NULL, several rows, outer rows
SELECT count(*) FROM step WHERE NOT ((job, line) = (SELECT 1, 1 WHERE false));
SELECT count(*) FROM step WHERE (job, line) <> (SELECT 1, NULL::int) OR (at, job) <= (SELECT 1, 0);
SELECT count(*) FROM step WHERE (job, line) = (SELECT 1, generate_series(1, 2));
SELECT count(*) FROM step s WHERE job < 9 AND (job, line) = (SELECT s.job, 1);
SELECT k, (SELECT at FROM step WHERE (job, line + k) = (SELECT 7, 3)) FROM generate_series(0, 4) k;
WITH w AS MATERIALIZED (SELECT 2 AS j) SELECT at FROM step WHERE ((SELECT job), line) = (SELECT j, j FROM w);
UPDATE step SET at = -1 WHERE (job, line) = (SELECT job, line FROM step WHERE at = 40 ORDER BY 1, 2 LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING job, line;
\echo a partial index
SELECT within(50, 'SELECT count(*) FROM step WHERE cents > 1995');
SELECT within(50, 'SELECT count(*) FROM step WHERE cents = 1990.25');
SELECT count(*) FROM step WHERE cents > 1989.5;
SELECT within(5, 'SELECT count(*) FROM step WHERE line = ANY (''{8,NULL}'')');
DROP TABLE step;
DROP FUNCTION within;
