-- The names that RAISE gives to an error keep their length, also when it is raised again.
DO $$
DECLARE c text; t text; s text; k text; d text;
BEGIN
    BEGIN
        RAISE 'x' USING COLUMN = repeat('c', 900), TABLE = repeat('ä', 32), SCHEMA = 's', CONSTRAINT = repeat('k', 64), DATATYPE = repeat('d', 70);
    EXCEPTION WHEN OTHERS THEN
        BEGIN RAISE 'y' USING COLUMN = repeat('o', 100); EXCEPTION WHEN OTHERS THEN NULL; END;
        RAISE;
    END;
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS c = COLUMN_NAME, t = TABLE_NAME, s = SCHEMA_NAME, k = CONSTRAINT_NAME, d = PG_DATATYPE_NAME;
    RAISE NOTICE '% % % % %', length(c), t, s, length(k), length(d);
END $$;
