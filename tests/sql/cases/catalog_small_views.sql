-- Views that schema browsers and date pickers read.
SELECT * FROM pg_rules WHERE schemaname <> 'pg_catalog';
SELECT * FROM pg_timezone_abbrevs WHERE abbrev IN ('CET', 'CEST', 'MSK', 'NPT', 'PDT', 'SGT', 'Z') ORDER BY abbrev COLLATE "C";
SELECT count(*) > 190 FROM pg_timezone_abbrevs;
SELECT name, vartype, unit FROM pg_settings WHERE name IN ('autovacuum', 'block_size', 'shared_buffers') ORDER BY 1;
SELECT setting::bigint * 8192 = pg_size_bytes(current_setting(name)) FROM pg_settings WHERE name = 'shared_buffers';
