-- What the catalogs say about built-in objects.
\df int8mi
\df boolout
\df ntile
\df generate_subscripts
SELECT 'int8mi'::regproc, 'ntile'::regproc::oid, 'boolin(cstring)'::regprocedure, 'unnest(anyarray)'::regprocedure, pg_get_function_result(0) IS NULL;
SELECT count(*) FROM pg_proc WHERE prorettype = 0 OR pg_get_function_result(oid) || pg_get_function_arguments(oid) || oid::regprocedure IS NULL;
SELECT amname, amhandler, prorettype FROM pg_am JOIN pg_proc p ON p.oid = amhandler WHERE amname IN ('heap', 'btree', 'gin') ORDER BY 1;
SELECT conname, pg_get_constraintdef(oid), indisprimary FROM pg_constraint JOIN pg_index ON indexrelid = conindid WHERE conrelid = 'pg_class'::regclass ORDER BY 1;
SELECT relkind, relreplident FROM pg_class WHERE relname = 'pg_index' GROUP BY oid;
SELECT count(definition) > 5, pg_get_viewdef('pg_indexes') LIKE ' SELECT %pg_get_indexdef%' FROM pg_views;
SELECT pg_get_viewdef('pg_class') IS NULL, pg_get_viewdef('pg_class_oid_index') IS NULL, has_table_privilege('postgres', 'pg_class', 'select');
SELECT * FROM pg_timezone_names WHERE name IN ('UTC', 'Asia/Kathmandu', 'America/Argentina/Salta', 'right/UTC', 'zone.tab', 'Asia') ORDER BY 1;
SELECT count(*) > 300, bool_and(timezone(name, now()) - timezone('UTC', now()) = utc_offset) FROM pg_timezone_names WHERE name LIKE '%/%';
