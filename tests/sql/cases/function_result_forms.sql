-- ROW(..) as the result of a function with a composite type, and SETOF void.
CREATE TYPE result_pair AS (n bigint, s varchar(2));
CREATE TABLE result_source (n int);
CREATE FUNCTION one(int) RETURNS result_pair LANGUAGE sql IMMUTABLE AS $$ SELECT ROW($1, 'a') $$;
CREATE FUNCTION counts() RETURNS SETOF result_pair LANGUAGE sql STABLE
    AS 'SELECT (count(*), n) FROM result_source GROUP BY n ORDER BY n DESC';
CREATE FUNCTION fill() RETURNS SETOF void LANGUAGE sql AS 'INSERT INTO result_source VALUES (1), (2), (2)';
CREATE FUNCTION beats(int) RETURNS SETOF void LANGUAGE plpgsql AS 'BEGIN FOR i IN 1..$1 LOOP RETURN NEXT pg_sleep(0); END LOOP; END';
SELECT fill();
SELECT (SELECT count(*) FROM beats(0)), count(*) FROM beats(2);
SELECT one(1), (one(2)).n, * FROM counts();
\set VERBOSITY sqlstate
CREATE FUNCTION short() RETURNS result_pair LANGUAGE sql AS 'SELECT ROW(1)';
DROP FUNCTION one, counts, fill, beats;
DROP TABLE result_source;
DROP TYPE result_pair;
