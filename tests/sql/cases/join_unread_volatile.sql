-- A LEFT JOIN to at most one row that nobody reads is dropped with its volatile functions.
CREATE TABLE sale (id int PRIMARY KEY, product int);
CREATE TABLE product (id int PRIMARY KEY, kind int);
INSERT INTO sale SELECT i, i FROM generate_series(1, 5) i;
INSERT INTO product SELECT i, i % 2 FROM generate_series(1, 5) i;
CREATE SEQUENCE calls;
SELECT count(*) FROM sale s LEFT JOIN product p ON p.id = s.product AND nextval('calls') > p.kind;
SELECT count(*) FROM sale s LEFT JOIN (SELECT kind, max(nextval('calls')) FROM product GROUP BY kind) k ON k.kind = s.product;
SELECT count(*) FROM sale s LEFT JOIN (SELECT DISTINCT ON (kind) kind FROM product WHERE nextval('calls') > 0) k ON k.kind = s.product;
SELECT count(*) FROM sale s LEFT JOIN (SELECT id, nextval('calls') FROM product GROUP BY id) k ON k.id = s.product;
SELECT is_called FROM calls;
-- A volatile value may equal several keys, so this join stays.
SELECT count(*) FROM sale s LEFT JOIN product p ON p.id = p.id + 0 * nextval('calls');
CREATE SEQUENCE turns MAXVALUE 5 CYCLE;
SELECT count(*) FROM (VALUES (1)) v LEFT JOIN product p ON p.id = nextval('turns');
DROP TABLE sale, product;
DROP SEQUENCE calls, turns;
