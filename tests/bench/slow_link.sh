#!/usr/bin/env bash
# slow_link.sh OTHER_BUILD [MBIT (200)] [ROUNDS (3)]: three nodes share a link of that rate, in a network namespace of their
# own; this build and the other one in turn. Prints time and bytes on the link for a load of 40 MiB, and for a replica that
# has missed 80 MiB to catch up; each is given up after 60 s. Also prints what the idle primary reads while the replica is dead.
set -uo pipefail
[ $# -ge 1 ] || { sed -n '2,4p' "$0" >&2; exit 2; }
if [ "$1" != --one ]; then
    for ((round = 0; round < ${3:-3}; round++)); do
        for build in "$1" "${RUSTYDB_BUILD:-$(dirname "$0")/../../build}"; do
            echo "$build"
            RUSTYDB_BUILD=$build unshare --net bash "$0" --one "${2:-200}" | grep '^  '
        done
    done
    exit
fi

source "$(dirname "$0")/../cluster/lib.sh"
rate=$2mbit
link_bytes() { awk '$1 == "lo:" { print $2 }' /proc/net/dev; }
read_bytes() { sed -n 's/^rchar: //p' "/proc/$(node_pid "$primary")/io"; }
find_primary() { wait_for 60 all_healthy && primary=$(primary_name) && port=$(port_of "$primary"); }
load() { sql "$port" "INSERT INTO much SELECT repeat('x', 1000) FROM generate_series(1, 40960)"; }
has_caught_up() { [ "$(PGOPTIONS='-c rustydb.read_consistency=local' sql "$(port_of "$replica")" 'SELECT count(*) FROM mark')" = 1 ]; }
catch_up() { cluster local start "$replica" --dir "$DIR" >/dev/null && (wait_for 60 has_caught_up); }

# on_slow_link COMMAND
on_slow_link() {
    local outcome=done began=${EPOCHREALTIME/[.,]/} bytes
    bytes=$(link_bytes)
    tc qdisc add dev lo root tbf rate "$rate" burst 256k latency 200ms || fail "tc"
    "$1" 2>/dev/null || outcome=failed
    echo "  $1: $outcome after $(((${EPOCHREALTIME/[.,]/} - began) / 1000)) ms and $((($(link_bytes) - bytes) >> 20)) MiB"
    tc qdisc delete dev lo root
}

ip link set lo up
up 3
find_primary
must "$port" "CREATE TABLE much (filler text); CREATE TABLE mark (at int)"
on_slow_link load

find_primary
replica=$(node_names | grep -vxF "$primary" | head -n 1)
kill_node "$replica"
load && load && must "$port" "INSERT INTO mark VALUES (1)"
sleep 3
before=$(read_bytes)
sleep 2
echo "  beside the dead replica: $((($(read_bytes) - before) >> 21)) MiB/s are read"
on_slow_link catch_up
