-- Large documents that are searched again and again.
\pset format unaligned
CREATE TABLE large AS
    SELECT s, jsonb_agg(g * s) AS list, jsonb_object_agg(repeat('k', g % 3) || g, g * s) AS map
    FROM generate_series(1, 300) g, generate_series(1, 2) s GROUP BY s;
SELECT s, count(list -> g), sum((list ->> g)::int * g), sum((map ->> (repeat('k', abs(g) % 3) || g))::int * g),
       count(*) FILTER (WHERE map ? ('k' || g)), count(*) FILTER (WHERE map ?| ARRAY['', 'kk' || g]), sum((list #>> ARRAY[g::text])::int)
FROM large, generate_series(-310, 310) g GROUP BY s ORDER BY s;
-- Paths and containment share the offsets, too.
SELECT s, sum(jsonb_path_query_first(list, '$[$g]', jsonb_build_object('g', g))::int * g),
       sum(jsonb_array_length(jsonb_path_query_array(list, '$[$g to $g + 20, last - $g]', jsonb_build_object('g', g))) * g),
       count(jsonb_path_query_first(list, 'strict $[$g]', jsonb_build_object('g', g), true)),
       count(*) FILTER (WHERE jsonb_path_match(map, '$.kk299 > $g && !exists($.kk300)', jsonb_build_object('g', g))),
       count(*) FILTER (WHERE map @> jsonb_build_object('k' || g, g * 2)),
       count(*) FILTER (WHERE jsonb_build_object(g, g * s, 'k' || g + 1, (g + 1) * s, 'kk' || g + 20, (g + 20) * s) <@ map)
FROM large, generate_series(-310, 310) g GROUP BY s ORDER BY s;
SELECT s, sum(v::int), count(*) FROM large, jsonb_path_query(list, '$[*] ? ($[@ - 1] == @ && $k299 > 0)', '{"k299": 1}') v
GROUP BY s ORDER BY s;
SELECT s, jsonb_path_query_array(jsonb_build_object('a', map, 'b', map - 'k1'), '$.keyvalue().value.k1'),
       jsonb_path_query_array(list, '$[0 to 9] ? (@ == $k4 || @ == $kk5 || @ == $kk299)', map) FROM large ORDER BY s;
SELECT s, r.* FROM large, jsonb_to_record(map) r(kk299 int, kk296 int, kk300 int, kk293 int, "3" int, k1 int, k2 int, k298 int) ORDER BY s;
-- Keys that end alike, an empty one, and one whose size takes two bytes.
SELECT left(k, 4), length(k), j -> k, j ? k, j @> jsonb_build_object('', 0, k, j -> k)
FROM jsonb_build_object('', 0, 'a', null, 'aa', true, 'ba', '[[]]'::jsonb, 'ca', repeat('x', 0), repeat('a', 200), 1) j,
     unnest(ARRAY['', 'a', 'b', 'aa', 'ba', 'ca', 'da', 'aaa', repeat('a', 200), 'b' || repeat('a', 199), repeat('a', 201)]) k;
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
        FOR k IN 0..59 LOOP
            ASSERT jsonb_path_query_first(j, '$[$k]', jsonb_build_object('k', k)) #>> '{}' = repeat('x', (k + 1 + round) % 3);
        END LOOP;
        RETURN NEXT total;
    END LOOP;
    -- more containers in turn than keep their offsets
    j := (SELECT jsonb_object_agg(a, (SELECT jsonb_agg(a * 100 + b) FROM generate_series(0, 29) b)) FROM generate_series(0, 29) a);
    FOR a IN 0..29 LOOP
        FOR b IN 0..29 LOOP
            ASSERT (j -> a::text ->> b)::int = a * 100 + b AND (j #>> ARRAY[b, a]::text[])::int = b * 100 + a;
            ASSERT j @> jsonb_build_object(a, jsonb_build_array(a * 100 + b)) AND NOT j @> jsonb_build_object(a, '[-1]'::jsonb);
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
