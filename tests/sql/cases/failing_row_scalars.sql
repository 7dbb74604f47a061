-- A row that nobody asks for fails no sub-query, domain, routine or set-returning call.
CREATE TABLE item (i int PRIMARY KEY, raw text, list jsonb);
INSERT INTO item SELECT i, CASE i WHEN 4 THEN 'x' ELSE i::text END, CASE i WHEN 4 THEN '0' ELSE '[1]' END::jsonb
FROM generate_series(1, 40) i;
CREATE TABLE tag AS SELECT unnest(ARRAY[1, 2, 3, 4, 4]) AS i;
CREATE DOMAIN small AS int CHECK (VALUE < 4);
CREATE FUNCTION checked(n int) RETURNS int STABLE LANGUAGE plpgsql
AS $$ BEGIN RAISE NOTICE 'checks %', n; IF n = 4 THEN RAISE 'bad'; END IF; RETURN n; END $$;
CREATE FUNCTION one() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
CREATE DOMAIN good AS int CHECK (checked(VALUE) > 0);
SELECT i FROM item WHERE (SELECT t.i FROM tag t WHERE t.i = item.i) > 0 LIMIT 3;
SELECT i FROM item WHERE (SELECT t.i FROM tag t WHERE t.i = item.i) > 0 LIMIT 4;
SELECT i FROM item WHERE (SELECT sum(t.i / (4 - item.i)) FROM tag t) > 0 LIMIT 3;
SELECT i FROM item WHERE raw::int > (SELECT min(i) FROM tag) LIMIT 2;
SELECT i FROM item WHERE i < 3 OR i > (SELECT i FROM tag) LIMIT 2;
SELECT i FROM item WHERE i < 3 OR i > (SELECT i FROM tag) LIMIT 3;
SELECT i FROM item WHERE i::small > 0 LIMIT 3;
SELECT i FROM item WHERE i::small > 0 LIMIT 4;
SELECT i FROM item WHERE i::good > 1 LIMIT 1;
SELECT i FROM item WHERE checked(i) > 1 LIMIT 2;
SELECT i FROM item WHERE checked(i) > 1 LIMIT 3;
SELECT i FROM item WHERE raw::int > one() LIMIT 2;
SELECT i FROM item WHERE (SELECT checked(item.i) FROM tag LIMIT 1) > 1 LIMIT 1;
SELECT EXISTS (SELECT FROM item WHERE checked(i) = 2);
SELECT i, c FROM item, checked(i) c LIMIT 2;
SELECT i, jsonb_array_elements(list) FROM item LIMIT 3;
SELECT i, jsonb_array_elements(list) FROM item LIMIT 4;
BEGIN;
DECLARE parts CURSOR FOR SELECT i::small, (SELECT t.i FROM tag t WHERE t.i = item.i) FROM item;
DECLARE calls CURSOR FOR SELECT checked(i) FROM item;
FETCH 2 calls;
FETCH 3 parts;
FETCH parts;
ROLLBACK;
-- A WITH query that has failed does not go on, and a failed change is never forgotten.
WITH total AS MATERIALIZED (SELECT sum(raw::int) AS s FROM item)
SELECT i FROM tag WHERE i < 3 OR (SELECT s + i FROM total) IS NULL LIMIT 3;
WITH added AS (INSERT INTO tag SELECT raw::int FROM item RETURNING i)
SELECT i FROM item WHERE i < 3 OR i > (SELECT count(*) FROM added) LIMIT 1;
SELECT count(*) FROM tag;
DROP TABLE item, tag;
DROP DOMAIN small, good;
DROP FUNCTION checked, one;
