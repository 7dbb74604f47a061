-- The text of a routine keeps a COLLATE in its RETURN and in the defaults of its parameters.
CREATE COLLATION bytes FROM "C";
CREATE FUNCTION f(x text) RETURNS text IMMUTABLE RETURN upper(x COLLATE bytes) || initcap(x COLLATE bytes);
CREATE FUNCTION g(x text DEFAULT upper('é' COLLATE bytes), y text DEFAULT initcap('é' COLLATE "C")) RETURNS text
RETURN (SELECT lower(x COLLATE "POSIX") || y);
CREATE DOMAIN raised AS text DEFAULT upper('é' COLLATE bytes);
CREATE FUNCTION h(x text DEFAULT 'é' COLLATE bytes) RETURNS text LANGUAGE sql AS 'SELECT upper(x)';
SELECT f('é'), g(), h(), h('é' COLLATE bytes);
\sf f
\sf g
SELECT pg_get_expr(typdefaultbin, 0) FROM pg_type WHERE oid = 'raised'::regtype;
DROP FUNCTION f, g, h;
DROP DOMAIN raised;
DROP COLLATION bytes;
