-- %ROWTYPE of temporary tables and system relations.
\set VERBOSITY terse
CREATE TEMP TABLE batch (id int, gone int, label varchar(3), price numeric(5, 2));
ALTER TABLE batch DROP COLUMN gone;
INSERT INTO batch VALUES (1, 'a', 1.5), (2, 'b', NULL);
DO $$
DECLARE
    r batch%ROWTYPE;
    other batch%ROWTYPE;
    c CURSOR FOR SELECT * FROM batch ORDER BY id DESC;
BEGIN
    RAISE NOTICE 'at first % % %', r, r.label, r IS NULL;
    r.price := '2.345';
    RAISE NOTICE 'a field %', r;
    SELECT '7', 42, 1 INTO r;
    RAISE NOTICE 'by position % % %', r, r.id + 1, pg_typeof(r.label);
    SELECT 8 INTO r;
    RAISE NOTICE 'too few %', r;
    INSERT INTO batch SELECT r.*;
    INSERT INTO batch VALUES (r.*);
    SELECT * INTO r FROM batch WHERE false;
    RAISE NOTICE 'no row % %', r, r.id;
    other := ROW(9, 'z', 3.456);
    r := other;
    RAISE NOTICE 'copied %', to_json(r);
    r := NULL;
    RAISE NOTICE 'null % %', r, r.price;
    FOR r IN SELECT id AS x, label AS y FROM batch ORDER BY 1 LOOP
        RAISE NOTICE 'loop % %', r.id, r;
    END LOOP;
    OPEN c;
    FETCH c INTO r;
    RAISE NOTICE 'fetched %', r.id;
    EXECUTE 'SELECT 5, $1' INTO r USING other.label;
    RAISE NOTICE 'executed %', r.label;
END $$;
DO $$ DECLARE r batch%ROWTYPE; BEGIN SELECT 1, 'long' INTO r; END $$;
DO $$ DECLARE r batch%ROWTYPE; BEGIN r.gone := 1; END $$;
DO $$
DECLARE
    rel pg_class%ROWTYPE;
    col information_schema.columns%ROWTYPE;
BEGIN
    SELECT * INTO rel FROM pg_class WHERE oid = 'batch'::regclass;
    RAISE NOTICE '% %', rel.relname, rel.relpersistence;
    FOR col IN SELECT * FROM information_schema.columns WHERE table_name = 'batch' ORDER BY ordinal_position LOOP
        RAISE NOTICE '% %', col.column_name, col.data_type;
    END LOOP;
END $$;
DROP TABLE batch;
