-- An operand that a constant rules out computes no aggregate.
CREATE TABLE t (k int);
INSERT INTO t VALUES (1), (2);
SELECT coalesce(1, sum(1 / (k - k))), NULL + sum(1 / (k - k)), CASE WHEN true THEN count(*) ELSE sum(1 / (k - k)) END FROM t;
SELECT count(*) FROM t HAVING true OR sum(1 / (k - k)) > 0;
SELECT k, CASE WHEN false THEN sum(1 / (k - k)) OVER () ELSE 1 END, false AND max(1 / (k - k)) OVER (ORDER BY k) > 0 FROM t ORDER BY k;
SELECT k + 1, CASE WHEN 1 = 2 THEN sum(1 / (k - k)) ELSE k + 1 END FROM t GROUP BY k + 1 ORDER BY 2;
-- Of two operands that decide, one stays.
SELECT coalesce(true, bool_and(k > 0)) OR coalesce(true, bool_or(k > 0)), coalesce(false, sum(k) > 0) AND coalesce(false, max(k) > 0) FROM t;
SELECT coalesce(true, bool_and(k > 0) OVER ()) OR coalesce(true, bool_or(k > 0) OVER ()) FROM t;
-- Texts that differ only in their literals.
SELECT CASE WHEN 1 = 2 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
SELECT CASE WHEN 1 = 3 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
SELECT CASE WHEN 1 = 4 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
SELECT CASE WHEN 1 = 1 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
DROP TABLE t;
