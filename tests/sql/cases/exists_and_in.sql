-- EXISTS, IN and their opposites with columns of outer queries: as joins where they can be
CREATE TABLE o (id int, k int, n int);
CREATE TABLE i (k bigint, n int, t text);
INSERT INTO o VALUES (1, 1, 10), (2, 1, NULL), (3, 2, 20), (4, 3, 30), (5, NULL, 10), (6, 9, 40), (7, 9, NULL);
INSERT INTO i VALUES (1, 10, 'a'), (1, 10, 'b'), (2, 21, NULL), (3, NULL, 'c'), (NULL, 10, 'd'), (2, NULL, 'e');
SELECT id FROM o WHERE EXISTS (SELECT 1 FROM i WHERE i.k = o.k) ORDER BY id;
SELECT id FROM o WHERE NOT EXISTS (SELECT 1 FROM i WHERE i.k = o.k) ORDER BY id;
SELECT id FROM o WHERE EXISTS (SELECT 1 FROM i WHERE i.k = o.k AND i.n <= o.n) ORDER BY id;
SELECT id FROM o WHERE NOT EXISTS (SELECT 1 FROM i WHERE o.k = i.k AND i.n <= o.n AND t <> 'z') AND o.n > 5 ORDER BY id;
SELECT id FROM o WHERE NOT EXISTS (SELECT 1 FROM i WHERE i.k = o.k AND i.n IS NULL) AND NOT (NOT EXISTS (SELECT 1 FROM i WHERE i.k = o.k)) ORDER BY id;
-- NULL on either side of IN and NOT IN; a row without partners passes NOT IN
SELECT id FROM o WHERE n IN (SELECT n FROM i WHERE i.k = o.k) ORDER BY id;
SELECT id FROM o WHERE n NOT IN (SELECT n FROM i WHERE i.k = o.k) ORDER BY id;
SELECT id FROM o WHERE n <> ALL (SELECT n FROM i WHERE i.k = o.k AND n IS NOT NULL) ORDER BY id;
SELECT id FROM o WHERE n = ANY (SELECT DISTINCT n::numeric FROM i WHERE i.k = o.k) ORDER BY id;
SELECT id FROM o WHERE n NOT IN (SELECT n::numeric FROM i WHERE i.k = o.k) ORDER BY id;
SELECT id FROM o WHERE NOT (n IN (SELECT n FROM i WHERE i.k = o.k)) ORDER BY id;
-- what the select list, LIMIT and aggregates of the sub-query mean
SELECT id FROM o WHERE EXISTS (SELECT 1 / 0 FROM i WHERE i.k = o.k LIMIT 1) ORDER BY id;
SELECT id FROM o WHERE id = 7 OR EXISTS (SELECT DISTINCT 1 / 0 FROM i WHERE i.k = o.k) ORDER BY id;
SELECT EXISTS (SELECT 1 / 0), EXISTS (SELECT t FROM i GROUP BY t ORDER BY t), EXISTS (SELECT 1 WHERE false);
SELECT id FROM o WHERE EXISTS (SELECT 1 FROM i WHERE i.k = o.k LIMIT 0) ORDER BY id;
SELECT id FROM o WHERE EXISTS (SELECT count(*) FROM i WHERE i.k = o.k) ORDER BY id;
SELECT id FROM o WHERE NOT EXISTS (SELECT t FROM i WHERE i.k = o.k GROUP BY t HAVING count(*) > 5) ORDER BY id;
SELECT id FROM o WHERE n IN (SELECT n FROM i WHERE i.k = o.k ORDER BY n DESC LIMIT 1) ORDER BY id;
-- several levels; the innermost reads the outermost
SELECT id FROM o WHERE EXISTS (SELECT 1 FROM i WHERE i.k = o.k AND NOT EXISTS (SELECT 1 FROM i x WHERE x.k = i.k AND x.n = 21)) ORDER BY id;
SELECT id FROM o WHERE EXISTS (SELECT 1 FROM i WHERE i.k = o.k AND EXISTS (SELECT 1 FROM i x WHERE x.k = i.k AND x.n = o.n)) ORDER BY id;
SELECT id FROM o WHERE EXISTS (SELECT 1 FROM i JOIN o p ON p.n = i.n WHERE i.k = o.k AND p.id <> o.id) ORDER BY id;
SELECT id, (SELECT count(*) FROM i WHERE i.k = o.k AND EXISTS (SELECT 1 FROM i x WHERE x.k = i.k AND x.n >= o.n)) FROM o ORDER BY id;
-- beside joins and WITH
SELECT o.id, p.id FROM o LEFT JOIN o p ON p.k = o.k AND p.id <> o.id WHERE NOT EXISTS (SELECT 1 FROM i WHERE i.k = p.k) ORDER BY 1, 2;
WITH w AS (SELECT k FROM i WHERE n > 0) SELECT id FROM o WHERE EXISTS (SELECT 1 FROM w WHERE w.k = o.k) AND EXISTS (SELECT 1 FROM w WHERE w.k = o.n / 10) ORDER BY id;
-- changes
UPDATE o SET n = 0 WHERE EXISTS (SELECT 1 FROM i WHERE i.k = o.k AND i.n = 21) RETURNING id, n;
DELETE FROM o WHERE k IS NOT NULL AND NOT EXISTS (SELECT 1 FROM i WHERE i.k = o.k);
SELECT * FROM o ORDER BY id;
DROP TABLE o, i;
-- a test that becomes a join reads a query two levels up; a lateral outer join stays where it is
CREATE TABLE l (a int, b int);
INSERT INTO l VALUES (1, 2), (2, NULL), (3, 1), (2, 2);
SELECT x.a, y.a, (SELECT count(*) FROM l m WHERE m.b IN (SELECT a FROM (SELECT a FROM l GROUP BY a HAVING y.b = y.a) z)) FROM l x, l y ORDER BY 1, 2, 3;
SELECT * FROM l m, LATERAL (SELECT y.a FROM l x LEFT JOIN l y ON x.a = y.b AND x.b BETWEEN m.b AND y.b) s ORDER BY 1, 2, 3;
DROP TABLE l;
