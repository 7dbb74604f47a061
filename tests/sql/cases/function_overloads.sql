-- The number of functions with one name has no limit.
CREATE SCHEMA many;
\set ECHO none
\set QUIET on
BEGIN;
WITH t (name) AS (SELECT unnest('{int2,int4,int8,text,bool,date}'::text[]))
SELECT format('CREATE FUNCTION many.f(%s, %s, %s) RETURNS text LANGUAGE sql AS $$SELECT %L$$',
              a.name, b.name, c.name, a.name || b.name || c.name) FROM t a, t b, t c \gexec
COMMIT;
\set QUIET off
\set ECHO all
SELECT many.f(1, true, 'x'), many.f(NULL, 1::int8, current_date);
SELECT many.f(1.5, 1, 1);
SET client_min_messages = warning;
DROP SCHEMA many CASCADE;
