#!/usr/bin/env bash
# idle_txn_test.sh: a transaction that has written some MiB and idles keeps no log of others. It commits whole on a replica that was
# killed meanwhile, on one that has caught up by a checkpoint, and in a restore whose archive lacks the transaction's parts.
# shellcheck source=tests/cluster/backup_lib.sh
source "$(dirname "$0")/backup_lib.sh"
export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=5000 # A busy machine must not move the primary.
mkdir "$B/log"
up 3
stop_all
for name in $(node_names); do
    configure "$name" wal 'keep_mb = 64' 'max_segment_mb = 8' 'archive_timeout_ms = 500' "$(archive_into "$B/log")"
done
up_again
wait_for 60 all_healthy
primary=$(primary_name) || fail "no primary"
port=$(port_of "$primary")
read -r killed late < <(node_names | grep -vx "$primary" | xargs)

rows() { echo "INSERT INTO $1 SELECT repeat(md5(i::text), 30) FROM generate_series(1, $2) i"; }
log_is_small() { [ "$(du -sm "$DIR/$1/data/wal" | cut -f1)" -le 96 ]; }
is_archived() { [ "$(sql "$(port_of "$1")" "SELECT archived_position = applied_position FROM v_archive_status")" = t ]; }
has_rows() { [ "$(sql "$1" "SELECT count(*) FROM idle")" = 6000 ]; }

must "$port" "CREATE TABLE idle (v text); CREATE TABLE busy (v text)"
ok rusty-db-cluster local stop "$late"
open_session 1 "$port"
expect 1 "BEGIN; $(rows idle 3000); SAVEPOINT s; $(rows idle 3000); ROLLBACK TO s" BEGIN

say "others write 160 MB"
for _ in {1..8}; do must "$port" "$(rows busy 20000); TRUNCATE busy"; done
must "$port" "SET client_min_messages = error; CHECKPOINT"
for name in "$primary" "$killed"; do
    wait_for 60 log_is_small "$name"
    wait_for 60 is_archived "$name"
done

say "a restart, a catch-up and a backup"
rm "$B"/log/*
expect 1 "$(rows idle 3000)" "INSERT 0 3000"
up_again # Two nodes are never down together: without its majority the primary steps down, and the transaction ends.
wait_for 60 all_healthy
kill_node "$killed"
up_again
wait_for 60 all_healthy
grep -q "a checkpoint has arrived" "$DIR/$late/logs/rustydb.log" || fail "$late has caught up by the log"
log_is_small "$late" || fail "the checkpoint came with the log"
ok rusty-db-backup --port "$port" --type full --output "$B/base"
expect 1 COMMIT COMMIT
close_session 1
expect_one_hash
for other in $(all_ports); do has_rows "$other" || fail "rows are missing at port $other"; done
hash=$(state_hash "$port") || exit 1
wait_for 60 is_archived "$primary"
stop_all

say "a restore"
mv "$DIR" "$WORK/old"
up 1
stop_all
ok rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force --archive-dir "$B/log" --verify
up_again
wait_for 20 has_hash "$P" "$hash"
has_rows "$P" || fail "rows are missing after the restore"
