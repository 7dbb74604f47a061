-- Comparisons with sub-queries are shown as they were written, and the stored text gives the same rows.
CREATE TABLE l (a int, b text, c bigint);
CREATE TABLE r (x int, y varchar(9), z numeric);
INSERT INTO l VALUES (1, 'one', 1), (2, 'two', 5), (3, NULL, 3), (4, 'four', 0);
INSERT INTO r VALUES (1, 'one', 1), (2, 'other', 2), (3, 'three', 3);
CREATE VIEW of_values AS SELECT a, a < ANY (SELECT x FROM r) AS below, c >= ALL (SELECT z FROM r) AS top, a <> ALL (SELECT x FROM r) AS absent,
  a NOT IN (SELECT x FROM r) AS not_in, b LIKE ANY (SELECT y FROM r) AS alike, a < ANY (ARRAY(SELECT x FROM r)) AS of_array FROM l;
CREATE VIEW of_rows AS SELECT a, (a, b) IN (SELECT x, y FROM r) AS is_in, (a, b) NOT IN (SELECT x, y FROM r) AS not_in,
  (a, b) <> ALL (SELECT x, y FROM r) AS absent, (a, b) <> ANY (SELECT x, y FROM r) AS differs, (a, b) = ALL (SELECT x, y FROM r WHERE x = a) AS same,
  (a + 0, 'one') = (SELECT x, y FROM r WHERE x = a) AS equal FROM l;
CREATE VIEW filtered AS SELECT a FROM l WHERE (a, c) IN (SELECT x, z FROM r WHERE z <= l.c AND (x, l.b) IN (SELECT i.a, i.b FROM l i)) AND a <= ALL (SELECT x FROM r);
CREATE VIEW grouped AS SELECT a FROM l GROUP BY a HAVING (a, max(c)) IN (SELECT x, z FROM r UNION SELECT 4, 0);
SELECT pg_get_viewdef(oid) FROM pg_class WHERE relname IN ('of_values', 'of_rows', 'filtered', 'grouped') ORDER BY relname;
SELECT pg_get_viewdef('filtered', true);
SELECT * FROM of_values ORDER BY a;
SELECT * FROM of_rows ORDER BY a;
SELECT * FROM filtered ORDER BY a;
SELECT * FROM grouped ORDER BY a;
CREATE VIEW paged AS SELECT a, (a, b) > (2, 'one') AS later, (c, a, b) <= (3, c, 'z') AS earlier, (a, c) >= (SELECT x, z FROM r WHERE x = 3) AS rest,
  (a, b) < ALL (SELECT x, y FROM r WHERE x > 1) AS first FROM l WHERE (a, 1) < ((SELECT max(x) + 1 FROM r), 2);
SELECT pg_get_viewdef('paged');
SELECT * FROM paged ORDER BY a;
CREATE POLICY p ON l USING ((a, b) IN (SELECT x, y FROM r WHERE z = c));
SELECT qual FROM pg_policies WHERE tablename = 'l';
CREATE FUNCTION has(i int, t text) RETURNS boolean RETURN (i, t) IN (SELECT x, y FROM r WHERE x >= i);
SELECT has(1, 'one'), has(1, 'two'), pg_get_function_sqlbody('has'::regproc);
DROP FUNCTION has;
DROP VIEW of_values, of_rows, filtered, grouped, paged;
DROP TABLE l, r;
