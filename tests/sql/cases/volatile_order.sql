-- what has effects is computed for the rows that are asked for, row by row, and once
CREATE TABLE t (i int);
INSERT INTO t SELECT generate_series(1, 71);
CREATE SEQUENCE s;
SELECT nextval('s') FROM t LIMIT 1;
SELECT last_value FROM s;
SELECT nextval('s') FROM t OFFSET 2 LIMIT 1;
SELECT last_value FROM s;
SELECT nextval('s'), nextval('s') FROM generate_series(1, 3);
SELECT i, nextval('s') FROM generate_series(1, 3) AS i ORDER BY i DESC;
SELECT i, nextval('s') FROM t ORDER BY i DESC LIMIT 2;
SELECT last_value FROM s;
CREATE TABLE pairs (a bigint, b bigint DEFAULT nextval('s'), c bigint DEFAULT nextval('s'));
INSERT INTO pairs SELECT nextval('s'), nextval('s'), 0 FROM generate_series(1, 2);
INSERT INTO pairs (a) SELECT generate_series(1, 2);
INSERT INTO pairs VALUES (nextval('s'), nextval('s'), 0), (nextval('s'), nextval('s'), 0);
SELECT a, b, c FROM pairs ORDER BY c, a;
UPDATE pairs SET a = nextval('s'), b = nextval('s') WHERE a < 3;
SELECT b - a FROM pairs;
-- nobody asks for the rows that would fail
SELECT 1 / (i - 5) FROM t WHERE i > 0 LIMIT 2;
-- CASE computes its operand once
SELECT count(*) FROM (SELECT CASE (random() * 2)::int WHEN 0 THEN 'a' WHEN 1 THEN 'b' WHEN 2 THEN 'c' END AS v
    FROM generate_series(1, 2000)) x WHERE v IS NULL;
SELECT setval('s', 100);
SELECT CASE nextval('s') WHEN 5 THEN 'no' WHEN 102 THEN 'no' WHEN 101 THEN 'once' ELSE 'no' END;
SELECT CASE nextval('s') WHEN 1 THEN 0 WHEN nextval('s') - 1 THEN 1 ELSE 2 END, i FROM generate_series(1, 2) AS i;
SELECT CASE nextval('s') WHEN 0 THEN 0 WHEN CASE nextval('s') WHEN 108 THEN 107 END THEN 1 ELSE 2 END;
-- one row of VALUES and its defaults are computed in the order of the table's columns
CREATE TABLE invoices (id serial, code text, later bigint DEFAULT nextval('s'));
INSERT INTO invoices (code) VALUES ('no. ' || currval('invoices_id_seq')) RETURNING id, code;
INSERT INTO invoices (code, id) VALUES (lastval(), DEFAULT) RETURNING id, code;
INSERT INTO invoices (later, code) VALUES (nextval('s'), nextval('s')) RETURNING later - code::int;
INSERT INTO invoices (code) SELECT currval('invoices_id_seq') RETURNING id, code;
DROP TABLE t, pairs, invoices;
DROP SEQUENCE s;
-- A volatile term without columns comes before the dearer terms that need all tables.
CREATE TABLE ten AS SELECT generate_series(1, 10) AS n;
CREATE SEQUENCE asked;
SELECT count(*) FROM ten a WHERE n > (SELECT count(*) FROM ten b WHERE b.n > a.n) AND nextval('asked') % 2 = 0;
SELECT currval('asked');
SELECT count(*) FROM ten a JOIN ten b USING (n) WHERE (a.n = 1 OR EXISTS (SELECT FROM ten c WHERE c.n > a.n + b.n)) AND nextval('asked') > 0;
SELECT currval('asked');
SELECT count(*) FROM ten a LEFT JOIN ten b ON a.n = b.n + 5 WHERE (SELECT count(*) FROM ten c WHERE c.n < b.n) < 2 AND nextval('asked') > 0;
SELECT currval('asked');
SELECT count(*) FROM ten a JOIN ten b USING (n) WHERE (SELECT count(*) FROM ten c WHERE c.n < b.n) < 2 AND nextval('asked') > 0;
SELECT currval('asked');
SELECT count(*) FROM ten WHERE abs(n) = 3 AND n < 8 AND nextval('asked') > 0;
SELECT currval('asked');
SELECT count(*) FROM ten WHERE (n = 1 OR n > 8 OR n < 0) AND nextval('asked') > 0;
SELECT currval('asked');
SELECT count(*) FROM ten WHERE n IN (1, 2, 3, -n) AND nextval('asked') > 0;
SELECT currval('asked');
DROP TABLE ten;
DROP SEQUENCE asked;
-- Such a term in ON runs once for a pair, also if an index finds the pairs.
CREATE TABLE few AS SELECT generate_series(1, 20) AS n;
CREATE TABLE many (n int PRIMARY KEY, hits int DEFAULT 0);
CREATE TABLE parted (n int PRIMARY KEY) PARTITION BY HASH (n);
CREATE TABLE parted0 PARTITION OF parted FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE parted1 PARTITION OF parted FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO many SELECT generate_series(1, 5000);
INSERT INTO parted SELECT n FROM many;
ANALYZE few, many, parted;
CREATE SEQUENCE turn;
SELECT count(m.n) FROM few f LEFT JOIN many m ON m.n = f.n AND nextval('turn') % 2 = 1;
SELECT currval('turn');
SELECT count(p.n) FROM parted p RIGHT JOIN few f ON p.n = f.n AND nextval('turn') % 2 = 1;
SELECT currval('turn');
SELECT count(m.n) FROM few f LEFT JOIN many m ON m.n = f.n AND (SELECT nextval('turn') + 0 * f.n) % 2 = 1;
SELECT currval('turn');
MERGE INTO many m USING few f ON m.n = f.n AND nextval('turn') % 2 = 1 WHEN MATCHED THEN UPDATE SET hits = 1;
SELECT currval('turn'), sum(hits) FROM many;
DROP TABLE few, many, parted;
DROP SEQUENCE turn;
