#!/usr/bin/env bash
# readers_test.sh: a switchover does not wait for a block that has only read, whatever it has set or opened. The block reads on
# at the former primary although its rows change, and its first write replays it. Its client may be at any node.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE t AS SELECT k, 0 AS n FROM generate_series(0, 99) k; CREATE TABLE written (k int);
    CREATE ROLE reader; GRANT SELECT ON t TO reader"
client() {
    choose_nodes
    python3 -B "$ROOT/tests/cluster/readers_client.py" "$1" "$own" "$own $others" \
        "$BIN/rusty-db-cluster switchover --drain-timeout 20 --dir $DIR" || fail "readers_client.py $1"
}

say "blocks read on, and each is counted once"
client CASES
for port in $own $others; do equal "the fates at port $port" "carried|12 differed|2" "$(fates "$port")"; done

say "what follows such a block runs on the primary"
client SEQUELS

say "a snapshot keeps its promise when its node leads again"
choose_nodes
for n in 1 2; do
    open_session $n "${others% *}"
    expect $n "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM t WHERE k = $n" "BEGIN; n; 1"
done
cluster switchover --dir "$DIR" >/dev/null || fail "switchover"
must "$P" "UPDATE t SET n = 2 WHERE k = 1"
wait_for 60 cluster switchover --to "$primary" --dir "$DIR"
expect 1 "SELECT n FROM t WHERE k = 1" "n; 1"
expect 1 "UPDATE t SET n = n + 1 WHERE k = 1" "ERROR:  40001"
expect 2 "UPDATE t SET n = n + 1 WHERE k = 2; COMMIT" "UPDATE 1; COMMIT"
for n in 1 2; do close_session $n; done

say "a SERIALIZABLE reader is waited for, and a block is replayed when its former primary is gone"
choose_nodes
for n in 1 2; do open_session $n "${others% *}"; done
expect 1 "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT n FROM t WHERE k = 3" "BEGIN; n; 1"
expect 2 "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM t WHERE k = 4" "BEGIN; n; 1"
said=$(cluster switchover --drain-timeout 0 --dir "$DIR" 2>&1)
[[ $said == *40001* ]] || fail "SERIALIZABLE was not waited for: $said"
must "$P" "UPDATE t SET n = 2 WHERE k = 3"
expect 1 "SELECT n FROM t WHERE k = 3" "ERROR:  40001"
expect 2 "SELECT n FROM t WHERE k = 4" "n; 1"
kill_node "$primary"
expect 2 "SELECT n FROM t WHERE k = 4; COMMIT" "n; 1; (1 row); COMMIT"
