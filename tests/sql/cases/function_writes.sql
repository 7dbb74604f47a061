-- Functions that write: what they see, and what the calling statement sees
CREATE TABLE t (id int PRIMARY KEY, n int);
CREATE TABLE log (id serial, note text);
INSERT INTO t SELECT g, 0 FROM generate_series(1, 1500) g;
CREATE FUNCTION note(text) RETURNS int LANGUAGE sql AS 'INSERT INTO log (note) VALUES ($1) RETURNING id';
CREATE FUNCTION notes() RETURNS bigint LANGUAGE sql VOLATILE AS 'SELECT count(*) FROM log';
CREATE FUNCTION notes_before() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT count(*) FROM log';
SELECT note('a'), notes(), notes_before(), (SELECT count(*) FROM log);
SELECT note('b'), notes(), notes_before() FROM generate_series(1, 3);
SELECT note('c') FROM t LIMIT 2;
DO $$ DECLARE i int; BEGIN SELECT note('d') INTO i FROM t; END $$;
SELECT note, count(*) FROM log GROUP BY 1 ORDER BY 1;
CREATE FUNCTION purge() RETURNS TABLE (id int, note text) LANGUAGE sql AS $$
    UPDATE log SET note = upper(note);
    WITH gone AS (DELETE FROM log RETURNING *) SELECT * FROM gone WHERE id < 3 ORDER BY id $$;
SELECT * FROM purge();
SELECT count(*) FROM log;
-- A scan does not meet the rows that its own calls add or change.
CREATE FUNCTION grow(k int) RETURNS int LANGUAGE sql AS $$
    INSERT INTO t VALUES (k + 1500, 0); UPDATE t SET n = n + 1 WHERE id = k + 1; SELECT 1 $$;
SELECT sum(grow(id)), sum(n) FROM t;
SELECT count(*), sum(n) FROM t;
SELECT sum(grow(id + 1500)) FROM t WHERE id BETWEEN 1 AND 5;
DO $$ DECLARE r record; c int := 0; BEGIN
    FOR r IN SELECT * FROM t ORDER BY id LOOP DELETE FROM t WHERE id = r.id + 1 AND id > 3; c := c + 1; END LOOP;
    RAISE NOTICE '%', c;
END $$;
SELECT * FROM t ORDER BY id;
CREATE FUNCTION touch(k int) RETURNS int LANGUAGE sql AS 'UPDATE t SET n = n + 100 WHERE id = k RETURNING n';
UPDATE t SET n = touch(3) WHERE id = 1;
UPDATE t SET n = touch(id) WHERE id = 1;
DELETE FROM t WHERE id = 2 AND touch(id) > 0;
SELECT * FROM t ORDER BY id;
-- Foreign keys are checked at the end of each statement, the outer one's last.
CREATE TABLE child (id int, parent int REFERENCES t ON DELETE CASCADE);
CREATE FUNCTION adopt(k int) RETURNS int LANGUAGE sql AS 'INSERT INTO child VALUES (0, k) RETURNING parent';
CREATE FUNCTION parent(k int) RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (k, 0) RETURNING id';
SELECT adopt(99);
INSERT INTO child VALUES (1, parent(7)), (2, parent(8));
INSERT INTO child VALUES (3, 99), (4, adopt(7));
DELETE FROM t WHERE id > 3 RETURNING id, adopt(1);
SELECT * FROM child ORDER BY 1, 2;
-- Volatility and read-only transactions
CREATE FUNCTION sly() RETURNS void LANGUAGE plpgsql STABLE AS 'BEGIN DELETE FROM t; END';
SELECT sly();
CREATE OR REPLACE FUNCTION sly() RETURNS void LANGUAGE plpgsql STABLE AS 'BEGIN PERFORM FROM t FOR UPDATE; END';
SELECT sly();
CREATE OR REPLACE FUNCTION sly() RETURNS void LANGUAGE plpgsql STABLE AS 'BEGIN DROP TABLE child; END';
SELECT sly();
CREATE OR REPLACE FUNCTION sly() RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN PERFORM note('e'); RAISE NOTICE '% %', (SELECT count(*) FROM log), notes(); END $$;
SELECT sly();
BEGIN READ ONLY;
SELECT note('f');
ROLLBACK;
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT note('g') > 0, notes(), notes_before();
ROLLBACK;
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'DELETE FROM t';
-- Definitions
CREATE FUNCTION run(command text) RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE command; RETURN 1; END';
SELECT run('DROP TABLE log') FROM log;
BEGIN;
SELECT run('CREATE TABLE part' || g || ' (a int)'), notes_before(), run('INSERT INTO part' || g || ' VALUES (1)') FROM generate_series(1, 2) g;
SELECT run('ALTER TABLE part1 ADD b int DEFAULT 2'), notes_before();
TABLE part1;
ROLLBACK;
SELECT to_regclass('part1');
CREATE TABLE made AS SELECT note('h') > 0 AS noted;
ALTER TABLE made ADD id int DEFAULT note('i');
SELECT noted, id > 0, notes() FROM made;
-- The owner's privileges
CREATE ROLE writes_clerk;
CREATE FUNCTION audited() RETURNS name LANGUAGE plpgsql SECURITY DEFINER SET search_path = public AS $$
BEGIN INSERT INTO log (note) VALUES (session_user); RETURN current_user; END $$;
CREATE FUNCTION let_in() RETURNS void LANGUAGE sql SECURITY DEFINER AS 'GRANT SELECT ON log TO writes_clerk';
SET ROLE writes_clerk;
SELECT note('j');
SELECT audited(), current_user;
SELECT let_in();
SELECT notes();
RESET ROLE;
REVOKE USAGE ON LANGUAGE plpgsql FROM PUBLIC;
SET ROLE writes_clerk;
DO 'BEGIN END';
RESET ROLE;
GRANT USAGE ON LANGUAGE plpgsql TO PUBLIC;

-- EXECUTE runs its query to the end; CREATE TABLE AS counts its rows.
DO $$ DECLARE i int; n int; before int := notes(); BEGIN
    EXECUTE 'SELECT note(''k'') FROM generate_series(1, 1100)' INTO i;
    GET DIAGNOSTICS n = ROW_COUNT;
    RAISE NOTICE '% rows, % notes', n, notes() - before;
    CREATE TABLE counted AS SELECT generate_series(1, 3);
    GET DIAGNOSTICS n = ROW_COUNT;
    RAISE NOTICE '% rows', n;
    DROP TABLE counted;
END $$;

-- The inner call drops the plan that the outer one is about to show.
CREATE FUNCTION explains(n int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE s text; BEGIN
    IF n > 0 THEN EXPLAIN ANALYZE SELECT explains(n - 1), 'now'::timestamp INTO s; END IF;
    RETURN n;
END $$;
SELECT explains(2);

-- A domain is checked when a variable is assigned, and not when it is read.
CREATE DOMAIN noted AS int NOT NULL CHECK (note('l') > 0);
CREATE FUNCTION fill(OUT x noted) LANGUAGE plpgsql AS 'BEGIN IF x IS NULL THEN x := 1; END IF; x := x; END';
CREATE FUNCTION twice(noted) RETURNS int LANGUAGE sql AS 'SELECT $1 + $1';
SELECT twice(fill());
SELECT count(*) FROM log WHERE note = 'l';
DROP FUNCTION explains, fill, twice;
DROP DOMAIN noted;
DROP TABLE made, child, t, log;
DROP FUNCTION note, notes, notes_before, purge, grow, touch, adopt, parent, sly, run, audited, let_in;
DROP ROLE writes_clerk;
