-- An operand that a constant rules out computes no aggregate, and needs no privilege on a table.
CREATE TABLE t (k int);
INSERT INTO t VALUES (1), (2);
SELECT coalesce(1, sum(1 / (k - k))), NULL + sum(1 / (k - k)), CASE WHEN true THEN count(*) ELSE sum(1 / (k - k)) END FROM t;
SELECT count(*) FROM t HAVING true OR sum(1 / (k - k)) > 0;
SELECT k, CASE WHEN false THEN sum(1 / (k - k)) OVER () ELSE 1 END, false AND max(1 / (k - k)) OVER (ORDER BY k) > 0 FROM t ORDER BY k;
SELECT k + 1, CASE WHEN 1 = 2 THEN sum(1 / (k - k)) ELSE k + 1 END FROM t GROUP BY k + 1 ORDER BY 2;
-- Texts that differ only in their literals.
SELECT CASE WHEN 1 = 2 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
SELECT CASE WHEN 1 = 3 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
SELECT CASE WHEN 1 = 4 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
SELECT CASE WHEN 1 = 1 THEN sum(1 / (k - k)) ELSE 1 END FROM t;
CREATE ROLE dead_arm_reader;
SET ROLE dead_arm_reader;
SELECT coalesce(1, (SELECT max(k) FROM t)), NULL + (SELECT max(k) FROM (TABLE t) s) WHERE true OR EXISTS (TABLE t);
SELECT CASE WHEN 1 = 2 THEN (SELECT max(k) FROM t) ELSE 1 END;
SELECT CASE WHEN 1 = 3 THEN (SELECT max(k) FROM t) ELSE 1 END;
SELECT CASE WHEN 1 = 4 THEN (SELECT max(k) FROM t) ELSE 1 END;
SELECT CASE WHEN 1 = 1 THEN (SELECT max(k) FROM t) ELSE 1 END;
SELECT coalesce(1, (SELECT max(k) FROM t)), (SELECT min(k) FROM t);
SELECT coalesce(1, (SELECT max(k) FROM t)) FROM t;
WITH w AS (TABLE t) SELECT coalesce(1, (SELECT max(k) FROM w)) FROM w;
SELECT CASE WHEN i = 0 THEN (SELECT max(k) FROM t) END FROM generate_series(1, 1) i;
SELECT FROM generate_series(1, 1) i WHERE false AND i IN (TABLE t);
RESET ROLE;
DROP ROLE dead_arm_reader;
DROP TABLE t;
