#!/usr/bin/env bash
# streaming.sh [--mb N (5120)] [--rate-mb N (100)] [--seconds N (15)]: what it costs the clients when an emptied
# standby fetches a checkpoint of N MiB. pgbench runs at the primary before, meanwhile and afterwards; before and
# afterwards all three nodes take part. The aims: 0.7 of the throughput, 1.4 of the median latency, and the rate
# within 10 %.
source "$(dirname "$0")/../cluster/lib.sh"

mb=5120 rate_mb=100 seconds=15
while [ $# -gt 0 ]; do
    case $1 in
    --mb) mb=$2 ;;
    --rate-mb) rate_mb=$2 ;;
    --seconds) seconds=$2 ;;
    *) sed -n '2,5p' "$0" >&2; exit 2 ;;
    esac
    shift 2
done

# measure NAME SECONDS: appends the name, transactions a second, median and longest latency in us to $WORK/figures.
measure() {
    bench "$1" -M prepared -c 8 -T "$2" -l --log-prefix="$WORK/$1.times" -p "$port"
    cut -d' ' -f3 "$WORK/$1".times.* | sort -n |
        awk -v name="$1" -v seconds="$2" '{ us[NR] = $1 } END { print name, int(NR / seconds), us[int(NR / 2)], us[NR] }' >>"$WORK/figures"
}
victim_said() { grep "$1" "$DIR/$victim/logs/rustydb.log"; }

up 3
for name in $(node_names); do restart_with "$name" clustering "checkpoint_rate_mb = $rate_mb"; done
must "$P" "CREATE TABLE much (filler text)"
for ((i = 0; i < mb; i += 16)); do must "$P" "INSERT INTO much SELECT repeat('x', 960) FROM generate_series(1, 16384)"; done
pgbench -q -i -s 10 -p "$P" >"$WORK/init.log" 2>&1 || fail "pgbench -i"
wait_for 600 one_hash
sync -f "$DIR"
say "loaded"
port=$(port_of "$(primary_name)") victim=$(node_names | grep -vxF "$(primary_name)" | head -n 1)

measure before "$seconds"
kill_node "$victim"
rm -rf "${DIR:?}/$victim/data"
sync -f "$DIR"
cluster local start "$victim" --dir "$DIR" >/dev/null || fail "local start"
wait_for 60 victim_said 'for a checkpoint'
measure meanwhile $((mb / rate_mb + 3))
wait_for 600 all_healthy
measure afterwards "$seconds"
expect_one_hash

victim_said 'received the checkpoint' | awk -v rate="$rate_mb" '{ printf "%d MiB in %s s: %.2f of the rate\n", $(NF - 4), $(NF - 1), $(NF - 4) / $(NF - 1) / rate }'
awk '{ printf "%-10s %6d tps, median %6d us, longest %7d us\n", $1, $2, $3, $4; tps[NR] = $2; us[NR] = $3 }
     END { printf "throughput %.2f, median latency %.2f\n", 2 * tps[2] / (tps[1] + tps[3]), 2 * us[2] / (us[1] + us[3]) }' "$WORK/figures"
