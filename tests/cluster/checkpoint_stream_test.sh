#!/usr/bin/env bash
# checkpoint_stream_test.sh [--rounds N]: a node whose data directory is gone, though the log does not reach
# back to its beginning, comes back by `local start` alone, under pgbench on every node: no transaction
# fails on the others, and all hashes are equal. So does one that is killed again and again on its way.
# The rate of [clustering] checkpoint_rate_mb holds within 10 %. Long form: --rounds 30.
source "$(dirname "$0")/lib.sh"
rounds=2
[ "${1:-}" = --rounds ] && rounds=$2

up 3
for name in $(node_names); do
    restart_with "$name" wal "keep_mb = 64" "max_segment_mb = 8" "checkpoint_interval_ms = 1000"
done
wait_for 30 all_healthy
must "$P" "CREATE TABLE much (filler text)"
fill() { must "$P" "INSERT INTO much SELECT repeat('x', 1000) FROM generate_series(1, $1 * 1000)"; }
log_has_begun_anew() {
    local name
    for name in $(node_names); do [ ! -e "$DIR/$name/data/wal/0000000000000001.seg" ] || return 1; done
}
for ((i = 0; i < 6; i++)); do fill 25; done
must "$P" "CREATE TABLE long (words text, digest text);
    INSERT INTO long SELECT repeat(md5(g::text), 3000), md5(repeat(md5(g::text), 3000)) FROM generate_series(1, 20) g"
timeout 120 pgbench -q -i -s 2 -p "$P" >"$WORK/init.log" 2>&1 || { cat "$WORK/init.log" >&2; fail "pgbench -i"; }
wait_for 30 log_has_begun_anew

start_node() { cluster local start "$1" --dir "$DIR" >"$WORK/start.log" 2>&1 || { cat "$WORK/start.log" >&2; fail "local start $1"; }; }
all_vote() {
    local port
    for port in $(all_ports); do
        [ "$(sql "$port" "SELECT count(*) FROM v_cluster_nodes WHERE status = 'healthy' AND membership = 'voter'")" = 3 ] ||
            return 1
    done
}
arrivals() { grep -c 'took the place of what this data directory had' "$DIR/$1/logs/rustydb.log"; }

# Pgbench on each node. A killed one takes its clients with it; those of the others must not notice.
# Not -M prepared: pgbench prepares inside its first transaction, and does not repeat that after a 40001.
declare -A BENCH
bench_start() {
    timeout 3000 pgbench -n --max-tries=0 --latency-limit=60000 -M extended -c 2 -T 3000 -p "$(port_of "$1")" \
        >"$WORK/$1.bench" 2>&1 &
    BENCH[$1]=$!
    HELPERS+=($!)
}
bench_goes_on() {
    kill -0 "${BENCH[$1]}" 2>/dev/null && ! grep -qE 'aborted|FATAL|ERROR' "$WORK/$1.bench" ||
        { tail -n 5 "$WORK/$1.bench" >&2; fail "pgbench at $1 lost a transaction or a client"; }
}
for name in $(node_names); do bench_start "$name"; done

for ((round = 1; round <= rounds; round++)); do
    victim=$(node_names | shuf -n 1 --random-source=<(yes "$RANDOM"))
    kill_node "$victim"
    wait "${BENCH[$victim]}" 2>/dev/null
    rm -rf "${DIR:?}/$victim/data"
    begun=$SECONDS before=$(arrivals "$victim")
    start_node "$victim"
    wait_for 90 all_vote
    [ "$(arrivals "$victim")" = $((before + 1)) ] || fail "round $round: $victim came back without a checkpoint"
    say "round $round: $victim is a voter again after $((SECONDS - begun)) s"
    for name in $(node_names); do [ "$name" = "$victim" ] || bench_goes_on "$name"; done
    bench_start "$victim"
    expect_one_hash
    equal "long values on $victim" 20 "$(must "$(port_of "$victim")" 'SELECT count(*) FROM long WHERE md5(words) = digest')"
done

# rate_of MIB: at once, on all nodes.
rate_of() {
    local name
    for name in $(node_names); do
        sed -i -e '/^checkpoint_rate_mb/d' -e "s/^\\[clustering\\]\$/[clustering]\ncheckpoint_rate_mb = $1/" "$DIR/$name/conf/rustydb.toml"
        [ -z "$(node_pid "$name")" ] || kill -HUP "$(node_pid "$name")"
    done
}
coming_kb() { du -sk "$DIR/$1/data/coming/pages" 2>/dev/null | cut -f1; }
more_has_come() { [ "$(coming_kb "$1")" -gt "$2" ]; }

victim=$(node_names | shuf -n 1 --random-source=<(yes "$RANDOM"))
say "$victim is killed ten times on its way"
kill_node "$victim"
wait "${BENCH[$victim]}" 2>/dev/null
rm -rf "${DIR:?}/$victim/data"
rate_of 20
start_node "$victim"
for ((i = 1; i <= 10; i++)); do
    wait_for 30 more_has_come "$victim" $((i * 8000))
    kill_node "$victim"
    start_node "$victim"
done
source_name() { sed -n 's/.*asks member=\([^ ]*\) for a checkpoint.*/\1/p' "$DIR/$victim/logs/rustydb.log" | tail -n 1; }
source=$(source_name)
kill_node "$victim"
had=$(coming_kb "$victim")
start_node "$victim"
pause_pids "$(node_pid "$source")"
sleep 0.5
kill -CONT "$(node_pid "$source")"
wait_for 30 more_has_come "$victim" "$had"
equal "the source, which has answered last" "$source" "$(source_name)"
kill_node "$victim"
primary_is "$source" || cluster --switchover --from "$(primary_name)" --to "$source" >/dev/null || fail "switchover to $source"
had=$(coming_kb "$victim")
start_node "$victim"
wait_for 30 more_has_come "$victim" "$had"
equal "the source, which has become the primary meanwhile" "$source" "$(source_name)"
begun=${EPOCHREALTIME/[.,]/} from=$(coming_kb "$victim")
sleep 3
kb=$(($(coming_kb "$victim") - from)) ms=$(((${EPOCHREALTIME/[.,]/} - begun) / 1000))
say "the rate of 20 MiB a second: $((kb * 1000 / ms / 1024)).$((kb * 1000 / ms * 10 / 1024 % 10)) MiB a second"
[ $((kb * 1000 / ms)) -le $((20 * 1024 * 11 / 10)) ] || fail "the rate of 20 MiB a second is exceeded"
rate_of 1000
wait_for 90 all_vote
for name in $(node_names); do [ "$name" = "$victim" ] || bench_goes_on "$name"; done
for name in "${!BENCH[@]}"; do kill "${BENCH[$name]}" 2>/dev/null; done
expect_one_hash
