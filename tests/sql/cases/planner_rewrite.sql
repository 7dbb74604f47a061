-- Sub-queries become part of the query around them: the rows stay the same.
CREATE TABLE a (id int PRIMARY KEY, x int);
CREATE TABLE b (id int PRIMARY KEY, x int);
INSERT INTO a VALUES (1, 10), (2, 20), (3, NULL), (4, 40);
INSERT INTO b VALUES (1, 10), (3, 30), (4, NULL), (5, 50);
-- conditions of a side that may be missing belong to ON
SELECT a.id, s.id FROM a LEFT JOIN (SELECT * FROM b WHERE x > 5) s ON a.id = s.id ORDER BY 1;
SELECT a.id, s.id FROM (SELECT * FROM b WHERE x > 5) s RIGHT JOIN a ON a.id = s.id ORDER BY 1;
SELECT s.id, b.id FROM (SELECT * FROM a WHERE x > 10) s LEFT JOIN b ON b.id = s.id ORDER BY 1;
SELECT s.id, b.id FROM (SELECT * FROM a WHERE x > 10) s FULL JOIN b ON b.id = s.id ORDER BY 1, 2;
-- what is computed is missing, too, even if it would not be NULL by itself
SELECT a.id, s.one, s.y FROM a LEFT JOIN (SELECT id, 1 AS one, coalesce(x, 0) AS y FROM b) s ON a.id = s.id ORDER BY 1;
SELECT a.id, s.y FROM a LEFT JOIN (SELECT id, x + 1 AS y FROM b) s ON a.id = s.id ORDER BY 1;
-- outer joins whose additional rows are dropped, and some that only look so
SELECT a.id, b.x FROM a LEFT JOIN b ON a.id = b.id WHERE b.x > 0 ORDER BY 1;
SELECT a.id, b.x FROM a LEFT JOIN b ON a.id = b.id WHERE coalesce(b.x, 1) > 0 ORDER BY 1;
SELECT a.id, b.x FROM a LEFT JOIN b ON a.id = b.id WHERE b.x > 0 OR a.x = 20 ORDER BY 1;
SELECT a.id, b.id FROM a FULL JOIN b ON a.id = b.id WHERE a.x > 0 ORDER BY 1;
SELECT a.id, b.id FROM a FULL JOIN b ON a.id = b.id WHERE b.x IN (10, 50) ORDER BY 2;
-- conditions on groups, sets and the rows before a LIMIT
SELECT * FROM (SELECT x, count(*) FROM a GROUP BY x) s WHERE x = 20;
SELECT * FROM (SELECT x, count(*) FROM a GROUP BY x) s WHERE count = 2;
SELECT * FROM (SELECT count(*) AS n FROM a) s WHERE n > 9;
SELECT * FROM (SELECT id FROM a UNION SELECT id FROM b) s WHERE id > 3 ORDER BY 1;
SELECT * FROM (SELECT id FROM a ORDER BY id LIMIT 2) s WHERE id > 1;
-- a column that nobody reads is not computed
SELECT id FROM (SELECT id, 1 / (id - 2) AS q FROM a) s ORDER BY 1;
SELECT EXISTS (SELECT 1 / 0);
-- a WITH query in another one, moved along
WITH v AS MATERIALIZED (SELECT id FROM a WHERE id < 3), w AS (SELECT v.id, b.x FROM v LEFT JOIN b ON b.id = v.id)
SELECT * FROM w LEFT JOIN v ON v.id = w.id ORDER BY 1;
WITH v AS MATERIALIZED (SELECT id FROM a WHERE id < 3), w AS NOT MATERIALIZED (SELECT id FROM v)
SELECT x.id, y.id FROM w x JOIN w y ON x.id = y.id ORDER BY 1;
-- LATERAL
SELECT a.id, s.id FROM a, LATERAL (SELECT b.id FROM b WHERE b.x > a.x) s ORDER BY 1, 2;
SELECT a.id, s.id FROM a LEFT JOIN LATERAL (SELECT b.id FROM b WHERE b.x > a.x) s ON true ORDER BY 1, 2;
UPDATE a SET x = s.y FROM (SELECT id, x * 2 AS y FROM b WHERE x < 40) s WHERE s.id = a.id RETURNING a.id, a.x;
DROP TABLE a, b;
-- the select list of a sub-query is not computed for the rows that an outer join adds
CREATE TABLE optional (i int, y int);
INSERT INTO optional VALUES (1, 1);
SELECT * FROM generate_series(1, 2) i LEFT JOIN (SELECT i, i + 1 / coalesce(y, 0) FROM optional) s USING (i) ORDER BY i;
SELECT * FROM generate_series(1, 2) i LEFT JOIN (SELECT i, i || format('%I', y) FROM optional) s USING (i) ORDER BY i;
SELECT * FROM generate_series(1, 2) i FULL JOIN (SELECT i, to_jsonb(i) || jsonb_build_object(y, 1) FROM optional) s USING (i) ORDER BY i;
DROP TABLE optional;
