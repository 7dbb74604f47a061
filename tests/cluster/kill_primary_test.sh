#!/usr/bin/env bash
# kill_primary_test.sh [--rounds N] [--rows N]: kill -9 of the primary under the ledger client.
# Nothing acknowledged is lost, nothing is doubled or contradicted; inserts go on through the
# other nodes, soon; the killed node comes back by `local start` and nothing else. Then the same
# in the states in which a follower may have much to do before it can lead: right after CREATE
# INDEX on N rows, and right after one transaction of 2/5 N rows. The long form, by hand:
# --rounds 50 --rows 1500000.
source "$(dirname "$0")/lib.sh"
rounds=3 rows=100000
while [ $# -gt 1 ]; do
    case $1 in
    --rounds) rounds=$2 ;;
    --rows) rows=$2 ;;
    esac
    shift 2
done

# report WHAT FILE: median and worst of its numbers.
report() {
    sort -n "$2" | awk -v name="$NAME" -v what="$1" '{ a[NR] = $1 }
        END { printf "%s: %s: ms without writes: median %d, worst %d of %d\n", name, what, a[int((NR + 1) / 2)], a[NR], NR
              exit a[int((NR + 1) / 2)] >= 2000 }' || LATE="$1: the median is above 2 s"
}

up 3
kills_under_load() {
    rm -f "$WORK/kills"
    ledger_start --times "$WORK/times"
    sleep 2
    for ((round = 1; round <= rounds; round++)); do
        victim=$(primary_name) || fail "no primary before round $round"
        kill_node "$victim"
        echo "$KILLED_US $(port_of "$victim")" >>"$WORK/kills"
        wait_for 30 a_primary_that_is_not "$victim"
        sleep 1.$((RANDOM % 10))
        cluster local start "$victim" --dir "$DIR" || fail "local start $victim"
        wait_for 60 all_healthy
        ledger_runs
        sleep 0.$((RANDOM % 10))
    done
    ledger_end
    expect_one_hash
    while read -r killed_us port; do
        ledger_pause_ms "$killed_us" "$port" || fail "no insert was acknowledged after a kill"
    done <"$WORK/kills" >"$WORK/waits"
    report "under load" "$WORK/waits"
}
in_time kills_under_load

# On the primary; again where a busy machine has cost that its role meanwhile.
do_there() {
    local try
    for try in 1 2 3 4 5; do
        timeout 120 psql -XAtq -v ON_ERROR_STOP=1 -p "$(port_of "$(primary_name)")" -c "$1" && return
        say "try $try did not succeed"
        sleep 1
    done
    fail "$1"
}
do_there "CREATE TABLE wide (id int, n int, words text); CREATE TABLE other (n int)"
for ((first = 1; first <= rows; first += 100000)); do
    do_there "INSERT INTO wide SELECT g, g % 1000, 'some words of row ' || g FROM generate_series($first, $first + 99999) g"
done

# Until another node takes a write to a table that has nothing to do with it.
measure() {
    local victim port
    victim=$(primary_name) || fail "no primary"
    port=$(port_of "$(node_names | grep -vx "$victim" | head -n 1)")
    kill_node "$victim"
    until PGCONNECT_TIMEOUT=2 psql -XAtq -p "$port" -c "INSERT INTO other VALUES (1)" >/dev/null 2>&1; do
        [ $((${EPOCHREALTIME/[.,]/} - KILLED_US)) -lt 60000000 ] || fail "no writes for a minute"
        sleep 0.01
    done
    echo $(((${EPOCHREALTIME/[.,]/} - KILLED_US) / 1000)) >>"$WORK/$1"
    cluster local start "$victim" --dir "$DIR" >/dev/null || fail "local start $victim"
    wait_for 120 all_healthy
}
kills_after_work() {
    rm -f "$WORK"/{idle,index,bulk}
    for ((round = 1; round <= rounds; round++)); do
        measure idle
        do_there "DROP INDEX IF EXISTS wide_n"
        do_there "CREATE INDEX wide_n ON wide (n)"
        measure index
        do_there "DROP TABLE IF EXISTS bulk"
        do_there "CREATE TABLE bulk (id int, n int, words text)"
        do_there "INSERT INTO bulk SELECT * FROM wide WHERE id <= $((rows * 2 / 5))"
        measure bulk
    done
    report "idle" "$WORK/idle"
    report "after CREATE INDEX on $rows rows" "$WORK/index"
    report "after a transaction of $((rows * 2 / 5)) rows" "$WORK/bulk"
}
in_time kills_after_work
expect_one_hash
for name in $(node_names); do # each node has built the index by itself
    equal "rows by index on $name" "$((rows / 1000))" \
        "$(must "$(port_of "$name")" "SELECT count(*) FROM wide WHERE n = 7")"
done
