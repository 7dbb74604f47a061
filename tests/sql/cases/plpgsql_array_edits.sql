-- Arrays that are changed in place, and elements that are found by offsets.
\pset format unaligned
CREATE TYPE pair AS (n int, words text[]);
CREATE DOMAIN numbers AS int[];
CREATE DOMAIN codes AS varchar(6)[];
CREATE DOMAIN some_numbers AS int[] CHECK (cardinality(VALUE) < 9000);
CREATE DOMAIN code AS varchar(6);
CREATE DOMAIN positive AS int CHECK (VALUE >= 0);

-- Mixes all edits and reads.
CREATE FUNCTION mix(type text, element text, null_share int) RETURNS text LANGUAGE plpgsql AS $outer$
DECLARE answer text;
BEGIN
    EXECUTE format($f$CREATE FUNCTION pg_temp.run() RETURNS text LANGUAGE plpgsql AS $$
    DECLARE
        a %1$s := '{}';
        seed bigint := 1;
        seen text := '';
        n int;
        low int;
        place int;
    BEGIN
        FOR i IN 1..700 LOOP
            seed := seed * 48271 %% 2147483647;
            n := CASE WHEN seed / 7 %% 100 >= %3$s THEN seed / 1000 %% 1000 END;
            low := coalesce(array_lower(a, 1), 1);
            place := low + seed / 100 %% (cardinality(a) + 1);
            CASE seed %% 12
            WHEN 0 THEN a := a || %2$s;
            WHEN 1 THEN a := %2$s || a;
            WHEN 2 THEN a := a || ARRAY[%2$s, %2$s];
            WHEN 3 THEN a[low - 1 - least(%3$s, 1) * (seed / 12 %% 19)] := %2$s;
            WHEN 4 THEN a[low + cardinality(a) + least(%3$s, 1) * (seed / 12 %% 19)] := %2$s;
            WHEN 5 THEN IF i %% 20 = 0 THEN a := a[low + 3:]; END IF;
            ELSE a[place] := %2$s;
            END CASE;
            seen := md5(concat(seen, a[place], ',', a[place + 17], ',', a[array_upper(a, 1)]));
        END LOOP;
        seen := md5(seen || a::text);
        n := 7;
        FOR i IN array_lower(a, 1)..array_upper(a, 1) LOOP
            IF a[i] IS NULL THEN a[i] := %2$s; END IF;
        END LOOP;
        RETURN concat_ws(' ', array_dims(a), left(md5(seen || a::text), 8), a = a::text::%1$s);
    END $$$f$, type, element, null_share);
    EXECUTE 'SELECT pg_temp.run()' INTO answer;
    DROP FUNCTION pg_temp.run();
    RETURN answer;
END $outer$;
SELECT type, null_share, mix(type, element, null_share) FROM (VALUES
    ('int[]', 'n'), ('boolean[]', '(n > 500)'), ('text[]', $$repeat('x', n % 200)$$),
    ('varchar(3)[]', $$(n || '    ')::varchar$$), ('char(5)[]', 'n::bpchar'), ('numeric(6,1)[]', '(n / 7.0)'),
    ('interval(0)[]', $$(n * interval '0.37 s')$$), ('uuid[]', 'md5(n::text)::uuid'),
    ('pair[]', $$nullif(ROW(n, ARRAY[n::text])::pair, ROW(NULL, '{NULL}')::pair)$$),
    ('numbers', 'n'), ('codes', $$(n || '       ')::varchar$$), ('some_numbers', 'n'),
    ('code[]', 'n::code'), ('positive[]', 'n::positive')) kinds (type, element),
    (VALUES (0), (30)) shares (null_share) ORDER BY type COLLATE "C", 2;

-- More dimensions, and arrays inside a row.
DO $$ DECLARE a text[] := array_fill(NULL::text, '{6,7}', '{0,-2}'); p pair; q pair[]; BEGIN
    FOR i IN REVERSE 5..0 LOOP FOR k IN -2..4 LOOP
        a[i][k] := concat(right(a[i + 1][k], 2), k);
    END LOOP; END LOOP;
    a := a || '[-2:4]={a,b,c,NULL,e,f,g}'::text[];
    a := a || a[1:0];
    a := a || NULL::text[];
    a := a || a;
    RAISE NOTICE '% % %', array_dims(a), a[13][0], a[5:6];
    FOR i IN 1..40 LOOP
        p.words[i] := concat(right(p.words[i - 1], 3), i);
        p.words[i / 2 + 1] := p.words[i] || '.';
        q[i].n := coalesce(q[i - 1].n, 0) + i;
    END LOOP;
    RAISE NOTICE '% % %', p.words[20], p.words[40], q[40];
    RAISE NOTICE '%', (SELECT string_agg(p.words[i], ' ') FROM generate_series(38, 17, -7) i);
END $$;

-- An edit that fails leaves the variable as it was.
CREATE FUNCTION attempt(declared text, statement text) RETURNS void LANGUAGE plpgsql AS $outer$
BEGIN
    EXECUTE format($f$DO $$ DECLARE a %s; long varchar := 'too long'; BEGIN
        FOR i IN 1..2 LOOP
            BEGIN %s;
            EXCEPTION WHEN others THEN RAISE NOTICE '%% %%', SQLSTATE, SQLERRM;
            END;
        END LOOP;
        RAISE NOTICE '%%', a;
    END $$$f$, declared, statement);
END $outer$;
SELECT attempt($$varchar(3)[] := '{a}'$$, 'a[2] := long');
SELECT attempt($$varchar(3)[] := '{a}'$$, $$a := a || ARRAY['b', long]$$);
SELECT attempt($$codes := '{a}'$$, 'a[1] := long');
SELECT attempt($$codes := '{a}'$$, 'a := long || a');
SELECT attempt($$positive[] := '{1}'$$, 'a := a || -i');
SELECT attempt($$some_numbers := '{1}'$$, 'a[9000] := i');
SELECT attempt($$int[] := '{{1,2},{3,4}}'$$, 'a[3][1] := i');
SELECT attempt($$int[] := '{{1,2},{3,4}}'$$, 'a[1] := i');
SELECT attempt($$int[] := '{{1,2},{3,4}}'$$, 'a[1][NULL] := i');
SELECT attempt($$int[] := '{{1,2},{3,4}}'$$, 'a := a || ARRAY[i]');
SELECT attempt($$int[] := '{{1,2},{3,4}}'$$, 'a := i || a');
SELECT attempt($$int[] := '{1,2}'$$, 'a := a || ARRAY[[i, i]]');
SELECT attempt($$int[] := '{1,2}'$$, 'a[2000000000] := i');
SELECT attempt($$int[] := '{1,2}'$$, 'a[-2000000000] := i');
DO $$ DECLARE a varchar(3)[] := '{a}'; long text := 'too long'; BEGIN a[1] := long; END $$;
DO $$ DECLARE a varchar(3)[] := '{{a}}'; BEGIN a[1][1] := 'too long'; END $$;
DO $$ DECLARE a varchar(3)[] := '{a}'; BEGIN a := a || '{too long}'; END $$;

-- A constraint that the domain gets later counts.
CREATE FUNCTION count_up(last int) RETURNS numbers LANGUAGE plpgsql AS $$
DECLARE a numbers := '{0}';
BEGIN
    FOR i IN 1..last LOOP a := a || i; END LOOP;
    RETURN a;
END $$;
SELECT count_up(3);
ALTER DOMAIN numbers ADD CHECK (cardinality(VALUE) <> 3);
\set VERBOSITY terse
SELECT count_up(3);
DROP FUNCTION mix, attempt, count_up;
DROP DOMAIN numbers, codes, some_numbers, code, positive;
DROP TYPE pair;
