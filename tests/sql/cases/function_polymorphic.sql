-- Functions over polymorphic types and record.
CREATE SCHEMA poly;
SET search_path = poly;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TYPE pair AS (a int, b text);
CREATE DOMAIN small AS int CHECK (VALUE < 10);
CREATE DOMAIN list AS int[];
-- one body for many types
CREATE FUNCTION same(anyelement) RETURNS anyelement LANGUAGE sql IMMUTABLE AS 'SELECT $1';
SELECT same(1), same('a'::text), same(1.5), same(ARRAY[1]), same('sad'::mood), same((1, 'x')::pair), same(ROW(1, 2));
SELECT pg_typeof(same(3::small)), same(NULL::date), (same((1, 'x')::pair)).b;
SELECT same('a');
SELECT same(NULL);
CREATE FUNCTION twice(x anyelement, y anyelement) RETURNS anyarray LANGUAGE sql AS 'SELECT ARRAY[x, y]';
SELECT twice(1, '2'), twice(y => 'b'::text, x => NULL);
SELECT twice(1, 2.5);
SELECT twice(ARRAY[1], ARRAY[2]);
CREATE FUNCTION head(anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT $1[1]';
SELECT head(ARRAY[4, 5]), head('{a}'::text[]), head('{7}'::list), head(ARRAY[(1, 'x')::pair]);
SELECT head(1);
SELECT head('{1}');
CREATE FUNCTION plain(anynonarray, anyelement) RETURNS text LANGUAGE sql AS 'SELECT $1::text || $2';
SELECT plain(1, 2);
SELECT plain(ARRAY[1], ARRAY[2]);
SELECT plain(NULL, ARRAY[2]);
CREATE FUNCTION final(anyenum) RETURNS anyenum LANGUAGE sql AS 'SELECT enum_last($1)';
SELECT final('sad'::mood);
SELECT final('sad');
CREATE FUNCTION bounds(anyrange) RETURNS anyarray LANGUAGE sql AS 'SELECT ARRAY[lower($1), upper($1)]';
CREATE FUNCTION many(anyrange) RETURNS anymultirange LANGUAGE sql AS 'SELECT multirange($1)';
SELECT bounds(int4range(1, 5)), many(numrange(1.5, 2));
-- anycompatible
CREATE FUNCTION larger(anycompatible, anycompatible) RETURNS anycompatible LANGUAGE sql AS 'SELECT greatest($1, $2)';
SELECT larger(1, 2.5), pg_typeof(larger(1, 2::int8)), larger('a', 'b'), pg_typeof(larger(NULL, NULL));
SELECT larger(1, now());
CREATE FUNCTION holds(anycompatiblerange, anycompatiblenonarray) RETURNS anycompatiblemultirange
  LANGUAGE sql AS 'SELECT multirange($1) WHERE $1 @> $2';
SELECT holds(numrange(1, 5), 2);
SELECT holds(int4range(1, 5), 2.5);
-- VARIADIC and defaults
CREATE FUNCTION smallest(VARIADIC anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT min(x) FROM unnest($1) x';
CREATE FUNCTION gather(VARIADIC anycompatiblearray) RETURNS anycompatiblearray LANGUAGE sql AS 'SELECT $1';
SELECT smallest(3, '1', 2), smallest(VARIADIC ARRAY[2.5, 1.5]), gather(1, 2.5, '3'), gather('a', 'b');
SELECT smallest(1, 2.5);
SELECT smallest('a', 'b');
CREATE FUNCTION fallback(a anyelement DEFAULT 7, b anyelement DEFAULT NULL) RETURNS anyelement
  LANGUAGE sql AS 'SELECT coalesce(b, a)';
SELECT fallback(), fallback('x'::text), fallback(b => 2);
CREATE FUNCTION bad(a anyarray DEFAULT 7) RETURNS int LANGUAGE sql AS 'SELECT 1';
-- an exact function wins
CREATE FUNCTION same(int) RETURNS int LANGUAGE sql AS 'SELECT -$1';
SELECT same(1), same(1::int8);
-- declarations
CREATE FUNCTION bad(int) RETURNS anyelement LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(anyelement) RETURNS anyrange LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(anyelement, OUT a int, OUT b anycompatible) LANGUAGE sql AS 'SELECT 1, 2';
CREATE FUNCTION bad(VARIADIC anyelement) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(record) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad("any") RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
CREATE FUNCTION bad() RETURNS unknown LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(anyelement) RETURNS anyelement LANGUAGE sql AS 'SELECT now()';
\set VERBOSITY sqlstate
SELECT wrong(1);
SELECT twice(1, 2::small);
SELECT bounds(NULL);
SELECT holds(NULL, 2);
SELECT smallest(ARRAY[1], ARRAY[2]);
\set VERBOSITY default
-- PL/pgSQL, sets, OUT parameters, procedures, operators
CREATE FUNCTION total(anyarray, start anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$
DECLARE result ALIAS FOR $0; one start%TYPE;
BEGIN
  result := start;
  FOREACH one IN ARRAY $1 LOOP result := $0 + one; END LOOP;
  RETURN result;
END $$;
SELECT total(ARRAY[1, 2], 0), total(ARRAY[1.5, 2], 0.25), total(ARRAY['1 day'::interval], '1 hour');
CREATE FUNCTION numbered(anyarray, OUT n int, OUT item anyelement) RETURNS SETOF record LANGUAGE plpgsql AS $$
BEGIN FOR i IN 1..cardinality($1) LOOP n := i; item := $1[i]; RETURN NEXT; END LOOP; END $$;
SELECT * FROM numbered(ARRAY['a', 'b']) x, numbered(ARRAY[1.5]) y;
SELECT (numbered(ARRAY[true])).item;
CREATE FUNCTION each_of(anyarray) RETURNS SETOF anyelement LANGUAGE sql AS 'SELECT unnest($1)';
SELECT * FROM each_of(ARRAY[(1, 'x')::pair]);
CREATE FUNCTION copied(a anyelement, OUT b anyelement) LANGUAGE plpgsql AS 'BEGIN b := a; END';
SELECT copied(1), copied(ROW(1, 2));
SELECT (copied(ROW(1, 2))).b;
CREATE PROCEDURE doubled(a anyelement, OUT b anyarray) LANGUAGE plpgsql AS 'BEGIN b := ARRAY[a, a]; END';
CALL doubled(1, NULL);
CALL doubled('x'::text, NULL);
CREATE OPERATOR +++ (FUNCTION = twice, LEFTARG = anyelement, RIGHTARG = anyelement);
CREATE VIEW v AS SELECT same(1.5) a, smallest(1, 2) b, fallback() c, 1 +++ 2 AS d, gather(1, 2.5) e;
SELECT * FROM v;
SELECT pg_get_viewdef('v', true);
-- record as a parameter
CREATE FUNCTION field_a(r record) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN r.a; END';
SELECT field_a((1, 'x')::pair), field_a(q) FROM (SELECT 2.5 AS a) q;
\set VERBOSITY sqlstate
SELECT field_a(ROW(1));
SELECT field_a(NULL);
SELECT field_a('(1)');
SELECT field_a(1);
\set VERBOSITY default
-- record as the result
CREATE FUNCTION two() RETURNS record LANGUAGE sql AS $$SELECT 1 AS n, 'a' AS s$$;
SELECT two(), to_json(two());
SELECT * FROM two() t(a int, b text);
SELECT * FROM two() t(a numeric, b varchar(3));
SELECT * FROM two();
CREATE FUNCTION pairs() RETURNS SETOF record LANGUAGE sql AS $$SELECT (i, 'x')::pair FROM generate_series(1, 2) i$$;
SELECT pairs();
SELECT * FROM pairs() t(a int, b text);
CREATE FUNCTION rows_of(query text) RETURNS SETOF record LANGUAGE plpgsql AS 'BEGIN RETURN QUERY EXECUTE query; END';
CREATE FUNCTION looped(query text) RETURNS SETOF record LANGUAGE plpgsql AS $$
DECLARE r record; BEGIN FOR r IN EXECUTE query LOOP RETURN NEXT r; END LOOP; END $$;
CREATE FUNCTION made(n int) RETURNS record LANGUAGE plpgsql AS 'BEGIN RETURN CASE WHEN n > 0 THEN (n, n * 1.5) END; END';
SELECT * FROM rows_of('VALUES (1, true), (2, false)') t(a int, b bool), looped('SELECT 1.5') u(c numeric);
SELECT * FROM ROWS FROM (rows_of('SELECT 3::small') AS (a small), made(2) AS (b int, c numeric)) WITH ORDINALITY;
SELECT made(1), * FROM made(0) t(a int, b text);
CREATE FUNCTION whole(n int) RETURNS TABLE (a int, b text) LANGUAGE sql AS $$SELECT (n, 'x'::text)$$;
CREATE FUNCTION unfit(OUT a int, OUT b int) LANGUAGE sql AS $$SELECT (1, 'x')::pair$$;
SELECT whole(1), (whole(2)).b, * FROM whole(3);
CREATE VIEW w AS SELECT * FROM two() t(a int8, b text);
SELECT *, pg_get_viewdef('w', true) FROM w;
\set VERBOSITY sqlstate
SELECT * FROM two() t(a int);
SELECT * FROM two() t(a date, b text);
SELECT * FROM pairs() t(a int, b int);
SELECT * FROM rows_of('SELECT 1') t(a text);
SELECT * FROM looped('SELECT 1, 2') t(a int);
SELECT * FROM made(1) t(a int, b int);
SELECT rows_of('SELECT 1');
SELECT (two()).n;
SELECT * FROM unfit();
SELECT (unfit()).b;
SET client_min_messages = warning;
DROP SCHEMA poly CASCADE;
