-- A function and an aggregate have one name and as many parameters.
CREATE FUNCTION median(numeric[]) RETURNS numeric IMMUTABLE LANGUAGE sql
    AS 'SELECT n FROM unnest($1) n ORDER BY n OFFSET cardinality($1) / 2 LIMIT 1';
CREATE AGGREGATE median(numeric) (SFUNC = array_append, STYPE = numeric[], FINALFUNC = median, INITCOND = '{}');
CREATE FUNCTION sum(int[]) RETURNS bigint IMMUTABLE LANGUAGE sql AS 'SELECT sum(n) FROM unnest($1) n';
CREATE FUNCTION max(int) RETURNS text RETURN 'hidden';
CREATE FUNCTION rank(int, int) RETURNS text RETURN 'own';
CREATE TABLE t (n int, list int[]);
INSERT INTO t VALUES (1, '{1,2}'), (5, '{3}'), (3, '{4,5,6}');
SELECT median(n), median(array_agg(n)), median(DISTINCT n), median(n) FILTER (WHERE n < 2) FROM t;
SELECT n, median(list), median(n) OVER (ORDER BY n), sum(list), sum(n) OVER () FROM t WHERE sum(list) > 0 ORDER BY n;
SELECT sum(n), sum(sum(list)), sum(array_agg(n)), max(n), public.max(max(n)), rank(1, 2) FROM t;
SELECT (SELECT sum(t.n)), (SELECT median(t.n)), rank(3, 1) WITHIN GROUP (ORDER BY n, n) FROM t;
SELECT sum(sum(n)) FROM t;
SELECT n FROM t WHERE median(n) > 0;
SELECT median(true);
SELECT sum(true);
SELECT public.sum(n) FROM t;
PREPARE p(int) AS SELECT sum($1), sum(ARRAY[$1, $1]) FROM t;
EXECUTE p(2);
CREATE VIEW v AS SELECT median(n) AS a, median(array_agg(n)::numeric[]) AS b, sum(sum(list)) AS c, max(n) AS d, public.max(1) AS e FROM t;
SELECT pg_get_viewdef('v');
SELECT * FROM v;
CREATE INDEX ON t (sum(list));
DO $$DECLARE a int[] := '{1,2}'; n int := 4; BEGIN RAISE NOTICE '% % %', sum(a), sum(n), median(n); END$$;

-- An aggregate has the name of a built-in function.
CREATE AGGREGATE concat(text) (SFUNC = textcat, STYPE = text);
CREATE AGGREGATE array_cat(int[]) (SFUNC = array_cat, STYPE = int[]);
CREATE AGGREGATE abs(int) (SFUNC = int4pl, STYPE = int);
CREATE AGGREGATE lag(text) (SFUNC = textcat, STYPE = text);
CREATE AGGREGATE make_interval(text) (SFUNC = textcat, STYPE = text);
SELECT concat(n::text), concat(1), concat('a', 'b'), array_cat(list), array_cat('{1}'::int[], '{2}'), abs(-1), public.abs(n) FROM t;
SELECT make_interval(n::text), make_interval(1), make_interval(days => 1) FROM t;
SELECT lag(n) OVER w, lag(n::text) OVER w, concat(n::text) OVER w FROM t WINDOW w AS (ORDER BY n);
SELECT abs(n) OVER () FROM t;
CREATE VIEW u AS SELECT concat(n::text) AS a, concat(1) AS b, abs(-1) AS c, public.abs(n) AS d FROM t;
SELECT * FROM u;
DO $$BEGIN EXECUTE 'CREATE OR REPLACE VIEW u AS ' || pg_get_viewdef('u'); END$$;
SELECT * FROM u;
DROP VIEW u;
DROP AGGREGATE concat(text), array_cat(int[]), public.abs(int), lag(text), make_interval(text);

DROP FUNCTION median(numeric);
DROP AGGREGATE median(numeric[]);
DROP TABLE t CASCADE;
DROP AGGREGATE median(numeric);
DROP FUNCTION median, public.sum, public.max, public.rank;
