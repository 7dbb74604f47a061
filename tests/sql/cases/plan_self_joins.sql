-- A table that is joined to itself by a unique key is read once.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE shop (id int PRIMARY KEY, town int, code varchar(9) UNIQUE, a int, b int, late int UNIQUE DEFERRABLE, note text, UNIQUE (a, b));
INSERT INTO shop SELECT n, n % 500, nullif(n, 2), n / 2, n % 2, n, repeat('x', 300) FROM generate_series(1, 2000) n;
CREATE INDEX ON shop (town);
CREATE TABLE town (id int PRIMARY KEY, size int);
INSERT INTO town SELECT n, n % 7 FROM generate_series(2, 500) n;
CREATE VIEW placed AS SELECT shop.id, town, size FROM shop LEFT JOIN town ON town.id = town;
VACUUM ANALYZE shop, town;
\set ECHO errors
\i cases/within.psql
\set ECHO all

SELECT within(2000, 'SELECT count(*), sum(x.a), sum(y.town) FROM shop x JOIN shop y ON y.id = x.id, shop z WHERE z.id = y.id');
SELECT within(2000, 'SELECT count(*), count(y.code) FROM shop x JOIN shop y USING (code)');
SELECT within(2000, 'SELECT count(*) FROM shop x JOIN shop y USING (a, b, town) WHERE x.id < y.town');
SELECT within(1, 'SELECT max(shop.town) FROM placed JOIN shop USING (id)');
\echo outer joins and sub-queries that read either range
SELECT within(8, 'SELECT p.id, p.size, q.size FROM placed p JOIN placed q ON q.id = p.id WHERE q.id IN (1, 2) ORDER BY 1');
SELECT y.id, size, (SELECT y.a + x.b) FROM shop x JOIN (town RIGHT JOIN shop y ON town.id = y.town) ON y.id = x.id
    WHERE x.id < 6 AND NOT EXISTS (SELECT FROM town t WHERE t.id = y.a) ORDER BY 1;
SELECT x.id, y.a, count(*) FROM shop x JOIN shop y ON y.id = x.id JOIN town ON size = y.b WHERE x.id < 3 GROUP BY x.id, y.id ORDER BY y.id DESC, x.id;
SELECT x.ctid = y.ctid, x = y FROM shop x JOIN shop y USING (id) WHERE id = 5;
\echo these pair different rows, or may lack one
SELECT count(*) FROM shop x JOIN shop y USING (a);
SELECT count(*), sum(y.id) FROM shop x JOIN shop y ON y.id = x.town;
SELECT count(*), sum(y.id) FROM shop x JOIN shop y ON y.a = x.b AND y.b = x.a;
SELECT count(*), count(y.id) FROM shop x LEFT JOIN shop y USING (code);
SELECT count(*) FROM shop x JOIN shop y ON y.id = x.id OR y.id = x.a;
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
UPDATE shop SET late = 1 WHERE id = 2;
SELECT count(*) FROM shop x JOIN shop y USING (late);
ROLLBACK;
\echo grouping sets tell the columns of both apart
SELECT x.a, y.a, grouping(x.a, y.a) FROM shop x JOIN shop y USING (id) WHERE id < 3 GROUP BY ROLLUP (x.a, y.a) ORDER BY 1, 2;
\echo a plan does not outlive the key
PREPARE pairs AS SELECT count(*) FROM shop x JOIN shop y USING (code);
EXECUTE pairs;
ALTER TABLE shop DROP CONSTRAINT shop_code_key;
UPDATE shop SET code = '1' WHERE id = 2;
EXECUTE pairs;
DEALLOCATE pairs;
DROP FUNCTION within;
DROP VIEW placed;
DROP TABLE shop, town;
