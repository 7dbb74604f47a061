-- One scan reads the ranges of an OR whose arms bound the same column of an index.
\pset format unaligned
\pset tuples_only on
CREATE TABLE sale (id int PRIMARY KEY, shop int, day int, code text, cents numeric(8, 2), note text);
INSERT INTO sale SELECT n, nullif(n % 500, 4), nullif(n / 10, 8), md5(n::text), n / 4.0, repeat('x', 200) FROM generate_series(1, 10000) n;
CREATE INDEX ON sale (shop, id DESC);
CREATE INDEX ON sale (day DESC NULLS LAST);
CREATE INDEX ON sale (code text_pattern_ops);
CREATE INDEX ON sale (cents);
VACUUM ANALYZE sale;
\set ECHO errors
\i cases/within.psql
\set ECHO all

\echo a page, min() and max() end at the first rows
SELECT within(10, 'SELECT min(shop) FROM sale WHERE shop = ANY (''{300,250,260}'') OR shop = 364 AND shop = 6 OR shop = 270');
SELECT within(10, 'SELECT max(shop) FROM sale WHERE shop IN (300, 250, 4) OR shop BETWEEN 20 AND 30');
SELECT within(10, 'SELECT day FROM sale WHERE day IN (500, 600) OR day > 700 AND day < 720 OR day = 650 ORDER BY day DESC NULLS LAST LIMIT 3');
SELECT within(10, 'SELECT day FROM sale WHERE day IN (500, 600) OR day > 700 AND day < 720 OR day = 650 ORDER BY day NULLS FIRST LIMIT 3');
\echo a further bound, and an earlier column, cut all arms
SELECT within(10, 'SELECT id FROM sale WHERE (id BETWEEN 3000 AND 3100 OR id IN (5000, 6000)) AND id > 3098 ORDER BY id LIMIT 3');
SELECT within(4, 'SELECT id FROM sale WHERE shop = 7 AND (id < 600 OR id IN (5007, 5008) OR id >= 9507) ORDER BY id');
\echo each row comes once, and in order
CREATE FUNCTION both_ways(key text, condition text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(md5(within(1000, format('SELECT %s FROM sale WHERE %s ORDER BY 1 %s LIMIT 500', key, condition, way))), ' ' ORDER BY way)
    FROM unnest('{ASC,DESC,ASC NULLS FIRST,DESC NULLS LAST}'::text[]) way $$;
SELECT key, no, md5(both_ways(key, replace(condition, 'K', key))) FROM unnest('{id,shop,day,cents}'::text[]) key, unnest(ARRAY[
    'K < 9 OR K <= 9 OR K < 3 OR K IN (9, 10, 2, 10)',
    'K > 5 AND K < 9 OR K > 9 AND K < 12 OR K = 5',
    'K >= 5 AND K < 9 OR K >= 9 AND K < 12 OR K BETWEEN 6 AND 7',
    'K > 9 AND K < 3 OR K BETWEEN 9 AND 9 OR K > 11 AND K < 11',
    'K > NULL OR K IN (NULL, 3, 5) OR K = ANY (NULL::int[]) OR K = ANY (''{}'') OR K = ANY (''{{6,NULL},{7,6}}'')',
    'K IN (3, 5000000000) OR K > 5000000000 OR K BETWEEN -5000000000 AND 2',
    '(K IN (3, 5, 7) OR K BETWEEN 6 AND 12) AND K > 5 AND K < 12',
    'K IN (3, 5) AND id % 2 = 0 OR K < 4 AND id % 3 = 0']) WITH ORDINALITY AS tried (condition, no) ORDER BY 1, 2;
SELECT both_ways('shop', '(shop, id) > (497, 9000) OR (shop, id) <= (1, 2001) OR shop = 498');
SELECT both_ways('day', 'day > 995 OR day >= 998 OR day < 2');
SELECT within(200, 'SELECT count(*), min(code), max(code) FROM sale WHERE code LIKE ''ab%'' OR code LIKE ''abc%'' OR code IN (md5(''1''), ''ab'') ORDER BY 1');
\echo the values may come from another row, or from parameters
SELECT within(100, 'SELECT a.id, count(*), sum(b.id) FROM sale a JOIN sale b ON b.id IN (a.shop, a.day) OR b.id BETWEEN a.id AND a.id + 2 WHERE a.id IN (4, 80, 777) GROUP BY 1 ORDER BY 1');
PREPARE some_ids(int, int[], int) AS SELECT array_agg(id ORDER BY id) FROM sale WHERE id = $1 OR id = ANY ($2) OR id BETWEEN $3 AND $3 + 1 ORDER BY 1;
SET plan_cache_mode = force_generic_plan;
EXECUTE some_ids(5, '{7,5,3}', 6);
EXECUTE some_ids(NULL, NULL, NULL);
EXECUTE some_ids(NULL, '{9}', 9999);
\echo a bound fails only if a row gets to it
CREATE FUNCTION tenth(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 10 / n; END';
SELECT (SELECT min(id) FROM sale WHERE id > v OR v <> 0 AND id = 10 / v), (SELECT min(id) FROM sale WHERE id > v OR v <> 0 AND id IN (tenth(v), 3)) FROM (VALUES (0), (5)) o (v);
SELECT (SELECT id FROM sale WHERE id < v OR id > v + 1 ORDER BY id DESC LIMIT 1) FROM (VALUES (2147483647), (5)) o (v);
SELECT (SELECT min(id) FROM sale WHERE id < v OR id = 10 / v) FROM (VALUES (0), (5)) o (v);
PREPARE first_id(int) AS SELECT id FROM sale WHERE id > $1 OR $1 <> 0 AND id = 10 / $1 ORDER BY id LIMIT 1;
EXECUTE first_id(0);
\echo without ORDER BY, the rows come in the order of the table
CREATE TABLE tag (id int, name text UNIQUE);
INSERT INTO tag VALUES (1, 'c'), (2, 'a'), (3, 'b');
SELECT id FROM tag WHERE name = 'c' OR name IN ('a', 'b');
DROP FUNCTION both_ways, tenth, within;
DROP TABLE sale, tag;
