-- An array of a domain keeps its type beside a literal or a parameter without one.
CREATE DOMAIN small AS integer CHECK (VALUE < 10);
CREATE TABLE t (a small[]);
INSERT INTO t VALUES ('{1}'), (NULL);
CREATE VIEW v AS SELECT coalesce(a, '{2}') AS c, CASE WHEN a IS NULL THEN a END AS n FROM t;
SELECT c, pg_typeof(c), pg_typeof(n), pg_typeof(greatest('{3}', c)) FROM v ORDER BY 1;
PREPARE filled AS SELECT coalesce(a, $1), pg_typeof(coalesce(a, $1)) FROM t ORDER BY 1;
EXECUTE filled('{4}');
PREPARE united AS SELECT a, pg_typeof(a) FROM (TABLE t UNION SELECT $1 UNION SELECT '{5}') u
    WHERE a IN ($2, $3) ORDER BY 1;
EXECUTE united('{4}', '{4}', '{5}');
SELECT name, parameter_types FROM pg_prepared_statements ORDER BY 1;
CREATE TEMPORARY VIEW u AS TABLE t UNION SELECT '{5}' UNION ALL SELECT NULL;
SELECT a, pg_typeof(a) FROM u ORDER BY 1;
DROP VIEW u;
CREATE VIEW u AS SELECT nullif(a, '{2}') AS first, nullif('{2}', a) AS second FROM t;
SELECT *, pg_typeof(first), pg_typeof(second) FROM u ORDER BY 1;
DROP VIEW u;
DEALLOCATE ALL;
DROP VIEW v;
DROP TABLE t;
DROP DOMAIN small;
