-- PREPARE, EXECUTE, DEALLOCATE, DISCARD, RESET ALL and DECLARE WITH HOLD in routines.
CREATE TABLE note (id int, body text);
CREATE FUNCTION run(command text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE n bigint;
BEGIN EXECUTE command; GET DIAGNOSTICS n = ROW_COUNT; RETURN n; END $$;

DO $$
DECLARE r record; n int;
BEGIN
    PREPARE add_note (int, text) AS INSERT INTO note VALUES ($1, $2);
    PREPARE notes AS SELECT * FROM note ORDER BY id;
    EXECUTE 'EXECUTE add_note(1, ''one'')';
    EXECUTE format('EXECUTE add_note(%s, %L)', 2, 'two');
    FOR r IN EXECUTE 'EXECUTE notes' LOOP
        RAISE NOTICE '%', r;
        EXECUTE format('EXECUTE add_note(%s, NULL)', r.id + 10);
    END LOOP;
    EXECUTE 'EXECUTE notes' INTO n;
    RAISE NOTICE 'first %', n;
END $$;
SELECT name, parameter_types, from_sql FROM pg_prepared_statements ORDER BY 1;
EXECUTE notes;
SELECT run('EXECUTE notes'), run('EXECUTE add_note(3, NULL)'), run('EXPLAIN (COSTS OFF) EXECUTE add_note(0, NULL)');
SELECT run('CREATE TABLE copied AS EXECUTE notes');
SELECT run('PREPARE notes AS SELECT 1');
SELECT run('EXECUTE missing');
SELECT run('EXECUTE add_note(1)');
SELECT run('DEALLOCATE missing');

-- No rollback undoes them.
DO $$
BEGIN
    PREPARE kept AS SELECT 'kept' AS word;
    DEALLOCATE add_note;
    RAISE division_by_zero;
END $$;
SELECT name FROM pg_prepared_statements ORDER BY 1;

-- A statement may deallocate itself, and so may its arguments others.
PREPARE self AS SELECT run('DEALLOCATE self'), 'still here' AS word;
SELECT run('EXECUTE self');
EXECUTE self;
PREPARE self (bigint, text) AS SELECT $1, $2;
EXECUTE self(run('DEALLOCATE notes'), 'still here');
SELECT run('DEALLOCATE ALL');
SELECT count(*) FROM pg_prepared_statements;
PREPARE endless AS SELECT run('EXECUTE endless');
DO $$ BEGIN EXECUTE 'EXECUTE endless'; EXCEPTION WHEN statement_too_complex THEN RAISE NOTICE 'too deep'; END $$;

-- Each EXECUTE goes by its own search path.
CREATE SCHEMA aside;
CREATE TABLE aside.note AS SELECT 100 AS id;
CREATE FUNCTION count_aside() RETURNS bigint LANGUAGE plpgsql SET search_path = aside AS $$
DECLARE n bigint;
BEGIN EXECUTE 'EXECUTE counted' INTO n; RETURN n; END $$;
PREPARE counted AS SELECT count(*) FROM note;
EXECUTE counted;
SELECT count_aside();
EXECUTE counted;

-- Bodies in SQL, and those that may not write.
CREATE FUNCTION in_sql() RETURNS int LANGUAGE sql AS 'PREPARE of_sql AS SELECT 7 AS n; EXECUTE of_sql; SELECT 1';
SELECT in_sql();
EXECUTE of_sql;
ALTER FUNCTION run STABLE;
SELECT run('PREPARE p AS SELECT 1');
SELECT run('EXECUTE of_sql');
SELECT run('DISCARD PLANS');
ALTER FUNCTION run VOLATILE;
CREATE MATERIALIZED VIEW trap AS SELECT run('PREPARE trap AS SELECT 1');
CREATE MATERIALIZED VIEW trap AS SELECT run('DECLARE trap CURSOR WITH HOLD FOR SELECT 1');

CREATE SEQUENCE counter;
SELECT nextval('counter'), run('DISCARD PLANS'), currval('counter');
SELECT run('DISCARD SEQUENCES');
SELECT currval('counter');
SELECT run('DISCARD ALL');
CREATE TEMP TABLE scratch AS SELECT 1 AS n;
SELECT run('DISCARD TEMP') FROM scratch;
DO $$ BEGIN DISCARD TEMP; RAISE division_by_zero; EXCEPTION WHEN OTHERS THEN NULL; END $$;
TABLE scratch;
DO $$ BEGIN DISCARD TEMP; CREATE TEMP TABLE fresh AS SELECT 2 AS n; END $$;
SELECT to_regclass('scratch'), * FROM fresh;
SELECT run('DISCARD TEMP');
SELECT to_regclass('fresh');

SET work_mem = '9MB';
SET my.word = 'set';
DO $$ BEGIN RESET ALL; RAISE division_by_zero; EXCEPTION WHEN OTHERS THEN NULL; END $$;
SELECT current_setting('work_mem'), current_setting('my.word');
SELECT run('RESET ALL');
SELECT current_setting('work_mem') = '9MB', current_setting('my.word');

CREATE FUNCTION hold(above int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN EXECUTE 'DECLARE held CURSOR WITH HOLD FOR SELECT id FROM note WHERE id > $1 ORDER BY id' USING above; END $$;
SELECT hold(2);
DROP FUNCTION hold;
DELETE FROM note WHERE id = 11;
FETCH 2 held;
FETCH BACKWARD 1 held;
CLOSE held;
DO $$
DECLARE c refcursor := 'across'; n int;
BEGIN
    EXECUTE 'DECLARE across CURSOR WITH HOLD FOR SELECT id FROM note ORDER BY id';
    FOR i IN 1..2 LOOP
        FETCH c INTO n;
        DELETE FROM note;
        COMMIT;
        RAISE NOTICE '%', n;
    END LOOP;
    EXECUTE 'DECLARE undone CURSOR WITH HOLD FOR SELECT 1';
    ROLLBACK;
END $$;
SELECT name, is_holdable FROM pg_cursors;
FETCH ALL across;

DISCARD ALL;
DROP TABLE note, copied, aside.note;
DROP SCHEMA aside;
DROP SEQUENCE counter;
DROP FUNCTION run, count_aside, in_sql;
