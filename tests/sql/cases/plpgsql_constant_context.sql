-- CONTEXT names an expression that fails by its constants alone, and the query of a loop only then.
CREATE TABLE pair (i int, v varchar(2));
INSERT INTO pair VALUES (0, 'a');
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE DOMAIN short AS varchar(2);
CREATE FUNCTION inverse(a int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1 / a; END';
CREATE FUNCTION broken() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1 / 0; END';
CREATE PROCEDURE try(statement text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE OR REPLACE FUNCTION tried() RETURNS int LANGUAGE plpgsql AS %L',
                   'DECLARE z int := 0; x int; a int[]; r pair; p positive := 1; s short; v varchar(2); d date; n int NOT NULL := 1; BEGIN '
                   || statement || ' RETURN 0; END');
END $$;
-- Assignments
CALL try($$x := 1 / 0;$$) \; SELECT tried();
CALL try($$x := 1 / z;$$) \; SELECT tried();
CALL try($$x := z + 1 / 0;$$) \; SELECT tried();
CALL try($$x := z + 'x'::text::int;$$) \; SELECT tried();
CALL try($$x := inverse(0);$$) \; SELECT tried();
CALL try($$x := z + inverse(0);$$) \; SELECT tried();
CALL try($$x := inverse(z);$$) \; SELECT tried();
CALL try($$x := broken();$$) \; SELECT tried();
CALL try($$x := 1 / (random() * 0)::int;$$) \; SELECT tried();
CALL try($$a[1 / 0] := 1;$$) \; SELECT tried();
CALL try($$r.i := 2147483647 + 1;$$) \; SELECT tried();
-- The conversion to the target's type
CALL try($$x := 'x';$$) \; SELECT tried();
CALL try($$r.i := 'x';$$) \; SELECT tried();
CALL try($$a := '{x}';$$) \; SELECT tried();
CALL try($$p := 'x';$$) \; SELECT tried();
CALL try($$x := 'x'::text;$$) \; SELECT tried();
CALL try($$x := 3000000000;$$) \; SELECT tried();
CALL try($$x := 3000000000 + z;$$) \; SELECT tried();
CALL try($$v := 'abc';$$) \; SELECT tried();
CALL try($$s := 'abc';$$) \; SELECT tried();
CALL try($$r.v := 'ab' || 'c';$$) \; SELECT tried();
CALL try($$v := 'abc' || z;$$) \; SELECT tried();
CALL try($$d := 'x';$$) \; SELECT tried();
CALL try($$d := 'x'::text;$$) \; SELECT tried();
CALL try($$p := 0;$$) \; SELECT tried();
CALL try($$x := 0::positive;$$) \; SELECT tried();
CALL try($$n := NULL;$$) \; SELECT tried();
-- Other statements
CALL try($$DECLARE y int := 1 / 0; BEGIN END;$$) \; SELECT tried();
CALL try($$IF z > 1 / 0 THEN END IF;$$) \; SELECT tried();
CALL try($$CASE 1 / 0 WHEN 1 THEN END CASE;$$) \; SELECT tried();
CALL try($$WHILE 1 / 0 > z LOOP END LOOP;$$) \; SELECT tried();
CALL try($$FOR i IN 1 .. 1 / 0 LOOP END LOOP;$$) \; SELECT tried();
CALL try($$FOREACH x IN ARRAY ARRAY[z, 1 / 0] LOOP END LOOP;$$) \; SELECT tried();
CALL try($$RAISE NOTICE '%', 1 / 0;$$) \; SELECT tried();
CALL try($$ASSERT 1 / 0 > 0;$$) \; SELECT tried();
CALL try($$EXECUTE 'SELECT $1' USING 1 / 0;$$) \; SELECT tried();
CALL try($$RETURN 100000::smallint;$$) \; SELECT tried();
CALL try($$RETURN 'x';$$) \; SELECT tried();
-- A result that is no single value
CALL try($$x := generate_series(1, 2);$$) \; SELECT tried();
CALL try($$RETURN 1, 2;$$) \; SELECT tried();
-- The query of a loop
CALL try($$FOR x IN SELECT 1 / z FROM pair LOOP END LOOP;$$) \; SELECT tried();
CALL try($$FOR x IN SELECT 1 / i FROM pair LOOP END LOOP;$$) \; SELECT tried();
CALL try($$FOR x IN SELECT broken() LOOP END LOOP;$$) \; SELECT tried();
CALL try($$FOR x IN EXECUTE 'SELECT 1 / 0' LOOP END LOOP;$$) \; SELECT tried();
CALL try($$FOR x IN EXECUTE 'SELECT 1 / i FROM pair' LOOP END LOOP;$$) \; SELECT tried();
-- A handler sees the same each time.
DO $$
DECLARE
    x int;
    context text;
BEGIN
    FOR i IN 0 .. 5 LOOP
        BEGIN
            IF i % 2 = 0 THEN x := i + 1 / 0; ELSE x := 1 / (5 - i); END IF;
        EXCEPTION WHEN division_by_zero THEN
            GET STACKED DIAGNOSTICS context = PG_EXCEPTION_CONTEXT;
            RAISE NOTICE '%', context;
        END;
    END LOOP;
END $$;
DROP ROUTINE IF EXISTS try, inverse, broken, tried;
DROP DOMAIN positive, short;
DROP TABLE pair;
