-- Grouping sets that are prefixes of an index's order stream, so a LIMIT or a cursor ends the work early.
\pset format unaligned
\pset tuples_only on
\set ECHO none
\i cases/within.psql
\set ECHO all
SET enable_hashagg = off;
SET random_page_cost = 1.1;
CREATE TABLE sale (id int PRIMARY KEY, shop int, day int, cents numeric, note text);
INSERT INTO sale SELECT n, nullif(n / 12, 1500), nullif(n % 12 / 4, 2), nullif(n % 7, 0), 'n' || n % 5 FROM generate_series(1, 20000) n;
CREATE INDEX ON sale (shop, day);
CREATE TABLE wide AS SELECT n / 10000 AS half, n / 3 AS part, n FROM generate_series(0, 19999) n;
CREATE INDEX ON wide (half, part);
ANALYZE sale, wide;
SELECT within(200, 'SELECT shop, day, grouping(shop, day), sum(cents) FROM sale GROUP BY ROLLUP (shop, day) LIMIT 9');
SELECT within(200, 'SELECT shop, day, count(*) FROM sale GROUP BY GROUPING SETS ((), (day, shop), (shop), (shop)) LIMIT 6 OFFSET 3');
SELECT within(200, 'SELECT shop, day, count(*) FROM sale GROUP BY shop, ROLLUP (day) HAVING count(*) > 4 LIMIT 3');
SELECT within(200, 'SELECT half, part, sum(n) FROM wide GROUP BY ROLLUP (half, part) LIMIT 5');
-- The index has only the first keys.
SELECT within(200, 'SELECT shop, day, note, count(*) FROM sale GROUP BY ROLLUP (shop, day, note) LIMIT 12');
-- These sets have no common order.
SELECT count(*) FROM (SELECT shop, day FROM sale GROUP BY CUBE (shop, day) LIMIT 100000) s;
-- The last row would fail.
BEGIN;
DECLARE early CURSOR FOR SELECT shop, day, sum(1 / (20000 - id)), count(*) FROM sale GROUP BY ROLLUP (shop, day);
FETCH 5 FROM early;
ROLLBACK;
-- A cursor that is read to its end gives the groups that a hash gives.
CREATE AGGREGATE total(int) (SFUNC = int4pl, STYPE = int);
CREATE FUNCTION differences(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE rows refcursor; one record; streamed text[] := '{}'; hashed text[];
BEGIN
    OPEN rows FOR EXECUTE query;
    LOOP FETCH rows INTO one; EXIT WHEN NOT FOUND; streamed := streamed || one::text; END LOOP;
    EXECUTE format('SELECT array_agg(s::text ORDER BY s::text) FROM (%s) s', query) INTO hashed;
    RETURN cardinality(streamed) || ' ' || (hashed = ARRAY(SELECT unnest(streamed) ORDER BY 1));
END $$;
SELECT differences($$SELECT shop, day, grouping(day, shop), avg(cents), min(note), count(*) FILTER (WHERE id % 9 = 0), count(DISTINCT note),
    md5(string_agg(note, '' ORDER BY id DESC) FILTER (WHERE cents > 2)), percentile_disc(0.5) WITHIN GROUP (ORDER BY id), total(id), sum(1)
    FROM sale GROUP BY ROLLUP (shop, day)$$);
SELECT differences('SELECT half, part, n % 2, sum(n) FROM wide GROUP BY ROLLUP (half, part, n % 2) HAVING sum(n) % 1000 = 0');
SELECT differences('SELECT id, note, day, count(*) FROM sale GROUP BY id, ROLLUP (day)');
SELECT differences('SELECT shop, day, count(*), max(note) FROM sale WHERE shop < 0 GROUP BY GROUPING SETS ((shop, day), (), ())');
-- Each run of a sub-query begins anew.
SELECT n, ARRAY(SELECT concat(shop, '/', day, '=', count(DISTINCT note)) FROM sale WHERE shop >= n GROUP BY ROLLUP (shop, day) LIMIT 5)
    FROM unnest(ARRAY[0, 1666, 9999, 7]) n;
DROP TABLE sale, wide;
DROP FUNCTION within, differences;
DROP AGGREGATE total(int);
