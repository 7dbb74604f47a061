-- Plans that read less: outer joins in any order, skip scans, merged partitions, merge joins, and loops that do not repeat a look-up.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE shop (id int PRIMARY KEY, town int, name text);
INSERT INTO shop SELECT n, nullif(n % 500, 7), 's' || n FROM generate_series(1, 2000) n;
CREATE INDEX ON shop (town);
CREATE TABLE sale (id int PRIMARY KEY, shop int, cents int, note text);
INSERT INTO sale SELECT n, nullif(n / 10, 3), n % 97, repeat('x', 200) FROM generate_series(1, 20000) n;
CREATE INDEX ON sale (shop);
CREATE TABLE tick (id int, day int, shop int, note text) PARTITION BY RANGE (day);
CREATE TABLE tick_1 PARTITION OF tick FOR VALUES FROM (0) TO (10);
CREATE TABLE tick_2 (note text, shop int, day int, id int);
ALTER TABLE tick ATTACH PARTITION tick_2 FOR VALUES FROM (10) TO (20);
CREATE TABLE tick_3 PARTITION OF tick DEFAULT;
INSERT INTO tick SELECT nullif(id, 5), id % 30, shop, note FROM sale;
CREATE INDEX ON tick (id);
CREATE VIEW takings AS SELECT shop, sum(cents) AS cents FROM sale GROUP BY shop;
VACUUM ANALYZE shop, sale, tick;
CREATE FUNCTION plan_of(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY EXECUTE 'EXPLAIN ' || query; END $$;
CREATE FUNCTION within(most int, query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; plan json; pages bigint;
BEGIN
    EXECUTE format('SELECT string_agg(q::text, '' '') FROM (%s) q', query) INTO answer;
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    pages := (plan #>> '{0,Plan,Shared Hit Blocks}')::bigint + (plan #>> '{0,Plan,Shared Read Blocks}')::bigint;
    RETURN concat(answer, CASE WHEN pages > most THEN ', from many pages' END);
END $$;

\echo two bounds are one range, also inside an OR and with a computed end
SELECT within(200, 'SELECT shop, count(*) FROM sale WHERE shop BETWEEN 900 AND 900 + 2 OR shop = 36 GROUP BY 1 ORDER BY 1 LIMIT 100');
SELECT within(300, 'SELECT t.*, name FROM takings t JOIN shop ON shop.id = t.shop WHERE t.shop BETWEEN 900 AND 900 + 2 ORDER BY 1');

\echo the order of a grouped view leads a join
SELECT within(400, 'SELECT t.shop, a.name, b.town FROM takings t LEFT JOIN shop a ON a.id = t.shop + 1 JOIN shop b ON b.id = t.shop ORDER BY 1, 2 LIMIT 4');

\echo a join to a small join keeps the order, and so does a DISTINCT over more columns than the key
SELECT within(600, 'SELECT s.id, x.id FROM sale s LEFT JOIN (shop a JOIN shop b ON b.id = a.town) ON a.id = s.shop LEFT JOIN sale x ON x.shop = b.id ORDER BY s.id DESC, x.id LIMIT 200 OFFSET 0') LIKE '%pages';
-- PostgreSQL 15 sorts all rows for this DISTINCT, so only the plan of RustyDB is judged.
SELECT bool_or(line LIKE '%Seq Scan%') AND current_setting('rustydb.statement_memory', true) IS NOT NULL
    FROM plan_of('SELECT DISTINCT s.shop, s.id, x.id FROM sale s JOIN sale x ON x.shop = s.shop ORDER BY 1, 2, 3 LIMIT 1000') line;

\echo a column that equals the key of ORDER BY gives the order
SELECT within(1000, 'SELECT s.shop, count(*) FROM (SELECT DISTINCT ON (shop) shop FROM sale ORDER BY shop) s JOIN shop ON shop.id = s.shop JOIN sale a ON a.shop = shop.id OR a.id = shop.id GROUP BY 1 ORDER BY 1 DESC LIMIT 3');
SELECT s.cents, s.id FROM sale s JOIN shop ON shop.town = s.cents AND s.id = shop.id ORDER BY s.cents DESC NULLS LAST, s.id LIMIT 3;

\echo an inner join comes before the outer joins that are written first
SELECT within(400, 'SELECT count(s.note), count(*) FROM shop a LEFT JOIN sale s ON s.shop = a.id JOIN shop b ON b.town = a.id OR b.id = a.id + 1 WHERE b.id = 9');
SELECT a.id, s.id, b.id FROM shop a LEFT JOIN sale s ON s.shop = a.id AND s.cents = 21 JOIN shop b ON b.id = coalesce(s.cents, a.id) WHERE a.id < 5 ORDER BY 1;
SELECT a.id, b.id FROM sale s RIGHT JOIN shop a ON s.shop = a.id JOIN shop b ON b.town = a.id WHERE s.id IS NULL AND a.id < 9 ORDER BY 1, 2;
SELECT a.id, s.id, t.day FROM shop a LEFT JOIN sale s ON s.id = a.town LEFT JOIN tick t ON t.id = s.id OR s.id IS NULL AND t.id = 1, shop b
    WHERE b.id = a.id AND b.id BETWEEN 4 AND 8 AND (t.day IS NULL OR t.day <> 6) ORDER BY 1;
SELECT a.id, s.id FROM shop a LEFT JOIN sale s ON a.id = 2 AND s.id < 3 JOIN shop b ON b.id = a.id + 1 WHERE b.id < 5
    AND NOT EXISTS (SELECT FROM tick WHERE tick.id = s.id AND day = 1) ORDER BY 1, 2;
SELECT a.id, s.id FROM shop a LEFT JOIN sale s ON false JOIN shop b ON b.id = a.id WHERE b.id = 3;
SELECT a.id, l.n FROM shop a LEFT JOIN LATERAL (SELECT max(id) n FROM sale WHERE shop = a.id HAVING count(*) > 0) l ON true JOIN shop b ON b.town = a.id
    WHERE b.id IN (2, 3) ORDER BY 1;

\echo an OR of a join reaches the indexes below a UNION ALL
SELECT within(150, 'SELECT u.id FROM shop JOIN (SELECT id, shop FROM sale UNION ALL SELECT id, town FROM shop) u ON u.shop = shop.id OR u.id = shop.town WHERE shop.id = 1999 ORDER BY 1');
SELECT within(400, 'SELECT count(*) FROM shop JOIN (SELECT id, shop FROM sale UNION ALL SELECT id, town FROM shop) u ON u.shop = shop.id OR u.id = shop.town + 1 WHERE shop.id + 0 = 1999');

\echo an OR with computed values reaches the index below a window
SELECT within(200, 'SELECT max(n) FROM (SELECT shop, rank() OVER (PARTITION BY shop ORDER BY cents) n FROM sale) r WHERE shop = 59 OR shop BETWEEN 87 AND 87 + 1');

\echo a LEFT JOIN to groups that nobody reads
SELECT within(50, 'SELECT count(name) FROM shop LEFT JOIN takings t ON t.shop = shop.id');
SELECT within(50, 'SELECT count(name) FROM shop LEFT JOIN (SELECT shop FROM sale UNION SELECT cents FROM sale) t ON t.shop = shop.id');
SELECT count(*) FROM shop LEFT JOIN (SELECT shop FROM sale UNION ALL SELECT 1) t ON t.shop = shop.id;
SELECT count(*) FROM shop LEFT JOIN (SELECT shop, cents FROM sale EXCEPT SELECT 1, 1) t ON t.shop = shop.id;
SELECT count(*) FROM shop LEFT JOIN (SELECT shop, cents FROM sale GROUP BY 1, 2) t ON t.shop = shop.id;
SELECT count(*) FROM shop LEFT JOIN (SELECT shop FROM sale GROUP BY shop, cents) t ON t.shop = shop.id;
SELECT count(*) FROM shop LEFT JOIN (SELECT shop, generate_series(1, 2) FROM sale GROUP BY 1) t ON t.shop = shop.id;
SELECT count(*) FROM shop LEFT JOIN (SELECT DISTINCT ON (shop) shop, cents FROM sale) t ON t.shop = shop.id;

\echo partitions are merged in order below a join
SELECT within(200, 'SELECT t.id, day, name FROM tick t JOIN shop ON shop.id = t.shop ORDER BY t.id, name LIMIT 4');
SELECT within(200, 'SELECT t.id, day, name FROM tick t LEFT JOIN shop ON shop.id = t.shop ORDER BY t.id DESC LIMIT 3');
SELECT within(200, 'SELECT id, count(*) FROM tick WHERE id > 7 GROUP BY 1 ORDER BY 1 LIMIT 4');
SELECT t.id, name FROM tick t JOIN shop ON shop.id = t.shop ORDER BY t.id NULLS FIRST LIMIT 2;

\echo rows with the same key share a look-up
SELECT within(900, 'SELECT s.shop, min(name) FROM sale s JOIN shop ON shop.id = s.shop GROUP BY 1 ORDER BY 1 LIMIT 20');
SELECT v, (l.*) FROM (VALUES (1.0), (1.00), (1.00), (NULL), (NULL), (2)) x (v)
    LEFT JOIN LATERAL (SELECT v::text || id FROM shop WHERE id <= v ORDER BY id LIMIT 2) l ON true;
SELECT count(*), sum(l.id) FROM (VALUES (1500), (1500), (3), (3)) x (v), LATERAL (SELECT id FROM sale WHERE id <= v OFFSET 0) l;
SELECT count(DISTINCT r) FROM (VALUES (1), (1), (1)) x (v), LATERAL (SELECT random() + v AS r OFFSET 0) l;
SELECT count(DISTINCT r) FROM generate_series(1, 3) v, LATERAL (SELECT gen_random_uuid() AS r, v) l;
SELECT count(DISTINCT (SELECT gen_random_uuid() FROM sale s LEFT JOIN shop ON shop.id = v WHERE s.id = 1))
    FROM generate_series(1, 3) v;
SELECT count(*), min(name) FROM sale s JOIN shop ON shop.id = s.shop OR shop.id = s.cents + 1 WHERE shop.id = 65;

\echo merge joins
CREATE TABLE stock (item bigint, code text, amount numeric, note text);
INSERT INTO stock SELECT nullif(CASE WHEN n < 600 THEN n / 3 - 20 WHEN n < 700 THEN n * 9 WHEN n < 3000 THEN 7000 ELSE 7000 + n END, 5),
    'c' || n / 2, n / 2, repeat('x', 200) FROM generate_series(1, 9000) n;
CREATE INDEX ON stock (item);
CREATE INDEX ON stock (code);
CREATE INDEX ON stock (amount);
VACUUM ANALYZE stock;
SELECT bool_or(line LIKE '%Merge Join%') FROM plan_of('SELECT name, cents FROM sale JOIN shop ON shop.id = sale.shop ORDER BY sale.shop LIMIT 200') line;
SELECT s.item, sale.id FROM stock s LEFT JOIN sale ON sale.id = s.item ORDER BY s.item, s.amount LIMIT 9 OFFSET 58;
SELECT s.item, sale.id FROM stock s LEFT JOIN sale ON sale.id = s.item AND sale.cents <> s.amount ORDER BY s.item DESC LIMIT 6;
SELECT sale.id, s.amount FROM sale JOIN stock s ON s.item = sale.id AND s.amount > sale.cents ORDER BY sale.id, 2 LIMIT 5 OFFSET 2;
SELECT sale.id, count(*) FROM sale JOIN stock s ON s.item = sale.id GROUP BY 1 ORDER BY 1 DESC LIMIT 3;
SELECT a.code, b.amount FROM stock a JOIN stock b ON b.code = a.code ORDER BY a.code, 2 LIMIT 5 OFFSET 60;
SELECT a.amount, b.code FROM stock a JOIN stock b ON b.amount = a.amount ORDER BY a.amount DESC, 2 LIMIT 7;
SELECT shop.id, t.cents FROM shop LEFT JOIN takings t ON t.shop = shop.id ORDER BY shop.id LIMIT 5;
SELECT id, (SELECT sum(cents) FROM (SELECT cents FROM sale JOIN stock ON item = sale.id WHERE cents > shop.id ORDER BY sale.id LIMIT 4) l) FROM shop WHERE id < 4 ORDER BY 1;
-- A cursor reads on over gaps, and over a key whose rows fill several batches.
CREATE FUNCTION digest_of(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE rows refcursor; a bigint; b numeric; total numeric := 0; n int := 0;
BEGIN
    OPEN rows FOR EXECUTE query;
    LOOP
        FETCH rows INTO a, b;
        EXIT WHEN NOT FOUND;
        n := n + 1;
        total := total + coalesce(a * b, 1);
    END LOOP;
    RETURN n || ' ' || total;
END $$;
SELECT digest_of('SELECT sale.id, amount FROM sale JOIN stock ON item = sale.id WHERE sale.id * 2 > 0 ORDER BY sale.id LIMIT 99999 + 0');
SELECT digest_of('SELECT item, cents FROM stock LEFT JOIN sale ON item = sale.id ORDER BY item DESC LIMIT 99999 + 0');
DROP FUNCTION digest_of, plan_of;
DROP TABLE stock;

\echo an optional filter is planned with its value
CREATE FUNCTION sales(of_id int, of_shop int) RETURNS text LANGUAGE plpgsql AS $$ BEGIN
    RETURN (SELECT string_agg(id::text, ' ') FROM (SELECT s.id FROM sale s JOIN shop ON shop.id = s.shop AND town % 3 > 0
        WHERE (of_id IS NULL OR s.id = of_id) AND (of_shop IS NULL OR shop = of_shop) ORDER BY shop, s.id LIMIT 3) l);
END $$;
SELECT sales(77, NULL) IS NULL, sales(NULL, 8);
SELECT within(100, 'SELECT sales(88, NULL)');

\echo skip scans
CREATE TABLE task (state text, due int, id int, note text);
INSERT INTO task SELECT (ARRAY['new', 'done', NULL, repeat('long', 900)])[n % 4 + 1], nullif(n / 8, 9), n, repeat('x', 200) FROM generate_series(1, 12000) n;
CREATE INDEX ON task (state DESC, due, id);
VACUUM ANALYZE task;
SELECT id FROM task WHERE due = 70 ORDER BY id;
SELECT id FROM task WHERE due IS NULL AND id > 74 ORDER BY id;
SELECT left(state, 4), due, id FROM task WHERE due IN (700, 3, NULL) ORDER BY state DESC, due, id LIMIT 9;
SELECT left(state, 4), due, id FROM task WHERE due > 1498 ORDER BY state, due DESC, id DESC LIMIT 7;
SELECT count(*) FROM task WHERE due = ANY ('{}') OR due = NULL;
SELECT shop.id, count(task.id) FROM shop LEFT JOIN task ON due = town WHERE shop.id IN (6, 7, 9) GROUP BY 1 ORDER BY 1;
BEGIN;
DELETE FROM task WHERE state = 'done' AND id < 9000;
UPDATE task SET state = 'paid' WHERE due = 70;
SELECT state, id FROM task WHERE due BETWEEN 70 AND 70 ORDER BY id;
ROLLBACK;
-- PostgreSQL 15 has no skip scan, but reads this whole index in fewer pages than the table has.
DELETE FROM task WHERE length(state) > 4;
VACUUM FULL task;
ANALYZE task;
SELECT within(150, 'SELECT id, length(note) FROM task WHERE due = 70 ORDER BY id');
DROP FUNCTION within, sales;
DROP VIEW takings;
DROP TABLE shop, sale, tick, task;
