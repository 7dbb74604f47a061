-- Steps behind a negation, exists or "is unknown" in parentheses.
SELECT p, jsonb_path_query_array('{"a": 1}', p), '{"a": 1}'::jsonb @? p FROM unnest(ARRAY[
    '(!($.a == 1)).type()', '(exists($.a)).type()', '(($.a == 1) is unknown).type()',
    '(!exists($.b))[0]', '(exists($.b)) ? (@ == false)', '(($.a == "x") is unknown)[*]',
    '(!($.a == 1)).type() == "boolean"', '"boolean" == (exists($.a)).type()',
    '1 + (exists($.a)).size() * -(!($.a > 1)).size()', '$ ? ((exists(@.a))[0] == true && !(@.a == 2)).a',
    '!((!($.a == 1))[0] == true)', 'exists((exists($.a)).type())', '$[(exists($.a)).size() - 1]',
    '((exists($.a)).type() starts with "b") is unknown', '(exists($.a)).type() like_regex "^b"'
]::jsonpath[]) AS p;
CREATE VIEW v AS SELECT jsonb_path_query('{}', '(exists($.a)).type()');
TABLE v;
DROP VIEW v;
-- Without a step, such a test is no value.
SELECT '$.a == !($.a == 1)'::jsonpath;
