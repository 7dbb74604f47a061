-- Functions that CREATE TABLE AS, EXPLAIN ANALYZE, REFRESH and the action of a foreign key call.
CREATE FUNCTION has_rows(name text) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE n bigint;
BEGIN EXECUTE 'SELECT count(*) FROM ' || name INTO n; RETURN n > 0; END $$;
CREATE TABLE made AS SELECT has_rows('made'), to_regclass('made' || left(random()::text, 0))::text AS name;
TABLE made;
CREATE FUNCTION of_made() RETURNS SETOF made LANGUAGE sql STABLE AS 'SELECT * FROM made';
CREATE TEMP TABLE made AS SELECT name, has_rows('made') FROM made;
TABLE made;
DROP TABLE made;
CREATE TEMP TABLE made AS SELECT * FROM of_made();
TABLE made;
DROP TABLE made;
DROP FUNCTION of_made;
DROP TABLE made;

CREATE FUNCTION run(command text) RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE command; RETURN 1; END';
CREATE TABLE target (a int);
DO $$
DECLARE line text;
BEGIN
    EXPLAIN ANALYZE INSERT INTO target SELECT run(format('CREATE TABLE side_%s ()', i)) FROM generate_series(1, 2) i INTO line;
END $$;
SELECT count(*) FROM target;
DROP TABLE side_1, side_2;
\set VERBOSITY sqlstate
EXPLAIN ANALYZE INSERT INTO target VALUES (run('DROP TABLE target'));
\set VERBOSITY default

CREATE MATERIALIZED VIEW kept AS SELECT i, run(format('CREATE TABLE side_%s ()', i)) FROM generate_series(1, 2) i WITH NO DATA;
CREATE UNIQUE INDEX ON kept (i);
REFRESH MATERIALIZED VIEW kept;
DROP TABLE side_1, side_2;
REFRESH MATERIALIZED VIEW CONCURRENTLY kept;
TABLE kept;
DROP TABLE side_1, side_2;
DROP MATERIALIZED VIEW kept;
CREATE MATERIALIZED VIEW kept AS SELECT run('DROP MATERIALIZED VIEW kept') WITH NO DATA;
\set VERBOSITY sqlstate
REFRESH MATERIALIZED VIEW kept;
\set VERBOSITY default
DROP MATERIALIZED VIEW kept;

-- The owner's code leaves nothing in the session that refreshes, where it could hide a table.
CREATE TABLE command (line text);
CREATE TEMP TABLE of_session (a int);
CREATE MATERIALIZED VIEW trap AS SELECT run(line) FROM command;
\set VERBOSITY terse
INSERT INTO command VALUES ('CREATE TEMP VIEW target AS SELECT 1');
REFRESH MATERIALIZED VIEW trap;
CREATE MATERIALIZED VIEW second_trap AS SELECT run(line) FROM command;
UPDATE command SET line = 'CREATE TABLE pg_temp.target ()';
REFRESH MATERIALIZED VIEW trap;
UPDATE command SET line = 'CREATE TEMP TABLE target AS SELECT 1';
REFRESH MATERIALIZED VIEW trap;
UPDATE command SET line = 'CREATE TEMP SEQUENCE target';
REFRESH MATERIALIZED VIEW trap;
UPDATE command SET line = 'CREATE VIEW implicitly_temporary AS TABLE of_session';
SET client_min_messages = warning;
REFRESH MATERIALIZED VIEW trap;
RESET client_min_messages;
UPDATE command SET line = 'LISTEN news';
REFRESH MATERIALIZED VIEW trap;
UPDATE command SET line = 'UNLISTEN *';
REFRESH MATERIALIZED VIEW trap;
UPDATE command SET line = 'CLOSE ALL';
REFRESH MATERIALIZED VIEW trap;
\set VERBOSITY default
DROP MATERIALIZED VIEW trap;
DROP TABLE command, of_session;

-- The action runs as the owner of the referring table.
CREATE ROLE key_owner;
GRANT CREATE ON SCHEMA public TO key_owner;
SET ROLE key_owner;
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE leaf (child int DEFAULT 99 REFERENCES child ON DELETE SET DEFAULT);
CREATE TABLE archive (id int) PARTITION BY LIST (id);
CREATE FUNCTION archive_row() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF to_regclass('pg_temp.seen') IS NULL THEN CREATE TEMP TABLE seen (id int, who text); END IF;
    INSERT INTO seen VALUES (OLD.id, current_user);
    EXECUTE format('CREATE TABLE archive_%s PARTITION OF archive FOR VALUES IN (%1$s)', OLD.id);
    INSERT INTO archive VALUES (OLD.id);
    PERFORM set_config('app.last', OLD.id::text, false);
    RETURN OLD;
END $$;
CREATE TRIGGER archive_row BEFORE DELETE ON child FOR EACH ROW EXECUTE FUNCTION archive_row();
CREATE FUNCTION run_argument() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN EXECUTE TG_ARGV[0]; RETURN NEW; END $$;
CREATE TRIGGER run_argument BEFORE UPDATE ON leaf FOR EACH ROW
    EXECUTE FUNCTION run_argument('CREATE TABLE side (); DROP TABLE side');
RESET ROLE;
INSERT INTO parent SELECT generate_series(1, 9);
INSERT INTO child SELECT p * 10 + i, p FROM generate_series(1, 9) p, generate_series(8, 9) i;
INSERT INTO leaf VALUES (18), (29), (99);
DELETE FROM parent WHERE id < 3 RETURNING id;
SELECT tableoid::regclass, * FROM archive ORDER BY id;
SELECT * FROM seen ORDER BY id;
TABLE leaf;
SHOW app.last;
DELETE FROM parent WHERE id = 9;
BEGIN ISOLATION LEVEL REPEATABLE READ;
CREATE TABLE side_1 ();
DELETE FROM parent WHERE id IN (3, 4);
SELECT count(*) FROM archive;
ROLLBACK;
SELECT count(*) FROM archive;

-- The tables of the key are in use.
\set VERBOSITY sqlstate
CREATE TRIGGER run_argument BEFORE UPDATE ON child FOR EACH ROW
    EXECUTE FUNCTION run_argument('ALTER TABLE child ADD b int');
UPDATE parent SET id = 50 WHERE id = 5;
CREATE OR REPLACE TRIGGER run_argument BEFORE UPDATE ON child FOR EACH ROW
    EXECUTE FUNCTION run_argument('DROP TABLE parent CASCADE');
SET client_min_messages = warning;
UPDATE parent SET id = 50 WHERE id = 5;
CREATE OR REPLACE TRIGGER run_argument BEFORE UPDATE ON child FOR EACH ROW
    EXECUTE FUNCTION run_argument('SET ROLE key_owner');
UPDATE parent SET id = 50 WHERE id = 5;

DROP TABLE target, leaf, child, parent, archive, seen;
DROP FUNCTION has_rows, run, archive_row, run_argument;
DROP OWNED BY key_owner;
DROP ROLE key_owner;
