-- Expressions that run again are computed without a query, and still follow definitions, types and settings.
CREATE FUNCTION step(n int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT n + 1';
CREATE FUNCTION redefines() RETURNS text LANGUAGE plpgsql AS $$
DECLARE seen text := '';
BEGIN
    FOR i IN 1..6 LOOP
        BEGIN
            IF i IN (3, 5) THEN
                EXECUTE format('CREATE OR REPLACE FUNCTION step(n int) RETURNS int IMMUTABLE LANGUAGE sql AS %L', 'SELECT n * ' || i);
            END IF;
            RAISE NOTICE '%', step(10);
            IF i = 3 THEN RAISE division_by_zero; END IF;
            seen := seen || i::text;
        EXCEPTION WHEN division_by_zero THEN NULL;
        END;
    END LOOP;
    RETURN seen;
END $$;
SELECT redefines();
CREATE FUNCTION twice(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN step(step(n)); END $$;
SELECT twice(n) FROM generate_series(1, 3) n;
CREATE OR REPLACE FUNCTION step(n int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT n - 1';
SELECT twice(n) FROM generate_series(1, 3) n;

-- A pattern that a variable holds is compiled anew, and a value may be built from the variable that it is assigned to.
DO $$
DECLARE pattern text; s text := 'abc'; a int[] := '{1}'; n numeric := 1; r record; nothing int;
BEGIN
    FOREACH pattern IN ARRAY ARRAY['^a', '^b', 'c$', '^a', 'x'] LOOP
        s := substr(s, 2) || left(s, 1);
        a := a || a;
        a[1] := a[1] + cardinality(a);
        n := coalesce(nothing, 2) * n / 3;
        r := ROW(s, n);
        RAISE NOTICE '% % % % %', s ~ pattern, s LIKE '%c', a[1], r, CASE WHEN n > 0.4 THEN 1 / (a[1] - 7 + 1) END;
    END LOOP;
END $$;
DO $$
DECLARE n int := 2147483644;
BEGIN
    LOOP n := n + 1; END LOOP;
EXCEPTION WHEN numeric_value_out_of_range THEN RAISE NOTICE 'stopped at %', n;
END $$;

-- What is not immutable is not taken for it.
DO $$
DECLARE zone text; at timestamptz := '2020-01-01 00:00+00';
BEGIN
    FOREACH zone IN ARRAY ARRAY['UTC', 'UTC', 'Asia/Tokyo', 'UTC'] LOOP
        PERFORM set_config('TimeZone', zone, true);
        RAISE NOTICE '% %', at::text, extract(hour FROM at);
    END LOOP;
END $$;
CREATE PROCEDURE counts() LANGUAGE plpgsql AS $$
DECLARE total int := 0;
BEGIN
    FOR i IN 1..4 LOOP
        total := total + i;
        COMMIT;
        total := total * 2;
    END LOOP;
    RAISE NOTICE '%', total;
END $$;
CALL counts();
SELECT to_char(date '0045-03-07 BC', 'YYYY FMYYYY Y,YYY CC FMMM DDD'), to_char(interval '-3 years -5 hours -7 minutes', 'YYYY HH24 MI FMMI SS');
DROP FUNCTION step, redefines, twice;
DROP PROCEDURE counts;
-- A loop that only computes still notices another type or other fields of a variable.
DO $$
DECLARE r record; shown text := ''; a int; b boolean;
BEGIN
    FOR i IN 1..9 LOOP
        IF i % 3 = 0 THEN r := ROW('x'::text, i); ELSE r := ROW(i, i * 2); END IF;
        shown := shown || r.f2 || ' ';
        a := nullif(i % 3, 0);
        b := (a > 1 OR i > 6) AND (i < 8 OR a = 2);
        shown := shown || coalesce(b::text, 'null') || (a + 1::bigint IS NULL) || ';';
    END LOOP;
    RAISE NOTICE '%', shown;
END $$;

-- Arithmetic meets NULL, an error and recursion after it has run without them.
CREATE FUNCTION weigh(n int, step int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE total bigint := 0; day date := '2020-02-27'; gap int;
BEGIN
    FOREACH gap IN ARRAY ARRAY[1, 2, 3, NULL, 4] LOOP
        RAISE NOTICE '% % %', day + gap * n, num_nulls(gap, n + 1), extract(day FROM day + n) > gap;
        total := total + coalesce(gap + 100 / (n - step), 1000);
        total := total + n * 2 - step;
    END LOOP;
    RETURN total + CASE WHEN n > 1 THEN weigh(n - 1, step) ELSE 0 END;
END $$;
SELECT weigh(2, 0);
SELECT weigh(1, NULL);
SELECT weigh(2, 1);
DROP FUNCTION weigh;
