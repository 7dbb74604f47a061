-- A routine of an earlier schema hides a later one only from the calls that it takes itself.
CREATE SCHEMA early;
CREATE SCHEMA late;
SET search_path = early, late;
CREATE FUNCTION early.v(VARIADIC integer[]) RETURNS text LANGUAGE sql RETURN 'variadic';
CREATE FUNCTION late.v(integer[]) RETURNS text LANGUAGE sql RETURN 'array';
CREATE FUNCTION late.v(anyelement) RETURNS text LANGUAGE sql AS $$SELECT 'any'$$;
SELECT v(1), v(ARRAY[1]), v(VARIADIC ARRAY[1]);
CREATE FUNCTION early.w(integer[]) RETURNS text LANGUAGE sql RETURN 'array';
CREATE FUNCTION late.w(VARIADIC integer[]) RETURNS text LANGUAGE sql RETURN 'variadic';
SELECT w(1, 2), w(ARRAY[1]), w(VARIADIC ARRAY[1]);
CREATE FUNCTION early.d(a integer) RETURNS text LANGUAGE sql RETURN 'early';
CREATE FUNCTION late.d(b integer DEFAULT 1) RETURNS text LANGUAGE sql RETURN 'late';
SELECT d(1), d(1::smallint), d(), d(a => 1), d(b => 1);

-- Between a function and an aggregate, the types decide.
CREATE FUNCTION early.f(numeric) RETURNS text LANGUAGE sql RETURN 'function';
CREATE AGGREGATE late.f(integer) (SFUNC = int4pl, STYPE = integer);
CREATE AGGREGATE early.g(bigint) (SFUNC = int8pl, STYPE = bigint);
CREATE FUNCTION late.g(integer, text DEFAULT '') RETURNS text LANGUAGE sql RETURN 'function';
SELECT f(i), f(1.5), g(i::bigint), g(1) FROM generate_series(1, 3) i;
SELECT f(DISTINCT i), f(f(i)::integer) OVER () FROM generate_series(1, 3) i;
CREATE AGGREGATE early.h(VARIADIC integer[]) (SFUNC = array_cat, STYPE = integer[]);
CREATE AGGREGATE late.h(integer) (SFUNC = int4pl, STYPE = integer);
CREATE AGGREGATE late.h(integer[]) (SFUNC = array_larger, STYPE = integer[]);
SELECT h(i), h(i::smallint), h(ARRAY[i]) FROM generate_series(1, 3) i;
CREATE VIEW shown AS SELECT v(1) AS a, v(ARRAY[1]) AS b, d(b => 1), f(1);
TABLE shown;
RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA early, late CASCADE;
