-- the fields of a record variable keep their length and precision
DO $$DECLARE r record; s record; BEGIN
    SELECT 10::numeric(8,2) price INTO r; r.price := r.price / 3; RAISE NOTICE '%', r.price;
    s := r; s.price := 1.005; RAISE NOTICE '%', s;
    SELECT 10::numeric(8,1) price INTO r; r.price := r.price / 3; RAISE NOTICE '%', r.price;
    FOR r IN EXECUTE 'SELECT ''{1}''::numeric(3,1)[] a, now()::timestamp(0) t' LOOP
        r.a[2] := 2.25; r.t := '2020-01-01 00:00:00.7'; RAISE NOTICE '%', r;
    END LOOP;
END$$;
DO $$DECLARE r record; BEGIN SELECT 'a'::varchar(3) v INTO r; r.v := 'long'; EXCEPTION WHEN others THEN RAISE NOTICE '%', SQLERRM; END$$;
-- so do the fields of ROW() and of the whole row of a sub-query
DO $$DECLARE r record; BEGIN
    r := ROW('a', 1::numeric(4,2), 1.5); r.f2 := 1.234; r.f3 := 1.234; RAISE NOTICE '%', r;
    r := (SELECT s FROM (SELECT 1::numeric(4,1) price) s); r.price := 1.26; RAISE NOTICE '%', r;
END$$;
CREATE FUNCTION third(r record) RETURNS numeric LANGUAGE plpgsql AS 'BEGIN r.price := r.price / 3; RETURN r.price; END';
CREATE VIEW thirds AS SELECT third(s), (ROW(price, 2)).* FROM (SELECT g::numeric(8,2) price FROM generate_series(1, 2) g) s;
SELECT * FROM thirds;
DROP VIEW thirds;
DROP FUNCTION third;
