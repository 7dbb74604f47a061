-- Conditions and first rows that reach their tables through windows and nested outer joins.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE shop (id int PRIMARY KEY, town int, note text);
INSERT INTO shop SELECT n, nullif(n % 500, 7), repeat('x', 300) FROM generate_series(1, 2000) n;
CREATE INDEX ON shop (town);
CREATE TABLE sale (id int PRIMARY KEY, shop int, day int, cents int, note text);
INSERT INTO sale SELECT n, nullif(n / 5, 3), n / 10, n % 89, repeat('x', 300) FROM generate_series(1, 10000) n;
CREATE INDEX ON sale (shop);
CREATE INDEX ON sale (day);
CREATE VIEW ranked AS SELECT id, shop, rank() OVER (PARTITION BY shop ORDER BY id) FROM sale;
CREATE VIEW placed AS SELECT sale.id, day, cents, town FROM sale LEFT JOIN shop ON shop.id = sale.shop;
VACUUM ANALYZE shop, sale;
\set ECHO errors
\i cases/within.psql
\set ECHO all

\echo an equation with a sum finds its partitions of a window
SELECT within(50, 'SELECT ranked.id, rank FROM shop JOIN ranked ON shop.id = shop OR shop.id = shop + 1 WHERE shop.id = 62 ORDER BY 1');
SELECT within(50, 'SELECT id, (SELECT sum(rank) FROM ranked WHERE shop - 2 = town) FROM shop WHERE id < 4 ORDER BY 1');
SELECT id, (SELECT count(*) FROM ranked WHERE rank = 2 AND (shop + 1 = town OR town + 1 = shop.id + 2)) FROM shop WHERE id < 4 ORDER BY 1;

\echo the further terms of an arm count in the estimate of an OR
SELECT within(2000, 'SELECT town, sale.id FROM shop JOIN sale ON shop = shop.id WHERE sale.id = 66 OR (day BETWEEN 2 AND 60 AND cents = 5) ORDER BY town DESC, 2 LIMIT 1');

\echo min() and max() need no join that nobody reads
SELECT within(5, 'SELECT min(id), max(day) FROM placed');
SELECT within(5, 'SELECT max(sale.id) FROM shop RIGHT JOIN sale ON town = cents');
SELECT within(50, 'SELECT id, (SELECT max(day) FROM (SELECT town FROM shop s WHERE s.id > o.id) t RIGHT JOIN sale ON t.town = cents WHERE day < o.id) FROM shop o WHERE id < 4 ORDER BY 1');
SELECT min(id), max(town) FROM placed;
SELECT min(sale.id), count(*) FROM sale LEFT JOIN shop ON town = cents;
\echo nor does DISTINCT, also of a sub-query, whose tables are locked
BEGIN;
SELECT within(20, 'SELECT DISTINCT town FROM shop LEFT JOIN (SELECT cents FROM sale UNION ALL SELECT day FROM sale) s ON cents = town WHERE id < 4 ORDER BY 1');
SELECT mode FROM pg_locks WHERE relation = 'sale'::regclass;
COMMIT;
BEGIN;
SELECT min(id) FROM placed;
SELECT mode FROM pg_locks WHERE relation = 'shop'::regclass;
COMMIT;

\echo a condition drops rows between two nested outer joins
SELECT within(8000, 'SELECT count(*), count(b.id) FROM shop a LEFT JOIN (shop LEFT JOIN sale b ON b.shop = shop.id OR b.shop = shop.id + 1) ON shop.id = a.id + 5 WHERE shop.town IS NULL');
SELECT within(8000, 'SELECT count(*), count(b.id) FROM (sale b RIGHT JOIN shop ON b.shop = shop.id OR b.shop = shop.id + 1) RIGHT JOIN shop a ON shop.id = a.id + 5 WHERE shop.town IS NULL');
\echo unless the inner one finds partners for NULL, or the outer one reads them
SELECT count(*), count(b.id) FROM shop a LEFT JOIN (shop LEFT JOIN sale b ON b.shop = coalesce(shop.town, 4)) ON shop.id = a.id + 5 WHERE shop.town IS NULL;
SELECT count(*), count(b.id) FROM shop a LEFT JOIN (shop LEFT JOIN sale b ON b.shop = shop.id) ON shop.id = a.id + 5 AND coalesce(cents, 0) < 80 WHERE shop.town IS NULL;

\echo a loop behind a merge join remembers the keys that this repeats
CREATE TABLE branch AS SELECT n AS id, n / 8 AS shop FROM generate_series(1, 4000) n;
CREATE INDEX ON branch (shop);
VACUUM ANALYZE branch;
SELECT within(250, 'SELECT branch.shop, sum(b.cents) FROM branch JOIN sale a USING (shop) LEFT JOIN sale b ON b.id = a.id + 1 AND b.day <> branch.id WHERE branch.id % 4 > 0 GROUP BY 1 ORDER BY 1 LIMIT 5');
\echo min() plans its table again, without the sub-query that was dropped
SELECT min(shop.id) FROM shop LEFT JOIN (SELECT id, coalesce(id, 1) AS known FROM shop) z ON z.id = shop.id;
DROP FUNCTION within;
DROP VIEW ranked, placed;
DROP TABLE shop, sale, branch;
