#!/usr/bin/env bash
# lost_log_end_test.sh: a disk loses the last writes of its log. The node helps no other node to a majority without them, and catches up.
# Where nobody can know of the loss, the node with the last copy keeps the commits, and the status says so.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"

start_node() { cluster local start "$1" --dir "$DIR" >"$WORK/start.log" 2>&1; }
stop_node() { cluster local stop "$1" --dir "$DIR" >/dev/null || fail "stopping $1"; }
status_says() { grep -q "$1" <<<"$(cluster status --dir "$DIR" 2>&1)"; }
has_alarm() { [ "$(sql "$(port_of "$1")" "SELECT alarm FROM v_cluster_nodes WHERE node_name = '$2'")" = "$3" ]; }
# The rows take more log than zero_log_end removes, also on a replica that lags and writes them all at once.
insert_rows() {
    for i in {1..20}; do echo "INSERT INTO t VALUES ($i, repeat('x', 250));"; done |
        psql -Xq -v ON_ERROR_STOP=1 -p "$(port_of "$1")" || fail "inserts"
}
# A node refuses to start if its checkpoint is ahead of its log. So none may become due among the rows that are lost.
checkpoint_now() { must "$P" CHECKPOINT 2>/dev/null; }

zero_log_end() {
    python3 - "$DIR/$1"/data/wal/*.seg <<'PY' || fail "zeroing the log of $1"
import sys
with open(sys.argv[-1], 'r+b') as file:
    end = -(-len(file.read().rstrip(b'\0')) // 512) * 512
    file.seek(end - 4096)
    file.write(bytes(4096))
PY
}

# Every 16 heartbeats the log notes what is agreed. Its last block then holds only such a record (docs/format/log.md).
log_ends_with_note() {
    python3 - "$DIR/$1"/data/wal/*.seg <<'PY'
import struct, sys
with open(sys.argv[-1], 'rb') as file:
    log = file.read()
last_block = (len(log.rstrip(b'\0')) - 1) // 512 * 512
used, kind = struct.unpack_from('<12xH2xB', log, last_block)
sys.exit((used, kind) != (24, 3))
PY
}

# Sets primary, hurt and late.
take_roles() {
    wait_for 60 all_healthy
    checkpoint_now
    primary=$(primary_name) || fail "no primary"
    read -r hurt late < <(node_names | grep -vx "$primary" | xargs)
}

# lose_log_end [noted]: only `primary` and `hurt` get 20 rows. Both go down, and `hurt` loses some of the rows.
# With `noted`, the log of `primary` has noted by then that the rows are agreed.
lose_log_end() {
    take_roles
    stop_node "$late"
    insert_rows "$primary"
    [ "${1:-}" != noted ] || wait_for 30 log_ends_with_note "$primary"
    kill_node "$primary" "$hurt"
    zero_log_end "$hurt"
}

expect_rows() {
    wait_for 60 all_healthy
    equal "rows" "$1" "$(must "$P" "SELECT count(*) FROM t")"
    wait_for 10 status_says "nothing needs to be done"
}

up 3
must "$P" "CREATE TABLE t (id int, filler text)"

say "the two nodes without the rows elect nobody, also after another restart"
lose_log_end
start_node "$hurt"
start_node "$late"
wait_for 30 status_says "disk of $hurt has lost the end of the log.*start or reconnect $primary\."
kill_node "$hurt"
start_node "$hurt"
sleep 3
status_says "disk of $hurt has lost the end of the log" || fail "a primary was elected"
start_node "$primary"
expect_rows 20

say "the node with the rows is elected with the vote of the node that lost them"
lose_log_end
start_node "$hurt"
start_node "$primary"
wait_for 30 primary_is "$primary"
start_node "$late"
expect_rows 40

say "a replica catches up while the others go on"
take_roles
insert_rows "$primary"
expect_one_hash
kill_node "$hurt"
zero_log_end "$hurt"
start_node "$hurt"
expect_rows 60
expect_one_hash

say "if the node with the rows stays away, a forced recovery goes on without them"
lose_log_end
start_node "$hurt"
start_node "$late"
wait_for 30 status_says "disk of $hurt has lost the end of the log"
cluster recover --accept-loss --dir "$DIR" >/dev/null || fail "recover"
wait_for 30 sql "$(port_of "$late")" "INSERT INTO t VALUES (0)"

# The two others elect a primary without the rows, and then the former primary returns.
lose_log_end_and_mark() {
    lose_log_end "$@"
    rm "$DIR/$hurt/data/raft/synced"
    start_node "$hurt"
    start_node "$late"
    wait_for 30 a_primary_that_is_not "$primary"
    start_node "$primary"
}

fresh_cluster() {
    cluster local down --dir "$DIR" >/dev/null || fail "local down"
    rm -r "${DIR:?}"/*
    up "$1"
    must "$P" "CREATE TABLE t (id int, filler text)"
}

say "without the mark the rows go; the former primary keeps them aside and raises an alarm"
has_reacted() { stopped "$primary" || has_alarm "$late" "$primary" "dropped commits"; }
# If the note of what is agreed falls just before the kill, the node stops instead.
for _ in {1..10}; do
    fresh_cluster 3
    lose_log_end_and_mark
    wait_for 30 has_reacted
    stopped "$primary" || break
done
wait_for 30 all_healthy
kept=$(must "$P" "SELECT count(*) FROM t") || exit 1
equal "listed commits" $((20 - kept)) "$(cat "$DIR/$primary"/data/doubtful-commits.* | wc -l)"
ls "$DIR/$primary"/data/doubtful-log.* >/dev/null || fail "the entries are not kept"
kill_node "$primary"
start_node "$primary"
wait_for 30 status_says "$primary has dropped commits"
rm "$DIR/$primary"/data/doubtful-commits.*
wait_for 30 status_says "nothing needs to be done"

say "a node that knows the rows as agreed stops, and the status does not offer to replace it"
lose_log_end_and_mark noted
wait_for 30 stopped "$primary"
wait_for 30 status_says "$primary has acknowledged commits.*their only copy"
for name in "$hurt" "$late"; do wait_for 30 has_alarm "$name" "$primary" "last copy of commits"; done
kill_node "$hurt" "$late"
start_node "$hurt"
start_node "$late"
for name in "$hurt" "$late"; do wait_for 30 has_alarm "$name" "$primary" "last copy of commits"; done
cluster resync "$primary" --dir "$DIR" >/dev/null || fail "resync"
wait_for 30 status_says "nothing needs to be done"

say "a single node starts only when its operator gives the rows up"
fresh_cluster 1
checkpoint_now
insert_rows n1
kill_node n1
zero_log_end n1
start_node n1
wait_for 30 grep -q "No other voter has these entries" "$DIR/n1/logs/server.out"
wait_for 30 stopped n1
rm "$DIR/n1/data/raft/synced"
up_again
