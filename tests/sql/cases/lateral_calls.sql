-- How often a volatile function runs below LATERAL, and in a sub-query whose outer reference folds away.
\set QUIET on
CREATE SEQUENCE s;
CREATE TABLE t AS SELECT generate_series(1, 3) a;
CREATE TABLE u AS SELECT generate_series(1, 2) a;
ANALYZE t, u;
CREATE FUNCTION one(int) RETURNS bigint LANGUAGE plpgsql AS $$BEGIN RETURN nextval('s'); END$$;
CREATE FUNCTION many(int) RETURNS SETOF bigint LANGUAGE plpgsql AS $$BEGIN RETURN NEXT nextval('s'); END$$;
CREATE FUNCTION ignores(int) RETURNS bigint LANGUAGE sql AS $$SELECT nextval('s')$$;
-- Gives the numbers of rows and of calls.
CREATE FUNCTION calls(ranges text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  before bigint := nextval('s');
  found_rows bigint;
BEGIN
  EXECUTE 'SELECT count(l.n) FROM ' || ranges INTO found_rows;
  RETURN found_rows || '/' || nextval('s') - before - 1;
END$$;
CREATE FUNCTION both_joins(lateral_part text, left_part text = 't') RETURNS text LANGUAGE sql RETURN
  calls(format('%s, LATERAL %s l (n)', left_part, lateral_part)) || ' ' || calls(format('%s LEFT JOIN LATERAL %s l (n) ON true', left_part, lateral_part));
\pset format unaligned
\pset tuples_only on
\echo references that fold away
SELECT both_joins('one(coalesce(1, t.a))'), both_joins('one(coalesce(NULL, t.a))'), both_joins('many(coalesce(1 + 1, t.a))'), both_joins('one(t.a + NULL)');
SELECT both_joins('one(CASE WHEN 1 > 2 THEN t.a ELSE 1 END)'), both_joins('one(CASE WHEN 2 > 1 THEN 1 ELSE t.a END)'), both_joins('one(CASE WHEN 2 > 1 THEN t.a END)');
SELECT both_joins('one((t.a > 0 AND false)::int)'), both_joins('one((t.a > 0 AND true)::int)'), both_joins('ignores(t.a)');
SELECT both_joins($$(VALUES (nextval('s')), (coalesce(1, t.a)))$$), both_joins($$(VALUES (nextval('s'), coalesce(1, t.a)))$$);
SELECT both_joins($$(SELECT (SELECT nextval('s') WHERE true OR t.a > 0))$$), both_joins($$(SELECT nextval('s') WHERE true OR t.a > 0)$$);
SELECT count(DISTINCT (SELECT nextval('s') + coalesce(1, t.a))) FROM t;
\echo a plain sub-query is a part of the join
SELECT both_joins($$(SELECT n + t.a FROM (SELECT nextval('s') n) x)$$), both_joins($$(SELECT n + t.a FROM (SELECT nextval('s') n) x OFFSET 0)$$);
SELECT both_joins($$(SELECT n FROM (SELECT nextval('s') n, a FROM u) x WHERE x.a < t.a)$$), both_joins($$(SELECT n FROM (SELECT nextval('s') + t.a n) x)$$);
SELECT both_joins($$(SELECT n FROM (SELECT n, t.a FROM (SELECT nextval('s') n) x) y)$$), both_joins($$(SELECT n FROM (SELECT nextval('s') n, t.a) x)$$);
\echo the left side gives a constant
SELECT both_joins('one(c.a)', '(SELECT 1 a) c CROSS JOIN t'), both_joins($$(SELECT nextval('s') + c.a)$$, '(VALUES (1)) c (a) CROSS JOIN t');
SELECT both_joins($$(SELECT nextval('s') + c.a + t.a)$$, '(SELECT 1 a) c CROSS JOIN t');
\echo only an unused WITH query reads the outer row
SELECT both_joins($$(WITH w AS (SELECT t.a) SELECT nextval('s'))$$), both_joins($$(WITH w AS (SELECT t.a) SELECT n FROM (SELECT nextval('s') n) x)$$);
SELECT both_joins($$(WITH w AS (SELECT t.a) SELECT nextval('s') FROM u)$$), both_joins($$(WITH w AS (SELECT 1) SELECT nextval('s'))$$);
SELECT count(DISTINCT (WITH w AS (SELECT t.a) SELECT nextval('s'))) FROM t;
\echo a lateral join below that reads no outer row
SELECT both_joins($$(SELECT n FROM u, LATERAL (SELECT nextval('s') + u.a n) x WHERE t.a > 0)$$), both_joins($$(SELECT n FROM u, LATERAL one(u.a) n WHERE t.a > 1 AND u.a = 2)$$);
SELECT both_joins($$(SELECT n + t.a FROM u, LATERAL (SELECT nextval('s') + u.a n) x)$$), both_joins($$(SELECT n FROM u, LATERAL (SELECT nextval('s') + u.a n) x WHERE n > -t.a)$$);
SELECT both_joins($$(SELECT n FROM u, LATERAL one(u.a + t.a) n)$$), both_joins($$(SELECT t.a FROM u LEFT JOIN LATERAL many(u.a) n ON n < 0)$$);
SELECT t.a, l.* FROM t, LATERAL (SELECT u, u.tableoid::regclass, u.ctid IS NULL, (SELECT u.a + t.a), n * 0 FROM u, LATERAL one(u.a) n
                                 WHERE t.a > 1 AND EXISTS (SELECT FROM u v WHERE v.a = u.a)) l ORDER BY 1, 2;
DROP FUNCTION both_joins, calls, one, many, ignores;
DROP TABLE t, u;
DROP SEQUENCE s;
