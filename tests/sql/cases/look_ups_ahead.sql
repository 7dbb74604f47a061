-- A loop or a sub-query prepares its next look-ups in a table of more than 4 MiB.
CREATE TABLE ahead_large (id int, part int, name text, pad text);
INSERT INTO ahead_large SELECT i / 3, i % 3, 'n' || i / 3, repeat('p', 400) FROM generate_series(1, 12000) i;
CREATE UNIQUE INDEX ON ahead_large (id, part);
CREATE INDEX ON ahead_large (name);
CREATE TABLE ahead_keys (k int8, name text);
INSERT INTO ahead_keys
SELECT nullif(i / 2 * 977 % 4400, 977) + (i % 50 = 0)::int * 5000000000, 'n' || i * 613 % 4400 || repeat('x', (i % 40 = 0)::int * 900)
FROM generate_series(1, 200) i;
ANALYZE ahead_large, ahead_keys;
SET enable_seqscan = off;
SET enable_hashjoin = off;
SET enable_mergejoin = off;
CREATE VIEW ahead_sums AS
SELECT (SELECT count(*) || ' ' || sum(id + part + length(pad)) FROM ahead_keys JOIN ahead_large ON id = k) joined,
       (SELECT count(*) || ' ' || count(pad) FROM ahead_keys LEFT JOIN ahead_large ON id = k AND part = 1) whole_key,
       (SELECT sum((SELECT sum(id) FROM ahead_large l WHERE l.name = a.name)) FROM ahead_keys a) by_name,
       (SELECT count(*) FILTER (WHERE EXISTS (SELECT FROM ahead_large WHERE id = k)) FROM ahead_keys) keys_only;
SELECT * FROM ahead_sums;
-- Entries of former keys and of deleted rows.
BEGIN;
UPDATE ahead_large SET id = id + 4001, name = name || '0' WHERE id % 7 = 0;
DELETE FROM ahead_large WHERE id % 5 = 0 AND part = 0;
SELECT * FROM ahead_sums;
ROLLBACK;
SELECT * FROM ahead_sums;
DROP VIEW ahead_sums;
DROP TABLE ahead_large, ahead_keys;
