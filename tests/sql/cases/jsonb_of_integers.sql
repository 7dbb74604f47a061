-- An integer becomes the same jsonb as its text does, also at the ends of its type and of a digit of numeric.
SELECT to_jsonb(n), to_jsonb(n) = n::text::jsonb AS equal, to_jsonb(n)::int8 = n AS back
FROM unnest('{-9223372036854775808, -10000, -1, 0, 9999, 10000, 100000001, 1000000000000, 9223372036854775807}'::int8[]) n;
CREATE DOMAIN tiny AS int2;
SELECT to_jsonb('{-32768, NULL, 32767}'::tiny[]), to_jsonb(ROW('-2147483648'::int4, 2147483647)), jsonb_build_object(-1, -1::int2);
DROP DOMAIN tiny;
