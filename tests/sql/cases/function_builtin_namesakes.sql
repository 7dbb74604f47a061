-- Functions of users beside built-in ones that have named parameters and defaults.
CREATE FUNCTION jsonb_set(doc jsonb, key text, n int) RETURNS text RETURN 'own';
CREATE FUNCTION make_date(year int, week int) RETURNS text RETURN 'own';
CREATE FUNCTION make_date(year int, month int, day int) RETURNS text RETURN 'hidden';
CREATE FUNCTION make_interval(days numeric) RETURNS text RETURN 'own';
CREATE FUNCTION jsonb_each(from_json int) RETURNS SETOF int LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION json_extract_path(n int) RETURNS int RETURN n;
CREATE FUNCTION json_populate_record(n int) RETURNS int RETURN n;
CREATE TYPE pair AS (a int, b int);
SELECT jsonb_set('{}', 'a', 1), jsonb_set('{}', '{a}', '1'::jsonb), jsonb_set('{}', '{a}', '1', false);
SELECT jsonb_set(path => '{a}', replacement => '1', jsonb_in => '{}'), jsonb_set(n => 1, key => 'a', doc => '{}');
SELECT jsonb_set('{}', '{a}', '1');
SELECT jsonb_set(1, 2, 3);
SELECT make_date(2020, 2), make_date(2020, 2, 3), make_date(day => 3, month => 2, year => 2020);
SELECT public.make_date(2020, 2, 3), public.make_date(day => 3, month => 2, year => 2020);
SELECT make_date(day => 3, week => 2);
SELECT make_interval(), make_interval(1), make_interval(1.5), make_interval(days => 1), make_interval(days => 1.5);
SELECT make_interval(days => count(*)::int, hours => (SELECT 2)), pg_catalog.make_interval(days => 1);
SELECT * FROM jsonb_each(from_json => '{"a": 1}'::jsonb), jsonb_each(from_json => 2) own;
SELECT json_extract_path(1), json_extract_path('{"a": {"b": 1}}', 'a', 'b'),
    json_extract_path(from_json => '{"a": 1}', VARIADIC path_elems => '{a}');
SELECT json_populate_record(1), json_populate_record(NULL::pair, '{"a": 1}');
CREATE VIEW v AS SELECT public.make_date(2020, 2, 3) AS own, make_date(2020, 2, 3) AS builtin;
SELECT pg_get_viewdef('v'), * FROM v;
SET search_path = public, pg_catalog;
SELECT make_date(2020, 2, 3), make_date(day => 3, month => 2, year => 2020), make_interval(days => 1);
RESET search_path;
DROP VIEW v;
DROP TYPE pair;
DROP FUNCTION public.jsonb_set, public.make_date(int, int), public.make_date(int, int, int), public.make_interval,
    public.jsonb_each, public.json_extract_path, public.json_populate_record;
