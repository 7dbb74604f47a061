-- PL/pgSQL: RAISE, ASSERT, handlers and dynamic SQL
DO $$ BEGIN RAISE 'plain % and %', 1, ARRAY[1, 2]; END $$;
\echo :SQLSTATE
DO $$ BEGIN RAISE unique_violation USING DETAIL = 'd' || 1, HINT := 'h'; END $$;
\echo :SQLSTATE
DO $$ BEGIN RAISE SQLSTATE 'AB123'; END $$;
DO $$ BEGIN RAISE EXCEPTION USING ERRCODE = 'division_by_zero', MESSAGE = E'a\tb'; END $$;
\echo :SQLSTATE
DO $$ BEGIN RAISE NOTICE 'n' USING DETAIL = 'd', HINT = 'h'; RAISE 'a' USING MESSAGE = 'b'; END $$;
DO $$ BEGIN RAISE 'a' USING HINT = NULL; END $$;
DO $$ BEGIN RAISE; END $$;
DO $$ BEGIN RAISE '% %', 1; END $$;
DO $$ BEGIN RAISE no_such_condition; END $$;
SET client_min_messages = error;
DO $$ BEGIN RAISE WARNING 'hidden'; RAISE INFO 'shown'; END $$;
RESET client_min_messages;
DO $$ BEGIN ASSERT true; ASSERT 1 > 2, 'so ' || 'wrong'; EXCEPTION WHEN OTHERS THEN END $$;
DO $$ BEGIN ASSERT NULL; EXCEPTION WHEN assert_failure THEN RAISE NOTICE '%', SQLERRM; END $$;
CREATE TABLE account (id int PRIMARY KEY, balance int CHECK (balance >= 0));
CREATE FUNCTION open_account(wanted int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO account VALUES (wanted, 0);
END $$;
CREATE FUNCTION open_two(wanted int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM open_account(wanted + 1);
    PERFORM open_account(wanted);
END $$;
SELECT open_account(1) IS NULL;
SELECT open_two(1);
-- A handler sees the variables as they are, and the rows as they were.
DO $$
DECLARE step int := 0; detail text; name text; tab text; context text;
BEGIN
    UPDATE account SET balance = 5;
    BEGIN
        step := 1;
        SET LOCAL application_name = 'undone';
        CREATE TABLE undone (a int);
        INSERT INTO undone VALUES (1);
        UPDATE account SET balance = 6;
        PERFORM open_two(1);
        step := 2;
    EXCEPTION
        WHEN division_by_zero OR SQLSTATE '22003' THEN RAISE NOTICE 'wrong handler';
        WHEN integrity_constraint_violation THEN
            GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL, name = CONSTRAINT_NAME,
                tab = TABLE_NAME, context = PG_EXCEPTION_CONTEXT;
            RAISE NOTICE '% % % % % %', step, SQLSTATE, SQLERRM, detail, name, tab;
            RAISE NOTICE '%', context;
    END;
    RAISE NOTICE '% % %', (SELECT array_agg(account) FROM account), to_regclass('undone'),
        current_setting('application_name');
END $$;
DO $$
DECLARE zero int := 0;
BEGIN
    BEGIN
        RAISE 'first';
    EXCEPTION WHEN OTHERS THEN
        BEGIN RAISE 'second'; EXCEPTION WHEN raise_exception THEN RAISE NOTICE '%', SQLERRM; END;
        RAISE NOTICE '%', SQLERRM;
        RAISE;
    END;
EXCEPTION WHEN no_data_found THEN NULL;
END $$;
-- Handlers within a loop over a scan, and within a savepoint of the client
BEGIN;
SAVEPOINT s;
DO $$
DECLARE n int; failed int := 0;
BEGIN
    FOR n IN SELECT g % 1500 FROM generate_series(1, 2100) g LOOP
        BEGIN
            INSERT INTO account VALUES (n, n);
            CONTINUE;
        EXCEPTION WHEN unique_violation THEN failed := failed + 1;
        END;
    END LOOP;
    RAISE NOTICE '% %', failed, (SELECT count(*) FROM account);
END $$;
ROLLBACK TO s;
COMMIT;
SELECT * FROM account;
DO $$
DECLARE n bigint; r record; name text := 'made';
BEGIN
    EXECUTE format('CREATE TABLE %I (a int); INSERT INTO %1$I VALUES (1), (2), (3)', name);
    GET DIAGNOSTICS n = ROW_COUNT;
    RAISE NOTICE '% %', n, found;
    EXECUTE 'SELECT a, $2 AS b FROM made WHERE a > $1 ORDER BY a' INTO r USING 1, name;
    EXECUTE 'UPDATE made SET a = a + $1 RETURNING a' USING 10 INTO n;
    RAISE NOTICE '% %', r, n;
    DELETE FROM made WHERE a > 11;
    GET CURRENT DIAGNOSTICS n := ROW_COUNT;
    CREATE TEMP TABLE copied AS SELECT a, n AS deleted FROM made;
    RAISE NOTICE '%', (SELECT to_json(c) FROM copied c);
    ALTER TABLE made ADD b text DEFAULT 'new';
    SELECT * INTO STRICT r FROM made;
    RAISE NOTICE '%', r;
    EXECUTE '';
    DROP TABLE made, copied;
END $$;
DO $$ BEGIN EXECUTE NULL; END $$;
DO $$ DECLARE n int; BEGIN EXECUTE 'VALUES (1), (2)' INTO STRICT n; END $$;
DO $$ DECLARE n int; BEGIN EXECUTE 'DELETE FROM account' INTO n; END $$;
DO $$ BEGIN EXECUTE 'UPDATE account SET balance = -1'; END $$;
DO $$ BEGIN VACUUM account; END $$;
DROP FUNCTION open_account, open_two;
DROP TABLE account;
