-- Forms that query builders write, and that must not hide an index from the planner.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE sale (id int PRIMARY KEY, shop int, cents int, note text);
INSERT INTO sale SELECT n, nullif(n / 10, 3), n % 97, repeat('x', 300) FROM generate_series(1, 10000) n;
CREATE INDEX ON sale (shop);
VACUUM ANALYZE sale;
-- Only the pages of RustyDB are judged, because PostgreSQL 15 lacks some of these plans.
CREATE FUNCTION within(most int, query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; one record; plan json; pages bigint;
BEGIN
    FOR one IN EXECUTE query LOOP answer := concat_ws(' ', answer, one); END LOOP;
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    pages := (plan #>> '{0,Plan,Shared Hit Blocks}')::bigint + (plan #>> '{0,Plan,Shared Read Blocks}')::bigint;
    RETURN concat(answer, CASE WHEN pages > most AND current_setting('rustydb.statement_memory', true) IS NOT NULL THEN format(', from %s pages', pages) END);
END $$;

\echo conditions reach a WITH query wherever it is named
SELECT within(80, 'WITH a AS (TABLE sale), b AS (SELECT shop, count(*) FROM a GROUP BY 1) SELECT * FROM b WHERE shop = 5');
SELECT within(80, 'WITH a AS (TABLE sale) SELECT (SELECT cents FROM a WHERE id = 7) UNION ALL SELECT 1');
SELECT within(80, 'WITH a AS NOT MATERIALIZED (TABLE sale) SELECT y.id FROM a x JOIN a y ON y.id = x.shop WHERE x.id = 50');
SELECT n, (WITH a AS (SELECT id, cents * n m FROM sale), b AS (SELECT (SELECT m + n FROM a WHERE id = n)) TABLE b) FROM generate_series(1, 3) n;
WITH a AS (SELECT random() r), b AS NOT MATERIALIZED (TABLE a) SELECT x.r = y.r FROM b x, b y;
WITH RECURSIVE up AS (SELECT 777 id UNION ALL SELECT shop FROM a JOIN up USING (id)), a AS (TABLE sale) TABLE up;

\echo constants decide a CASE, and a key with one value orders nothing
SELECT within(80, 'SELECT count(*) FROM sale WHERE CASE WHEN 4 IS NULL THEN true ELSE (shop = 4) = true END AND CASE 1 WHEN 2 THEN id = 0 ELSE true END');
SELECT within(80, 'SELECT id FROM sale ORDER BY CASE WHEN 1 = 2 THEN cents END, CASE 2 WHEN 2 THEN id END DESC LIMIT 2');
SELECT within(80, 'SELECT id FROM sale WHERE note = repeat(''x'', 300) ORDER BY note, id LIMIT 2');
SELECT count(*) FROM sale WHERE CASE WHEN 1 = 2 THEN true WHEN id < 3 THEN false ELSE id < 9 END OR CASE WHEN NULL THEN true END;
PREPARE sorted(text) AS SELECT id FROM sale ORDER BY CASE $1 WHEN 'up' THEN id END, CASE WHEN $1 = 'down' THEN id END DESC LIMIT 1;
SELECT within(80, 'EXECUTE sorted(''up'')'), within(80, 'EXECUTE sorted(''down'')');

\echo the first row is enough
SELECT within(80, 'SELECT min(id), max(id) FROM sale WHERE cents IN (2, 3, 4, 5, 6, 7, 8)');
SELECT within(80, 'SELECT min(id), max(id) FROM sale WHERE (shop IS NOT NULL OR cents = 2) AND id >= 35 AND id < 9000');
SELECT within(80, 'SELECT EXISTS (SELECT FROM sale GROUP BY shop HAVING sum(cents) > 1)');
SELECT within(200, 'SELECT count(*) FROM (SELECT DISTINCT a.id FROM sale a JOIN sale b ON b.id = a.cents LIMIT 3) s');
SELECT within(80, 'SELECT b.id FROM sale a JOIN sale b ON b.id = a.shop AND b.id IN (SELECT shop FROM sale) WHERE a.id = 50');
SELECT n, b.id FROM generate_series(2, 4) n LEFT JOIN (sale a JOIN sale b ON b.id = a.id AND NOT EXISTS (SELECT FROM sale WHERE shop = b.id)) ON a.id = n ORDER BY 1;

\echo an unread LEFT JOIN only repeats rows
SELECT within(80, 'SELECT DISTINCT a.id FROM sale a LEFT JOIN sale b ON b.cents = a.id WHERE a.id = 5');
SELECT within(80, 'SELECT count(DISTINCT a.id) FROM sale a LEFT JOIN sale b ON b.cents = a.id WHERE a.id < 5');
SELECT DISTINCT count(*) FROM sale a LEFT JOIN sale b ON b.cents = a.id WHERE a.id = 5;
SELECT DISTINCT count(*) OVER () FROM sale a LEFT JOIN sale b ON b.cents = a.id WHERE a.id = 5;
SELECT DISTINCT (SELECT count(a.id)) FROM sale a LEFT JOIN sale b ON b.cents = a.id WHERE a.id = 5;

\echo a value that both sides of a LEFT JOIN have is counted once, and so is a look-up that neighbours share
CREATE FUNCTION plan_of(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY EXECUTE 'EXPLAIN ' || query; END $$;
SELECT substring(line FROM 'rows=\d+') FROM plan_of('SELECT * FROM sale a LEFT JOIN sale b ON b.shop = a.id WHERE a.id = 500') line LIMIT 1;
SELECT bool_or(line LIKE '%Seq Scan%') FROM plan_of('SELECT a.shop, sum(b.cents) FROM sale a LEFT JOIN sale b ON b.id = a.shop GROUP BY 1 ORDER BY 1 LIMIT 300') line;

\echo a loop remembers its look-ups if a product repeats the few rows of a large table
SELECT within(800, 'SELECT count(c.cents), count(d.cents) FROM sale a JOIN sale b ON a.id <= 20 AND b.id <= 20
    LEFT JOIN LATERAL (SELECT cents FROM sale WHERE shop = a.id OFFSET 0) c ON c.cents = b.id
    LEFT JOIN LATERAL (SELECT cents FROM sale WHERE shop = b.id OFFSET 0) d ON d.cents = a.id');

\echo a term without columns keeps all rows, and an arm that is never true costs nothing
DO $$ DECLARE plan json; BEGIN
    EXECUTE 'EXPLAIN (FORMAT JSON) SELECT * FROM sale WHERE 1 = 1 AND now() = now()' INTO plan;
    RAISE NOTICE '%', (plan #>> '{0,Plan,Plan Rows}')::float > 9000;
END $$;
SELECT within(80, 'SELECT max(id) FROM sale WHERE 1 = 1 AND cents IN (2, 3, 4, 5, 6, 7, 8)');
SELECT within(80, 'SELECT cents FROM sale JOIN (SELECT 5 id UNION ALL SELECT cents FROM sale WHERE false) s USING (id)');

\echo the first partner rules a row out
SELECT within(200, 'SELECT a.id FROM sale a LEFT JOIN sale b ON b.shop > a.id AND b.cents > 0 WHERE b.id IS NULL AND a.id IN (1, 2, 3, 5000)');
SELECT within(1500, 'SELECT a.id FROM sale a LEFT JOIN sale b ON b.shop = a.shop AND b.id > a.id WHERE b.id IS NULL ORDER BY 1 LIMIT 1 OFFSET 100');
SELECT count(*) FROM sale a LEFT JOIN sale b ON b.shop = a.id AND a.cents > 5 WHERE b.shop IS NULL;
SELECT count(*), count(b.cents) FROM sale a LEFT JOIN sale b ON b.shop = a.id WHERE b.id IS NULL;
SELECT count(*) FROM sale a LEFT JOIN sale b ON b.shop > a.id AND b.id < 50 WHERE b.id IS NULL;
SELECT count(*) FROM sale a LEFT JOIN sale b ON b.id < a.id WHERE b.shop IS NULL AND a.id < 35;

\echo an index serves a LIMIT around a LIMIT, a constant row, USING of a FULL JOIN and max() of an expression
SELECT within(80, 'SELECT id, cents FROM (SELECT * FROM sale ORDER BY id LIMIT 9000 OFFSET 2) s ORDER BY id LIMIT 2');
SELECT within(120, 'SELECT sum(cents) FROM sale, (SELECT 7 n) v WHERE id IN (SELECT cents FROM sale WHERE shop = v.n)');
SELECT within(80, 'SELECT id, a.cents, b.cents FROM sale a FULL JOIN (SELECT shop id, cents FROM sale) b USING (id) WHERE id = 3');
SELECT count(*), count(a.id), count(b.id) FROM sale a FULL JOIN (SELECT shop id FROM sale) b USING (id) WHERE 5 > id;
CREATE INDEX ON sale (abs(shop));
SELECT within(80, 'SELECT min(abs(shop)), max(abs(shop)) FROM sale');

\echo an outer LIMIT does not cut the partitions below a filter
CREATE TABLE spread (id int PRIMARY KEY, cents int) PARTITION BY HASH (id);
CREATE TABLE spread_0 PARTITION OF spread FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE spread_1 PARTITION OF spread FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO spread SELECT id, cents FROM sale WHERE id < 3000;
SELECT id FROM (SELECT * FROM spread ORDER BY id, cents LIMIT 500) s WHERE cents = 90 ORDER BY id LIMIT 2;

\echo without statistics, many rows are expected to have one code, as pg_dump needs of contype
CREATE TEMP TABLE coded AS SELECT id, 'f'::"char" kind FROM sale;
SELECT within(2000, 'SELECT sum(cents) FROM coded JOIN sale USING (id) WHERE kind = ''f''');
DROP TABLE sale, spread, coded;
DROP FUNCTION within, plan_of;
