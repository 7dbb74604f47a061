-- What equal columns, NOT NULL and a rank tell the planner about the rows that it need not read.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE shop (id bigint PRIMARY KEY, town int NOT NULL, note text);
INSERT INTO shop SELECT n, n % 97, repeat('x', 300) FROM generate_series(1, 2000) n;
CREATE TABLE sale (id int PRIMARY KEY, shop int, day int NOT NULL, cents int NOT NULL, note text);
INSERT INTO sale SELECT n, nullif(n / 5, 3), n / 2500, n % 89, repeat('x', 300) FROM generate_series(1, 10000) n;
CREATE INDEX ON sale (shop);
CREATE INDEX ON sale (day);
CREATE VIEW total AS SELECT shop, sum(cents) AS cents FROM sale GROUP BY shop;
VACUUM ANALYZE shop, sale;
\set ECHO errors
\i cases/within.psql
\set ECHO all

\echo a list or a range also bounds the columns that a join makes equal
SELECT within(100, 'SELECT shop.id, town FROM sale JOIN shop ON shop.id = sale.shop WHERE sale.shop > 1000 ORDER BY 1, 2 LIMIT 3');
SELECT within(4000, 'SELECT count(*), sum(cents) FROM shop JOIN total ON total.shop = shop.id WHERE shop.id BETWEEN 500 AND 1000');
SELECT within(4000, 'SELECT count(*), sum(cents) FROM shop LEFT JOIN total ON total.shop = shop.id WHERE 500 >= shop.id');
SELECT within(2000, 'SELECT count(*) FROM sale a JOIN shop ON shop.id = a.shop JOIN sale b ON b.shop = shop.id WHERE a.shop IN (3, 7, 9) OR a.shop BETWEEN 20 AND 120');
SELECT within(4000, 'SELECT count(*) FROM shop WHERE id < 500 AND NOT EXISTS (SELECT FROM sale WHERE shop = shop.id AND cents > 80)');
SELECT count(*), sum(cents) FROM shop JOIN total ON total.shop = shop.id WHERE shop.id IN (3, 4, 5000000000, NULL);
SELECT count(*), sum(cents) FROM shop JOIN total ON total.shop = shop.id WHERE shop.id = ANY ('{4,5000000000}') AND shop.id < 5000000000;
SELECT count(*), sum(town) FROM shop JOIN total ON total.shop = shop.id WHERE total.shop < ANY ('{2,6}') AND total.shop <> ALL ('{4}');
PREPARE span(int, int) AS SELECT sum(cents) FROM shop JOIN total ON total.shop = shop.id WHERE shop.id BETWEEN $1 AND $2;
SET plan_cache_mode = force_generic_plan;
EXECUTE span(4, 6);
EXECUTE span(1990, 3000);
RESET plan_cache_mode;
\echo a page still looks up the few keys that it needs
SELECT within(60, 'SELECT shop.id, b.town FROM shop LEFT JOIN (sale JOIN shop b ON b.id = sale.cents) ON sale.shop = shop.id WHERE shop.id BETWEEN 1101 AND 1112 ORDER BY 1, 2 LIMIT 1');
\echo the optional side bounds nothing of the other one
SELECT count(*), count(sale.id) FROM shop LEFT JOIN sale ON sale.shop = shop.id AND sale.shop < 5;
SELECT count(*) FROM shop WHERE NOT EXISTS (SELECT FROM sale WHERE shop = shop.id AND shop < 5);
SELECT count(*) FROM shop FULL JOIN sale ON sale.shop = shop.id WHERE shop.id < 5 OR shop.id IS NULL;

\echo integers of different sizes are equal across a third table
SELECT within(400, 'SELECT a.id FROM shop a JOIN sale ON sale.shop = a.id JOIN shop b ON b.id = sale.shop WHERE b.town = 58 ORDER BY a.id DESC, cents LIMIT 3');

\echo a LEFT JOIN leaves a row at its first partner if IS NULL drops all pairs
SELECT within(50, 'SELECT shop.id, cents FROM shop LEFT JOIN sale ON day = town WHERE sale.id IS NULL AND shop.id < 8 ORDER BY 1');
SELECT shop.id, s.* FROM shop LEFT JOIN (SELECT shop FROM sale UNION ALL SELECT -id FROM sale WHERE id = 7) s ON s.shop = town WHERE s.shop IS NULL AND shop.id < 8 ORDER BY 1;
SELECT within(50, 'UPDATE shop SET town = shop.town FROM shop a LEFT JOIN sale ON day = a.town WHERE a.id = shop.id AND a.id < 7 AND day IS NULL RETURNING shop.id');
\echo repeated keys, further conditions, and each side in a hash table
SELECT count(*), count(b.id) FROM sale a LEFT JOIN sale b ON b.shop = a.shop AND b.cents > a.cents WHERE b.id IS NULL;
SELECT count(*) FROM sale a LEFT JOIN sale b ON b.shop = a.shop AND b.cents > a.cents WHERE b.id IS NULL AND a.id < 60;
SELECT count(*) FROM sale a LEFT JOIN sale b ON b.day = a.shop WHERE b.id IS NULL AND a.id < 60;
SELECT count(*) FROM shop LEFT JOIN sale ON cents = town WHERE cents IS NULL;
SELECT count(*) FROM shop LEFT JOIN sale ON cents = town AND sale.id < shop.id WHERE cents IS NULL;
SELECT count(*) FROM shop LEFT JOIN sale ON cents = town OR sale.id = shop.id + 9000 WHERE sale.id IS NULL;
SELECT shop.id FROM shop LEFT JOIN sale ON sale.shop = shop.id WHERE sale.id IS NULL ORDER BY 1 LIMIT 500;
\echo these partners may have a NULL
SELECT count(*) FROM shop LEFT JOIN sale ON sale.id = shop.id OR sale.shop = shop.id WHERE sale.shop IS NULL;
SELECT count(*) FROM shop LEFT JOIN (sale LEFT JOIN shop b ON b.id = sale.shop) ON sale.id = shop.id WHERE b.id IS NULL;

\echo a NOT NULL column is never NULL, for as long as it is one
SELECT within(0, 'SELECT count(*) FROM sale WHERE cents IS NULL');
PREPARE townless AS SELECT count(*) FROM shop WHERE town IS NULL;
EXECUTE townless;
ALTER TABLE shop ALTER town DROP NOT NULL;
UPDATE shop SET town = NULL WHERE id = 1;
EXECUTE townless;
CREATE TABLE gift () INHERITS (sale);
ALTER TABLE gift ALTER cents DROP NOT NULL;
INSERT INTO gift VALUES (0, 0, 0, NULL);
SELECT count(*) FROM sale WHERE cents IS NULL;
DROP TABLE gift;
CREATE TABLE pair (two shop NOT NULL);
INSERT INTO pair VALUES (ROW(NULL, NULL, NULL));
SELECT count(*) FROM pair WHERE two IS NULL;

\echo a bound on dense_rank() ends the scan
SELECT within(300, 'SELECT count(*), max(shop) FROM (SELECT shop, dense_rank() OVER (ORDER BY shop) n FROM sale) s WHERE n <= 4');
SELECT within(300, 'SELECT id FROM (SELECT id, dense_rank() OVER (ORDER BY shop DESC) n FROM sale) s WHERE n = 2');
SELECT count(*), max(n) FROM (SELECT dense_rank() OVER (ORDER BY day) n FROM sale) s WHERE 3 > n;
SELECT count(*), max(n) FROM (SELECT dense_rank() OVER (ORDER BY cents, day) n FROM sale) s WHERE n <= 100;
SELECT count(*) FROM (SELECT dense_rank() OVER (ORDER BY day) n FROM sale) s WHERE n <= 0;
SELECT count(*) FROM (SELECT dense_rank() OVER (ORDER BY day) n FROM sale) s WHERE n <= 9;
DEALLOCATE ALL;
DROP FUNCTION within;
DROP VIEW total;
DROP TABLE pair, shop, sale;
