-- file_fdw reads its tables with the parser of COPY FROM.
\set file `echo "$SCRATCH"`
CREATE EXTENSION file_fdw;
CREATE SERVER s FOREIGN DATA WRAPPER file_fdw;
CREATE FOREIGN TABLE f (a int, gone int, b varchar(5), c numeric(4,1)) SERVER s OPTIONS (filename :'file');
ALTER FOREIGN TABLE f DROP gone;
\! printf '1\tone\t1.25\n2\t\\N\t2\n3\ta\\tb\t\\N' >"$SCRATCH"
TABLE f;
SELECT f, count(*) OVER () FROM f WHERE a > 1;
SELECT i, (SELECT b FROM f WHERE a = i), EXISTS (SELECT FROM f WHERE a > i) FROM generate_series(0, 3) i;
SELECT x.a, y.a FROM f x JOIN f y ON x.a < y.a ORDER BY 1, 2;
SELECT a FROM f FOR UPDATE;
COPY (TABLE f) TO STDOUT;
CREATE TABLE t AS TABLE f;
UPDATE t SET b = f.c FROM f WHERE f.a = t.a + 1 RETURNING *;
MERGE INTO t USING f ON t.a = f.a WHEN MATCHED AND f.a = 1 THEN DELETE;
SELECT t.a FROM t JOIN f USING (a) ORDER BY 1 FOR UPDATE;
-- Each execution reads the file again.
PREPARE p AS SELECT sum(a) FROM f;
EXECUTE p;
\! printf '5\t\t0\r\n\\.\r\nrest' >"$SCRATCH"
EXECUTE p;
-- Only the rows and columns that are read can fail.
\! printf '1\ta\t1\n2\ttoo long\t2\nx\tc\t3\n' >"$SCRATCH"
TABLE f;
TABLE f LIMIT 1;
SELECT a FROM f;
SELECT c FROM f;
SELECT count(*) FROM f;
SELECT 1 FROM f;
\! printf '1\ta\n' >"$SCRATCH"
SELECT a FROM f;
\! printf '1\ta\t1\t\n' >"$SCRATCH"
SELECT count(*) FROM f;
-- CSV and its options.
ALTER FOREIGN TABLE f OPTIONS (format 'csv', header 'match', delimiter ';', quote '''', escape '!', "null" 'nil', encoding 'latin1');
\! printf "a;b;c\n1;'\344;!'\n';nil\n2;nil;'3'\n3;'nil';4\n" >"$SCRATCH"
SELECT *, b IS NULL FROM f;
EXECUTE p;
ALTER FOREIGN TABLE f ALTER b OPTIONS (force_not_null 'on', force_null 'off');
SELECT a, b IS NULL FROM f;
ALTER FOREIGN TABLE f ALTER b OPTIONS (SET force_not_null 'off', SET force_null 'on'), ALTER c OPTIONS (force_null 'on');
SELECT a, b IS NULL FROM f;
\! printf "a;c;b\n" >"$SCRATCH"
TABLE f;
\! printf "a;b;c\n1;'open" >"$SCRATCH"
TABLE f;
ALTER FOREIGN TABLE f OPTIONS (DROP format, DROP quote, DROP escape);
TABLE f;
DROP FOREIGN TABLE f;
-- The binary format, and many batches.
CREATE FOREIGN TABLE f (a int, b text) SERVER s OPTIONS (filename :'file', format 'binary');
COPY (SELECT i, nullif(repeat('x', i % 3 * i % 5000), '') FROM generate_series(1, 3000) i) TO STDOUT (FORMAT binary) \g :file
SELECT sum(a), count(b), sum(length(b)) FROM f;
\! truncate -s 30 "$SCRATCH"
TABLE f;
ALTER FOREIGN TABLE f DROP a, OPTIONS (DROP format);
TABLE f LIMIT 0;
\! head -c 200000 /dev/zero | tr '\0' '\r' >"$SCRATCH"
SELECT count(b) FROM f;
\! seq 30000 >"$SCRATCH"
BEGIN;
DECLARE c SCROLL CURSOR WITH HOLD FOR TABLE f;
MOVE 20000 c;
FETCH PRIOR c;
COMMIT;
FETCH LAST c;
CLOSE c;
DROP FOREIGN TABLE f;
-- Domains are checked, but constraints of the table are not.
CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0);
CREATE FOREIGN TABLE f (a int NOT NULL CHECK (a > 5), b positive, g int GENERATED ALWAYS AS (a + 1) STORED, c positive[]) SERVER s OPTIONS (filename :'file');
\! printf '1\t1\t{1}\n\\N\t-2\t{0}\n' >"$SCRATCH"
TABLE f LIMIT 1;
SELECT a FROM f;
SELECT b FROM f;
SELECT count(*) FROM f;
SELECT c FROM f;
\! printf '1\t\\N\t{1}\n' >"$SCRATCH"
TABLE f;
-- SELECT on the table is enough to read it.
CREATE ROLE ff_reader;
GRANT SELECT (a) ON f TO ff_reader;
SET ROLE ff_reader;
SELECT a FROM f;
SELECT c FROM f;
RESET ROLE;
REVOKE ALL ON f FROM ff_reader;
SET ROLE ff_reader;
SELECT count(*) FROM f;
RESET ROLE;
-- Other files.
ALTER FOREIGN TABLE f OPTIONS (SET filename '/dev/null');
TABLE f;
EXPLAIN (COSTS OFF) SELECT a FROM f WHERE a > 1;
ALTER FOREIGN TABLE f OPTIONS (SET filename 'no such file');
TABLE f;
\echo :SQLSTATE
ALTER FOREIGN TABLE f OPTIONS (SET filename '/');
TABLE f;
\echo :SQLSTATE
SET client_min_messages = warning;
DROP EXTENSION file_fdw CASCADE;
DROP TABLE t;
DROP DOMAIN positive;
DROP ROLE ff_reader;
