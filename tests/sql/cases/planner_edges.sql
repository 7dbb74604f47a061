-- Rewrites and indexes must not change answers.
CREATE TABLE parts AS SELECT g AS id, nullif(g % 7, 0) AS bin FROM generate_series(1, 2000) g;
CREATE INDEX ON parts (id) WHERE bin IS NOT NULL;
SELECT count(*) FROM parts WHERE NOT (bin = ANY ('{}')) AND id BETWEEN 1 AND 50;
SELECT count(*) FROM parts WHERE (bin = ANY ('{}')) = false AND id BETWEEN 1 AND 50;
CREATE UNIQUE INDEX ON parts (id);
CREATE SEQUENCE turns;
SELECT count(*) FROM parts WHERE id = ANY (ARRAY[nextval('turns')::int]);
SELECT * FROM (SELECT 2.5 AS n EXCEPT SELECT 2.50) q WHERE scale(n) = 1;
SELECT * FROM (SELECT 2.5 AS n EXCEPT ALL SELECT 2.50) q WHERE scale(n) = 1;
-- DISTINCT ON beside a set-returning target
SELECT DISTINCT ON (id % 2) id, generate_series(1, bin) FROM parts WHERE id < 4 ORDER BY id % 2, id DESC;
SELECT DISTINCT ON (bin) generate_series(1, 3) FROM parts ORDER BY bin FETCH FIRST 1 ROW WITH TIES;
SELECT DISTINCT ON (bin) bin, generate_series(1, 3) g FROM parts WHERE id < 3 ORDER BY bin, g DESC;
SELECT DISTINCT ON (count(*)) count(*), unnest(ARRAY[bin, 9]) FROM parts GROUP BY bin ORDER BY 1, bin;
SELECT id FROM parts ORDER BY -id FETCH FIRST 1 ROW WITH TIES FOR UPDATE;
EXPLAIN (COSTS OFF) SELECT DISTINCT ON (bin) id FROM parts ORDER BY bin, id;
DROP TABLE parts;
DROP SEQUENCE turns;
