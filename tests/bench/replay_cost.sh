#!/usr/bin/env bash
# replay_cost.sh [ROUNDS (15)]: what the record for a replay costs. pgbench runs tpcb through a replica, in turn with the
# default rustydb.replay_limit and with 0. Prints the processor time of all three nodes for one transaction, as medians.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/../cluster/lib.sh"
TRANSACTIONS=4000

used_ns() { for name in $(node_names); do cat /proc/"$(node_pid "$name")"/task/*/schedstat; done | awk '{ ns += $1 } END { printf "%.0f", ns }'; }
median() { sort -n "$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }
# measure LIMIT
measure() {
    local before
    before=$(used_ns)
    PGOPTIONS="-c rustydb.replay_limit=$1" pgbench -n -M prepared -c 8 -t $((TRANSACTIONS / 8)) -p "$replica" >/dev/null || fail "pgbench"
    echo $((($(used_ns) - before) / TRANSACTIONS)) >>"$WORK/cost.$1"
}

up 3
replica=$(port_of "$(node_names | grep -vx "$(primary_name)" | head -n 1)")
timeout 120 pgbench -q -i -s 10 -p "$P" >"$WORK/init.log" 2>&1 || fail "pgbench -i"
cluster wait --timeout 60 >/dev/null || fail "the replicas do not catch up"
for _ in $(seq "${1:-15}"); do
    measure 4MB
    measure 0
done
with=$(median "$WORK/cost.4MB") without=$(median "$WORK/cost.0")
awk "BEGIN { printf \"with the record %.1f us, without %.1f us: %.3f\n\", $with / 1000, $without / 1000, $with / $without }"
