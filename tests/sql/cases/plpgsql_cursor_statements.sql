-- Cursors of PL/pgSQL over statements that run whole at the first fetch.
CREATE TABLE item (id int PRIMARY KEY, label text);
CREATE TABLE part (item int REFERENCES item ON DELETE CASCADE);
CREATE FUNCTION open_text(query text) RETURNS refcursor LANGUAGE plpgsql AS $$
DECLARE c refcursor := 'c';
BEGIN OPEN c FOR EXECUTE query; RETURN c; END $$;
CREATE FUNCTION open_insert(first int, label text) RETURNS refcursor LANGUAGE plpgsql AS $$
DECLARE c refcursor := 'c'; r record;
BEGIN
    SELECT label AS word INTO r;
    OPEN c FOR INSERT INTO item SELECT i, r.word FROM generate_series(first, first + 2) i RETURNING *;
    first := -1;
    SELECT 1 AS other, 2 AS word INTO r;
    RETURN c;
END $$;

-- Nothing runs without a fetch, and everything with the first.
BEGIN;
SELECT open_insert(1, 'never');
SELECT name, is_scrollable, is_holdable FROM pg_cursors;
COMMIT;
SELECT count(*) FROM item;
BEGIN;
SELECT open_insert(1, 'one');
SELECT count(*) FROM item;
FETCH c;
SELECT count(*) FROM item;
FETCH ALL c;
FETCH c;
COMMIT;
BEGIN;
SELECT open_insert(4, 'two');
MOVE 0 c;
SELECT count(*) FROM item;
FETCH 2 c;
FETCH PRIOR c;
ROLLBACK;

-- The snapshot is that of the fetch. Keys and triggers act at once.
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% of %', TG_OP, OLD.id; RETURN NULL; END $$;
CREATE TRIGGER tell AFTER DELETE ON item FOR EACH ROW EXECUTE FUNCTION tell();
BEGIN;
SELECT open_text('DELETE FROM item WHERE id > 2 RETURNING id');
INSERT INTO item VALUES (9, 'late');
INSERT INTO part VALUES (9);
FETCH c;
SELECT count(*) FROM part;
FETCH ALL c;
ROLLBACK;
BEGIN;
SELECT open_text('DELETE FROM item WHERE false RETURNING id');
FETCH c;
FETCH c;
UPDATE item SET label = '' WHERE CURRENT OF c;
ROLLBACK;

-- A failed statement ends its cursor. The rows outlast the savepoint that has made them.
BEGIN;
SELECT open_insert(3, 'again');
SAVEPOINT s;
FETCH c;
ROLLBACK TO s;
FETCH c;
ROLLBACK TO s;
CLOSE c;
RELEASE s;
SELECT open_insert(20, 'undone');
SAVEPOINT s;
FETCH c;
ROLLBACK TO s;
FETCH ALL c;
SELECT count(*) FROM item;
ROLLBACK;

-- Bound cursors, loops, SCROLL and WITH.
DO $$
DECLARE
    renamed CURSOR (word text) FOR UPDATE item SET label = word RETURNING id, label;
    both_ways SCROLL CURSOR FOR UPDATE item SET label = label || '!' RETURNING label;
    moved CURSOR FOR WITH added AS (INSERT INTO part SELECT id FROM item RETURNING item)
        SELECT item * 10 FROM added ORDER BY 1;
    t text;
BEGIN
    FOR r IN renamed('new') LOOP RAISE NOTICE '% %', r.id, r.label; EXIT WHEN r.id = 2; END LOOP;
    OPEN both_ways;
    FETCH LAST FROM both_ways INTO t;
    MOVE BACKWARD ALL FROM both_ways;
    GET DIAGNOSTICS t = ROW_COUNT;
    RAISE NOTICE 'passed %', t;
    FETCH both_ways INTO t;
    RAISE NOTICE '%', FOUND;
    OPEN moved;
    FETCH moved INTO t;
    RAISE NOTICE '% of %', t, (SELECT count(*) FROM part);
    FETCH LAST FROM moved INTO t;
    FETCH PRIOR FROM moved INTO t;
    RAISE NOTICE '%', t;
END $$;
DO $$
DECLARE c refcursor; n int; total bigint := 0;
BEGIN
    SET LOCAL work_mem = '64kB';
    OPEN c FOR EXECUTE 'INSERT INTO item SELECT i, repeat($1, 50) FROM generate_series(100, $2) i RETURNING id, label'
        USING 'x', 5099;
    LOOP FETCH c INTO n; EXIT WHEN NOT FOUND; total := total + n; END LOOP;
    RAISE EXCEPTION 'sum %', total;
END $$;
DO $$
DECLARE c CURSOR FOR UPDATE item SET label = 'x' RETURNING id;
BEGIN FOR r IN c LOOP COMMIT; END LOOP; END $$;

-- Utility statements.
PREPARE some_items (int) AS SELECT id FROM item WHERE id <= $1 ORDER BY id;
PREPARE no_rows AS DELETE FROM part;
CREATE PROCEDURE twice(INOUT n int) LANGUAGE plpgsql AS 'BEGIN n := n * 2; END';
CREATE PROCEDURE nothing() LANGUAGE plpgsql AS 'BEGIN END';
BEGIN;
SELECT open_text('SHOW application_name');
SET LOCAL application_name = 'later';
FETCH ALL c; CLOSE c;
SELECT open_text('EXPLAIN (COSTS OFF) SELECT 1');
FETCH ALL c; CLOSE c;
SELECT open_text('EXECUTE some_items(2)');
FETCH c; FETCH ALL c; CLOSE c;
SELECT open_text('CALL twice(21)');
FETCH ALL c; CLOSE c;
DECLARE inner_one CURSOR FOR SELECT generate_series(1, 5) AS n;
SELECT open_text('FETCH 3 FROM inner_one');
FETCH inner_one;
FETCH c;
FETCH inner_one;
FETCH ALL c;
COMMIT;
SELECT open_text('DELETE FROM part');
SELECT open_text('EXECUTE no_rows');
SELECT open_text('EXECUTE missing');
SELECT open_text('FETCH missing');
SELECT open_text('MOVE missing');
SELECT open_text('CALL nothing()');
SELECT open_text('RESET work_mem');
ALTER FUNCTION open_text STABLE;
SELECT open_text('DELETE FROM part RETURNING item');
SELECT open_text('WITH d AS (DELETE FROM part RETURNING item) TABLE d');
SELECT open_text('SHOW work_mem');
ALTER FUNCTION open_text VOLATILE;

-- Names are those of the routine. Privileges and the transaction's mode are the reader's.
CREATE SCHEMA aside;
CREATE TABLE aside.item (id int, label text);
CREATE ROLE cursor_reader;
GRANT USAGE ON SCHEMA aside TO cursor_reader;
ALTER FUNCTION open_insert SET search_path = aside SECURITY DEFINER;
BEGIN;
CREATE TABLE unrelated ();
SELECT open_insert(1, 'aside');
FETCH c;
SELECT count(*) FROM aside.item;
ROLLBACK;
ALTER FUNCTION open_insert SECURITY INVOKER;
BEGIN;
SET LOCAL ROLE cursor_reader;
SELECT open_insert(1, 'denied');
FETCH c;
ROLLBACK;
BEGIN;
DO $$DECLARE c refcursor := 'c'; BEGIN OPEN c FOR INSERT INTO item VALUES (50, date '01/02/2020') RETURNING label; END$$;
SET LOCAL DateStyle = 'ISO, DMY';
SET LOCAL search_path = pg_catalog;
FETCH c;
ROLLBACK;
BEGIN READ ONLY;
SELECT open_insert(1, 'read only');
FETCH c;
ROLLBACK;

DEALLOCATE ALL;
DROP TABLE part, item, aside.item;
DROP SCHEMA aside;
DROP ROLE cursor_reader;
DROP ROUTINE open_text, open_insert, tell, twice, nothing;
