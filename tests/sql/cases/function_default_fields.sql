-- The default of a parameter selects a field, or uses a cast of a user.
CREATE TYPE pair AS (a int, b int);
CREATE FUNCTION origin() RETURNS pair RETURN ROW(1, 2)::pair;
CREATE FUNCTION second(n int DEFAULT (origin()).b) RETURNS int RETURN n;
ALTER TYPE pair RENAME ATTRIBUTE b TO c;
SELECT second(), pg_get_function_arguments('second'::regproc);
ALTER TYPE pair DROP ATTRIBUTE c;
DROP FUNCTION origin;
DROP FUNCTION origin CASCADE;

CREATE FUNCTION total(pair) RETURNS int LANGUAGE sql AS 'SELECT $1.a + $1.c';
CREATE CAST (pair AS int) WITH FUNCTION total AS ASSIGNMENT;
CREATE FUNCTION written(n int DEFAULT '(1,2)'::pair::int) RETURNS int RETURN n;
CREATE FUNCTION assigned(n int DEFAULT '(3,4)'::pair) RETURNS int RETURN n;
SELECT written(), assigned(), pg_get_function_arguments('written'::regproc);
DROP FUNCTION assigned;
\set VERBOSITY sqlstate
DROP FUNCTION total;
DROP FUNCTION total CASCADE;
SELECT written();
\set VERBOSITY default

-- One row value of another type is no composite result.
CREATE TYPE other AS (a int, b int);
CREATE TYPE wrapped AS (p pair);
CREATE FUNCTION wrong() RETURNS other LANGUAGE sql AS 'SELECT ROW(1, 2)::pair';
CREATE FUNCTION wrong() RETURNS other LANGUAGE sql AS 'SELECT r FROM (SELECT ROW(1, 2) r) s';
CREATE FUNCTION wrong() RETURNS other LANGUAGE sql AS 'SELECT DISTINCT ROW(1, 2)';
CREATE FUNCTION wrap() RETURNS wrapped LANGUAGE sql AS 'SELECT ROW(1, 2)::pair';
SELECT wrap();
DROP FUNCTION wrap;
DROP TYPE wrapped, other, pair;
