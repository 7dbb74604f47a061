-- Views that monitors read have PostgreSQL's columns, and those of things that are not in use have no rows.
\a
\t
SELECT relname, string_agg(attname || ' ' || format_type(atttypid, NULL), ', ' ORDER BY attnum)
FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0
WHERE relname ~ '^pg_stat_(ssl|gssapi|xact_|user_func|wal_rec|replication_sl|subscr|slru|recovery|progress_(cl|co|b))|^pg_statio_.*sequences|^pg_prepared_x'
GROUP BY 1 ORDER BY 1;
SELECT ssl, version, cipher, bits, client_dn, client_serial, issuer_dn FROM pg_stat_ssl WHERE pid = pg_backend_pid();
SELECT gss_authenticated, principal, encrypted FROM pg_stat_gssapi WHERE pid = pg_backend_pid();
TABLE pg_stat_wal_receiver;
TABLE pg_stat_replication_slots;
TABLE pg_stat_subscription;
TABLE pg_stat_subscription_stats;
SELECT count(*) FROM pg_stat_recovery_prefetch;
CREATE SEQUENCE numbers;
SELECT relid::regclass, schemaname, relname FROM pg_statio_user_sequences;
TABLE pg_statio_sys_sequences;
DROP SEQUENCE numbers;
COPY (SELECT relid, command, type, bytes_processed, bytes_total, tuples_processed FROM pg_stat_progress_copy) TO STDOUT;
COPY (SELECT 1 / (count(*) - 1) FROM pg_stat_progress_copy) TO STDOUT;
TABLE pg_stat_progress_copy;
-- The connection of another role is hidden.
CREATE ROLE watcher;
SET ROLE watcher;
SELECT count(*) FROM pg_stat_ssl;
RESET ROLE;
DROP ROLE watcher;
