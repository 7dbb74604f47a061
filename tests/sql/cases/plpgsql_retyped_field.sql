-- A variable keeps the value of a field whose type is changed.
CREATE TYPE c AS (gone int, a int, b text);
CREATE PROCEDURE tell(n numeric) LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', n; END $$;
DO $$ DECLARE v c := (0, 1, 'x'); BEGIN ALTER TYPE c DROP ATTRIBUTE gone, ALTER ATTRIBUTE a TYPE bigint; RAISE NOTICE '% %', v.a, v.b; END $$;
DO $$ DECLARE v c := (1, 'x'); l c[] := ARRAY[v]; r record := v;
BEGIN ALTER TYPE c ALTER ATTRIBUTE b TYPE varchar; RAISE NOTICE '% % %', v, l, r.b; END $$;
DO $$ DECLARE v c := (1, 'x'); BEGIN ALTER TYPE c ALTER ATTRIBUTE a TYPE numeric; CALL tell(v.a); v := (2.5, 'y'); RAISE NOTICE '%', v; END $$;
-- A value that does not fit the new type is in nobody's way.
DO $$ DECLARE v c := (1, 'x'); BEGIN ALTER TYPE c ALTER ATTRIBUTE b TYPE int; CALL tell(0); v := (2, 3); RAISE NOTICE '%', v; END $$;
DROP PROCEDURE tell;
DROP TYPE c;
