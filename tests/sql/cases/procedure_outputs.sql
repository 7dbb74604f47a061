-- OUT and INOUT parameters of procedures.
CREATE TYPE pair AS (a int, b text);
CREATE PROCEDURE divide(a int, OUT whole int, b int, INOUT rest int DEFAULT 0) LANGUAGE plpgsql AS $$
BEGIN whole := a / b; rest := rest + a % b; IF a > 0 THEN RETURN; END IF; whole := NULL; END $$;
CREATE PROCEDURE shout(INOUT text) LANGUAGE sql AS 'SELECT 1; SELECT upper($1)';
CREATE PROCEDURE make(OUT p pair, VARIADIC parts text[]) LANGUAGE sql AS 'SELECT (cardinality($1), parts[1])::pair';
CREATE PROCEDURE nothing(OUT n int) LANGUAGE sql AS 'SELECT 1 WHERE false';
CALL divide(7, NULL, 2);
CALL divide(-7, NULL, 2, 10);
CALL divide(b => 4, whole => 1 / (random() * 0)::int, a => 9);
CALL shout('hey');
CALL make(NULL, 'x', 'y');
CALL nothing(NULL);
CALL divide(7, 2);
CALL divide(7, 'x'::text, 2);
CALL divide(7, NULL, 2) \gdesc
SELECT divide(7, 2);
SELECT oid::regprocedure, prorettype::regtype, pronargs, proargmodes, pg_get_function_arguments(oid),
       pg_get_function_identity_arguments(oid), pg_get_function_result(oid)
FROM pg_proc WHERE proname IN ('divide', 'shout', 'make') ORDER BY proname;
\sf divide

-- in PL/pgSQL, the arguments take the outputs
CREATE PROCEDURE relay(INOUT n int) LANGUAGE plpgsql AS 'DECLARE z int := 0; BEGIN CALL divide(n, $1, 2, z); END';
CALL relay(9);
DO $$
DECLARE q int; r int := 100; s text := 'a'; p pair; v record;
BEGIN
    FOR i IN 1..2 LOOP
        CALL divide(7 * i, q, 3, r); RAISE NOTICE '% %', q, r;
    END LOOP;
    CALL divide(rest => q, whole => r, a => 9, b => 2); RAISE NOTICE '% %', q, r;
    CALL shout(s); CALL make(p, s, s); CALL relay(p.a); RAISE NOTICE '% %', s, p;
    EXECUTE 'CALL divide($1, NULL, 2)' INTO v USING 5; RAISE NOTICE '%', v;
    EXECUTE 'CALL shout(''unheard'')';
END $$;
\set VERBOSITY sqlstate
DO 'DECLARE q int; BEGIN CALL divide(7, q, 2); END';
DO 'DECLARE q int; BEGIN CALL divide(7, q + 1, 2, q); END';
DO 'DECLARE q smallint; BEGIN CALL relay(q); END';
DO 'DECLARE q CONSTANT int := 1; BEGIN CALL relay(q); END';
DO 'DECLARE q int NOT NULL := 0; BEGIN CALL relay(q); END';
\set VERBOSITY default

-- definitions
CREATE PROCEDURE bad(a int DEFAULT 1, OUT b int) LANGUAGE sql AS 'SELECT 1';
CREATE PROCEDURE bad(VARIADIC a int[], OUT b int) LANGUAGE sql AS 'SELECT 1';
CREATE PROCEDURE bad(OUT a int) LANGUAGE sql AS 'SELECT 1, 2';
\set VERBOSITY sqlstate
CREATE PROCEDURE bad(OUT a int) LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
\set VERBOSITY default
\echo :LAST_ERROR_MESSAGE
CREATE OR REPLACE PROCEDURE shout(text) LANGUAGE sql AS '';
CREATE OR REPLACE PROCEDURE nothing(OUT n text) LANGUAGE sql AS 'SELECT 1';
CREATE PROCEDURE nothing(n int) LANGUAGE sql AS '';
CALL nothing(1);
DROP PROCEDURE nothing(int);
DROP PROCEDURE nothing(IN int);
DROP PROCEDURE nothing(int);
ALTER PROCEDURE divide(int, int, int, int) RENAME TO part;
ALTER PROCEDURE part(int, OUT int, int, INOUT int) RENAME TO divide;
DROP PROCEDURE divide(int, int, int), shout, make, relay;
DROP TYPE pair;
