-- The settings plpgsql.*. PostgreSQL knows them once it has run a block.
DO 'BEGIN END';
SHOW plpgsql.extra_errors;
SET plpgsql.extra_errors = 'loud';
SET plpgsql.extra_errors = 'all, too_many_rows';
SET plpgsql.check_asserts = off;
DO 'BEGIN ASSERT 1 / 0 = 1; END';
RESET plpgsql.check_asserts;
DO 'BEGIN ASSERT false; END';
SET plpgsql.variable_conflict = use_variable;
DO $$ DECLARE g int := 7; BEGIN RAISE NOTICE '%', (SELECT g FROM generate_series(1, 1) g); END $$;
SET plpgsql.variable_conflict = use_column;
DO $$ DECLARE g int := 7; BEGIN RAISE NOTICE '%', (SELECT g FROM generate_series(1, 1) g); END $$;
RESET plpgsql.variable_conflict;
CREATE TYPE pair AS (a int, b int);
SET plpgsql.extra_warnings = too_many_rows, strict_multi_assignment;
DO $$ DECLARE x int; y int; z int; p pair; r record; BEGIN
    SELECT generate_series(1, 3) INTO x;
    RAISE NOTICE '%', x;
    EXECUTE 'SELECT generate_series(1, 3)' INTO x;
    SELECT 1 INTO x, y, z;
    SELECT 1, 2, 3 INTO p;
    SELECT 1, 2 INTO p;
    SELECT 1, 2, 3 INTO r;
    FOR x IN SELECT 1, 2 LOOP END LOOP;
END $$;
SET plpgsql.extra_errors = 'all';
DO $$ DECLARE x int; BEGIN SELECT generate_series(1, 3) INTO x; END $$;
DO $$ DECLARE x int; BEGIN SELECT 1, 2 INTO x; END $$;
DO $$ DECLARE x int; BEGIN DECLARE x int; BEGIN END; END $$;
DO $do$ BEGIN
    CREATE FUNCTION shadows(x int) RETURNS int LANGUAGE plpgsql AS 'DECLARE x int; BEGIN RETURN 1; END';
EXCEPTION WHEN duplicate_alias THEN RAISE NOTICE '%', SQLERRM; END $do$;
RESET plpgsql.extra_errors;
RESET plpgsql.extra_warnings;
SET plpgsql.print_strict_params = on;
DO $$ DECLARE x int; t text := 'it''s'; n int; BEGIN SELECT 1 INTO STRICT x WHERE n > 0 AND t = ''; END $$;
DO $$ DECLARE x int; BEGIN EXECUTE 'SELECT generate_series(1, $1)' INTO STRICT x USING 2; END $$;
DO $$ <<l>> DECLARE x int; r record; v record; w record; BEGIN
    SELECT 1 AS a, 'it''s' AS b, NULL::int AS c INTO r; v := r; w := r; v.c := 7;
    DECLARE late int := 3; BEGIN
        SELECT 1 INTO STRICT x FROM (SELECT 0 AS a) t WHERE t.a IN (l.r.a, r.c, late, v.c, r.a) AND w IS NULL AND r.b = '';
    END;
END $$;
DO $$ #print_strict_params off
DECLARE x int; BEGIN SELECT 1 INTO STRICT x WHERE x > 0; END $$;
RESET plpgsql.print_strict_params;
DROP TYPE pair;
