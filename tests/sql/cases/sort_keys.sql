-- Sorts go by words made of their keys: values that tie in a word, and those beside the words of NULLs.
CREATE TABLE keys (id int, i bigint, n numeric, t text, c char(12), b bytea, u uuid, f float8, s interval);
INSERT INTO keys SELECT g,
    (ARRAY[NULL, -9223372036854775808, -9223372036854775807, -1, 0, 9223372036854775806, 9223372036854775807])[1 + g % 7],
    (ARRAY[NULL, 'NaN', 'Infinity', '-Infinity', 0, 1, 1.00, 1e300, 2e300, 1e-300, 2e-300, 1e255, 1e-252, 9999.999999999999,
           9999.9999999999991, 9999.9999999999992, g / 7.0]::numeric[])[1 + g % 17] * (1 - g % 2 * 2),
    nullif(repeat('a', (ARRAY[0, 6, 7, 8, 14, 111, 112, 150])[1 + g % 8]) || left(md5((g % 31)::text), g % 3), 'c'),
    repeat('x', g % 9) || (ARRAY['', E'\t', ' y', NULL])[1 + g % 4],
    decode(repeat((ARRAY['00', 'ff'])[1 + g % 2], g % 19), 'hex'),
    lpad(to_hex(g * 7919 % 1009), 32, 'f')::uuid,
    (ARRAY[NULL, 'NaN', '-Infinity', '-0', 0, g % 5]::float8[])[1 + g % 6],
    g % 3 * interval '1 day' + g % 5 * interval '12 hours'
    FROM generate_series(1, 3000) g;
CREATE VIEW orders AS SELECT
    md5(array_agg(id ORDER BY i, id)::text || array_agg(id ORDER BY i DESC NULLS LAST, id DESC)::text) AS i,
    md5(array_agg(id ORDER BY n, id DESC)::text || array_agg(id ORDER BY n DESC, t, id)::text) AS n,
    md5(array_agg(id ORDER BY t NULLS FIRST, id DESC)::text || array_agg(id ORDER BY t DESC, n, id)::text) AS t,
    md5(array_agg(id ORDER BY c, id DESC)::text) AS c,
    md5(array_agg(id ORDER BY b, id DESC)::text || array_agg(id ORDER BY b DESC, id)::text) AS b,
    md5(array_agg(id ORDER BY u, id DESC)::text) AS u,
    md5(array_agg(id ORDER BY f, s DESC, id DESC)::text) AS f FROM keys;
\x
SELECT * FROM orders;
SET work_mem = '64kB';
SELECT * FROM orders;
SELECT md5(string_agg(id::text, ',')) FROM (SELECT id FROM keys ORDER BY t DESC, id) sorted;
SELECT md5(string_agg(id::text, ',')) FROM (SELECT id FROM keys ORDER BY n, id) sorted;
RESET work_mem;
-- Batches of several pages: rows with fewer columns, with long values and of other writers among the rest.
ALTER TABLE keys ADD COLUMN later text;
UPDATE keys SET later = repeat(md5(id::text), CASE WHEN id % 500 = 0 THEN 9000 ELSE 1 END) WHERE id % 4 = 0;
DELETE FROM keys WHERE id % 11 = 0;
SELECT md5(string_agg(keys::text, '' ORDER BY id)) FROM keys;
SELECT count(later), sum(length(later)), max(s) FROM keys WHERE t LIKE 'aaaaaaa%';
DROP TABLE keys CASCADE;
