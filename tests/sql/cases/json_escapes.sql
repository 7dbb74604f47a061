-- json keeps escapes that stand for no character, and refuses to read its strings then
SELECT json '{"a":"cut \ud83d here"}', json_typeof('"\u0000"'), json_array_length('["\ude04"]');
SELECT json_array_elements('["\u0000"]');
SELECT json '{"a":"\ud83d\ude04", "b":"\\u0000 \\ud83d"}' ->> k FROM unnest('{a,b}'::text[]) k;
CREATE FUNCTION fails(query text, document json) RETURNS text LANGUAGE plpgsql AS $$
BEGIN EXECUTE query USING document; RETURN 'no'; EXCEPTION WHEN others THEN RETURN SQLSTATE; END$$;
SELECT q, fails(q, '{"a":"cut \ud83d here and more", "b":1}'), fails(q, '{"a":"\uDE04"}'), fails(q, '{"\u0000":1}')
FROM unnest(ARRAY['SELECT $1 ->> ''a''', 'SELECT $1 -> ''b''', 'SELECT $1 ->> 0', 'SELECT $1 #>> ''{a}''',
    'SELECT json_extract_path_text($1, ''a'')', 'SELECT json_each_text($1)', 'SELECT json_each($1)', 'SELECT json_object_keys($1)',
    'SELECT json_strip_nulls($1)', 'SELECT json_array_elements_text(json_build_array($1))', 'SELECT * FROM json_to_record($1) r (a text)',
    'SELECT * FROM json_to_recordset(json_build_array($1)) r (a text)', 'SELECT $1::jsonb', 'SELECT to_json($1)']) q;
DROP FUNCTION fails;
