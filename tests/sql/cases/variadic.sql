-- an array as arguments
SELECT concat(VARIADIC ARRAY[1, 2, 3]), concat_ws('-', VARIADIC '{a,NULL,b}'::text[]), format('%s %s', VARIADIC ARRAY['x', 'y']);
SELECT json_build_array(VARIADIC '{1,2}'::int[]), jsonb_build_object(VARIADIC ARRAY['a', 'b']);
SELECT concat(VARIADIC 1);
-- The array may differ by row.
CREATE VIEW spread AS SELECT concat_ws('-', VARIADIC a), json_build_array(VARIADIC a), jsonb_extract_path('{"a": {"b": 1}}', VARIADIC a)
    FROM (SELECT string_to_array(t, ',', '-') AS a FROM unnest('{"a,b",a,"",-,NULL}'::text[]) t) v;
TABLE spread;
DROP VIEW spread;
SELECT format('none', VARIADIC NULL::int[]), length(concat(VARIADIC array_agg(n))), length(format('%150$s', VARIADIC array_agg(n))) FROM generate_series(1, 300) n;
SELECT make_date(day => 3, year => 2001, month => 2);
SELECT make_date(2001, year => 2, day => 3);
SELECT make_date(year => 2001, 2, 3);
