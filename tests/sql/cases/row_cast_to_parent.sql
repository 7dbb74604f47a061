-- A definition that casts a row to the type of a parent follows the columns of that parent.
\pset format unaligned
\pset tuples_only on
CREATE TABLE elder (a int, b int);
CREATE TABLE heir (z int) INHERITS (elder);
INSERT INTO heir VALUES (1, 2, 3);
CREATE FUNCTION text_of(elder) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1::text';
CREATE FUNCTION first_of(elder) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1.a';
CREATE VIEW seen AS SELECT heir::elder AS whole, text_of(heir) FROM heir;
CREATE VIEW joined AS SELECT n, h::elder IS DISTINCT FROM NULL AS has, (SELECT h::elder::text) AS inside
    FROM generate_series(0, 1) n LEFT JOIN heir h ON h.a = n;
CREATE VIEW passed AS SELECT h::elder::text FROM (SELECT heir AS h FROM heir) s;
CREATE TABLE grandchild () INHERITS (heir);
CREATE VIEW twice AS SELECT g::heir::elder::text FROM grandchild g;
CREATE INDEX by_first ON heir (first_of(heir));
ALTER TABLE heir ADD CONSTRAINT no_nine CHECK (text_of(heir) NOT LIKE '%9%') NO INHERIT;
SELECT pg_get_viewdef('seen'), pg_get_viewdef('passed'), pg_get_indexdef('by_first'::regclass);
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'no_nine';
ALTER TABLE elder ADD COLUMN d int DEFAULT 4;
INSERT INTO heir VALUES (5, 6, 7, 8);
INSERT INTO heir VALUES (5, 6, 7, 9);
SELECT * FROM seen;
SELECT * FROM joined ORDER BY 1;
SELECT * FROM passed;
INSERT INTO grandchild VALUES (2, 3, 4, 5);
SELECT * FROM twice;
DROP VIEW twice;
DROP TABLE grandchild;
DROP VIEW passed;
ALTER TABLE elder DROP COLUMN b;
SELECT * FROM seen;
INSERT INTO heir VALUES (9, 9, 9);
SET enable_seqscan = off;
SELECT * FROM heir WHERE first_of(heir) = 5;
SELECT indexname FROM pg_indexes WHERE tablename = 'heir';
RESET enable_seqscan;

CREATE TABLE whole (a int, b int) PARTITION BY LIST (a);
CREATE TABLE part (b int, a int);
ALTER TABLE whole ATTACH PARTITION part DEFAULT;
INSERT INTO whole VALUES (1, 2);
CREATE VIEW of_part AS SELECT part::whole::text FROM part;
ALTER TABLE whole ADD COLUMN c int DEFAULT 3;
SELECT * FROM of_part;

ALTER TABLE whole DETACH PARTITION part;
SELECT * FROM of_part;
ALTER TABLE heir NO INHERIT elder;
INSERT INTO heir VALUES (7, 7, 7);
INSERT INTO heir VALUES (9, 9, 9);
SELECT * FROM seen;
SELECT heir::elder FROM heir;
\set VERBOSITY terse
ALTER TABLE heir RENAME COLUMN a TO first;
SELECT * FROM seen;
INSERT INTO heir VALUES (9, 9, 9);
SELECT pg_get_viewdef('seen'), pg_get_indexdef('by_first'::regclass);
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'no_nine';
CREATE TABLE rate (n numeric(5, 2), m numeric(5, 2));
CREATE TABLE own_rate () INHERITS (rate);
INSERT INTO own_rate VALUES (0.4, 0.7);
CREATE VIEW rates AS SELECT (r::rate).n FROM own_rate r;
ALTER TABLE own_rate NO INHERIT rate;
ALTER TABLE own_rate RENAME n TO swapped;
ALTER TABLE own_rate RENAME m TO n;
ALTER TABLE own_rate RENAME swapped TO m;
SELECT * FROM rates;
ALTER TABLE rate ALTER m TYPE numeric(5, 0);
SELECT * FROM rates;
SET client_min_messages = warning;
DROP TABLE rate, own_rate CASCADE;
DROP TABLE elder, heir, whole, part CASCADE;
