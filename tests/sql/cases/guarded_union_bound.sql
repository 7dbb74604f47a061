-- The bound of an arm of an OR does not fail if a term without a column rules that arm out.
CREATE TABLE t AS SELECT g AS a, g AS b, ARRAY[g] AS c FROM generate_series(1, 5000) g;
CREATE INDEX ON t (a);
CREATE INDEX ON t (b);
CREATE INDEX ON t USING gin (c);
ANALYZE t;
SELECT a FROM t WHERE a = 1 OR (0 <> 0 AND b = 10 / 0);
PREPARE q (int) AS SELECT a FROM t WHERE a = 1 OR ($1 <> 0 AND b = 10 / $1) OR ($1 > 0 AND c @> ARRAY[20 / $1]) ORDER BY a;
EXECUTE q (0);
EXECUTE q (2);
PREPARE nested (int) AS SELECT a FROM t WHERE a = 1 OR ($1 <> 0 AND (a = 7 OR b = 10 / $1)) ORDER BY b;
EXECUTE nested (0);
EXECUTE nested (2);
-- PostgreSQL's union of scans fails for an outer value, so a plain scan gives its answers here.
SELECT set_config('enable_bitmapscan', (to_regclass('"v$metrics"') IS NOT NULL)::text, false) IS NULL;
CREATE TABLE o AS SELECT * FROM (VALUES (0), (2)) v (p);
ANALYZE o;
SELECT p, a FROM o, t WHERE a = 1 OR (p <> 0 AND b = 10 / p) ORDER BY 1, 2;
SELECT p, (SELECT count(*) FROM t WHERE a = 1 OR (p <> 0 AND b = 10 / p)) FROM o;
SELECT p, (SELECT count(*) FROM t WHERE a = 1 OR (b = -1 AND 10 / p > 0)) FROM o;
SELECT p, (SELECT count(*) FROM t WHERE a = 1 OR (b = 2 AND 10 / p > 0)) FROM o;
DROP TABLE t, o;
