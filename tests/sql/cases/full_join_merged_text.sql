-- A view shows a column that FULL JOIN .. USING merges by its name.
CREATE TABLE a (k int, x text);
CREATE TABLE b (k bigint);
CREATE TABLE c (k bigint);
INSERT INTO a VALUES (1, 'z'), (2, 'y');
INSERT INTO b VALUES (2), (3);
INSERT INTO c VALUES (4);
CREATE VIEW two AS SELECT k, COALESCE(a.k, b.k) AS written FROM a FULL JOIN b USING (k) WHERE k > 0 ORDER BY k;
CREATE VIEW three AS SELECT k AS n, count(*) FROM a FULL JOIN b USING (k) FULL JOIN c USING (k) GROUP BY k ORDER BY k;
SELECT pg_get_viewdef('two'), pg_get_viewdef('three', true);
TABLE three;
-- The name must not find another column when the text is read again.
CREATE VIEW beside AS SELECT j.k FROM (a FULL JOIN b USING (k)) j, c ORDER BY 1;
SELECT pg_get_viewdef('beside') AS text \gset
:text
DROP VIEW two, three, beside;
DROP TABLE a, b, c;
