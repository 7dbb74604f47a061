-- Rows of 1,600 columns, which are longer than a page of 4 KiB.
-- each('c%s int', 1, 3) is 'c1 int, c2 int, c3 int'.
CREATE FUNCTION each(pattern text, low int, high int) RETURNS text LANGUAGE sql
    RETURN (SELECT string_agg(format(pattern, n), ', ' ORDER BY n) FROM generate_series(low, high) n);
CREATE PROCEDURE run(statement text) LANGUAGE plpgsql AS 'BEGIN EXECUTE statement; END';
CREATE FUNCTION noise(seed int, size int) RETURNS text LANGUAGE sql
    RETURN (SELECT left(string_agg(md5(seed || '.' || n), '' ORDER BY n), size) FROM generate_series(0, size / 32) n);

-- integers, with keys that come before and after the rows
CALL run('CREATE TABLE w (id int PRIMARY KEY, ' || each('c%s int', 2, 1600) || ')');
CALL run('INSERT INTO w SELECT n, ' || each('n * 7919 + %s', 2, 1600) || ' FROM generate_series(1, 300) n');
INSERT INTO w (id, c1600) VALUES (0, 1);
CREATE VIEW digest AS SELECT count(*), sum(c2) AS c2, sum(c800) AS c800, sum(c1600) AS c1600 FROM w;
TABLE digest;
SELECT md5(string_agg(w::text, '' ORDER BY id)) FROM w;
CREATE UNIQUE INDEX ON w (c1599);
CREATE INDEX ON w ((c800 + c801)) WHERE c3 > 0;
CREATE INDEX ON w USING gin ((ARRAY[c900]));
SET enable_seqscan = off;
SELECT id, c1000 FROM w WHERE c1599 = 7919 + 1599;
SELECT id FROM w WHERE c800 + c801 = 4 * 7919 + 1601 AND c3 > 0;
SELECT id, c1500 FROM w WHERE ARRAY[c900] @> ARRAY[3 * 7919 + 900];
UPDATE w SET c1599 = 7919 + 1599 WHERE id = 2;
UPDATE w SET c800 = -c800 WHERE id % 2 = 0;
UPDATE w SET c1599 = -id WHERE id % 3 = 0;
DELETE FROM w WHERE id = 298 RETURNING id, c1600;
BEGIN;
UPDATE w SET c1599 = c1599 + 1, c900 = 0;
ROLLBACK;
VACUUM ANALYZE w;
SELECT count(*), sum(c1000) FROM w WHERE c1599 < 0;
SELECT count(*) FROM w WHERE c1599 > 0;
RESET enable_seqscan;
SELECT null_frac < 0.01 AS is_filled FROM pg_stats WHERE tablename = 'w' AND attname = 'c1500';
SELECT c1600 FROM w WHERE ctid = (SELECT ctid FROM w WHERE id = 5) FOR UPDATE;
INSERT INTO w SELECT * FROM w WHERE id < 5 ON CONFLICT (id) DO UPDATE SET c2 = excluded.c1600 + w.c1500;
INSERT INTO w SELECT * FROM w WHERE id < 5 ON CONFLICT DO NOTHING;
MERGE INTO w USING (VALUES (7), (8)) v (n) ON id = n WHEN MATCHED AND n = 7 THEN DELETE WHEN MATCHED THEN UPDATE SET c2 = c1400;
TABLE digest;

-- a row becomes narrow, and wide again
CALL run('UPDATE w SET ' || each('c%s = NULL', 2, 1500) || ' WHERE id = 9');
CALL run('UPDATE w SET ' || each('c%s = c1600', 2, 1500) || ' WHERE id IN (0, 9)');
TABLE digest;

-- foreign keys, triggers, privileges and views
CREATE TABLE child (parent int REFERENCES w (c1599) ON UPDATE CASCADE);
INSERT INTO child VALUES (-3);
UPDATE w SET c1599 = -1 WHERE id = 3;
DELETE FROM w WHERE id = 3;
TABLE child;
DROP TABLE child;
CREATE FUNCTION before_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.c1598 = OLD.c1600 + NEW.c1600; RETURN NEW; END';
CREATE FUNCTION after_row() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN RAISE NOTICE ''% %'', NEW.c1598, (SELECT sum(c1600) FROM gone); RETURN NULL; END';
CREATE TRIGGER b BEFORE UPDATE OF c1600 ON w FOR EACH ROW EXECUTE FUNCTION before_row();
CREATE TRIGGER a AFTER UPDATE ON w REFERENCING OLD TABLE gone FOR EACH ROW WHEN (NEW.c1600 = 1) EXECUTE FUNCTION after_row();
CREATE ROLE wide_reader;
GRANT SELECT (id, c1600), UPDATE (c1600) ON w TO wide_reader;
SET ROLE wide_reader;
SELECT c1600 FROM w WHERE id = 10;
SELECT c1599 FROM w;
UPDATE w SET c1599 = 1;
RESET ROLE;
UPDATE w SET c1600 = 1 WHERE id = 10;
DROP FUNCTION before_row CASCADE;
DROP FUNCTION after_row CASCADE;
CREATE VIEW all_of AS TABLE w;
UPDATE all_of SET c1600 = 2 WHERE id = 10 RETURNING c1598;
CREATE TABLE copied AS TABLE all_of;
SELECT count(*) FROM (TABLE w EXCEPT TABLE copied) rest;
SET work_mem = 64;
SELECT md5(string_agg(s::text, '')) FROM (SELECT DISTINCT * FROM copied ORDER BY id) s;
RESET work_mem;
DROP VIEW all_of, digest;

-- changes of the definition; a dropped column still counts
ALTER TABLE w ADD more int;
ALTER TABLE w DROP c1000, DROP c1599;
ALTER TABLE w ADD more int;
VACUUM FULL w;
ALTER TABLE w ALTER c1600 TYPE bigint, ALTER c2 SET NOT NULL, ADD CHECK (c1400 <> 0);
SELECT md5(string_agg(w::text, '' ORDER BY id)) FROM w;
DROP TABLE w, copied;
DROP ROLE wide_reader;

-- short texts and numerics; a later column
CALL run('CREATE TABLE w (' || each('t%s text', 1, 800) || ', ' || each('n%s numeric', 1, 799) || ')');
CALL run('INSERT INTO w SELECT ' || each('left(md5(n || ''%s''), 4)', 1, 800) || ', ' || each('n + %s', 1, 799) || ' FROM generate_series(1, 5) n');
ALTER TABLE w ADD later text DEFAULT 'missing';
CREATE INDEX ON w (later, t800);
UPDATE w SET later = 'set' WHERE n1 = 2;
SELECT later, md5(w::text) FROM w ORDER BY n1;
DROP TABLE w;

-- many long values, of which an update keeps most
CALL run('CREATE TABLE w (id int, ' || each('t%s text', 1, 200) || ', ' || each('c%s int', 1, 1000) || ')');
CALL run('INSERT INTO w SELECT n, ' || each('noise(n + %s, 3000)', 1, 200) || ', ' || each('%s', 1, 1000) || ' FROM generate_series(1, 3) n');
CREATE INDEX ON w (md5(t200));
UPDATE w SET t1 = t2, t2 = t1, t3 = NULL WHERE id = 1;
UPDATE w SET c1 = 0 WHERE md5(t200) = md5(noise(202, 3000));
DELETE FROM w WHERE id = 3;
VACUUM w;
SELECT id, md5(w::text) FROM w ORDER BY id;
ALTER TABLE w DROP t5;
VACUUM FULL w;
SELECT id, md5(w::text) FROM w ORDER BY id;
DROP TABLE w;

-- partitions, and a temporary table
CALL run('CREATE TABLE w (' || each('c%s int', 1, 1600) || ') PARTITION BY LIST (c1600)');
CREATE TABLE w1 PARTITION OF w FOR VALUES IN (1600);
CREATE TABLE w2 PARTITION OF w DEFAULT;
CALL run('INSERT INTO w VALUES (' || each('%s', 1, 1600) || ')');
UPDATE w SET c1600 = 0;
CREATE TEMP TABLE mine AS TABLE w2;
UPDATE mine SET c1 = c1599 RETURNING c1, md5(mine::text);
DROP TABLE w, mine;

-- the bounds
\set VERBOSITY sqlstate
CALL run('CREATE TYPE r AS (' || each('c%s int', 1, 1600) || ')');
CALL run('CREATE TABLE w AS SELECT ROW(' || each('%s', 1, 1600) || ')::r');
SELECT ("row").c1600 FROM w;
ALTER TYPE r ADD ATTRIBUTE more int;
DROP TABLE w;
ALTER TYPE r ADD ATTRIBUTE more int;
DROP TYPE r;
CALL run('CREATE TYPE r AS (' || each('c%s int', 1, 1601) || ')');
CALL run('CREATE TABLE w (' || each('c%s int', 1, 1601) || ')');
CALL run('CREATE TABLE w AS SELECT ' || each('1 AS c%s', 1, 1601));
CALL run('CREATE VIEW w AS SELECT ' || each('1 AS c%s', 1, 1601));
CALL run('CREATE MATERIALIZED VIEW w AS SELECT ' || each('1 AS c%s', 1, 1601));
CALL run('CREATE VIEW w AS SELECT ' || each('1 AS c%s', 1, 1600));
CALL run('CREATE OR REPLACE VIEW w AS SELECT ' || each('1 AS c%s', 1, 1601));
CREATE TABLE more (LIKE w, more int);
DROP VIEW w;
CALL run('SELECT s, to_jsonb(s) FROM (SELECT ' || each('n + %1$s AS c%1$s', 1, 1664) || ' FROM generate_series(1, 3) n ORDER BY 1664) s');
CALL run('SELECT ' || each('%s', 1, 1665));
DROP ROUTINE each, run, noise;
