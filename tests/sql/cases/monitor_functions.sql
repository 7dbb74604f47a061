-- what PostgreSQL's monitors ask for, and who may
CREATE TABLE watched (k int);
SELECT pg_stat_get_last_vacuum_time('watched'::regclass), pg_stat_get_last_analyze_time('watched'::regclass),
    pg_stat_get_last_autovacuum_time(0), pg_stat_get_last_autoanalyze_time(4000000000);
VACUUM ANALYZE watched;
SELECT pg_stat_get_last_vacuum_time(relid) = last_vacuum, pg_stat_get_last_analyze_time(relid) = last_analyze,
    pg_stat_get_last_autovacuum_time(relid), pg_stat_get_last_autoanalyze_time(relid)
FROM pg_stat_user_tables WHERE relname = 'watched';
SELECT * FROM pg_ls_tmpdir() LIMIT 0;
CREATE ROLE onlooker;
CREATE ROLE watcher IN ROLE pg_monitor;
SET ROLE onlooker;
SHOW data_directory;
SELECT current_setting('DATA_directory', true);
SELECT count(*) FROM pg_settings WHERE name = 'data_directory';
SELECT count(*) FROM pg_ls_tmpdir();
SET ROLE watcher;
SELECT setting = current_setting(name), setting LIKE '/%' FROM pg_settings WHERE name = 'data_directory';
SELECT count(*) >= 0 FROM pg_ls_tmpdir(1663);
RESET ROLE;
DROP ROLE onlooker, watcher;
DROP TABLE watched;
