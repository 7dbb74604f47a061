-- An aggregate may be VARIADIC, and may have many parameters.
CREATE FUNCTION least_step(anyelement, VARIADIC anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT least($1, min(x)) FROM unnest($2) x';
CREATE FUNCTION list_step(text, text, numeric[]) RETURNS text RETURN concat($1, $2, $3);
CREATE FUNCTION pair_step(text, text, numeric) RETURNS text RETURN 'pair';
CREATE AGGREGATE lowest(VARIADIC items anyarray) (SFUNC = least_step, STYPE = anyelement);
CREATE AGGREGATE listed(text, VARIADIC numeric[]) (SFUNC = list_step, STYPE = text);
CREATE TABLE t (a int, b int);
INSERT INTO t VALUES (3, 2), (5, NULL), (3, 2), (1, 9);
SELECT lowest(a, b), lowest(b), lowest(VARIADIC ARRAY[a::text, 'x']), lowest(a, '0'), listed('/', a), listed('/', a, 0.5, '7') FROM t;
SELECT listed(DISTINCT '/', a, b), listed('/', a, b ORDER BY b DESC) FILTER (WHERE a < 5) FROM t;
CREATE VIEW v AS SELECT a, lowest(a, b), listed('/', a, b ORDER BY b) FROM t GROUP BY a;
CREATE VIEW w AS SELECT listed('-', a, 1) OVER (ORDER BY a) FROM t;
TABLE w;
CREATE VIEW d AS SELECT listed(DISTINCT '/', a, b), lowest(DISTINCT a) FROM t;
TABLE d;
SELECT pg_get_viewdef('v');
SELECT * FROM v ORDER BY a;
SELECT proname, provariadic::regtype, pg_get_function_arguments(oid), pg_get_function_identity_arguments(oid) FROM pg_proc
WHERE proname IN ('lowest', 'listed') ORDER BY 1;
SELECT listed('/') FROM t;
SELECT lowest(a, 0.5) FROM t;
SELECT lowest('a', 'b');
SELECT listed('/', VARIADIC a) FROM t;
SELECT listed(DISTINCT '/', a, b ORDER BY a) FROM t;
CREATE AGGREGATE listed(text, numeric) (SFUNC = pair_step, STYPE = text);
SELECT listed('/', a), listed('/', a, b) FROM t;
DROP VIEW d;
DROP AGGREGATE lowest(VARIADIC anyarray);
-- many parameters
SELECT format('CREATE FUNCTION wide_step(int, %s) RETURNS int STRICT RETURN $1 + $2 + $100', types),
    format('CREATE FUNCTION wide_final(int, %s) RETURNS int RETURN coalesce($100, -$1)', types),
    format('CREATE AGGREGATE wide(%s) (SFUNC = wide_step, STYPE = int, INITCOND = 0, FINALFUNC = wide_final, FINALFUNC_EXTRA)', types),
    format('SELECT wide(%1$s b), wide(DISTINCT %1$s b), wide(%1$s b ORDER BY a + b) FROM t', repeat('a, ', 98)),
    format('SELECT wide(%s b) OVER (ORDER BY a) FROM t', repeat('a, ', 98)),
    format('CREATE AGGREGATE wider(int, %s) (SFUNC = wide_step, STYPE = int)', types),
    format('DROP AGGREGATE wide(%s)', types)
FROM (SELECT repeat('int, ', 98) || 'int') s (types) \gexec
DROP VIEW v, w;
DROP TABLE t;
DROP AGGREGATE lowest(anyarray), listed(text, VARIADIC numeric[]), listed(text, numeric);
DROP FUNCTION least_step, list_step, pair_step, wide_step, wide_final;
