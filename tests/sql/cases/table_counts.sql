-- What pg_stat_user_tables and pg_stat_user_indexes count. PostgreSQL publishes a session's counts once a second.
CREATE TABLE counted (id int PRIMARY KEY, kind int, tags int[], note text) WITH (autovacuum_enabled = false);
CREATE INDEX counted_kind ON counted (kind);
CREATE INDEX counted_tags ON counted USING gin (tags);
CREATE INDEX counted_unused ON counted ((id + kind));
CREATE TABLE "Unindexed" (id int) WITH (autovacuum_enabled = false);
INSERT INTO counted SELECT i, i % 100, ARRAY[i % 500], 'a' FROM generate_series(1, 2000) i;
ANALYZE counted;
COPY "Unindexed" FROM STDIN;
1
2
3
\.
SET enable_seqscan = off;
SELECT note FROM counted WHERE id = 7;
SELECT count(note) FROM counted WHERE kind = 3;
SELECT count(note) FROM counted WHERE tags @> '{5}';
UPDATE counted SET kind = 0 WHERE id = 8;
DELETE FROM counted WHERE id = 9;
INSERT INTO counted VALUES (1, 1) ON CONFLICT DO NOTHING;
RESET enable_seqscan;
SELECT count(*) FROM "Unindexed";
UPDATE "Unindexed" SET id = 4 WHERE id = 3;
BEGIN;
INSERT INTO "Unindexed" VALUES (5), (6);
ROLLBACK;
BEGIN;
DELETE FROM "Unindexed";
ROLLBACK;
SELECT pg_sleep(1.1);
SELECT schemaname, relname, seq_tup_read, n_tup_ins, n_tup_upd, n_tup_hot_upd, n_tup_del, n_dead_tup,
       last_vacuum, last_analyze IS NOT NULL AS analyzed, analyze_count
FROM pg_stat_user_tables ORDER BY relname;
SELECT seq_scan, idx_scan, idx_tup_fetch, n_live_tup FROM pg_stat_all_tables WHERE relname = 'Unindexed';
SELECT relname, indexrelname, idx_scan, idx_tup_read FROM pg_stat_user_indexes
WHERE indexrelname <> 'counted_pkey' ORDER BY 2;
SELECT idx_scan >= 3 AS used, idx_tup_fetch >= 3 AS fetched FROM pg_stat_all_indexes WHERE indexrelid = 'counted_pkey'::regclass;
SELECT relname, heap_blks_hit > 0 AS heap, idx_blks_hit > 0 AS idx FROM pg_statio_user_tables ORDER BY 1;
SELECT idx_blks_hit + idx_blks_read > 0 AS read FROM pg_statio_user_indexes WHERE indexrelname = 'counted_kind';
SELECT count(*) FROM pg_stat_sys_tables WHERE relname IN ('pg_class', 'counted');
SELECT numbackends > 0, xact_commit > 0, xact_rollback > 0, tup_inserted > 2000, blks_hit > 0
FROM pg_stat_database WHERE datname = current_database();
SELECT archived_count, failed_count, last_failed_time FROM pg_stat_archiver;
SELECT confl_snapshot FROM pg_stat_database_conflicts WHERE datname = current_database();
VACUUM "Unindexed";
SELECT n_live_tup, n_dead_tup, n_ins_since_vacuum, vacuum_count, last_vacuum <= clock_timestamp() AS vacuumed
FROM pg_stat_user_tables WHERE relname = 'Unindexed';
SELECT pg_stat_reset();
SELECT n_tup_ins, vacuum_count, last_vacuum FROM pg_stat_user_tables WHERE relname = 'Unindexed';
CREATE ROLE counter;
SET ROLE counter;
SELECT count(*) FROM pg_stat_user_tables;
SELECT pg_stat_reset();
RESET ROLE;
DROP ROLE counter;
DROP TABLE counted, "Unindexed";
