#!/usr/bin/env bash
# progress_test.sh: PostgreSQL's views show a standby's link, and a COPY, a VACUUM FULL and a backup while they are under way.
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 all_healthy
primary_name=$(primary_name)
primary=$(port_of "$primary_name")
replica=$(port_of "$(node_names | grep -vx "$primary_name" | head -n 1)")
shows() { [ "$(sql "$1" "$2")" = "$3" ]; }
must "$primary" "CREATE TABLE t (id int PRIMARY KEY, note text); CREATE ROLE watcher"

say "the id of the cluster"
IDENTIFIER="SELECT system_identifier FROM pg_control_system()"
equal "on a standby" "$(must "$primary" "$IDENTIFIER")" "$(must "$replica" "$IDENTIFIER")"
equal "its upper half" "$(must "$replica" "SELECT DISTINCT cluster_id FROM v_cluster_nodes")" \
    "$(printf %016x "$(must "$replica" "$IDENTIFIER")" | head -c 8)"

say "the link of a standby"
wait_for 30 shows "$replica" "SELECT status, sender_port = (SELECT peer_port FROM v_cluster_nodes WHERE role = 'primary'),
    pg_last_wal_receive_lsn() = ALL (ARRAY[written_lsn, flushed_lsn, latest_end_lsn]) FROM pg_stat_wal_receiver" "streaming|t|t"
equal "on the primary" "" "$(must "$primary" "TABLE pg_stat_wal_receiver")"

say "COPY through a replica"
PGOPTIONS='-c rustydb.read_consistency=strong' open_session 1 "$replica" # its cursor must see the DELETE
echo "COPY t FROM STDIN WHERE id % 4 > 0;" >&11
seq -f $'%05.0f\t'"$(printf %0993d 0)" 2000 >&11 # psql keeps the last lines back
wait_for 30 shows "$primary" "SELECT relid::regclass, command, ssl, tuples_processed BETWEEN 1400 AND 1500, tuples_excluded BETWEEN 400 AND 500,
    bytes_processed / 1000 = tuples_processed + tuples_excluded FROM pg_stat_progress_copy JOIN pg_stat_ssl USING (pid)" "t|COPY FROM|f|t|t|t"
equal "for another role" "t|" "$(must "$primary" "SET ROLE watcher; SELECT pid > 0, command FROM pg_stat_progress_copy")"
echo '\.' >&11
expect 1 "SELECT" "COPY 1500"
equal "after it" "" "$(must "$primary" "TABLE pg_stat_progress_copy")"

say "VACUUM FULL, held by a cursor on the replica"
must "$primary" "DELETE FROM t WHERE id < 1000"
open_session 2 "$primary"
expect 1 "BEGIN READ ONLY\\; DECLARE c CURSOR FOR SELECT id FROM t\\; FETCH c" BEGIN
send 2 "VACUUM FULL t"
wait_for 30 shows "$replica" "SELECT relid::regclass, command, phase, heap_blks_total > 0 FROM pg_stat_progress_cluster" "t|VACUUM FULL|writing new heap|t"
expect 1 COMMIT COMMIT
answer 2
close_session 1
close_session 2

say "a backup whose reader has stopped"
must "$P" "CREATE TABLE ballast AS SELECT repeat(md5(g::text), 30) FROM generate_series(1, 12000) g"
"$BIN/rusty-db-backup" --type full --output "$WORK/slow" --max-rate 1 >/dev/null 2>&1 &
HELPERS+=($!)
wait_for 30 shows "$P" "SELECT phase, backup_streamed > 0 FROM pg_stat_progress_basebackup" "streaming database files|t"
pause_pids $!
equal "for another role" "1|0" "$(must "$P" "SET ROLE watcher; SELECT count(*), count(phase) FROM pg_stat_progress_basebackup")"
kill -9 $! && wait $! 2>/dev/null
"$BIN/rusty-db-backup" --type full --output "$WORK/whole" >/dev/null || fail "a backup"
equal "a complete backup is not shown" t "$(must "$P" "SELECT count(*) <= 1 FROM pg_stat_progress_basebackup")"
