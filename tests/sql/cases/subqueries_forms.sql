-- Sub-queries with DISTINCT ON, ties, grouping sets and arrays; one that is written twice.
CREATE TABLE part (id int PRIMARY KEY, kind int, name text);
INSERT INTO part SELECT i, i % 3, 'p' || i FROM generate_series(1, 7) i;
SELECT id FROM part WHERE id IN (SELECT DISTINCT ON (kind) id FROM part ORDER BY kind, id DESC) ORDER BY 1;
SELECT id FROM part p WHERE id NOT IN (SELECT DISTINCT ON (kind) id FROM part WHERE kind = p.kind ORDER BY kind, id) ORDER BY 1;
SELECT EXISTS (SELECT DISTINCT ON (kind) 1 / 0 FROM part), EXISTS (SELECT kind FROM part ORDER BY 1 FETCH FIRST ROW WITH TIES);
SELECT EXISTS (SELECT kind FROM part WHERE false GROUP BY ROLLUP (kind)), EXISTS (SELECT rank() OVER (ORDER BY kind) FROM part GROUP BY kind);
SELECT ARRAY(SELECT ARRAY[id, kind] FROM part ORDER BY id DESC LIMIT 2), ARRAY(SELECT ARRAY[id] FROM part WHERE false);
SELECT id FROM part WHERE ARRAY[id] > ALL (SELECT ARRAY[kind * 3, 1] FROM part);
SELECT (SELECT name FROM part WHERE id = p.kind), count(*) FROM part p GROUP BY (SELECT name FROM part WHERE id = p.kind) ORDER BY 1;
SELECT (SELECT p.kind + 1) FROM part p GROUP BY (SELECT p.kind + 2);
SELECT DISTINCT EXISTS (SELECT WHERE p.kind = 1) FROM part p ORDER BY EXISTS (SELECT WHERE p.kind = 1);
-- Groups over computed columns of a sub-query in FROM.
SELECT odd, count(*), (SELECT count(*) FROM part WHERE kind = odd) FROM (SELECT id % 2 AS odd FROM part) p GROUP BY odd ORDER BY 1;
SELECT count(a), count(b), count(one), count(plain) FROM (SELECT a, b, one, 1 AS plain
    FROM (SELECT kind AS a, kind AS b, 1 AS one FROM part) p GROUP BY GROUPING SETS (a, b, one)) g;
SELECT id FROM (SELECT * FROM part WHERE kind <> 0) p WHERE 1 / kind = 1 ORDER BY 1;
SELECT count(a), count(b) FROM (SELECT kind AS a, kind AS b FROM part GROUP BY ROLLUP (1, 2)) p;
DROP TABLE part;
-- EXISTS under OR does not scan its table for each row.
CREATE TABLE many AS SELECT i, nullif(i * 2, 4)::bigint AS twice FROM generate_series(1, 50000) i;
ANALYZE many;
SELECT count(*) FROM many m WHERE i = 3 OR NOT EXISTS (SELECT FROM many WHERE twice = m.i AND i > 1);
DROP TABLE many;
