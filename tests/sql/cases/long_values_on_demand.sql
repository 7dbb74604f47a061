-- Long values that are loaded only for some rows, beside short, compressed and NULL ones.
CREATE TABLE t (id int PRIMARY KEY, s text, v varchar, c char(3000), n numeric);
INSERT INTO t SELECT g, s, s, left(s, 9), g FROM generate_series(1, 240) g, LATERAL (SELECT CASE g % 4 WHEN 1 THEN 'short' || g WHEN 2 THEN repeat('ä' || g, 900)
    WHEN 3 THEN (SELECT string_agg(md5((g * n)::text), '') FROM generate_series(1, 1200) n) END s) l;
ANALYZE t;
SELECT sum(octet_length(s)), sum(octet_length(v)), sum(octet_length(c)), sum(octet_length(c::text)), sum(octet_length(v::varchar(7))) FROM t;
SELECT id, octet_length(s), CASE WHEN id > 2 THEN md5(s) ELSE left(v, 3) END FROM t WHERE id < 9 ORDER BY octet_length(v), id;
SELECT count(*) FROM t WHERE octet_length(s) > 5000 OR (id % 3 = 0 AND v LIKE 'ä1%');
SELECT id, md5(s) FROM t WHERE id % 50 = 3 AND s LIKE '%abc%' AND s > '1' ORDER BY id;
SELECT md5(string_agg(s, '' ORDER BY id) FILTER (WHERE id % 5 = 0)), count(s) FILTER (WHERE id > 9), md5(max(CASE id % 9 WHEN 2 THEN v END)) FROM t;
SELECT id % 3, md5(min(coalesce(nullif(id % 2, 1)::text || 'z', s))), count(*) FILTER (WHERE id < 50 AND s ~ 'ff') FROM t GROUP BY 1 ORDER BY 1;
SELECT id, CASE WHEN id > 5 THEN (SELECT length(s)) END, CASE WHEN id > 6 THEN v IN (SELECT s FROM t WHERE id = 7) END,
       CASE WHEN id > 1 THEN CASE left(c, 1) WHEN 'ä' THEN length(c) END END FROM t WHERE id < 9 ORDER BY id;
SELECT id, md5(s), length(v) FROM (SELECT * FROM t ORDER BY -id LIMIT 5) few;
SELECT count(DISTINCT s), sum(length(s)) FROM (SELECT * FROM t ORDER BY id OFFSET 7) most;
SELECT id, md5(s) FROM (SELECT * FROM t ORDER BY id LIMIT 200) most WHERE id % 40 = 3 AND s LIKE '%ab%';
SELECT id, md5(s) FROM (SELECT DISTINCT ON (id % 4) * FROM t ORDER BY id % 4, id) few;
SELECT k, md5(s), octet_length(v) FROM (VALUES (2), (3), (3), (999)) few (k) LEFT JOIN t ON id = k ORDER BY k;
SELECT k, md5(s) FROM generate_series(0, 3) k, LATERAL (SELECT s FROM t WHERE id > k ORDER BY n LIMIT 2) l ORDER BY 1, 2;
SELECT count(*), sum(length(a.s) + length(b.v)) FROM (SELECT * FROM t ORDER BY id LIMIT 99) a JOIN (SELECT * FROM t ORDER BY id OFFSET 50) b ON a.s = b.v;
SELECT sum(100 / (id - 199) + length(s)) FROM (SELECT * FROM (SELECT id, s, 1 / (id - 200) FROM t) f WHERE s IS NOT NULL ORDER BY id LIMIT 100) l;
UPDATE t SET n = 0 WHERE id % 10 = 3 AND s LIKE '%abc%';
DELETE FROM t WHERE octet_length(s) > 9000 AND (id < 100 OR v LIKE 'a%');
SELECT count(*), sum(n) FROM t;
-- References to the long values of several tables meet.
CREATE TABLE parted (id int, s text) PARTITION BY HASH (id);
CREATE TABLE parted0 PARTITION OF parted FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE parted1 (s text, id int);
ALTER TABLE parted ATTACH PARTITION parted1 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO parted SELECT id, reverse(s) FROM t;
SELECT id, md5(s), octet_length(s) FROM (SELECT * FROM parted ORDER BY -id LIMIT 8) few;
SELECT md5(string_agg(s, '' ORDER BY id, side)) FROM (SELECT 1 AS side, id, s FROM t UNION ALL SELECT 2, id, s FROM parted UNION ALL SELECT 3, id, 'none' FROM t
    ORDER BY 2, 1 OFFSET 9 LIMIT 500) few;
CREATE INDEX ON parted (id);
SELECT id, md5(s) FROM (SELECT id, s FROM parted UNION ALL SELECT id + 0, s FROM t WHERE id > 9 ORDER BY id LIMIT 8) few;
SELECT id, md5((SELECT s FROM parted p WHERE p.id < t.id ORDER BY -p.id LIMIT 1)) FROM t WHERE id < 6 ORDER BY id;
SELECT md5(s) FROM (SELECT s FROM parted ORDER BY -id LIMIT 2 FOR UPDATE) few;
-- A statement reads the old values of rows that it, and its transaction, have changed.
BEGIN;
UPDATE parted SET s = s || 'x';
UPDATE parted a SET s = b.s FROM parted b WHERE b.id = 241 - a.id;
WITH gone AS (DELETE FROM parted RETURNING id) INSERT INTO parted SELECT * FROM parted WHERE (SELECT count(*) FROM gone) > 0 ORDER BY -id LIMIT 200;
SELECT md5(string_agg(s, '' ORDER BY id)) FROM parted;
COMMIT;
DROP TABLE t, parted;
