-- COMMIT and ROLLBACK in procedures and DO blocks.
\set SHOW_CONTEXT never
CREATE TABLE kept (n int UNIQUE DEFERRABLE INITIALLY DEFERRED);
CREATE FUNCTION take() RETURNS int[] LANGUAGE sql AS
    'WITH gone AS (DELETE FROM kept RETURNING n) SELECT array_agg(n ORDER BY n) FROM gone';
CREATE PROCEDURE evens(high int, INOUT said text DEFAULT '') LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 1..high LOOP
        INSERT INTO kept VALUES (i);
        IF i % 2 = 0 THEN COMMIT; ELSE ROLLBACK; END IF;
        said := said || i;
    END LOOP;
END $$;
CALL evens(5);
SELECT take();
DO $$ DECLARE s text := '>'; BEGIN CALL evens(2, s); RAISE NOTICE '%', s; DO 'BEGIN COMMIT; END'; INSERT INTO kept VALUES (9); END $$;
SELECT take();

-- an error undoes only the last transaction; so does a commit that fails
DO $$ BEGIN INSERT INTO kept VALUES (1); COMMIT; INSERT INTO kept VALUES (2); RAISE 'stop'; END $$;
CREATE PROCEDURE twice() LANGUAGE plpgsql AS $$
DECLARE c CURSOR FOR SELECT generate_series(1, 3); r record;
BEGIN
    FOR r IN SELECT generate_series(1, 3) LOOP
        FOR one IN c LOOP INSERT INTO kept VALUES (3); COMMIT; END LOOP;
    END LOOP;
END $$;
DO 'BEGIN CALL twice(); END';
SELECT take(), (SELECT count(*) FROM pg_cursors);

-- loops keep their rows; other cursors end
CREATE TABLE source AS SELECT n, repeat('x', n % 7) AS pad FROM generate_series(1, 5000) n;
DO $$
DECLARE r record; total bigint := 0; c CURSOR FOR SELECT * FROM source WHERE n <= 3 ORDER BY n FOR UPDATE;
        other CURSOR FOR SELECT 1;
BEGIN
    FOR r IN SELECT * FROM source LOOP
        total := total + r.n + length(r.pad);
        IF r.n % 1500 = 2 THEN DELETE FROM source WHERE n > 3; ROLLBACK; END IF;
    END LOOP;
    RAISE NOTICE '%', total;
    OPEN other;
    FOR one IN c LOOP
        DELETE FROM source WHERE n > 3;
        INSERT INTO kept VALUES (one.n);
        IF one.n = 1 THEN ROLLBACK; ELSE COMMIT; END IF;
    END LOOP;
    FOR r IN EXECUTE 'SELECT n + 10 AS n FROM source WHERE n < 4 ORDER BY 1 FOR UPDATE' LOOP
        COMMIT;
        DROP TABLE IF EXISTS source;
        INSERT INTO kept VALUES (r.n);
    END LOOP;
    COMMIT;
    MOVE other;
END $$;
SELECT take();
DO $$ DECLARE r record; BEGIN FOR r IN INSERT INTO kept VALUES (1) RETURNING n LOOP COMMIT; END LOOP; END $$;

-- definitions, settings, times and modes
CREATE PROCEDURE define() LANGUAGE plpgsql AS $$
BEGIN
    CREATE TABLE lost (a int); ROLLBACK;
    CREATE TABLE made (a int); INSERT INTO made VALUES (1); COMMIT;
    CREATE INDEX ON made (a); CREATE TEMP TABLE brief (a int) ON COMMIT DROP; COMMIT;
    ALTER TABLE made ADD b int DEFAULT 2;
END $$;
DO $$ BEGIN CALL define(); COMMIT; RAISE NOTICE '% % %', to_regclass('lost'), to_regclass('brief'), (SELECT made FROM made); END $$;
DO $$
DECLARE began timestamptz := now(); asked timestamptz := statement_timestamp();
BEGIN
    SET LOCAL work_mem = '77MB'; SET application_name = 'stays'; PERFORM pg_sleep(0.002); COMMIT;
    SET application_name = 'goes'; ROLLBACK;
    RAISE NOTICE '% % % %', current_setting('work_mem') = '77MB', current_setting('application_name'),
        now() > began, statement_timestamp() = asked;
    COMMIT;
    SET LOCAL work_mem = '5MB';
    SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY;
    COMMIT AND CHAIN; ROLLBACK AND CHAIN;
    RAISE NOTICE '% %', current_setting('transaction_isolation'), current_setting('transaction_read_only');
    COMMIT AND NO CHAIN;
    RAISE NOTICE '% %', current_setting('transaction_isolation'), current_setting('transaction_read_only');
END $$;
RESET application_name;
SET statement_timeout = 200;
DO 'BEGIN LOOP INSERT INTO kept VALUES (1); DELETE FROM kept; ROLLBACK; COMMIT; PERFORM pg_sleep(0.01); END LOOP; END';
RESET statement_timeout;

-- locks end with each transaction
DO $$
DECLARE held text := $q$SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' OR relation = 'kept'::regclass$q$; n int;
BEGIN
    LOCK kept; PERFORM pg_advisory_xact_lock(1), pg_advisory_lock(2);
    EXECUTE held INTO n; RAISE NOTICE '%', n; COMMIT;
    EXECUTE held INTO n; RAISE NOTICE '%', n; PERFORM pg_advisory_unlock(2);
END $$;

-- a deferred trigger runs at each commit, and cannot commit itself
CREATE FUNCTION late() RETURNS trigger LANGUAGE plpgsql AS
    $$ BEGIN RAISE NOTICE 'late %', NEW.n; IF NEW.n = 3 THEN COMMIT; END IF; RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER late AFTER INSERT ON kept INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION late();
DO $$ BEGIN FOR i IN 1..4 LOOP INSERT INTO kept VALUES (i); RAISE NOTICE 'early %', i; COMMIT; END LOOP; END $$;
DROP FUNCTION late CASCADE;
SELECT take();

-- a handler may commit, and its block may not
DO $$ BEGIN RAISE 'stop'; EXCEPTION WHEN OTHERS THEN INSERT INTO kept VALUES (1); COMMIT; RAISE; END $$;
SELECT take();
DO 'BEGIN COMMIT; EXCEPTION WHEN division_by_zero THEN END';
DO 'BEGIN ROLLBACK; EXCEPTION WHEN division_by_zero THEN END';

\set VERBOSITY sqlstate
DO $$ DECLARE s text; BEGIN CALL evens(1, s); EXCEPTION WHEN division_by_zero THEN END $$;
BEGIN;
CALL evens(1);
ROLLBACK;
SELECT 1 \; CALL evens(1);
DO $$ BEGIN EXECUTE 'CALL evens(1)'; END $$;
DO $$ BEGIN EXECUTE 'COMMIT'; END $$;
CREATE FUNCTION commits() RETURNS void LANGUAGE plpgsql AS 'BEGIN COMMIT; END';
CREATE FUNCTION calls() RETURNS void LANGUAGE plpgsql AS 'DECLARE s text; BEGIN CALL evens(1, s); END';
CREATE PROCEDURE in_sql() LANGUAGE sql AS 'CALL twice()';
SELECT commits();
DO 'BEGIN PERFORM calls(); END';
CALL in_sql();
ALTER PROCEDURE evens SECURITY DEFINER;
CALL evens(1);
ALTER PROCEDURE evens SECURITY INVOKER SET search_path = public;
CALL evens(1);
DROP ROUTINE take, evens, twice, define, commits, calls, in_sql;
DROP TABLE kept, made;
