-- The CONTEXT of an error and the message of a notice arrive whole.
CREATE FUNCTION descend(n int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
    IF n = 0 THEN RAISE 'bottom'; END IF;
    PERFORM descend(n - 1);
    RETURN n;
END $$;
SELECT descend(12);
-- A handler keeps the context of its error while another one with the same beginning passes.
DO $$
DECLARE lines text;
BEGIN
    RAISE NOTICE '%', descend(12);
EXCEPTION WHEN OTHERS THEN
    BEGIN
        lines := descend(20);
    EXCEPTION WHEN OTHERS THEN NULL;
    END;
    GET STACKED DIAGNOSTICS lines = PG_EXCEPTION_CONTEXT;
    RAISE NOTICE '% bytes', length(lines);
    RAISE;
END $$;
DROP FUNCTION descend;
SELECT format('DROP FUNCTION IF EXISTS absent(%s)', repeat('timestamptz, ', 50) || 'text') \gexec
