-- A function may have the name of a built-in aggregate that takes another number of arguments.
CREATE FUNCTION min(a int, b int, c int = 100) RETURNS int IMMUTABLE RETURN least(a, b, c);
CREATE FUNCTION joins(text) RETURNS text RETURN $1 || '!';
ALTER FUNCTION joins RENAME TO string_agg;
CREATE VIEW v AS SELECT min(min(n, 2)) AS low, min(b => max(n), a => 9) AS high, string_agg(string_agg(n::text), ',') FROM generate_series(1, 3) n;
TABLE v;
SELECT pg_get_viewdef('v');
SELECT public.min(3, 2, 1), min(n) OVER () FROM generate_series(5, 5) n;
\set VERBOSITY sqlstate
SELECT min('a'::text, 'b');
SELECT min(1, 2, 3, 4);
SELECT min(DISTINCT 1, 2);
DROP VIEW v;
DROP FUNCTION min(int, int, int), string_agg(text);
