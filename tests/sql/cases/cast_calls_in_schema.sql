-- A call by a type's name is a cast also with a schema before the name.
CREATE SCHEMA other;
CREATE DOMAIN email AS text CHECK (VALUE <> 'bad');
CREATE DOMAIN other.email AS varchar(3);
CREATE DOMAIN other.positive AS int CHECK (VALUE > 0);
CREATE TYPE other.mood AS ENUM ('sad', 'glad');
CREATE TYPE other.pair AS (a int, b int);
CREATE TYPE other.span AS RANGE (subtype = int);
SET search_path = public, other;
-- No function has the name.
SELECT public.email('a'), pg_typeof(public.email('a'::text)), other.email('abcd'), pg_typeof(other.email(12));
SELECT other.mood('sad'), other.positive(1), other.positive('2'::text), other.span('[1,2)'), other.span_multirange(other.span(1, 3));
SELECT public.email('bad');
SELECT other.mood('mad');
SELECT other.positive(1.5);
SELECT other.pair('(1,2)');
SELECT public.mood('sad');
SELECT nowhere.email('a');
SELECT public.email('a', 'b');
SELECT public.email(x => 'a');
SELECT other.positive(count(*)::int), public.email((SELECT 'a'::text)) FROM generate_series(1, 2);
SELECT * FROM public.email('a');
PREPARE p AS SELECT public.email($1);
EXECUTE p('a');
DEALLOCATE p;
-- Only a function that fits exactly comes before the cast.
CREATE FUNCTION email(text) RETURNS text LANGUAGE sql AS $$SELECT $1 || '@x'$$;
SELECT public.email('a'), public.email('a'::text), public.email('a'::varchar), public.email('a'::name), public.email(1);
SELECT other.email('a'), other.email('a'::text);
CREATE VIEW shown AS SELECT public.email('a') AS a, public.email('a'::text) AS b, other.positive(3) AS c;
SELECT pg_get_viewdef('shown');
TABLE shown;
-- No function takes the argument, or several do.
CREATE FUNCTION other.positive(date) RETURNS int LANGUAGE sql AS 'SELECT 7';
CREATE FUNCTION other.positive(point) RETURNS int LANGUAGE sql AS 'SELECT 8';
CREATE FUNCTION other.mood(int, int) RETURNS int LANGUAGE sql AS 'SELECT 9';
SELECT other.positive(1), other.positive('2'), other.positive(current_date), other.mood('glad');
SELECT other.positive(0);
SELECT other.positive('0');
SELECT other.positive(true);
SET search_path = other;
SELECT positive('2'), email('abcd'), public.email('abcd');
SELECT positive('0');
RESET search_path;
DROP VIEW shown;
DROP FUNCTION email(text);
DROP DOMAIN email;
SET client_min_messages = warning;
DROP SCHEMA other CASCADE;
