-- A handler that names query_canceled catches a cancel and statement_timeout.
CREATE TABLE done (step text);
SET statement_timeout = 500;
DO $$
BEGIN
    BEGIN
        INSERT INTO done VALUES ('undone');
        LOOP END LOOP;
    EXCEPTION WHEN query_canceled THEN
        RAISE NOTICE '% %', SQLSTATE, SQLERRM;
    END;
    PERFORM pg_sleep(0.6); -- the timeout comes only once
    INSERT INTO done VALUES ('after the timeout');
END $$;
\set VERBOSITY terse
SELECT pg_sleep(100);
RESET statement_timeout;
CREATE FUNCTION cancelled() RETURNS void LANGUAGE plpgsql AS $$
BEGIN PERFORM pg_cancel_backend(pg_backend_pid()), pg_sleep(100); END $$;
DO $$
BEGIN
    FOR i IN 1..2 LOOP
        BEGIN
            BEGIN PERFORM cancelled(); EXCEPTION WHEN OTHERS THEN RAISE NOTICE 'not here'; END;
        EXCEPTION WHEN operator_intervention THEN INSERT INTO done VALUES (SQLERRM);
        END;
    END LOOP;
    BEGIN
        BEGIN PERFORM cancelled(); EXCEPTION WHEN SQLSTATE '57014' THEN RAISE; END;
    EXCEPTION WHEN query_canceled THEN RAISE NOTICE 'again: %', SQLERRM;
    END;
END $$;
DO $$ BEGIN PERFORM cancelled(); EXCEPTION WHEN query_canceled THEN RAISE; END $$;
TABLE done;
DROP TABLE done;
DROP FUNCTION cancelled;
