-- The texts of RAISE and ASSERT keep their length: in handlers, after a second RAISE, and for the client.
CREATE FUNCTION complain(n int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    RAISE EXCEPTION '<%>', repeat('ä', n) USING DETAIL = repeat('d', n + 1), HINT = 'short';
END$$;
DO $$
DECLARE message text; detail text; hint text;
BEGIN
    BEGIN
        PERFORM complain(2000);
    EXCEPTION WHEN OTHERS THEN
        BEGIN
            PERFORM complain(3000);
        EXCEPTION WHEN OTHERS THEN
            RAISE NOTICE 'inner: %', length(SQLERRM);
        END;
        RAISE;
    END;
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS message = MESSAGE_TEXT, detail = PG_EXCEPTION_DETAIL, hint = PG_EXCEPTION_HINT;
    RAISE NOTICE 'outer: % % %', length(message), length(detail), hint;
END$$;
DO $$BEGIN ASSERT false, repeat('a', 700); EXCEPTION WHEN assert_failure THEN RAISE NOTICE '%', length(SQLERRM); END$$;
DO $$BEGIN RAISE NOTICE '%!', repeat('n', 520); END$$;
SELECT complain(520);
SELECT 1 / 0;
DROP FUNCTION complain;
