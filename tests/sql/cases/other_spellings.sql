-- Conditions that reach an index although they are written in another way than its keys.
CREATE FUNCTION pages_of(query text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE query;
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    RETURN (plan #>> '{0,Plan,Shared Hit Blocks}')::bigint + (plan #>> '{0,Plan,Shared Read Blocks}')::bigint;
END $$;
CREATE TABLE items (id bigint PRIMARY KEY, shelf int, stock int, code text, weight float8, note text);
INSERT INTO items SELECT g, nullif(g / 4, 3), CASE WHEN g % 5000 > 0 THEN g ELSE 0 END, md5(g::text),
    CASE WHEN g = 7 THEN 'NaN' WHEN g > 2 THEN g::float8 END, repeat('x', 100) FROM generate_series(1, 20000) g;
CREATE INDEX ON items (shelf);
CREATE INDEX ON items (code text_pattern_ops);
CREATE INDEX ON items (weight);
CREATE INDEX ON items (note) WHERE NOT (stock >= shelf);
ANALYZE items;

CREATE TABLE searches (no serial, query text);
INSERT INTO searches (query) SELECT 'SELECT id, stock FROM items WHERE ' || condition || ' ORDER BY stock, id' FROM unnest(ARRAY[
    'NOT (id <> 5 AND id <> 9)', 'NOT (shelf > 0)', 'NOT (3 <= id)', 'NOT (weight < 19999)', 'NOT (shelf IS NOT NULL)',
    'NOT (id NOT IN (4, NULL, 6))', 'NOT (id NOT BETWEEN 7 AND 8)', 'NOT (stock >= shelf)',
    'id = coalesce(5, id)', 'shelf = coalesce(1, shelf) AND id = coalesce(NULL, id)',
    'code ~ ''^abc''', 'code ~ ''^abc[0-7]+''', 'code ~ ''^abcd?''', 'code SIMILAR TO ''abc%''',
    'code LIKE ''ab'' || ''c%''', 'code LIKE ''abc%'' ESCAPE ''!''', 'code LIKE lower(''ABC%''::varchar)',
    'nullif(''a'', '''') IS NULL OR id = 5', 'coalesce(NULL, 5) = 0 OR id = 5', '5 IN (0, -1) OR id = 5',
    '5 IS NOT DISTINCT FROM NULL OR id = 5', 'true IS NOT TRUE OR id = 5', 'id = CASE WHEN 5 IS NULL THEN id ELSE 5 END',
    'id IN (SELECT value::int FROM jsonb_array_elements_text(''[1, 2]''))',
    'id IN (SELECT shelf + 1 FROM items WHERE id BETWEEN 7 AND 13)']) condition;
INSERT INTO searches (query) VALUES
    ('SELECT * FROM (SELECT stock, row_number() OVER (ORDER BY id) n FROM items ORDER BY id) s WHERE n BETWEEN 3 AND 5'),
    ('SELECT * FROM (SELECT stock, row_number() OVER (ORDER BY id) n FROM items) s WHERE n <= 2 * 2'),
    ('SELECT stock FROM items ORDER BY 1 + 1, id LIMIT 2'),
    ('SELECT stock FROM items i WHERE weight = (SELECT max(weight) FROM items WHERE shelf = i.shelf) ORDER BY id DESC LIMIT 2');
SELECT query FROM searches ORDER BY no \gexec
SELECT query FROM searches WHERE pages_of(query) > 100 ORDER BY no;

-- NOT stays where the opposite test has other answers.
SELECT n FROM (VALUES (1, ROW(1, NULL::int)), (2, ROW(NULL::int, NULL::int))) v (n, r) WHERE NOT (r IS NOT NULL) ORDER BY n;
SELECT n FROM (VALUES (1, ARRAY[1, NULL]), (2, ARRAY[1, 2]), (3, NULL)) v (n, a) WHERE NOT (a < ARRAY[1, 5]) ORDER BY n;

-- The planner gives a test of constants the same value as the executor does.
CREATE TABLE one AS SELECT 1 AS id;
SELECT format('SELECT %s', string_agg(format('(SELECT count(*) FROM one WHERE %s OR id = 0)', format(test, a, b)), ', ' ORDER BY a, b))
    FROM unnest(ARRAY['nullif(%s, %s) IS NULL', 'NOT (nullif(%s, %s) = 1)', 'coalesce(%s, %s) = 1', '%s IN (%s, 2)', 'NOT (%s IN (%s, 3))',
        '%s NOT IN (%s, 3)', '%s IS DISTINCT FROM %s', '%s IS NOT DISTINCT FROM %s', '(%s = %s) IS TRUE', '(%s = %s) IS NOT TRUE',
        '(%s = %s) IS FALSE', '(%s = %s) IS NOT FALSE', '(%s = %s) IS UNKNOWN', '(%s = %s) IS NOT UNKNOWN']) WITH ORDINALITY t (test, no),
    unnest(ARRAY['1', '2', 'NULL::int']) a, unnest(ARRAY['1', 'NULL::int']) b GROUP BY no ORDER BY no \gexec
SELECT id FROM one WHERE coalesce(1 / 0, 1) = 1 OR id = 0;

-- HAVING stays behind the groups only if a grouping set lacks its column. PostgreSQL 15 never moves it.
SELECT shelf, stock, count(*) FROM items GROUP BY shelf, ROLLUP (stock) HAVING shelf = 5 ORDER BY 2;
SELECT shelf, stock, count(*) FROM items WHERE id < 7 GROUP BY shelf, ROLLUP (stock) HAVING stock IS NULL ORDER BY 1;
SELECT shelf, shelf + 1, count(*) FROM items WHERE id < 7 GROUP BY shelf, ROLLUP (shelf + 1) HAVING shelf + 1 IS NULL ORDER BY 1;
SELECT shelf, count(*) FROM items GROUP BY ROLLUP (shelf) HAVING 1 = 2;
SELECT * FROM (SELECT id, row_number() OVER (ORDER BY id) n FROM items ORDER BY id DESC) s WHERE n <= 2;

-- The beginning of a regular expression ends before anything that may be absent.
CREATE TABLE words (word text);
INSERT INTO words SELECT code FROM items UNION ALL
    SELECT unnest(ARRAY['x', 'xy', 'xyy', 'xz', 'xé', 'xè', 'x.y', 'x1', 'x*', 'zx', E'z\nxy', 'XY', 'x\']);
CREATE INDEX ON words (word text_pattern_ops);
ANALYZE words;
SELECT format('SELECT %L AS pattern, array_agg(word ORDER BY word) FROM words WHERE word ~ %1$L', pattern) FROM unnest(ARRAY[
    '^xy', '^xy$', '^xy*', '^xy?$', '^xy+', '^xy{0}', '^xy{2}', '^xé?', '^xé', '^xy|^z', '^x(y|z)', '^xy(?#no)*', '^x\.y', '^x.y',
    '^x\.?y', '^x\*', '^x\d', '^x\\', '^x\171', '^(xy)?z', '(?i)^xy', '(?n)^xy', '^y*z', 'xy', '^qq(', '^qq[', '^qq\',
    '^(?:xy)$', '^(?:xy*)$', '^(?:xy)?z', '^(?:y)*(?:xz)$', '^(?:xy|z)$', '^(?:qq\)$', '^(?:qq(a)$']) pattern \gexec
DROP TABLE one, items, searches, words;
DROP FUNCTION pages_of;
