-- CONTEXT repeats an expression that has a sub-query, but not a simple one.
CREATE FUNCTION stack() RETURNS text LANGUAGE plpgsql AS $$
DECLARE stack text;
BEGIN GET DIAGNOSTICS stack = PG_CONTEXT; RETURN stack; END $$;
DO $$
DECLARE n int; context text;
BEGIN
    FOR divisor IN REVERSE 2 .. 0 LOOP
        BEGIN
            n := (SELECT 1 / divisor);
        EXCEPTION WHEN division_by_zero THEN
            GET STACKED DIAGNOSTICS context = PG_EXCEPTION_CONTEXT;
            RAISE NOTICE '%', context;
        END;
    END LOOP;
    RAISE NOTICE '%', stack();
    RAISE NOTICE '%', (SELECT stack());
    n := 0;
    IF EXISTS (SELECT FROM generate_series(0, 1) g WHERE 1 / g = n) THEN END IF;
END $$;
DROP FUNCTION stack;
