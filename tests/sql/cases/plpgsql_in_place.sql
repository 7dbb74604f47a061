-- Assignments that change a part of their own variable.
CREATE FUNCTION parts(given int[], OUT numbers int[], OUT words text[], OUT line text, OUT other int[]) LANGUAGE plpgsql AS $$
DECLARE short varchar(3)[] := '{a}';
BEGIN
    line := '';
    FOR i IN 1..5 LOOP
        numbers[i] := coalesce(numbers[i - 1], 0) + i;
        words := words || repeat('w', i);
        given := array_append(given, (SELECT i));
        line := line || line || '';
        line := line || words[i];
        line := line || left(line, 1);
    END LOOP;
    other := numbers;
    numbers[2] := -2;
    words[2] := repeat('x', 130);
    words[1] := words[3];
    words[2] := '';
    words[5] := 'z';
    numbers[8] := 8;
    numbers[0] := 0;
    numbers := numbers || NULL::int;
    numbers[6] := 6;
    other[3] := NULL;
    other[3] := 3;
    other := other || given;
    short[2] := 'b  ';
    short := short || 'c'::varchar;
    RAISE NOTICE '% %', short, length(line);
    line := left(line, 20);
    BEGIN
        other[NULL] := 1;
    EXCEPTION WHEN others THEN RAISE NOTICE '%', SQLERRM;
    END;
END $$;
SELECT * FROM parts('{9}');
SELECT other FROM parts(NULL);
DO $$ DECLARE a int[] := '[2147483645:2147483645]={1}'; s text := 'a'; BEGIN
    s := s || NULL;
    a := a || 2;
    RAISE NOTICE '% %', a, s;
    a := '{{1},{2}}';
    a := a || 3;
END $$;
DO $$ DECLARE a int[] := '{}'; BEGIN
    FOR i IN 1..30000 LOOP a := a || i; END LOOP;
    FOR i IN 2..30000 LOOP a[i] := a[i - 1] + a[i]; END LOOP;
    RAISE NOTICE '%', a[30000];
END $$;
DROP FUNCTION parts;
