#!/usr/bin/env bash
# accounting.sh [--seconds N (10)] [--clients N (8)]: the share that accounting has of the server's
# processor time under pgbench -S, on one node. The aim is less than 2 %. Two builds cannot show so
# small a difference, so this counts samples of perf by their call stacks (accounting_share.py).
# Needs root, perf (Debian: linux-perf) and a build with debugging information.
source "$(dirname "$0")/../cluster/lib.sh"
source "$(dirname "$0")/systems.sh"

seconds=10 clients=8 pool_mb=512
while [ $# -gt 0 ]; do
    [[ $1 =~ ^--(seconds|clients)$ ]] || { sed -n '2,5p' "$0" >&2; exit 2; }
    declare "${1#--}=$2"
    shift 2
done

start_ours one 1
timeout 600 pgbench -q -i -s 10 -p "$P" >"$WORK/init.log" 2>&1 || fail "pgbench -i"
must "$P" CHECKPOINT 2>/dev/null
perf record -q -F 4000 --call-graph dwarf,1024 -o "$WORK/perf.data" -p "$(node_pid n1)" -- \
    pgbench -n -S -M prepared -c "$clients" -T "$seconds" -p "$P" >"$WORK/run.log" 2>&1 || fail "perf record"
bench_clean "$WORK/run.log"
perf script -i "$WORK/perf.data" --no-inline -F ip,sym,symoff,dso 2>/dev/null |
    python3 "$ROOT/tests/bench/accounting_share.py" "$BIN/rusty-db-server" || fail "reading the samples"
