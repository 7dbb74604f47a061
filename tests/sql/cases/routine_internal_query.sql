-- An error with a position in a text that a routine runs shows that text and the place in it.
CREATE TABLE t (a int);
-- Statements.
DO $$ BEGIN INSERT INTO nothing VALUES (1); END $$;
DO $$ DECLARE x int; BEGIN SELECT 'é', a INTO x FROM t
    WHERE nothing; END $$;
DO $$ BEGIN PERFORM a, nothing(a) FROM t; END $$;
DO $$ BEGIN CREATE TABLE u (a nothing); END $$;
DO $$ BEGIN CALL nothing(); END $$;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT nothing FROM t LOOP END LOOP; END $$;
DO $$ DECLARE c CURSOR FOR SELECT nothing FROM t; BEGIN OPEN c; END $$;
DO $$ DECLARE c refcursor; BEGIN OPEN c FOR DELETE FROM t RETURNING nothing; END $$;
DO $$ DECLARE a int; BEGIN PERFORM a FROM t; END $$;
-- Expressions and assignments.
DO $$ BEGIN IF nothing THEN END IF; END $$;
DO $$ BEGIN RAISE NOTICE '%', 'é' || nothing || 'ü'; END $$;
DO $$ DECLARE x int := 1 + 'one'; BEGIN END $$;
DO $$ DECLARE é int; BEGIN é /* ü */ := 1 + nothing; END $$;
DO $$ DECLARE x int; BEGIN x := nothing FROM t; END $$;
DO $$ DECLARE x int[]; BEGIN x[nothing] /* ü */ := 1; END $$;
DO $$ DECLARE x int[]; BEGIN x[1] = nothing; END $$;
DO $$ DECLARE x t; BEGIN x.a := nothing; END $$;
DO $$ BEGIN CASE 1 WHEN 2, nothing THEN END CASE; END $$;
-- EXECUTE.
DO $$ BEGIN EXECUTE 'SELECT 1 FROM FROM'; END $$;
DO $$ BEGIN EXECUTE 'SELECT 1; SELECT nothing'; END $$;
DO $$ BEGIN EXECUTE 'SELECT ' || nothing; END $$;
DO $$ DECLARE c refcursor; BEGIN OPEN c FOR EXECUTE 'SELECT nothing'; END $$;
DO $$ BEGIN EXECUTE 'SELECT ' || repeat('1, ', 200) || 'nothing'; END $$;
DO $$ BEGIN EXECUTE 'DO ''BEGIN x' || ' := 1; END'''; END $$;
DO $$ BEGIN EXECUTE 'CREATE FUNCTION f() RETURNS int LANGUAGE sql AS ''SELECT' || ' x'''; END $$;
-- The innermost text stays, and the callers are in CONTEXT.
CREATE FUNCTION broken() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 1 + nothing; END $$;
DO $$ BEGIN PERFORM broken(); END $$;
CREATE FUNCTION caller() RETURNS int LANGUAGE sql AS 'SELECT 1; SELECT broken()';
SELECT caller();
-- RAISE alone throws the error as it was, whatever the handler has caught since.
DO $$ BEGIN PERFORM broken(); EXCEPTION WHEN OTHERS THEN
    BEGIN PERFORM another; EXCEPTION WHEN OTHERS THEN END;
    RAISE; END $$;
DO $$ BEGIN RAISE 'plain'; EXCEPTION WHEN OTHERS THEN
    BEGIN PERFORM another; EXCEPTION WHEN OTHERS THEN END;
    RAISE; END $$;
DO $$ BEGIN PERFORM broken(); EXCEPTION WHEN OTHERS THEN RAISE 'new: %', SQLERRM; END $$;
SELECT nothing;
DROP FUNCTION broken, caller;
-- Bodies that were not checked.
SET check_function_bodies = off;
CREATE FUNCTION f1() RETURNS int LANGUAGE sql AS 'SELECT nothing';
CREATE FUNCTION f2() RETURNS int LANGUAGE sql AS 'SELECT 1; SELECT a FROM nothing';
CREATE FUNCTION f3() RETURNS int LANGUAGE sql AS 'SELECT 1 FROM FROM';
CREATE FUNCTION f4() RETURNS int LANGUAGE sql SECURITY DEFINER AS 'SELECT nothing FROM t';
CREATE FUNCTION f5() RETURNS SETOF int LANGUAGE sql AS 'SELECT nothing FROM t';
CREATE FUNCTION f6() RETURNS SETOF int LANGUAGE sql STABLE AS 'SELECT nothing FROM t';
CREATE FUNCTION f7() RETURNS void LANGUAGE sql AS 'SELECT 1; CREATE TABLE u (a nothing)';
CREATE FUNCTION f8() RETURNS void LANGUAGE plpgsql AS 'BEGIN x := 1; END';
RESET check_function_bodies;
SELECT f1();
SELECT f2();
SELECT f3();
SELECT f4();
SELECT * FROM f5();
SELECT * FROM f6();
SELECT f7();
SELECT f8();
DROP FUNCTION f1, f2, f3, f4, f5, f6, f7, f8;
-- CREATE does not spell this body.
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS E'SELECT\n nothing';
DROP TABLE t;
