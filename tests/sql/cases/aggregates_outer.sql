-- An aggregate belongs to the innermost query whose columns it reads.
CREATE TABLE part (id int PRIMARY KEY, kind int, name text);
INSERT INTO part SELECT i, i % 3, 'p' || i FROM generate_series(1, 7) i;
SELECT (SELECT max(id)), (SELECT count(*) FILTER (WHERE kind > 0)) FROM part;
SELECT kind, (SELECT name FROM part WHERE id = max(p.id)) FROM (TABLE part) p GROUP BY kind ORDER BY 1;
SELECT kind FROM part p GROUP BY kind HAVING EXISTS (SELECT FROM part WHERE id = max(p.id) + 1) ORDER BY 1;
SELECT (SELECT sum(id + (SELECT min(p.id))) FROM part) FROM part p;
SELECT kind, (SELECT grouping(kind)) FROM part GROUP BY ROLLUP (kind) ORDER BY 1;
SELECT (max(id), 1) IN (SELECT id, kind FROM part) FROM part;
CREATE VIEW newest AS SELECT kind, (SELECT name FROM part WHERE id = max(p.id)) FROM part p GROUP BY kind;
SELECT pg_get_viewdef('newest');
SELECT * FROM newest WHERE kind = 1;
DROP VIEW newest;
\set VERBOSITY sqlstate
SELECT id, (SELECT max(id)) FROM part;
SELECT FROM part WHERE (SELECT max(id)) > 1;
SELECT (SELECT max(max(id))) FROM part;
SELECT max((SELECT max(id))) FROM part;
SELECT (SELECT max(id)) FROM part GROUP BY 1;
SELECT FROM part, LATERAL (SELECT max(id)) m;
SELECT id, name FROM part GROUP BY ROLLUP (id);
SELECT name FROM part WHERE id = 1 GROUP BY id, ROLLUP (kind);
SELECT percentile_disc(kind / 4.0) WITHIN GROUP (ORDER BY id) FROM part;
DROP TABLE part;
