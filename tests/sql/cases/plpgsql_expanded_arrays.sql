-- Arrays whose elements have changed their sizes often enough to be expanded, and all that may read them then.
\pset format unaligned
\pset tuples_only on
CREATE TYPE pair AS (n int, word text);
CREATE DOMAIN words AS text[] NOT NULL CHECK (cardinality(VALUE) < 410 AND VALUE[2] IS DISTINCT FROM 'bad' AND VALUE[404] IS DISTINCT FROM 'bad');
CREATE DOMAIN clean AS text[] CHECK (array_position(VALUE, 'bad') IS NULL);
CREATE TABLE kept (n int, word text, list text[]);
CREATE TABLE ruled (list text[]);
CREATE RULE copy AS ON INSERT TO ruled DO INSTEAD INSERT INTO kept (list) VALUES (NEW.list);
CREATE SEQUENCE counter;
CREATE PROCEDURE reverse_first(INOUT list text[]) LANGUAGE plpgsql AS $$ BEGIN list[1] := reverse(list[1]); END $$;

-- Runs `body` three times, each time after 1,500 assignments to `a`, and sums up `seen` and `a`.
CREATE FUNCTION after_edits(body text, type text DEFAULT 'text[]', edit text DEFAULT $$a[p] := nullif(repeat('w', k % 61) || k % 7, 'w1')$$,
    first text DEFAULT $$array_fill(repeat('x', 30), ARRAY[400])$$) RETURNS text LANGUAGE plpgsql AS $outer$
DECLARE answer text;
BEGIN
    EXECUTE format($f$CREATE FUNCTION pg_temp.run(OUT seen text, OUT a %1$s) LANGUAGE plpgsql AS $b$
    #print_strict_params on
    DECLARE b %1$s := %3$s; x text; p int; r record; c refcursor; detail text;
    BEGIN
        a := b;
        FOR round IN 1..3 LOOP
            FOR k IN round..1500 LOOP p := 1 + k * 7919 %% 400; %2$s; END LOOP;
            BEGIN %4$s; EXCEPTION WHEN OTHERS THEN GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL; x := SQLSTATE || md5(detail); END;
            seen := concat(seen, x, ' ');
        END LOOP;
    END $b$$f$, type, edit, first, body);
    SELECT concat(left(seen, 120), md5(seen), ' ', array_dims(a), ' ', md5(a::text)) INTO answer FROM pg_temp.run();
    DROP FUNCTION pg_temp.run;
    RETURN answer;
END $outer$;
SELECT after_edits(body) FROM (VALUES
    ('x := concat(a[3], a[0], a[401], a[1][1], cardinality(a), array_length(a, 1), array_dims(a), array_ndims(a), array_lower(a, 1), a IS NULL)'),
    ('b := a; a[1] := ''new''; x := b[1] || md5(b::text)'),
    ('a[1] := a[2]; a[3] := a[3] || a[3]; a[4] := md5(a::text)'),
    ('a := a || a[5]; a := array_append(a, NULL); a := a || ARRAY[''p'', NULL, ''q'']; a[cardinality(a) + 9] := ''far'''),
    ('a := a || a'), ('a := a[7] || a; a[-3 * round] := ''front'''), ('a[2:3] := a[8:9]'), ('a := a'), ('a := NULL; a := b'),
    ('a[1] := ''stays''; a[2] := 1 / 0'), ('a[NULL] := ''x'''), ('a[1][1] := ''x'''),
    ('FOREACH x IN ARRAY a LOOP a[1] := x; a[400] := left(x, 3); seen := md5(concat(seen, x)); END LOOP'),
    ('FOR x IN SELECT a[n] FROM generate_series(1, 400) n LOOP a[400] := x || ''!''; a[1] := x; END LOOP'),
    ('OPEN c FOR SELECT a[9]; a[9] := ''later''; FETCH c INTO x; CLOSE c'),
    ('SELECT md5(string_agg(a[n], '''' ORDER BY n)) INTO x FROM generate_series(1, cardinality(a)) n'),
    ('INSERT INTO kept VALUES (round, a[5]); SELECT count(*) INTO x FROM kept WHERE word = a[5]'),
    ('SELECT count(*) INTO x FROM kept WHERE word = ANY (a)'),
    ('WITH w AS (INSERT INTO kept (n, list) VALUES (0, a)) SELECT a[1] INTO x'),
    ('INSERT INTO ruled VALUES (a)'),
    ('SELECT a[1] INTO STRICT x WHERE false'),
    ('CREATE TEMP TABLE made AS SELECT a AS list; SELECT md5(list::text) INTO x FROM made; DROP TABLE made'),
    ('EXECUTE ''SELECT $1[4]'' INTO x USING a'), ('CALL reverse_first(a)'),
    ('x := (a::varchar(2)[])[5] || (coalesce(a, b))[6] || (a[2:9])[1]'), ('SELECT a AS list INTO r; x := r.list[4]')) v (body);
SELECT count(*), md5(string_agg(list::text, '' ORDER BY list::text)) FROM kept;
SELECT after_edits('a[3] := repeat(''y'', 69 + round)', 'varchar(70)[]');
SELECT after_edits('x := a[7]', 'int[]', 'a[p] := nullif(k % 5, 0)', 'array_fill(1, ARRAY[4000])');
SELECT after_edits('x := a[7]', 'numeric[]', 'a[p] := coalesce(a[p + 1], 1) + 10::numeric ^ (k % 90)', 'array_fill(NULL::numeric, ARRAY[400])');
SELECT after_edits('x := a[2][7]', 'text[]', $$a[p % 2][1 + p / 2] := repeat('w', k % 61)$$, $$array_fill(''::text, ARRAY[2, 201], ARRAY[0, 1])$$);
SELECT after_edits('x := a[7].word', 'pair[]', $$a[p].word := repeat('w', k % 61)$$, $$array_fill((1, 'x')::pair, ARRAY[400])$$);
SELECT after_edits('x := a[7]', 'pair[]', $$a[1 + nextval('counter') % 400].word := repeat('w', k % 61)$$, $$array_fill((1, 'x')::pair, ARRAY[400])$$);
-- A constraint that refuses an assignment leaves the old value.
DO $$
DECLARE a words := array_fill(repeat('x', 30), ARRAY[400]); b clean := a; place int;
BEGIN
    FOREACH place IN ARRAY ARRAY[2, 404, 403, 404, 3, 412, 409, NULL, 0] LOOP
        FOR k IN 1..400 LOOP a[k] := repeat('w', (k + coalesce(place, 0)) % 61); b[k] := a[k]; END LOOP;
        BEGIN a[place] := 'bad'; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%', SQLERRM; END;
        BEGIN b[place] := 'bad'; EXCEPTION WHEN check_violation OR null_value_not_allowed THEN END;
        RAISE NOTICE '% % %', array_dims(a), md5(a::text), md5(b::text);
    END LOOP;
END $$;
DO $$
DECLARE a words := array_fill(repeat('x', 30), ARRAY[250]); b clean := a; word text;
BEGIN
    FOR k IN 1..161 LOOP
        word := CASE WHEN k IN (100, 154) THEN 'bad' WHEN k % 9 <> 0 THEN 'w' || k END;
        BEGIN a := a || word; EXCEPTION WHEN check_violation THEN RAISE NOTICE '% %', k, SQLERRM; END;
        BEGIN b := array_append(b, word); EXCEPTION WHEN check_violation THEN RAISE NOTICE '%', k; END;
    END LOOP;
    RAISE NOTICE '% % %', array_dims(a), md5(a::text), md5(b::text);
END $$;
-- Each call has its own array.
CREATE FUNCTION nested(depth int, a text[]) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    FOR k IN 1..1500 LOOP
        a[1 + k * 7919 % 400] := repeat('w', (k + depth) % 61);
        IF depth > 0 AND k % 700 = 0 THEN a[k % 400] := nested(depth - 1, array_fill(a[5] || 'long enough', ARRAY[400])); END IF;
    END LOOP;
    RETURN md5(a::text);
END $$;
SELECT nested(2, array_fill(repeat('x', 30), ARRAY[400]));
DROP TABLE ruled, kept;
DROP ROUTINE after_edits, nested, reverse_first;
DROP TYPE pair, words, clean;
DROP SEQUENCE counter;
