CREATE TABLE shelf (id int PRIMARY KEY, gone int, title text, blurb text);
CREATE TABLE loan (book int REFERENCES shelf);
ALTER TABLE shelf DROP gone;
INSERT INTO shelf VALUES (1, 'm', NULL), (2, NULL, NULL), (3, 'Z', (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 3000) n)), (4, 'a', '');
ALTER TABLE shelf ADD copies int DEFAULT 2;
INSERT INTO loan VALUES (3);
CREATE INDEX by_title ON shelf (lower(title) DESC, id);
CREATE INDEX partial ON shelf (id) WHERE id > 1;
CLUSTER shelf;
CLUSTER shelf USING partial;
CLUSTER shelf USING by_title;
SELECT id, title, md5(blurb), copies FROM shelf ORDER BY ctid;
SELECT indexrelid::regclass FROM pg_index WHERE indrelid = 'shelf'::regclass AND indisclustered;
INSERT INTO shelf VALUES (3);

BEGIN;
UPDATE shelf SET id = 0 WHERE id = 4;
CLUSTER shelf USING shelf_pkey;
SELECT array_agg(id ORDER BY ctid) FROM shelf;
CLUSTER;
ROLLBACK;
INSERT INTO shelf VALUES (5, 'n');
CLUSTER;
SELECT array_agg(id ORDER BY ctid) FROM shelf;

-- More rows than work_mem holds, in partitions.
CREATE TABLE readings (part int, at int, note text) PARTITION BY LIST (part);
CREATE TABLE readings_0 PARTITION OF readings FOR VALUES IN (0);
CREATE TABLE readings_1 PARTITION OF readings FOR VALUES IN (1);
INSERT INTO readings SELECT n % 2, n * 7919 % 10007, repeat('x', 100) FROM generate_series(1, 10000) n;
CREATE INDEX by_time ON readings (at);
SET work_mem = '64kB';
CLUSTER readings USING by_time;
RESET work_mem;
SELECT count(*), count(*) FILTER (WHERE at < before)
    FROM (SELECT at, lag(at) OVER (PARTITION BY part ORDER BY ctid) AS before FROM readings) r;
DROP TABLE loan, shelf, readings;

-- A read-only transaction may cluster a table, and stays read-only.
CREATE TABLE unsorted (n int PRIMARY KEY);
INSERT INTO unsorted VALUES (2), (1);
BEGIN READ ONLY;
CLUSTER unsorted USING unsorted_pkey;
SHOW transaction_read_only;
COMMIT;
TABLE unsorted;
DROP TABLE unsorted;
