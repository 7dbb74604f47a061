-- catalogs are tables and system views are views, however their rows are made
SELECT relname, relkind FROM pg_class WHERE relname IN ('pg_type', 'pg_proc', 'pg_am', 'pg_depend', 'pg_class', 'pg_roles', 'pg_settings') ORDER BY 1;
SELECT tablename FROM pg_tables WHERE tablename IN ('pg_type', 'pg_stats');
SELECT schemaname, viewname FROM pg_views WHERE viewname IN ('pg_type', 'pg_stats', 'pg_settings', 'tables') ORDER BY 2;
SELECT count(*) > 20, bool_and(pg_total_relation_size(oid) >= 0) FROM pg_class WHERE relkind = 'r';
SELECT count(definition) > 10 FROM pg_views;
VACUUM pg_type;
ANALYZE pg_proc;
