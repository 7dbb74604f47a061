-- An error that CREATE FUNCTION or DO finds in a body has its position in the statement.
-- The quotes of the body, and characters of several bytes.
DO $$ BEGIN PERFORM 1 +* ; END $$;
DO LANGUAGE plpgsql $größe$ BEGIN /* äöü */ PERFORM 'ß', , 1; END $größe$;
DO 'BEGIN PERFORM ''it''''s'', , 1; END';
DO 'BEGIN PERFORM 1 ''a'' ''b''; END';
DO E'BEGIN PERFORM \'a\', , 1; END';
DO 'BEGIN NULL;';
DO '';
SELECT 'é' AS first \; DO $$ BEGIN NULL END $$;
CREATE FUNCTION f(a text DEFAULT 'x') RETURNS int LANGUAGE plpgsql AS $$
BEGIN
    IF a = 'x' THEN
        RETURN 1;
    END;
END $$;
CREATE PROCEDURE p() AS $$ BEGIN RETURN 1; END $$ LANGUAGE plpgsql;
-- Expressions and statements.
DO $$ BEGIN IF 1 + THEN NULL; END IF; END $$;
DO $$ BEGIN IF true; END $$;
DO $$ BEGIN IF THEN NULL; END IF; END $$;
DO $$ BEGIN CASE 1 WHEN 1, , 2 THEN NULL; END CASE; END $$;
DO $$ BEGIN SELEC 1; END $$;
DO $$ DECLARE a int; BEGIN SELECT 1 INTO a FROM WHERE; END $$;
DO $$ DECLARE a int; BEGIN SELECT 1 INTO a INTO a; END $$;
DO $$ DECLARE a int; BEGIN a := 1 2; END $$;
DO $$ DECLARE a int[]; BEGIN a[1]   :=   1 2; END $$;
DO $$ DECLARE a int[]; BEGIN a[1 2] /* é */ := 1; END $$;
DO $$ DECLARE a record; BEGIN a.b.c[1 2]=1; END $$;
DO $$ DECLARE a record; BEGIN FOR a IN SELECT FROM FROM LOOP END LOOP; END $$;
DO $$ BEGIN RAISE NOTICE E'\u12'; END $$;
DO $$ BEGIN NULL; END; more $$;
-- Declarations.
DO $$ DECLARE a no_such_type; BEGIN END $$;
DO $$ DECLARE a int int; BEGIN END $$;
DO $$ DECLARE a; BEGIN END $$;
DO $$ DECLARE a int; a text; BEGIN END $$;
DO $$ DECLARE a int NOT NULL; BEGIN END $$;
DO $$ DECLARE a int COLLATE "C"; BEGIN END $$;
DO $$ DECLARE a ALIAS FOR b; BEGIN END $$;
DO $$ DECLARE a int := 1 1; BEGIN END $$;
-- Targets.
DO $$ BEGIN a := 1; END $$;
DO $$ BEGIN SELECT 1 INTO a.b; END $$;
DO $$ DECLARE a CONSTANT int := 1; BEGIN a := 2; END $$;
DO $$ BEGIN FOR a IN SELECT 1 LOOP END LOOP; END $$;
DO $$ DECLARE a int; BEGIN GET STACKED DIAGNOSTICS a = ROW_COUNT; END $$;
DO $$ DECLARE a int; BEGIN GET DIAGNOSTICS a = nothing; END $$;
-- Labels, RETURN and RAISE.
DO $$ BEGIN END one $$;
DO $$ <<one>> BEGIN END two $$;
DO $$ BEGIN EXIT; END $$;
DO $$ BEGIN LOOP EXIT one WHEN true; END LOOP; END $$;
DO $$ <<one>> BEGIN CONTINUE one; END $$;
DO $$ BEGIN RETURN 1; END $$;
DO $$ BEGIN RETURN NEXT 1; END $$;
CREATE FUNCTION f() RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN RETURN 1; END $$;
DO $$ BEGIN RAISE SQLSTATE '1'; END $$;
DO $$ BEGIN RAISE USING nothing = 1; END $$;
-- Cursors.
DO $$ BEGIN OPEN c; END $$;
DO $$ DECLARE c int; BEGIN CLOSE c; END $$;
DO $$ DECLARE c CURSOR FOR SELECT 1; BEGIN OPEN c(1); END $$;
DO $$ DECLARE c CURSOR (a int) FOR SELECT a; BEGIN OPEN c; END $$;
DO $$ DECLARE c CURSOR (a int) FOR SELECT a; BEGIN OPEN c(b := 1); END $$;
DO $$ DECLARE c CURSOR (a int) FOR SELECT a; BEGIN OPEN c(1, 2); END $$;
DO $$ DECLARE c CURSOR (a int, b int) FOR SELECT a; BEGIN OPEN c(1); END $$;
DO $$ DECLARE c CURSOR (a int, b int) FOR SELECT a; BEGIN OPEN c(1, a := 2); END $$;
DO $$ DECLARE c refcursor; BEGIN FOR r IN c LOOP END LOOP; END $$;
DO $$ DECLARE c refcursor; a int; BEGIN FETCH ALL FROM c INTO a; END $$;
-- These have no position, so CONTEXT names the line.
DO $$ DECLARE a text COLLATE nothing; BEGIN END $$;
DO $$ DECLARE a nothing%ROWTYPE; BEGIN END $$;
DO $$ DECLARE a anyelement; BEGIN END $$;
-- A warning has a position, too.
SET plpgsql.extra_warnings = shadowed_variables;
CREATE FUNCTION f(a int) RETURNS void LANGUAGE plpgsql AS $$ DECLARE a int; BEGIN END $$;
DROP FUNCTION f;
SET plpgsql.extra_errors = shadowed_variables;
CREATE FUNCTION f(a int) RETURNS void LANGUAGE plpgsql AS $$ DECLARE a int; BEGIN END $$;
RESET plpgsql.extra_warnings;
RESET plpgsql.extra_errors;
-- A body in SQL is also analysed.
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT ''é'' FROM FROM';
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT 1; SELECT nothing $$;
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT 1 FROM nothing $$;
CREATE FUNCTION f(int) RETURNS int LANGUAGE sql AS $$ SELECT $2 $$;
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT nothing(1) $$;
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT 'x'::int $$;
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT true $$;
CREATE FUNCTION f(anyelement) RETURNS int LANGUAGE sql AS $$ SELECT 1 + $$;
CREATE FUNCTION f() RETURNS int LANGUAGE sql BEGIN ATOMIC SELECT nothing; END;
