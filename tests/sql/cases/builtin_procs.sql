-- pg_proc describes built-in functions as PostgreSQL does
SELECT oid::regprocedure, provolatile, proparallel, proisstrict, provariadic, pronargs, pronargdefaults, proallargtypes, proargmodes, proargnames,
    pg_get_function_arguments(oid), pg_get_function_identity_arguments(oid), pg_get_function_result(oid)
FROM pg_proc WHERE proname IN ('concat_ws', 'int4multirange', 'json_extract_path', 'jsonb_set', 'jsonb_set_lax', 'jsonb_path_query',
    'jsonb_path_query_tz', 'make_interval', 'make_timestamptz', 'json_each', 'json_object_field', 'pg_options_to_table', 'rank', 'mode',
    'percentile_disc', 'lag', 'json_agg', 'timestamptz_pl_interval', 'date_in', 'int4in', 'bthandler', 'nextval', 'random', 'current_database')
ORDER BY pg_proc.oid;
SELECT pg_get_expr(proargdefaults, 0) FROM pg_proc WHERE proname = 'jsonb_path_exists';
SELECT * FROM pg_options_to_table(options_array => '{a=1}');
SELECT json_extract_path('{"a": {"b": 1}}', 'a', 'b'), json_extract_path('{"a": 2}', VARIADIC '{a}'), make_interval(days => 2);
