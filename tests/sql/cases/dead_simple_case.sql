-- A CASE with an operand rules an aggregate out, as one without does.
CREATE TABLE t AS SELECT 0 AS k;
SELECT CASE 1 WHEN 0 THEN sum(1 / 0) END FROM t;
SELECT CASE 1 WHEN 1 THEN 7 WHEN sum(1 / k) THEN 8 ELSE sum(2 / k) END FROM t;
SELECT CASE 'a' WHEN 'b' THEN sum(1 / k) OVER () WHEN NULL THEN sum(2 / k) OVER () END FROM t;
SELECT CASE CASE 1 WHEN 1 THEN 2 END WHEN 3 THEN sum(1 / k) END FROM t;
SELECT CASE NULL::int WHEN sum(1 / k) THEN 1 ELSE 2 END FROM t;
-- A comparison with NULL is never true, whatever the operand is. That is still computed once.
SELECT CASE k WHEN NULL THEN sum(1 / k) ELSE 3 END, CASE WHEN k + NULL > 0 THEN sum(2 / k) END FROM t GROUP BY k;
SELECT CASE WHEN k + nullif(1, 1) > 0 THEN sum(1 / k) END FROM t GROUP BY k;
SELECT CASE WHEN k + nullif(1, 2) > 0 THEN sum(1 / k) END FROM t GROUP BY k;
CREATE SEQUENCE s;
SELECT CASE nextval('s') WHEN NULL THEN sum(1 / k) WHEN 2 THEN 2 WHEN 3 THEN 3 ELSE 4 END FROM t;
SELECT nextval('s');
DROP SEQUENCE s;
DROP TABLE t;
