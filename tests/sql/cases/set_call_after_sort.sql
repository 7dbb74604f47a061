-- Set-returning calls that no sort key needs are made behind the sort, and only for the rows that LIMIT reads.
CREATE TABLE post (id int PRIMARY KEY, rank int, tags int[]);
INSERT INTO post SELECT i, i % 500, CASE WHEN i > 4 THEN ARRAY[i + 1, i] END FROM generate_series(1, 1000) i;
ANALYZE post;
SELECT id, generate_series(1, 1 / (3 - id)) FROM post ORDER BY id LIMIT 1;
SELECT id, generate_series(1, 1 / (3 - id)) FROM post ORDER BY id + 0 LIMIT 1;
-- Rows with an empty set do not count for the LIMIT.
SELECT id, unnest(tags) FROM post ORDER BY id LIMIT 3 OFFSET 1;
SELECT unnest(tags) FROM post ORDER BY id + 0 LIMIT 3;
SELECT id, unnest(tags) FROM post ORDER BY id + 0 FETCH FIRST 3 ROWS WITH TIES;
SELECT a.id, unnest(b.tags) FROM post a JOIN post b ON b.id = a.rank ORDER BY a.id LIMIT 3;
SELECT * FROM (SELECT id, unnest(tags) AS tag FROM post) s ORDER BY id, tag LIMIT 3;
SELECT id, unnest(tags) AS tag FROM post ORDER BY id, tag LIMIT 3;
SELECT rank, unnest(array_agg(id ORDER BY id)) FROM post GROUP BY rank ORDER BY rank LIMIT 3;
SELECT count(*), unnest(tags) / 400 FROM post GROUP BY 2 ORDER BY 1;
CREATE INDEX ON post (rank);
SELECT id, unnest(tags) FROM post ORDER BY rank, id DESC LIMIT 9;
CREATE TABLE part (LIKE post) PARTITION BY HASH (rank);
CREATE TABLE part0 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE part1 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE INDEX ON part (id);
INSERT INTO part SELECT * FROM post;
ANALYZE part;
SELECT id, unnest(tags) FROM part ORDER BY id LIMIT 1;
DROP TABLE post, part;
