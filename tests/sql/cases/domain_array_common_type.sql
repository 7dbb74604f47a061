-- An array of a domain keeps its type beside a literal or a parameter without one.
CREATE DOMAIN small AS integer CHECK (VALUE < 10);
CREATE TABLE t (a small[]);
INSERT INTO t VALUES ('{1}'), (NULL);
CREATE VIEW v AS SELECT coalesce(a, '{2}') AS c, CASE WHEN a IS NULL THEN a END AS n FROM t;
SELECT c, pg_typeof(c), pg_typeof(n), pg_typeof(greatest('{3}', c)) FROM v ORDER BY 1;
PREPARE filled AS SELECT coalesce(a, $1), pg_typeof(coalesce(a, $1)) FROM t ORDER BY 1;
EXECUTE filled('{4}');
DEALLOCATE filled;
DROP VIEW v;
DROP TABLE t;
DROP DOMAIN small;
