-- After setseed(), the calls of random() in a statement take the series row by row.
PREPARE pairs AS SELECT array_agg(ARRAY[a, b]::numeric(3, 2)[])::text = $1 FROM (SELECT random() a, random() b FROM generate_series(1, 3)) s;
EXECUTE pairs('');
WITH s AS (SELECT setseed(0.5)) SELECT random(), random() FROM s, generate_series(1, 3);
SELECT setseed(0.5);
SELECT array_agg(ARRAY[a, b]::numeric(3, 2)[]) AS wanted FROM (SELECT random() a, random() b FROM generate_series(1, 3)) s \gset
SELECT setseed(0.5);
EXECUTE pairs(:'wanted');
SELECT i, random() - random() FROM generate_series(1, 6) i WHERE random() < 0.7;
SELECT CASE WHEN random() < 0.5 THEN random() ELSE -1 END FROM generate_series(1, 4);
SELECT sum(random()), max(random()) FROM generate_series(1, 2000);
SELECT i, random() FROM generate_series(1, 4) i ORDER BY random();
CREATE TABLE drawn (a float8, b float8 DEFAULT random(), c float8);
INSERT INTO drawn (a) SELECT random() FROM generate_series(1, 3) RETURNING *, random();
UPDATE drawn SET a = random(), c = random() RETURNING *;
DROP TABLE drawn;
