-- A loop makes no look-up whose rows it has already, or that a LIMIT will not read.
\pset format unaligned
\pset tuples_only on
CREATE TABLE sale (id int PRIMARY KEY, shop int, payer int, note text);
INSERT INTO sale SELECT n, n / 10, n % 1000, repeat('x', 200) FROM generate_series(1, 10000) n;
CREATE INDEX ON sale (shop);
CREATE INDEX ON sale (payer);
CREATE TABLE shop (id int PRIMARY KEY, town int);
INSERT INTO shop SELECT n, n % 7 FROM generate_series(1, 5000) n;
VACUUM ANALYZE sale, shop;
\set ECHO errors
\i cases/within.psql
\set ECHO all

\echo the rows that a fixed key finds return for each row that has it
SELECT within(100, 'SELECT count(*), sum(b.id) FROM sale a JOIN shop ON shop.id IN (a.shop, a.shop + 1) JOIN sale b ON b.payer = shop.id WHERE a.shop = 59');
\echo a page ends with its last row
CREATE FUNCTION look_ups(query text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || query INTO plan;
    RETURN NOT jsonb_path_exists(plan, 'strict $.** ? (@."Actual Loops" > 70)') OR current_setting('rustydb.statement_memory', true) IS NULL;
END $$;
SELECT look_ups('SELECT sale.id FROM sale JOIN shop ON shop.id = sale.payer WHERE town IN (3, 4) ORDER BY sale.id LIMIT 20');
\echo a long array gets a plan of its own
PREPARE page(int[]) AS SELECT town FROM sale JOIN shop ON shop.id = sale.payer WHERE sale.id = ANY ($1);
CREATE FUNCTION sees_values(length int) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
    EXECUTE format('EXPLAIN (FORMAT JSON) EXECUTE page(%L)', ARRAY(SELECT generate_series(1, length))) INTO plan;
    RETURN plan::text NOT LIKE '%$1%';
END $$;
SELECT sees_values(500);
\echo ANALYZE finds the repeats of values whose rows lie together
CREATE TABLE line AS SELECT n / 3 AS sale FROM generate_series(1, 240000) n;
ANALYZE line;
SELECT -n_distinct BETWEEN 0.28 AND 0.4 FROM pg_stats WHERE tablename = 'line' AND schemaname = current_schema;
\echo a narrow range of texts does not count as a whole part of the histogram because it has a bound
CREATE TABLE ticket AS SELECT (100000 + n)::text COLLATE "C" AS code FROM generate_series(1, 10000) n;
ANALYZE ticket;
CREATE FUNCTION expected_rows(query text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
    EXECUTE 'EXPLAIN (FORMAT JSON) ' || query INTO plan;
    RETURN plan #>> '{0,Plan,Plan Rows}';
END $$;
SELECT expected_rows('SELECT * FROM ticket WHERE code LIKE ''10520%''') < 70 OR current_setting('rustydb.statement_memory', true) IS NULL;
DROP FUNCTION within, look_ups, sees_values, expected_rows;
DROP TABLE sale, shop, line, ticket;
