#!/usr/bin/env bash
# switchovers.sh [--rounds N (200)]: what clients notice of switchovers. pgbench runs on all three nodes and tries
# nothing twice, while the primary moves round. The added latency of a switchover is the latency of the slowest
# transaction that overlaps it, less the median of all transactions. The aims: no failure, and a p99 below 100 ms.
# The same figure for a period in the middle of each pause shows the stalls that come without a switchover.
source "$(dirname "$0")/../cluster/lib.sh"
rounds=200
[ "${1:-}" = --rounds ] && rounds=$2

up 3
timeout 120 pgbench -q -i -s 6 -p "$P" >"$WORK/init.log" 2>&1 || fail "pgbench -i"
cluster wait --timeout 60 >/dev/null || fail "the replicas do not catch up"
seconds=$((rounds / 2 + 5))
# Each node also has a session that idles in a block after a read, one that reads in a READ ONLY block, and one with long reads.
READ='SELECT count(*) FROM pgbench_branches'
printf '%s\n' 'BEGIN;' "$READ;" '\sleep 3 s' 'COMMIT;' >"$WORK/idle.sql"
printf '%s\n' 'BEGIN READ ONLY;' "$READ;" '\sleep 1 s' "$READ;" 'COMMIT;' >"$WORK/reading.sql"
echo "$READ, pg_sleep(3);" >"$WORK/long.sql"
readers=()
for name in $(node_names); do
    for kind in idle reading long; do
        pgbench -n -f "$WORK/$kind.sql" -T $seconds -p "$(port_of "$name")" >"$WORK/$name.$kind.log" 2>&1 &
        readers+=($!)
    done
done
for name in $(node_names); do
    (trap - EXIT && bench "$name" -M prepared -c 2 -T $seconds -l --log-prefix="$WORK/$name.times" -p "$(port_of "$name")") &
    HELPERS+=($!)
done
sleep 1
for ((round = 0; round < rounds; round++)); do
    begin_us=${EPOCHREALTIME/[.,]/}
    cluster switchover --from n$((round % 3 + 1)) --to n$(((round + 1) % 3 + 1)) >/dev/null || fail "switchover $round"
    echo "$begin_us ${EPOCHREALTIME/[.,]/}" >>"$WORK/windows"
    sleep 0.3
done
for pid in "${HELPERS[@]}"; do
    is_child "$pid" || fail "pgbench ended before the last switchover"
done
for pid in "${HELPERS[@]}"; do
    wait "$pid" || fail "pgbench lost transactions"
done
bank_agrees
expect_one_hash

python3 - "$WORK"/windows "$WORK"/n?.times.* <<'PYTHON'
import statistics
import sys

windows = [tuple(map(int, line.split())) for line in open(sys.argv[1])]
spans = []  # begin and end of each transaction, in microseconds
for path in sys.argv[2:]:
    for _, _, latency, _, seconds, micros in map(str.split, open(path)):
        end = int(seconds) * 1000000 + int(micros)
        spans.append((end - int(latency), end))
usual = statistics.median(end - begin for begin, end in spans)
print(f"{len(windows)} switchovers, {len(spans)} transactions, none failed; usual latency {usual / 1000:.1f} ms")
controls = [(last + 100000, last + 100000 + min(last - first, 100000)) for first, last in windows]
for name, periods in ("added latency", windows), ("between switchovers", controls):
    added = sorted((max(end - begin for begin, end in spans if begin < last and end > first) - usual) / 1000
                   for first, last in periods)
    print(f"{name}: median {statistics.median(added):.0f} ms, "
          f"p99 {added[(len(added) * 99 + 99) // 100 - 1]:.0f} ms, worst {added[-1]:.0f} ms")
PYTHON
for reader in "${readers[@]}"; do wait "$reader" || fail "a reader has failed: $(grep -h error "$WORK"/n?.*.log | head -n 3)"; done
if grep -h 'failed transactions: [1-9]' "$WORK"/n?.*.log; then fail "a reader has met a conflict"; fi
