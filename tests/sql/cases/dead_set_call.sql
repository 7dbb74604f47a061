-- A set-returning call gives no rows where its value is folded away.
CREATE FUNCTION first(a int, b int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT a';
SELECT first(7, generate_series(1, 3)), first(8, generate_series(1, 0));
SELECT first(generate_series(1, 2), generate_series(1, 5)), first(first(1, unnest('{1,2,3}'::int[])), 2);
SELECT generate_series(1, first(2, generate_series(1, 3))), first(b => generate_series(1, 5), a => 4);
SELECT generate_series(1, 3) + NULL, length(generate_series(1, 3)::text || (NULL + 1)::text);
SELECT first(i, generate_series(1, 3)) + 1, count(*) FROM generate_series(1, 2) i
 GROUP BY first(i, generate_series(1, 3)) ORDER BY 1;
SELECT i, count(*) OVER () FROM generate_series(1, 2) i ORDER BY first(-i, generate_series(1, 2));
SELECT i, (SELECT first(i, generate_series(1, 3))), ARRAY(SELECT first(i, generate_series(1, i)))
  FROM generate_series(1, 2) i;
CREATE TABLE t (id serial, n int);
INSERT INTO t (n) VALUES (first(3, generate_series(1, 3))) RETURNING *;
-- An index has the values that a query computes.
CREATE FUNCTION listed(n int) RETURNS int[] LANGUAGE sql IMMUTABLE
  AS 'SELECT ARRAY(SELECT first(n, generate_series(1, n)))';
CREATE UNIQUE INDEX ON t (listed(n));
INSERT INTO t (n) VALUES (3);
SELECT listed(n) FROM t;
-- These calls stay, and so do their arguments.
CREATE FUNCTION filtered(a int) RETURNS int LANGUAGE sql AS 'SELECT 1 WHERE true';
CREATE FUNCTION is_strict(a int) RETURNS int LANGUAGE sql STRICT AS 'SELECT 1';
CREATE FUNCTION mismarked(a int) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT now() IS NULL';
SELECT filtered(generate_series(1, 2));
SELECT is_strict(generate_series(1, 2));
SELECT mismarked(generate_series(1, 2));
SELECT (regexp_matches('aa', 'a', 'g'))[NULL];
SELECT unnest('{a,b}'::text[]) || NULL::text[];
SELECT (NULL::int[])[generate_series(1, 2)];
SELECT (point(generate_series(1, 2), 1))[NULL];
CREATE TYPE single AS (n int);
CREATE FUNCTION as_void(a int) RETURNS void LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION as_record(a int) RETURNS record LANGUAGE sql AS 'SELECT ROW(1, 2)';
CREATE FUNCTION as_field(a int) RETURNS single LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION twice(a int, b float8) RETURNS float8 LANGUAGE sql AS 'SELECT b - b';
SELECT as_void(generate_series(1, 2));
SELECT as_record(generate_series(1, 2));
SELECT as_field(generate_series(1, 2));
SELECT twice(generate_series(1, 2), random());
SELECT twice(generate_series(1, 2), (SELECT n FROM t));
DROP TABLE t;
DROP FUNCTION first, listed, filtered, is_strict, mismarked, as_void, as_record, as_field, twice;
DROP TYPE single;
