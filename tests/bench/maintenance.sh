#!/usr/bin/env bash
# maintenance.sh [--nodes N (3)] [--scale N (10)] [--clients N (4)] [--rate N (0: none)] [--window SECONDS (5)] [--rounds N (1)] [--only TEXT]:
# what maintenance costs the clients. pgbench runs TPC-B throughout; each command is preceded by a quiet window. A row
# compares the transactions that ran during the command with those of that window. The aim is a median of at most 1.4 times,
# a 99th percentile of at most 3 times, and no pause above 500 ms. A pause is the longest transaction.
# A command counts as at least 2 s long: the start of psql would outweigh a short one. A snapshot lasts until each node has its checkpoint.
# One window says little on a shared machine. With several rounds, a last table pools the transactions of all rounds of each command.
source "$(dirname "$0")/../cluster/lib.sh"

nodes=3 scale=10 clients=4 rate=0 window=5 rounds=1 only=
while [ $# -gt 0 ]; do
    case $1 in
    --nodes | --scale | --clients | --rate | --window | --rounds | --only) declare "${1#--}=$2" && shift ;;
    *) sed -n '2,7p' "$0" >&2; exit 2 ;;
    esac
    shift
done

run() { PGOPTIONS='-c client_min_messages=warning' psql -XAtq -v ON_ERROR_STOP=1 -p "$port" -c "$1"; }
backup() { "$BIN/rusty-db-backup" --port "$(port_of "$primary")" --type full --output "$WORK/full.backup" >/dev/null; }
newest_checkpoint() { sed -n 's/.*checkpoint at position \([0-9]*\).*/\1/p' "$DIR/$1/logs/rustydb.log" | tail -n 1; }
snapshot() {
    local position name
    run 'CREATE SNAPSHOT under_load' && position=$(run 'SELECT log_position FROM v_snapshots') || return
    for name in $(node_names); do
        until [ "$(newest_checkpoint "$name")" -ge "$position" ]; do sleep 0.25; done
    done
}
# Not a table of the load, whose writers would wait for the lock.
make_dropped_column() {
    run "CREATE TABLE with_dropped_column (a int PRIMARY KEY, b text, c text);
         INSERT INTO with_dropped_column SELECT g, md5(g::text), repeat('x', 60) FROM generate_series(1, $scale * 50000) g;
         ALTER TABLE with_dropped_column DROP b" && run CHECKPOINT
}
commands=(
    "run 'VACUUM pgbench_accounts'"
    "run 'CREATE INDEX CONCURRENTLY by_balance ON pgbench_accounts (bid, abalance)'"
    "run 'DROP INDEX CONCURRENTLY IF EXISTS by_balance'"
    "run 'REINDEX TABLE CONCURRENTLY pgbench_accounts'"
    "run CHECKPOINT"
    "run 'VACUUM FULL with_dropped_column'"
    snapshot
    backup
    'sleep 10' # the control: what the machine's own noise does to a row
)

up "$nodes"
primary=$(primary_name)
port=$(port_of "$primary")
pgbench -i -q -s "$scale" -p "$port" >"$WORK/init.log" 2>&1 || fail "pgbench -i: $(tail -n 3 "$WORK/init.log")"
run CHECKPOINT
pace=()
[ "$rate" = 0 ] || pace=(-R "$rate")
pgbench -n -M prepared -c "$clients" "${pace[@]}" -T 86400 -l --log-prefix "$WORK/times" -p "$port" >"$WORK/load.log" 2>&1 &
load=$!
HELPERS+=("$load")

now_us() { echo "${EPOCHREALTIME/[.,]/}"; }
measure() {
    local quiet begun
    [[ $1 != *with_dropped_column* ]] || make_dropped_column || fail "the table for $1"
    quiet=$(now_us)
    sleep "$window"
    begun=$(now_us)
    eval "$1" || fail "$1"
    while [ $(($(now_us) - begun)) -lt 2000000 ]; do sleep 0.25; done
    echo "$quiet $begun $(now_us) ${1#run }" >>"$WORK/spans"
    run 'DROP TABLE IF EXISTS with_dropped_column'
}

sleep 1
for ((round = 0; round < rounds; round++)); do
    for command in "${commands[@]}"; do
        [[ $command != *"$only"* ]] || measure "$command"
    done
    run 'DROP INDEX IF EXISTS by_balance'
    run 'DROP SNAPSHOT IF EXISTS under_load'
    rm -f "$WORK/full.backup"
done
sleep 1
kill -ALRM "$load" # as at the end of its time
wait "$load"
bench_clean "$WORK/load.log"

python3 - "$WORK" <<'PY'
import glob, sys
work = sys.argv[1]
runs = []  # begin and end of each transaction, in microseconds
for path in glob.glob(work + "/times.*"):
    for fields in map(str.split, open(path)):
        end = int(fields[4]) * 10**6 + int(fields[5])
        runs.append((end - int(fields[2]), end))

def latencies_ms(spans):
    return sorted((end - begin) / 1000 for start, stop in spans for begin, end in runs if end > start and begin < stop)

def at(values, share):
    return values[min(int(len(values) * share), len(values) - 1)]

def print_row(name, rounds):
    before, during = latencies_ms([times[:2] for times in rounds]), latencies_ms([times[1:] for times in rounds])
    head = f"{name[:44]:44} {sum(ended - begun for _, begun, ended in rounds) / len(rounds) / 1e6:6.2f} {len(during):6}"
    if not during:
        return print(head)
    (m0, m1), (p0, p1) = [(at(before, share), at(during, share)) for share in (0.5, 0.99)]
    meets = m1 <= 1.4 * m0 and p1 <= 3 * p0 and during[-1] <= 500
    print(f"{head}  {m0:6.2f} {m1:6.2f} {m1 / m0:5.2f}x  {p0:7.2f} {p1:7.2f} {p1 / p0:5.2f}x {during[-1]:8.1f}",
          "" if meets else " misses the aim")

print(f"{'command':44} {'s':>6} {'txns':>6}  {'median ms':>20}  {'p99 ms':>22} {'pause ms':>8}")
rounds_of = {}  # for each command and round: when the window began, when the command began, when it ended
for line in open(work + "/spans"):
    *times, name = line.strip().split(None, 3)
    name = name.strip("'")
    rounds_of.setdefault(name, []).append(tuple(map(int, times)))
    print_row(name, rounds_of[name][-1:])
if any(len(rounds) > 1 for rounds in rounds_of.values()):
    print("all rounds together:")
    for name, rounds in rounds_of.items():
        print_row(name, rounds)
PY
