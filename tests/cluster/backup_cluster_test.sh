#!/usr/bin/env bash
# backup_cluster_test.sh: a backup of a replica, taken under load, becomes a new cluster of three with its state hash.
# A replica exports its data without a primary. The restored directory never serves beside members of the old cluster.
source "$(dirname "$0")/backup_lib.sh"
up 3
fill "$P" 2000
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | tail -n 1)
others=$(node_names | grep -vx "$replica")
ledger_start --clients 2
must "$(port_of "$primary")" "CREATE TABLE just_before (); CREATE UNLOGGED TABLE cache AS SELECT 'unlogged row'"
ok rusty-db-backup --type full --output "$B/full" --host "$replica" --database postgres --compress --verify
ledger_end
equal "history on the primary" "$replica|completed" "$(must "$(port_of "$primary")" 'SELECT node_name, status FROM v_backup_history')"
old_id=$(must "$P" 'SELECT DISTINCT cluster_id FROM v_cluster_nodes')

say "an export reads on the primary, whatever the settings of its role"
must "$(port_of "$replica")" "CREATE ROLE reader LOGIN SUPERUSER; ALTER ROLE reader SET rustydb.read_consistency = local;
    ALTER ROLE reader SET default_transaction_read_only = on"
must "$(port_of "$replica")" "TABLE just_before" # the replica has the role now
open_session 1 "$(port_of "$primary")"
expect 1 "BEGIN; LOCK t" BEGIN
ok rusty-db-export --port "$(port_of "$replica")" --user reader --table t &
HELPERS+=($!)
wait_for 60 is_a_lock_wanted "$(port_of "$primary")"
expect 1 COMMIT COMMIT
wait $! || exit 1
close_session 1

say "an export from a replica that is alone"
PGOPTIONS='-c rustydb.read_consistency=strong' must "$(port_of "$replica")" "TABLE just_before"
pids=$(for name in $others; do node_pid "$name"; done)
# shellcheck disable=SC2086
pause_pids $pids
PGAPPNAME=nightly ok rusty-db-export --local --port "$(port_of "$replica")" --output "$WORK/local.sql"
equal "rows of an unlogged table" 1 "$(grep -cx 'unlogged row' "$WORK/local.sql")"
equal "exported rows" 2000 "$(grep -c $'^[0-9]*\tconfidential ' "$WORK/local.sql")"
ok rusty-db-export --local --port "$(port_of "$replica")" --table t --schema-only
said 'CREATE TABLE public.t '
# shellcheck disable=SC2086
kill -CONT $pids
wait_for 60 all_healthy
equal "a local reader may still ask for the primary" f "$(PGOPTIONS='-c rustydb.read_consistency=local -c default_transaction_read_only=on' \
    psql -XAtq -p "$(port_of "$replica")" -c 'BEGIN READ WRITE' -c 'SELECT pg_is_in_recovery()')"

say "beside the old cluster"
ok rusty-db-cluster local stop "$replica"
ok rusty-db-restore --input "$B/full" --data-dir "$DIR/$replica/data" --force
rusty-db-server --home "$DIR/$replica" >>"$DIR/$replica/logs/server.out" 2>&1 &
HELPERS+=($!)
wait_for 30 grep -q 'was restored.*waiting for member' "$DIR/$replica/logs/rustydb.log"
! answers "$(port_of "$replica")" 2>/dev/null || fail "the restored node serves beside the old cluster"
must "$(port_of "$primary")" "DROP TABLE t"

say "a new cluster"
stop_all
for name in $others; do rm -r "${DIR:?}/$name/data"; done
mkdir "$B/log"
for name in $(node_names); do configure "$name" wal 'archive_timeout_ms = 600000' "$(archive_into "$B/log")"; done
up_again
wait_for 60 all_healthy
expect_one_hash
equal "state hash" "$(info "$B/full" state_hash)" "$(state_hash "$P")"
[ "$(must "$P" 'SELECT DISTINCT cluster_id FROM v_cluster_nodes')" != "$old_id" ] || fail "the cluster has its old id"
three_voters() { [ "$(sql "$P" 'SELECT available_voters FROM v_cluster_status')" = 3 ]; }
wait_for 30 three_voters
kill_node "$replica"
survivor=$(port_of "$primary")
wait_for 30 sql "$survivor" "INSERT INTO just_before DEFAULT VALUES"
equal "rows" 2000 "$(must "$survivor" 'SELECT count(*) FROM t')"

say "a resync ends a chain of incremental backups"
up_again
wait_for 30 all_healthy
name=$(node_names | grep -vx "$(primary_name)" | head -n 1)
ok rusty-db-backup --type full --output "$B/second" --host "$name"
ok rusty-db-cluster resync "$name" --force --discard --wait 120
refused 'has no base' rusty-db-backup --type incremental --output "$B/x" --host "$name" --base-backup "$B/second"

say "a forced recovery is archived at once, and is known without its files"
kill_node "$name"
must "$(port_of "$(primary_name)")" "CREATE TABLE given_up ()"
stop_all
cp -r "$B/log" "$B/old-log"
rusty-db-server --home "$DIR/$name" >>"$DIR/$name/logs/server.out" 2>&1 &
HELPERS+=($!)
wait_for 60 cluster recover --accept-loss
has_new_timeline() { [ -n "$(rusty-db-backup --list "$B/log" | awk '$7 == 1')" ]; }
wait_for 30 has_new_timeline
restore=(rusty-db-restore --input "$B/second" --force --dry-run)
ok "${restore[@]}" --data-dir "$DIR/$name/data" --archive-dir "$B/log"
refused 'directory is on timeline 1' "${restore[@]}" --data-dir "$DIR/$name/data" --archive-dir "$B/old-log"
fork=$(grep -oP 'target-position \K[0-9]+' "$WORK/said")
ok "${restore[@]}" --data-dir "$DIR/$name/data" --archive-dir "$B/old-log" --recovery-target-position "$fork"
wait_for 30 rusty-db-backup --type full --output "$B/third" --host "$name"
ok "${restore[@]}" --data-dir "$WORK/empty" --archive-dir "$B/old-log"
said 'which the archive lacks'
