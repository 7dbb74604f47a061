-- The work of these statements does not depend on the size of their tables.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE shelf (id int PRIMARY KEY, above int, label text, note text);
INSERT INTO shelf SELECT n, nullif(n / 4, 0), 'L' || n, repeat('x', 200) FROM generate_series(1, 8000) n;
CREATE INDEX ON shelf (above);
CREATE INDEX ON shelf (lower(label));
CREATE TABLE box (id int PRIMARY KEY, shelf int, weight int, state text, note text);
INSERT INTO box SELECT n, n % 8000, n * 7 % 1000, CASE WHEN n IN (7, 8) THEN 'open' ELSE 'shut' END, repeat('x', 200)
    FROM generate_series(1, 24000) n;
CREATE INDEX ON box (shelf);
CREATE INDEX ON box (id) WHERE state = 'open';
CREATE INDEX ON box (shelf) WHERE weight >= 900;
CREATE TABLE aisle (id int PRIMARY KEY, width int);
INSERT INTO aisle SELECT n, nullif(n * 37 % 401, 5) FROM generate_series(1, 400) n;
VACUUM ANALYZE shelf, box, aisle;
CREATE FUNCTION plan_of(query text) RETURNS json LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    RETURN plan #> '{0,Plan}';
END $$;
CREATE FUNCTION is_short(query text) RETURNS boolean LANGUAGE sql AS $$
    SELECT (plan ->> 'Shared Hit Blocks')::int + (plan ->> 'Shared Read Blocks')::int < 250 FROM plan_of(query) plan $$;
CREATE FUNCTION guess(query text) RETURNS int LANGUAGE sql AS $$ SELECT (plan_of(query) ->> 'Plan Rows')::int $$;

\echo the order comes from the side that has the first value
\set query 'SELECT a.id, a.label, b.id FROM shelf a JOIN shelf b ON b.above = a.id ORDER BY a.id DESC, b.id LIMIT 5'
:query;
SELECT is_short(:'query');

\echo the first table is sorted before the joins
\set query 'SELECT aisle.id, width, box.id FROM aisle JOIN box ON shelf = aisle.id ORDER BY width DESC, box.id LIMIT 5'
:query;
SELECT aisle.id, width, box.id FROM aisle LEFT JOIN box ON shelf = aisle.id AND weight > 990 ORDER BY width NULLS FIRST, aisle.id, 3 LIMIT 3;
SELECT width, count(*), sum(weight) FROM aisle JOIN box ON shelf = aisle.id GROUP BY 1 ORDER BY 1 LIMIT 3 OFFSET 1;
SELECT id, (SELECT sum(weight) FROM (SELECT weight FROM aisle JOIN box ON shelf = aisle.id WHERE width > s.id ORDER BY width, box.id LIMIT 4) q)
    FROM shelf s WHERE id < 4 ORDER BY id;

\echo an OR in an arm of another
\set query 'SELECT id FROM box WHERE shelf = 77 OR (id = 5 OR shelf = 9) AND weight < 100 ORDER BY id + 0'
:query;
SELECT is_short(:'query');
SELECT id FROM box WHERE shelf = 77 OR (id = 5 OR weight = 9) AND (id = 5 OR id = 6) OR (id = 1 OR (id = 2 OR id = 3) AND weight = 14) AND weight > 7
    ORDER BY id + 0;
SELECT aisle.id, box.id FROM aisle JOIN box ON box.id = aisle.id OR (shelf = aisle.id OR shelf = width) AND box.id > 16000 WHERE aisle.id < 3 ORDER BY 1, 2;

\echo estimates
SELECT guess('SELECT * FROM shelf WHERE lower(label) = ''l77''') < 10;
SELECT guess('SELECT * FROM box WHERE id BETWEEN 12 AND 12 + 3') < 10;
SELECT guess('SELECT * FROM box WHERE id BETWEEN 30000 AND 30003') < 10;
SELECT guess('SELECT * FROM box WHERE weight >= 900') > 1000;

\echo an empty side spares the other one
\set query 'SELECT box.id FROM box JOIN shelf ON shelf.id = weight + 1 OR above = weight WHERE lower(label) = ''none'''
:query;
SELECT is_short(:'query');
SELECT id, (SELECT count(*) FROM box JOIN shelf ON shelf.id = weight + 1 OR above = weight WHERE shelf.id = a.id % 2) FROM aisle a WHERE id < 5 ORDER BY 1;

\echo keys cost less than rows
SELECT plan_of('SELECT shelf FROM box WHERE shelf < 3200') ->> 'Node Type';

\echo a parameter may keep far fewer rows than usual
PREPARE page(text, int) AS SELECT id FROM box WHERE state = $1 ORDER BY id LIMIT $2;
BEGIN;
SELECT idx_tup_fetch AS before FROM pg_stat_xact_user_tables WHERE relname = 'box' \gset
EXECUTE page('open', 5);
SELECT idx_tup_fetch - :before < 100 FROM pg_stat_xact_user_tables WHERE relname = 'box';
COMMIT;

DROP FUNCTION is_short, guess, plan_of;
DROP TABLE shelf, box, aisle;
