-- A read-only transaction may change the rows of temporary tables, and draw from temporary sequences.
CREATE TABLE lasting (a int PRIMARY KEY);
CREATE SEQUENCE lasting_seq;
INSERT INTO lasting VALUES (1), (2);
CREATE TEMP TABLE scratch (id serial PRIMARY KEY, a int UNIQUE, b text);
CREATE TEMP TABLE child (id int GENERATED ALWAYS AS IDENTITY, a int REFERENCES scratch (a) ON DELETE CASCADE);
CREATE TEMP TABLE emptied (a int) ON COMMIT DELETE ROWS;
CREATE TEMP TABLE parts (a int) PARTITION BY LIST (a);
CREATE TEMP TABLE part1 PARTITION OF parts FOR VALUES IN (1);
CREATE TEMP TABLE part2 PARTITION OF parts DEFAULT;
CREATE TEMP TABLE draws (a int DEFAULT nextval('lasting_seq'));
CREATE TEMP TABLE spills (a int);
CREATE TEMP VIEW of_scratch AS TABLE scratch;
CREATE TEMP VIEW of_lasting AS TABLE lasting;
CREATE FUNCTION fill(n int) RETURNS int LANGUAGE plpgsql AS
    'BEGIN INSERT INTO emptied SELECT generate_series(1, n); RETURN n; END';
CREATE FUNCTION spill() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN INSERT INTO lasting VALUES (NEW.a); RETURN NEW; END';
CREATE TRIGGER spill AFTER INSERT ON spills FOR EACH ROW EXECUTE FUNCTION spill();
BEGIN READ ONLY;
INSERT INTO scratch (a) TABLE lasting RETURNING *;
INSERT INTO scratch (a) VALUES (1) ON CONFLICT (a) DO UPDATE SET b = (SELECT string_agg(md5(i::text), '') FROM generate_series(1, 2000) i);
UPDATE scratch SET b = left(b, 3) FROM lasting WHERE lasting.a = scratch.a;
MERGE INTO scratch s USING (VALUES (2), (3)) v (a) ON s.a = v.a
    WHEN MATCHED THEN UPDATE SET b = 'met' WHEN NOT MATCHED THEN INSERT (a) VALUES (v.a);
COPY child (a) FROM stdin;
1
3
\.
COPY (DELETE FROM of_scratch WHERE a = 3 RETURNING a) TO stdout;
WITH added AS (INSERT INTO parts VALUES (1), (2) RETURNING a) SELECT count(*) FROM added;
UPDATE parts SET a = 3;
SELECT s.a FROM scratch s JOIN lasting USING (a) ORDER BY 1 FOR UPDATE OF s;
SELECT setval('scratch_id_seq', 50), nextval('scratch_id_seq'), fill(5000);
SAVEPOINT s;
DELETE FROM scratch;
ROLLBACK TO s;
-- Nothing else may change.
\set ON_ERROR_ROLLBACK on
\set SHOW_CONTEXT never
INSERT INTO lasting VALUES (3);
DELETE FROM of_lasting WHERE false;
WITH gone AS (DELETE FROM lasting RETURNING a) INSERT INTO emptied TABLE gone;
SELECT * FROM scratch, lasting FOR UPDATE;
INSERT INTO emptied SELECT a FROM lasting FOR SHARE;
UPDATE scratch SET b = '' WHERE a IN (SELECT a FROM of_lasting FOR KEY SHARE);
INSERT INTO draws DEFAULT VALUES;
INSERT INTO spills VALUES (9);
SELECT setval('lasting_seq', 5);
COPY lasting FROM stdin;
TRUNCATE scratch;
CREATE TEMP TABLE another (a int);
DROP TABLE emptied;
\set ON_ERROR_ROLLBACK off
COMMIT;
SELECT * FROM scratch ORDER BY id;
TABLE child;
TABLE part2;
SELECT count(*) FROM emptied;
-- The other isolation levels, a rollback, and the mode as the default.
BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY DEFERRABLE;
INSERT INTO part1 SELECT min(a) FROM lasting;
COMMIT;
BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
DELETE FROM parts;
ROLLBACK;
BEGIN;
CREATE TEMP TABLE brief (a int) ON COMMIT DROP;
SET TRANSACTION READ ONLY;
INSERT INTO brief VALUES (1);
COMMIT;
SET default_transaction_read_only = on;
UPDATE parts SET a = a + 1;
UPDATE lasting SET a = a + 2;
RESET default_transaction_read_only;
SELECT a, to_regclass('brief') FROM parts ORDER BY 1;
DISCARD TEMP;
DROP TABLE lasting;
DROP SEQUENCE lasting_seq;
DROP FUNCTION fill, spill;
