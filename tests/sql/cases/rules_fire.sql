-- Rules of tables: which statements run, in which order, for which rows, and what the tag counts.
\set QUIET off
CREATE TABLE stock (id serial PRIMARY KEY, name varchar(8) DEFAULT 'none', pieces int);
CREATE TABLE journal (no serial, what text, before int, after int);
CREATE RULE added AS ON INSERT TO stock DO INSERT INTO journal (what, before, after) VALUES (NEW.name, (SELECT count(*) FROM stock), NEW.pieces);
CREATE RULE changed AS ON UPDATE TO stock WHERE NEW.pieces <> OLD.pieces DO ALSO INSERT INTO journal (what, before, after) VALUES (NEW.name, OLD.pieces, NEW.pieces);
CREATE RULE removed AS ON DELETE TO stock DO (INSERT INTO journal (what) VALUES (OLD::text), ('and ' || OLD.name); UPDATE journal SET after = -OLD.id WHERE what = 'and ' || OLD.name);
INSERT INTO stock (name, pieces) VALUES ('bolt', 5);
INSERT INTO stock (name, pieces) VALUES ('nut', 6);
INSERT INTO stock (name, pieces) VALUES ('rod', 7);
INSERT INTO stock (name, pieces) VALUES (DEFAULT, 1), ('pin', NULL) RETURNING *;
INSERT INTO stock (pieces) SELECT max(i) FROM generate_series(1, 3) i;
INSERT INTO stock DEFAULT VALUES;
UPDATE stock SET pieces = greatest(pieces, 6), name = upper(name) WHERE id <= 3;
UPDATE stock s SET pieces = v.n FROM (VALUES (2, 20)) v (id, n) WHERE v.id = s.id RETURNING s.name, v.n;
DELETE FROM stock WHERE id = 3;
PREPARE bump (int) AS UPDATE stock SET pieces = pieces + $1 WHERE id = 1;
EXECUTE bump (10);
EXECUTE bump (100);
COPY stock (name) FROM STDIN;
copied
\.
SELECT * FROM journal ORDER BY no;
-- A volatile default is computed again for each NEW.id.
TRUNCATE journal RESTART IDENTITY;
CREATE OR REPLACE RULE added AS ON INSERT TO stock DO INSERT INTO journal (before, after) VALUES (NEW.id, NEW.id);
INSERT INTO stock DEFAULT VALUES RETURNING id;
-- An action without OLD and NEW runs once, unless the statement's WHERE reads the table.
CREATE OR REPLACE RULE changed AS ON UPDATE TO stock DO INSERT INTO journal (what) VALUES ('any');
UPDATE stock SET pieces = pieces;
UPDATE stock SET pieces = 0 WHERE id < 3;
UPDATE stock SET pieces = 0 WHERE false;
SELECT * FROM journal ORDER BY no;
-- OLD and NEW in the FROM and the groups of an action.
TRUNCATE journal RESTART IDENTITY;
CREATE OR REPLACE RULE changed AS ON UPDATE TO stock DO (
    INSERT INTO journal (what, after) SELECT 'series', i FROM generate_series(1, NEW.pieces) i;
    INSERT INTO journal (what, after) SELECT 'inner', x FROM (SELECT NEW.pieces * 2 AS x) s;
    INSERT INTO journal (what, after) SELECT NEW.name, count(*) FROM stock a JOIN stock b USING (id) WHERE a.id > OLD.id GROUP BY NEW.name);
EXECUTE bump (2);
SELECT * FROM journal ORDER BY no;
-- Enabling.
TRUNCATE journal;
ALTER TABLE stock DISABLE RULE changed, ENABLE REPLICA RULE added, ENABLE ALWAYS RULE removed;
PREPARE one AS INSERT INTO stock DEFAULT VALUES;
EXECUTE bump (2);
EXECUTE one;
SELECT count(*) FROM journal;
SET session_replication_role = replica;
EXECUTE one;
DELETE FROM stock WHERE id = 2;
RESET session_replication_role;
EXECUTE one;
SELECT count(*) FROM journal;
DROP TABLE stock;
-- Conditional INSTEAD rules route rows to children, and protect rows.
CREATE TABLE reading (day int, value int);
CREATE TABLE early () INHERITS (reading);
CREATE TABLE late () INHERITS (reading);
CREATE RULE early AS ON INSERT TO reading WHERE day < 10 DO INSTEAD INSERT INTO early VALUES (NEW.*);
CREATE RULE late AS ON INSERT TO reading WHERE day > 20 DO INSTEAD INSERT INTO late SELECT NEW.*;
CREATE RULE kept AS ON UPDATE TO reading WHERE EXISTS (SELECT FROM early WHERE day = OLD.day) OR NEW.value < 0 DO INSTEAD NOTHING;
CREATE RULE soft AS ON DELETE TO reading DO INSTEAD UPDATE reading SET value = 0 WHERE day = OLD.day;
INSERT INTO reading VALUES (1, 1);
INSERT INTO reading VALUES (2, 2), (15, 3), (25, 4), (26, 5);
INSERT INTO reading DEFAULT VALUES;
INSERT INTO reading VALUES (1, 1) RETURNING *;
UPDATE reading SET value = value - 4;
DELETE FROM reading WHERE day IN (1, 26);
SELECT tableoid::regclass, * FROM reading ORDER BY day;
INSERT INTO reading VALUES (1, 1) ON CONFLICT DO NOTHING;
MERGE INTO reading USING (SELECT) s ON true WHEN MATCHED THEN DELETE;
WITH w AS (SELECT 1) INSERT INTO reading SELECT * FROM w;
CREATE RULE back AS ON INSERT TO early DO INSERT INTO reading VALUES (NEW.*);
INSERT INTO reading VALUES (15, 0);
DROP TABLE early, late, reading;
-- Each statement has its triggers and its checks of foreign keys. A cascade fires rules.
TRUNCATE journal RESTART IDENTITY;
CREATE TABLE head (id int PRIMARY KEY);
CREATE TABLE line (head int REFERENCES head ON DELETE CASCADE);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO journal (what, after) SELECT TG_TABLE_NAME, count(*) FROM line; RETURN NULL; END$$;
CREATE TRIGGER note AFTER INSERT ON head FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER INSERT ON line FOR EACH ROW EXECUTE FUNCTION note();
CREATE RULE first_line AS ON INSERT TO head DO (INSERT INTO line VALUES (abs(NEW.id)); SELECT count(*) AS notes FROM journal);
CREATE RULE gone AS ON DELETE TO line DO INSERT INTO journal (what, before) VALUES ('gone', OLD.head);
INSERT INTO head VALUES (1);
INSERT INTO head VALUES (-2);
DO $$DECLARE n int; BEGIN INSERT INTO head VALUES (3), (4); GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '%', n; END$$;
DELETE FROM head WHERE id = 1;
BEGIN ISOLATION LEVEL REPEATABLE READ;
INSERT INTO head VALUES (5) RETURNING id;
DELETE FROM head WHERE id = 5;
COMMIT;
SELECT what, before, after FROM journal ORDER BY no;
CREATE OR REPLACE RULE gone AS ON DELETE TO line DO INSTEAD NOTHING;
EXPLAIN DELETE FROM line;
\set VERBOSITY sqlstate
DELETE FROM head;
DROP TABLE line, head, journal;
DROP FUNCTION note;
