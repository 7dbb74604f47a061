#!/usr/bin/env bash
# memory_test.sh [CLIENTS [MIB [BUDGET_MB]]]: clients (6) that each want MIB (40) of memory at once, by a
# line or a message of COPY, a parameter, a literal, a sort and an array, on a node that has BUDGET_MB
# (96) for all of them. They are answered, with 53200 where it is too much, be it at the start of the
# session; the node's memory stays within what it may use; pgbench beside them loses no transaction.
# Long form: 20 900 2048.
source "$(dirname "$0")/lib.sh"
clients=${1:-6} mib=${2:-40} budget=${3:-96}
up 1
node=$(node_names)
restart_with "$node" server "client_memory_mb = $budget"
must "$P" "CREATE TABLE greedy (body text)"
pgbench -i -q -s 1 -p "$P" >/dev/null 2>&1 || fail "pgbench -i"
pid=$(node_pid "$node")
peak_mb() { echo $(($(sed -n 's/^VmHWM:[^0-9]*\([0-9]*\).*/\1/p' "/proc/$pid/status") >> 10)); }
before=$(peak_mb)

pgbench -n -M prepared -c 4 -T 600 -P 5 -p "$P" >"$WORK/bench" 2>&1 &
bench=$!
HELPERS+=("$bench")
wait_for 30 history_exceeds "$P" 0 # a client that comes later may be refused
for way in ${WAYS:-line message parameter literal sort array}; do
    greedy=()
    for ((i = 0; i < clients; i++)); do
        timeout 300 python3 "$ROOT/tests/cluster/greedy_client.py" $way "$P" "$mib" >"$WORK/$way.$i" 2>&1 &
        greedy+=($!)
    done
    HELPERS+=("${greedy[@]}")
    wait "${greedy[@]}"
    say "$(cat "$WORK/$way".* | sort | uniq -c | tr -s ' \n' ' ') peak $(peak_mb) MB"
    [ "$(grep -chE "^$way ((ok|53200) ok|refused 53200)$" "$WORK/$way".* | grep -c 1)" = "$clients" ] || fail "$way: not all were answered"
done
kill "$bench" 2>/dev/null || fail "pgbench ended: $(tail -n 5 "$WORK/bench")"
wait "$bench" 2>/dev/null
! grep -E 'ERROR|FATAL|aborted' "$WORK/bench" >&2 || fail "pgbench was disturbed"
grown=$(($(peak_mb) - before))
say "memory grew by $grown MB, $budget are allowed; $(grep -c progress "$WORK/bench") reports of pgbench"
[ $grown -le $((budget + budget / 4 + 64)) ] || fail "the node took $grown MB more"
