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
