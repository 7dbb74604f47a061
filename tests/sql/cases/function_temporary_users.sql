-- Temporary objects may use temporary functions, and those may have bodies with BEGIN ATOMIC.
CREATE TABLE lasting (a int);
CREATE TEMP TABLE passing (a int);
CREATE FUNCTION pg_temp.twice(a int) RETURNS int IMMUTABLE RETURN 2 * a;
CREATE FUNCTION pg_temp.put(x int, into_table regclass = 'passing') RETURNS text BEGIN ATOMIC
  INSERT INTO passing VALUES (pg_temp.twice(x));
  INSERT INTO lasting VALUES (x);
  SELECT into_table || ' ' || sum(a) FROM passing;
END;
CREATE TEMP VIEW doubled AS SELECT pg_temp.twice(a) FROM lasting;
CREATE TEMP TABLE checked (a int DEFAULT pg_temp.twice(2) CHECK (pg_temp.twice(a) < 10),
  b int GENERATED ALWAYS AS (pg_temp.twice(a)) STORED);
CREATE UNIQUE INDEX ON checked (pg_temp.twice(a));
SELECT pg_temp.put(1), pg_temp.put(2);
ALTER TABLE passing RENAME a TO b;
SELECT pg_temp.put(3);
SELECT * FROM doubled ORDER BY 1;
INSERT INTO checked DEFAULT VALUES RETURNING *;
SELECT regexp_replace(pg_get_viewdef('doubled') || pg_get_function_sqlbody('pg_temp.put'::regproc), 'pg_temp_\d+', 'pg_temp', 'g');
\set VERBOSITY sqlstate
INSERT INTO checked DEFAULT VALUES;
INSERT INTO checked VALUES (5);
DROP FUNCTION pg_temp.twice;
DROP TABLE passing;
DROP TABLE lasting;
ALTER TABLE passing DROP b;
\! psql -X -v VERBOSITY=sqlstate -c 'DROP TABLE lasting'
SET client_min_messages = warning;
BEGIN;
DROP FUNCTION pg_temp.twice CASCADE;
SELECT to_regclass('doubled'), to_regproc('pg_temp.put');
INSERT INTO checked VALUES (5), (DEFAULT) RETURNING *;
ROLLBACK;
-- the view goes with the session's functions, also without TEMP
CREATE VIEW implied AS SELECT pg_temp.twice(4);
TABLE implied;
DISCARD TEMP;
SELECT to_regclass('doubled'), to_regclass('implied'), to_regproc('pg_temp.twice');
DROP TABLE lasting;
