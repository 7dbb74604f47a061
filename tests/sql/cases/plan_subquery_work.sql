-- Sub-queries that are read only as far as the query around them needs.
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

\echo IN looks the values of a few rows up
SELECT within(80, 'SELECT id FROM sale WHERE id IN (3, 4, 5000) AND id IN (SELECT shop FROM sale) ORDER BY 1');
SELECT within(80, 'SELECT id FROM sale WHERE id IN (1, 30, 70) AND shop IN (SELECT id FROM sale UNION SELECT shop FROM sale WHERE cents > 50) ORDER BY 1');
SELECT within(80, 'SELECT id FROM sale WHERE id IN (1, 9, 2000) AND id IN (SELECT shop FROM sale GROUP BY shop HAVING sum(cents) > 200) ORDER BY 1');
SELECT within(4000, 'SELECT id FROM sale WHERE id IN (SELECT shop FROM sale GROUP BY shop HAVING sum(cents) > 9999) ORDER BY id LIMIT 2');
SELECT id FROM sale WHERE id IN (1, 9) AND id IN (SELECT shop FROM sale ORDER BY id LIMIT 20);
SELECT id FROM sale WHERE id IN (10, 11) AND id IN (SELECT DISTINCT ON (shop) id FROM sale ORDER BY shop, id);
SELECT id FROM sale WHERE id IN (10, 11) AND id IN (SELECT min(id) FROM sale GROUP BY shop);
SELECT id FROM sale WHERE id IN (3, 4) AND id NOT IN (SELECT shop FROM sale);
SELECT n, (SELECT count(*) FROM sale a WHERE id IN (1, 2) AND id + n IN (SELECT shop FROM sale WHERE cents > n + a.cents)) FROM generate_series(0, 3) n;

\echo a bound of row_number() ends the window
SELECT within(80, 'SELECT * FROM (SELECT cents, row_number() OVER (ORDER BY id DESC) n FROM sale) s WHERE n BETWEEN 3 AND 5');
SELECT within(80, 'SELECT * FROM (SELECT lead(cents, 3) OVER w, row_number() OVER w n FROM sale WINDOW w AS (ORDER BY id)) s WHERE 3 > n');
SELECT * FROM (SELECT count(*) OVER (), row_number() OVER () n FROM sale) s WHERE n = 2;
SELECT * FROM (SELECT id, row_number() OVER (ORDER BY id) n FROM sale ORDER BY id DESC) s WHERE n <= 2;
SELECT count(*) FROM (SELECT row_number() OVER (PARTITION BY shop) n FROM sale) s WHERE n <= 2;
SELECT count(*) FROM (SELECT row_number() OVER () n FROM sale) s WHERE n <> 2 AND 5 < n;

\echo a LIMIT reaches an ordered sub-query, groups without an order, and the arms of a UNION
SELECT within(80, 'WITH s AS (SELECT id, cents FROM sale ORDER BY shop, id DESC) SELECT * FROM s LIMIT 3');
SELECT within(80, 'SELECT count(*) FROM (SELECT sum(cents) FROM sale GROUP BY shop LIMIT 3) s');
SELECT within(80, 'SELECT shop, cents / 15 FROM sale UNION SELECT id, cents FROM sale ORDER BY 1 LIMIT 1');
SELECT within(80, 'SELECT shop FROM sale UNION SELECT id FROM sale UNION SELECT 9999 ORDER BY 1 DESC LIMIT 4');
SELECT count(*), count(DISTINCT s) FROM (SELECT shop, cents % 2 FROM sale UNION SELECT id, cents % 2 FROM sale ORDER BY 1 LIMIT 30) s;

\echo a filter below a LIMIT begins with few rows
SELECT within(80, 'SELECT id FROM sale a WHERE EXISTS (SELECT FROM sale WHERE shop = a.id AND cents > 0) ORDER BY id LIMIT 2');

\echo a correlated query keeps its answers for later batches, but not for another outer row
SELECT within(3000, 'SELECT sum((SELECT sum(cents) FROM sale WHERE shop = a.n)) FROM (SELECT id % 400 n FROM sale OFFSET 0) a');
SELECT n, (SELECT sum((SELECT cents * n FROM sale WHERE id = a.cents)) FROM sale a) FROM generate_series(1, 2) n;
SELECT n, (WITH w AS MATERIALIZED (SELECT n m) SELECT sum((SELECT m * a.cents FROM w)) FROM sale a) FROM generate_series(1, 2) n;
PREPARE lengths(int) AS SELECT sum(length((SELECT left(note, cents + $1) FROM sale WHERE id = a.cents))) FROM sale a;
SET plan_cache_mode = force_generic_plan;
EXECUTE lengths(1);
EXECUTE lengths(2);
DROP TABLE sale;
DROP FUNCTION within;
