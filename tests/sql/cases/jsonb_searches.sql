-- Large documents that are searched again and again.
\pset format unaligned
CREATE TABLE large AS
    SELECT s, jsonb_agg(g * s) AS list, jsonb_object_agg(repeat('k', g % 3) || g, g * s) AS map
    FROM generate_series(1, 300) g, generate_series(1, 2) s GROUP BY s;
SELECT s, count(list -> g), sum((list ->> g)::int * g), sum((map ->> (repeat('k', abs(g) % 3) || g))::int * g),
       count(*) FILTER (WHERE map ? ('k' || g)), count(*) FILTER (WHERE map ?| ARRAY['', 'kk' || g]), sum((list #>> ARRAY[g::text])::int)
FROM large, generate_series(-310, 310) g GROUP BY s ORDER BY s;
-- A variable gets other bytes of the same size at the same place.
CREATE FUNCTION search_all() RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    j jsonb;
    list jsonb[] := '{}';
    total text;
    one text;
BEGIN
    FOR round IN 0..2 LOOP
        SELECT jsonb_agg(repeat('x', (g + round) % 3) ORDER BY g) INTO j FROM generate_series(1, 60) g;
        list[1] := j;
        total := '';
        FOR k IN -61..60 LOOP
            SELECT j ->> k INTO one;
            total := total || coalesce(length(j ->> k) + length(one) + length(list[1] ->> k), 9);
        END LOOP;
        RETURN NEXT total;
    END LOOP;
    -- more containers in turn than keep their offsets
    j := (SELECT jsonb_object_agg(a, (SELECT jsonb_agg(a * 100 + b) FROM generate_series(0, 29) b)) FROM generate_series(0, 29) a);
    FOR a IN 0..29 LOOP
        FOR b IN 0..29 LOOP
            ASSERT (j -> a::text ->> b)::int = a * 100 + b AND (j #>> ARRAY[b, a]::text[])::int = b * 100 + a;
        END LOOP;
    END LOOP;
END $$;
SELECT search_all();
-- A cursor outlives the variable that it was opened with.
CREATE FUNCTION open_search() RETURNS refcursor LANGUAGE plpgsql AS $$
DECLARE
    j jsonb := (SELECT list FROM large WHERE s = 2);
    c refcursor := 'searching';
BEGIN
    OPEN c FOR SELECT sum((j ->> g)::int) FROM generate_series(0, 299) g;
    RETURN c;
END $$;
BEGIN;
SELECT open_search();
FETCH searching;
COMMIT;
DROP FUNCTION search_all, open_search;
DROP TABLE large;
