#!/usr/bin/env bash
# session_moves_test.sh: a switchover waits for no reader, and costs a session nothing, whether its client is at the old
# primary, the new one or a third node: advisory locks, lastval() and blocks that have only read go on.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"

# A session that is waited for would be reported as ended.
switch_to() {
    local said
    said=$(cluster switchover --from "$primary" --to "$1" --drain-timeout 20 2>&1) || fail "switchover: $said"
    [[ $said != *40001* ]] || fail "the switchover has waited in vain: $said"
    primary=$1
}
is_free() { [ "$(sql "$(port_of "$primary")" "SELECT pg_try_advisory_xact_lock($1)")" = t ]; }
value() {
    expect "$1" "SELECT $2 AS v" "v; "
    GOT=${GOT#v; } GOT=${GOT%; (1 row)}
}
has() {
    value "$1" "$2"
    equal "session $1, $2" "$3" "$GOT"
}

up 3
must "$P" "CREATE TABLE t (id serial, n int)"
primary=$(primary_name)
mapfile -t nodes < <(echo "$primary" && node_names | grep -vx "$primary")
ids=() starts=()
for n in 1 2 3; do
    open_session $n "$(port_of "${nodes[n - 1]}")"
    ask $n "SELECT pg_advisory_lock($n), pg_advisory_lock($n), pg_advisory_lock_shared(0, 0)"
    expect $n "CREATE TEMP TABLE x (i int) ON COMMIT DROP" "CREATE TABLE"
    expect $n "CREATE TEMP TABLE x (i serial PRIMARY KEY, s text); ANALYZE x; DROP TABLE x" "CREATE TABLE"
    expect $n "BEGIN; CREATE TEMP TABLE x (i int); ROLLBACK" "BEGIN; CREATE TABLE"
    expect $n "INSERT INTO t DEFAULT VALUES" "INSERT 0 1"
    value $n "lastval()" && ids[n]=$GOT
    block=$((n + 3))
    open_session $block "$(port_of "${nodes[n - 1]}")"
    expect $block "BEGIN; PREPARE add AS INSERT INTO t (n) VALUES ($block); SELECT count(*) FROM t" "BEGIN; PREPARE; count"
    value $block "now()" && starts[block]=$GOT
done
expect 3 "BEGIN" "BEGIN"
open_session 7 "$(port_of "${nodes[2]}")"
send 7 "SELECT pg_advisory_lock(1) AS got"
open_session 8 "$(port_of "$primary")"
expect 8 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT count(*) FROM t" "BEGIN; count; 3"
send 8 "SELECT pg_sleep(100)"
open_session 9 "$(port_of "${nodes[2]}")"
ask 9 "SELECT pg_advisory_lock(9)"
wait_for 30 sessions_are "$(port_of "$primary")" 2 "state = 'active' AND query ~ '^SELECT pg_(sleep|advisory)'"
printf '%s\n' '\startpipeline' 'SELECT 1 FROM pg_sleep(2);' 'INSERT INTO t (n) VALUES (7);' '\endpipeline' >"$WORK/pipeline.sql"
timeout 100 pgbench -n -M extended -t 1 -f "$WORK/pipeline.sql" -p "$(port_of "$primary")" >"$WORK/pipeline.log" 2>&1 &
pipeline=$!
HELPERS+=("$pipeline")
has_begun() { ! process_lives "$pipeline" || sessions_are "$(port_of "$primary")" 1 "query ~ '^SELECT 1 FROM pg_sleep'"; }
wait_for 30 has_begun

say "locks stay with sessions that say nothing for two switchovers, and go with one that leaves"
switch_to "${nodes[1]}"
wait "$pipeline" || fail "a write behind a long read: $(cat "$WORK/pipeline.log")"
switch_to "${nodes[2]}"
switch_to "${nodes[1]}"
! is_free 9 || fail "the lock of a silent session is free"
close_session 9
wait_for 30 is_free 9
for n in 1 2 3; do ! is_free $n || fail "lock $n is free"; done
equal "holders of the shared lock" 3 \
    "$(must "$(port_of "$primary")" "SELECT count(DISTINCT pid) FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2")"

say "sessions and blocks go on"
for n in 1 2 3; do
    has $n "lastval() || ' ' || currval('t_id_seq')" "${ids[n]} ${ids[n]}"
    has $n "pg_advisory_unlock($n)" t
    block=$((n + 3))
    has $block "now()" "${starts[block]}"
done
switch_to "${nodes[0]}"
for block in 4 5 6; do expect $block "EXECUTE add" "INSERT 0 1"; done
expect 4 "ROLLBACK" "ROLLBACK"
expect 5 "COMMIT" "COMMIT"
expect 6 "COMMIT" "COMMIT"
equal "what is committed" "{5,6,7}" "$(must "$(port_of "$primary")" "SELECT array_agg(n ORDER BY n) FROM t WHERE n > 0")"
equal "the reader that still runs" t "$(must "$P" "SELECT pg_cancel_backend($(must "$(port_of "${nodes[0]}")" \
    "SELECT pid FROM pg_stat_activity WHERE state = 'active' AND query ~ '^SELECT pg_sleep'"))")"
answer 8
[[ $GOT == *57014* ]] || fail "the long read: $GOT"
for n in 1 2 3; do
    ! is_free $n || fail "lock $n, which was taken twice, is free"
    has $n "lastval()" "${ids[n]}"
    has $n "pg_advisory_unlock($n)" t
done
answer 7
[[ $GOT == got* ]] || fail "the waiter: $GOT"

say "a block that has written goes on waiting for a lock"
for n in 4 5 6; do
    ask $((n - 3)) "SELECT pg_advisory_lock(10$n)"
    expect $n "BEGIN; INSERT INTO t (n) VALUES (-1)" "BEGIN; INSERT 0 1"
    send $n "SELECT pg_advisory_xact_lock(10$n) AS got"
done
wait_for 30 sessions_are "$(port_of "$primary")" 3 "state = 'active' AND query ~ '^SELECT pg_advisory_xact'"
switch_to "${nodes[2]}"
for n in 4 5 6; do
    has $((n - 3)) "pg_advisory_unlock(10$n)" t
    answer $n
    [[ $GOT == got* ]] || fail "the block that waits at node $((n - 3)): $GOT"
    expect $n "COMMIT" "COMMIT"
done
equal "their rows" 3 "$(must "$(port_of "$primary")" "SELECT count(*) FROM t WHERE n = -1")"

say "a holder ends if a failover comes before its claim"
for n in 1 7; do expect $n "BEGIN" "BEGIN"; done # Outside a block, their nodes would claim the locks for them.
cluster switchover --from "$primary" --to "${nodes[1]}" >/dev/null || fail "switchover"
kill_node "${nodes[1]}"
wait_for 60 a_primary_that_is_not "${nodes[1]}"
for n in 1 7; do
    send $n "SELECT 'went' || ' on'"
    last_words $n
    [[ $GOT == *"FATAL:  57P01"* && $GOT != *"went on"* ]] || fail "session $n without its locks: $GOT"
done
