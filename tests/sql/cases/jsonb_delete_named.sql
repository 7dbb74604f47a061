-- jsonb_delete() takes its arguments by name.
SELECT jsonb_delete(from_json => '{"a": 1, "b": 2, "c": 3}', VARIADIC path_elems => ARRAY['a', 'c']);
