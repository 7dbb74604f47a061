#!/usr/bin/env bash
# long_link.sh [ROUND_TRIP_MS (60)]: three nodes whose log and votes take that long there and back, in a network namespace of
# their own. Prints the median time of BEGIN, five SELECTs and COMMIT on the primary, without a lease and with one. Then the
# links have no delay but carry 5 Mbit/s each, and it prints the time of a COPY of 10 MB. Needs nftables.
# SPDX-License-Identifier: Apache-2.0
[ "${1:-}" = --inside ] || exec unshare --net bash "$0" --inside "${1:-60}"
round_trip_ms=$2
ip link set lo up mtu 1500 gso_max_size 1500
source "$(dirname "$0")/../cluster/lib.sh"
MARK=1     # of the proxy's own connections
DISTANCE=7 # from a peer port to the proxy's port for it

primary_port() { wait_for 60 all_healthy && port_of "$(primary_name)"; }
term() { must "$(primary_port)" 'SELECT term FROM v_raft_status'; }
restart_all() { cluster local down --dir "$DIR" >/dev/null && up_again; }
time_blocks() {
    rm -f "$WORK"/times.*
    pgbench -n -f "$WORK/block.sql" -t 21 -l --log-prefix="$WORK/times" -p "$(primary_port)" >/dev/null || fail "pgbench"
    echo "$1: $(cut -d' ' -f3 "$WORK"/times.* | sort -n | awk 'NR == 11 { printf "%.1f", $1 / 1000 }') ms"
}

up 3
mapfile -t peers < <(sed -n 's/.*"peer_port": *\([0-9]*\).*/\1/p' "$DIR/cluster.json")
must "$P" "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (0, '')" >/dev/null
printf '%s;\n' BEGIN 'SELECT v FROM t WHERE id = '{0,0,0,0,0} COMMIT >"$WORK/block.sql"
python3 -B "$ROOT/tests/bench/delay.py" "$round_trip_ms" $MARK $DISTANCE "${peers[@]}" &
HELPERS+=($!)
nft 'add table ip far; add chain ip far out { type nat hook output priority -100; }' || fail "nft"
for peer in "${peers[@]}"; do
    nft "add rule ip far out meta mark != $MARK tcp dport $peer redirect to :$((peer + DISTANCE))"
done
restart_all
time_blocks "a block of five SELECTs"
must "$(primary_port)" "ALTER SYSTEM SET read_lease_ms = 300" >/dev/null 2>&1
restart_all
time_blocks "the same under a lease"

nft 'delete table ip far'
restart_all
tc qdisc add dev lo root handle 1: htb || fail "tc"
for n in 1 2 3; do
    tc class add dev lo parent 1: classid "1:$n" htb rate 5mbit quantum 1500
    tc qdisc add dev lo parent "1:$n" pfifo limit 40
    tc filter add dev lo parent 1: protocol ip u32 match ip dport "${peers[n - 1]}" 0xffff flowid "1:$n"
done
before=$(term)
began=$SECONDS
head -c 7500000 /dev/urandom | base64 -w 1000 | nl -w 1 | psql -Xq -p "$(primary_port)" -c 'COPY t FROM STDIN' || fail "the COPY"
echo "a COPY of 10 MB at 5 Mbit/s: $((SECONDS - began)) s"
equal "the term" "$before" "$(term)"
