-- Ordered-set and hypothetical-set aggregates of users.
CREATE SCHEMA os;
SET search_path = os;
CREATE FUNCTION nth(int[], int) RETURNS int LANGUAGE sql STRICT AS 'SELECT x FROM unnest($1) x ORDER BY 1 OFFSET $2 - 1 LIMIT 1';
CREATE FUNCTION told(text, text) RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN format('%L for %L', $1, $2); END$$;
CREATE FUNCTION add(text, int, text) RETURNS text LANGUAGE sql AS 'SELECT concat($1, $2, $3)';
CREATE FUNCTION place(anyarray, anyelement, anyelement) RETURNS bigint LANGUAGE sql AS 'SELECT count(*) + 1 FROM unnest($1) x WHERE x < $2 AND $3 IS NULL';
CREATE FUNCTION keep(anyarray, anyelement) RETURNS anyarray LANGUAGE sql AS 'SELECT $1 || $2';
CREATE FUNCTION keep_int(int[], int) RETURNS int[] LANGUAGE sql AS 'SELECT $1 || $2';
CREATE AGGREGATE smallest(n int ORDER BY x int) (SFUNC = keep_int, STYPE = int[], FINALFUNC = nth);
CREATE AGGREGATE listed(text ORDER BY int, text) (SFUNC = add, STYPE = text, FINALFUNC = told, FINALFUNC_MODIFY = READ_ONLY);
CREATE AGGREGATE my_rank(anyelement ORDER BY anyelement) (SFUNC = keep, STYPE = anyarray, INITCOND = '{}', FINALFUNC = place, FINALFUNC_EXTRA, HYPOTHETICAL);
CREATE AGGREGATE top(ORDER BY int) (SFUNC = int4larger, STYPE = int);
CREATE AGGREGATE above(int ORDER BY int) (SFUNC = int4larger, STYPE = int, FINALFUNC = int4pl);
CREATE TABLE t (g int, x int, s text);
INSERT INTO t VALUES (1, 30, 'a'), (1, 10, 'b'), (1, 20, 'c'), (2, 5, 'd'), (2, NULL, 'e'), (2, 7, 'f');
SELECT g, smallest(g) WITHIN GROUP (ORDER BY x), smallest(NULL) WITHIN GROUP (ORDER BY x), listed('g' || g) WITHIN GROUP (ORDER BY x DESC, s),
    my_rank(15) WITHIN GROUP (ORDER BY x), my_rank('c') WITHIN GROUP (ORDER BY s), top() WITHIN GROUP (ORDER BY x) FILTER (WHERE x < 25),
    above(100) WITHIN GROUP (ORDER BY x) FROM t GROUP BY g ORDER BY 1;
SELECT listed('none') WITHIN GROUP (ORDER BY x, s), my_rank(1) WITHIN GROUP (ORDER BY x), top() WITHIN GROUP (ORDER BY x) FROM t WHERE false;
SELECT g, smallest(coalesce(g, 4)) WITHIN GROUP (ORDER BY x) FROM t GROUP BY ROLLUP (g) HAVING top() WITHIN GROUP (ORDER BY x) > 7
ORDER BY smallest(1) WITHIN GROUP (ORDER BY x);
SELECT n, (SELECT smallest(n) WITHIN GROUP (ORDER BY x) FROM t) FROM generate_series(1, 3) n;
SELECT g, sum(smallest(1) WITHIN GROUP (ORDER BY x)) OVER (ORDER BY g) FROM t GROUP BY g ORDER BY 1;
\set VERBOSITY terse
SELECT smallest(x) WITHIN GROUP (ORDER BY x) FROM t;
\set VERBOSITY default
SELECT smallest(1, x) FROM t;
SELECT smallest() WITHIN GROUP (ORDER BY g, x) FROM t;
SELECT smallest(1) WITHIN GROUP (ORDER BY s) FROM t;
SELECT smallest(1, x) OVER () FROM t;
SELECT smallest(max(g)) WITHIN GROUP (ORDER BY x) FROM t;
SELECT FROM t WHERE smallest(1) WITHIN GROUP (ORDER BY x) > 0;
SELECT my_rank('1'::json) WITHIN GROUP (ORDER BY to_json(x)) FROM t;

CREATE VIEW v AS SELECT g, listed(g::text) WITHIN GROUP (ORDER BY x DESC NULLS LAST, s) FILTER (WHERE x > 5) AS a, top() WITHIN GROUP (ORDER BY x) + 1 AS b FROM t GROUP BY g;
SELECT pg_get_viewdef('v');
SELECT * FROM v ORDER BY 1;
SELECT proname, pg_get_function_arguments(oid), pg_get_function_identity_arguments(oid), aggkind, aggnumdirectargs, aggfinalextra, aggfinalmodify, aggmfinalmodify
FROM pg_aggregate JOIN pg_proc ON oid = aggfnoid WHERE pronamespace = 'os'::regnamespace ORDER BY 1;
CREATE AGGREGATE bad(int) (SFUNC = int4larger, STYPE = int, HYPOTHETICAL);
CREATE AGGREGATE bad(text ORDER BY int) (SFUNC = keep_int, STYPE = int[], HYPOTHETICAL);
CREATE AGGREGATE bad(ORDER BY VARIADIC int[]) (SFUNC = array_cat, STYPE = int[]);
CREATE AGGREGATE bad(text ORDER BY int) (SFUNC = keep_int, STYPE = int[], FINALFUNC = nth);
CREATE OR REPLACE AGGREGATE top(int) (SFUNC = int4larger, STYPE = int);
CREATE FUNCTION sum3(int, int, int) RETURNS int LANGUAGE sql AS 'SELECT $1 + $2 + $3';
CREATE OR REPLACE AGGREGATE above(ORDER BY int, int) (SFUNC = sum3, STYPE = int);
CREATE OR REPLACE AGGREGATE top(ORDER BY int) (SFUNC = int4smaller, STYPE = int);
ALTER AGGREGATE top(ORDER BY int) RENAME TO bottom;
SELECT g, b FROM v ORDER BY 1;
DROP AGGREGATE bottom(ORDER BY int);
DROP FUNCTION nth;
DROP AGGREGATE smallest(int ORDER BY int);
SET client_min_messages = warning;
DROP SCHEMA os CASCADE;
