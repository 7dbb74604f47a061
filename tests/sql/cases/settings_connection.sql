-- Settings of the connection and of the log that tools set when they connect.
SET tcp_keepalives_idle TO '60s';
SET tcp_keepalives_interval = '2min';
SET tcp_keepalives_count = 4;
SET tcp_user_timeout = '9s';
SET client_connection_check_interval = 2000;
SELECT name, current_setting(name), setting, unit FROM pg_settings
WHERE name LIKE 'tcp\_%' OR name = 'client_connection_check_interval' ORDER BY 1;
SET tcp_keepalives_count = -1;
SET log_min_messages = debug;
SHOW log_min_messages;
SET log_min_messages = 'FATAL';
SHOW log_min_messages;
SET log_min_messages = loud;
SET log_min_error_statement = 'PANIC';
SET log_duration = off;
SET log_lock_waits = off;
SET log_temp_files = -1;
SET lc_messages = 'C';
SET lc_monetary = 'POSIX';
SHOW lc_monetary;
SELECT 1234.5::money;
RESET ALL;
SHOW log_min_messages;
