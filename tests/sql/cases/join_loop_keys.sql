-- Nested loops: an OR of values for one key, and keys that return.
SET max_parallel_workers_per_gather = 0;
CREATE TABLE member (id int PRIMARY KEY, name text UNIQUE, club int);
INSERT INTO member SELECT i, 'm' || i, i % 40 FROM generate_series(1, 20000) i;
CREATE INDEX ON member (club);
CREATE TABLE letter (id int PRIMARY KEY, sender int, receiver int, signed text, stamp numeric);
INSERT INTO letter SELECT i, nullif(i * 7 % 50, 3), nullif(i * 11 % 50, 4), nullif('m' || i % 9, 'm5'),
    round(i % 3, i % 2) FROM generate_series(1, 300) i;
ANALYZE member, letter;
CREATE FUNCTION plan_of(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN RETURN QUERY EXECUTE 'EXPLAIN (ANALYZE, TIMING OFF, COSTS OFF) ' || query; END $$;
-- A row that both arms name is joined once, and NULL names none.
SELECT count(*), sum(m.id) FROM letter l JOIN member m ON m.id = l.sender OR m.id = l.receiver;
SELECT count(*), count(m.id) FROM letter l LEFT JOIN member m ON l.sender = m.id OR m.id = l.receiver OR m.id = 0;
SELECT count(*) FROM letter l JOIN member m ON m.id = l.sender OR m.id = l.receiver::int8 + 1;
SELECT l.id, m.id FROM letter l JOIN member m ON m.name = l.signed OR m.name = 'm' || l.sender WHERE l.id < 7 ORDER BY 1, 2;
-- Keys that return, with and without a row, and with a few or many rows each.
SELECT count(*), count(m.id), sum(length(m.name) * l.id) FROM letter l LEFT JOIN member m ON m.id = l.sender;
SELECT count(*), count(m.id), sum(m.id * l.id) FROM letter l LEFT JOIN member m ON m.name = l.signed;
SELECT count(*), sum(top.id * l.id) FROM letter l,
    LATERAL (SELECT id FROM member WHERE club = l.sender ORDER BY id DESC LIMIT 3) top;
SELECT count(*), sum(n::int8 * l.id) FROM letter l, LATERAL generate_series(1, l.sender * 40) n;
SELECT shown, count(*) FROM letter l, LATERAL (SELECT l.stamp::text AS shown OFFSET 0) s GROUP BY 1 ORDER BY shown COLLATE "C";
SELECT k, (SELECT sum(top.id) FROM letter l,
           LATERAL (SELECT id FROM member WHERE club = l.sender AND id > k ORDER BY id LIMIT 1) top)
FROM (VALUES (0), (100), (0)) v(k);
SET work_mem = '64kB';
SELECT count(*), sum(length(top.wide) * l.id) FROM letter l,
    LATERAL (SELECT repeat(name, 300) AS wide FROM member WHERE club = l.sender ORDER BY id LIMIT 2) top;
RESET work_mem;
-- The inner side runs about once for each of the 50 keys.
SELECT bool_and(substring(line FROM 'loops=(\d+)')::int < 100) FROM plan_of(
    'SELECT sum(top.id) FROM letter l, LATERAL (SELECT id FROM member WHERE club = l.sender ORDER BY id LIMIT 3) top') line
WHERE line LIKE '% on member%';
-- A few inner rows and a condition that is no equality.
SELECT count(*), sum(m.id * v.n), min(m.name || v.word) FROM member m JOIN (VALUES (3, 'a'), (NULL, 'b'), (7, NULL)) v(n, word)
    ON m.club < v.n OR m.name LIKE '%77' || v.word;
SELECT count(*), count(v.n) FROM letter l LEFT JOIN (VALUES (3), (NULL), (7)) v(n) ON l.sender < v.n;
DROP TABLE member, letter;
DROP FUNCTION plan_of;
