-- normal texts
SELECT '$'::jsonpath, 'strict $.a."b c"[0, 2 to last].*'::jsonpath, 'lax $.**{2 to last}.size()'::jsonpath;
SELECT '$.a ? (@.b > 1 && !(@.c == "x") || exists (@.d)) . e'::jsonpath, '-$.a + 2 * ($.b - 1)'::jsonpath;
SELECT '$v ? (@ starts with "a" && @ like_regex "^b" flag "mi")'::jsonpath, '(@ == 1) is unknown'::jsonpath;
SELECT '$[?]'::jsonpath;
SELECT '$.a ? (@ >)'::jsonpath;
SELECT '$[last] + last'::jsonpath;
SELECT ''::jsonpath;
-- steps; a lax path takes arrays for their elements and misses nothing
SELECT jsonb_path_query('{"a": [1, {"b": 2}, "c"]}', '$.a[*]');
SELECT jsonb_path_query('[{"a": 1}, {"a": [2, 3]}, {}]', '$.a');
SELECT jsonb_path_query('[{"a": 1}, {}]', 'strict $[*].a');
SELECT jsonb_path_query_array('[0, 1, 2, 3, 4]', '$[1 to 2, last, $[1]]');
SELECT jsonb_path_query('[1, 2]', 'strict $[5]');
SELECT jsonb_path_query_array('{"a": {"b": [1, {"c": 2}]}}', '$.**');
SELECT jsonb_path_query_array('{"a": {"b": [1, {"c": 2}]}}', '$.**{2}.b');
SELECT jsonb_path_query_array('[1, [2, "x"], 3]', '$.**.double()', silent => true);
-- filters and variables
SELECT jsonb_path_query_array('[1, 5, 9, "x", null]', '$[*] ? (@ > $low)', '{"low": 3}');
SELECT jsonb_path_query_array('[1, 5, 9]', '$[*] ? (@ > $low)', silent => true, vars => '{"low": 5}');
SELECT jsonb_path_query('1', '$none');
SELECT jsonb_path_query_array('["ab", "Abc", "b", 1]', '$[*] ? (@ like_regex "^ab" flag "i")');
SELECT jsonb_path_query_array('["ab", "b", 1]', '$[*] ? ((@ starts with "a") is unknown)');
SELECT jsonb_path_query_array('[{"a": 1}, {"b": 1}]', '$[*] ? (exists (@.a))');
-- arithmetic and methods
SELECT jsonb_path_query('{"a": 7, "b": [1, 2]}', '-$.b[*] + 1');
SELECT jsonb_path_query('{"a": 7, "b": [1, 2]}', '$.a * 2 - $.b[1] % 2');
SELECT jsonb_path_query('{"a": 7}', '$.a / 0');
SELECT jsonb_path_query_array('[1.7, -2.5]', '$[*].floor()'), jsonb_path_query_array('[1.7, -2.5]', '$[*].abs().ceiling()');
SELECT jsonb_path_query_array('[1, "2", [], {}, null, true]', '$[*].type()'), jsonb_path_query('[1, 2]', '$.size()');
SELECT jsonb_path_query('"1.5e1"', '$.double()');
SELECT jsonb_path_query('{"a": 1, "b": [2]}', '$.keyvalue()');
SELECT jsonb_path_query('"x"', '$.abs()');
-- what asks whether
SELECT jsonb_path_exists('{"a": 1}', '$.b'), jsonb_path_match('{"a": 1}', '$.a == 1'), jsonb_path_match('1', 'exists($.a)');
SELECT jsonb_path_match('{"a": 1}', '$.a');
SELECT '{"a": [1, 2]}'::jsonb @? '$.a[*] ? (@ > 1)', '{"a": [1, 2]}'::jsonb @@ '$.a[*] > 2', '1'::jsonb @@ '$.a', '1'::jsonb @? 'strict $.a';
SELECT jsonb_path_query_first('[3, 4]', '$[*]'), jsonb_path_query_first('[]', '$[*]') IS NULL AS none;
CREATE TABLE paths (id int, p jsonpath);
INSERT INTO paths VALUES (1, '$.a'), (2, '$.b ? (@ > 1)');
SELECT id, p, jsonb_path_query_array('{"a": 1, "b": 2}', p) FROM paths ORDER BY id;
DROP TABLE paths;
SELECT jsonb_path_query('0', '1e100000 * 1e100000');
SELECT jsonb_path_query_array('[1e100000]', '$[0] * $[0]', silent => true), jsonb_path_exists('1e100000', '$ ? (@ * @ > 0)');
-- Both operands are found before either must be a single number.
SELECT jsonb_path_match('[]', '$[0] + $a', '{}', true);
SELECT jsonb_path_query('{}', 'strict "x" + $.b');
