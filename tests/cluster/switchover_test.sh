#!/usr/bin/env bash
# switchover_test.sh [--rounds N]: pgbench runs at n1 and at n2 while the primary is moved to and
# fro: no failed transaction, no aborted client, and the sums agree on every node. Prints how
# long each switchover took.
source "$(dirname "$0")/lib.sh"
rounds=2
[ "${1:-}" = --rounds ] && rounds=$2
seconds=$((4 + rounds * 4))
scale=2
[ -z "$SANITIZER" ] || scale=1

up 3
timeout 400 pgbench -q -i -s $scale -p "$P" >"$WORK/init.log" 2>&1 || { cat "$WORK/init.log" >&2; fail "pgbench -i"; }
from=$(primary_name) || fail "no primary"
for name in n1 n2; do
    timeout $((seconds + 60)) pgbench -n --max-tries=10 -M prepared -c 4 -j 4 -T $seconds \
        --random-seed="$SEED" -p "$(port_of $name)" >"$WORK/$name.bench" 2>&1 &
    HELPERS+=($!)
done
for ((round = 1; round <= rounds; round++)); do
    sleep 2
    to=n2
    [ "$from" != n2 ] || to=n1
    begin_us=${EPOCHREALTIME/[.,]/}
    cluster --switchover --from "$from" --to "$to" --dir "$DIR" || fail "switchover $from to $to"
    say "switchover $from to $to: $(((${EPOCHREALTIME/[.,]/} - begin_us) / 1000)) ms"
    wait_for 20 primary_is "$to"
    from=$to
done
for pid in "${HELPERS[@]}"; do
    wait "$pid" || { tail -n 20 "$WORK"/n?.bench >&2; fail "pgbench ended badly"; }
done
for name in n1 n2; do
    say "$name: $(grep -E 'transactions actually' "$WORK/$name.bench")" \
        "$(grep -E '^tps' "$WORK/$name.bench")"
    bench_clean "$WORK/$name.bench"
done
bank_agrees
processed=$(cat "$WORK"/n?.bench | sed -n 's/.*actually processed: \([0-9]*\).*/\1/p' | awk '{ n += $1 } END { print n }')
equal "history rows" "$processed" "$HISTORY_ROWS"
expect_one_hash

say "an interrupted switchover says that it goes on"
wait_for 30 all_healthy
from=$(primary_name) || fail "no primary"
to=n2
[ "$from" != n2 ] || to=n1
open_session 1 "$(port_of "$from")"
expect 1 "BEGIN; DELETE FROM bank_mark" "BEGIN"
"$BIN/rusty-db-cluster" switchover --from "$from" --to "$to" --drain-timeout 60 2>"$WORK/said" &
caller=$!
HELPERS+=("$caller")
# It catches SIGTERM from its request on, and the open transaction keeps it waiting.
has_asked() { grep -q '^rusty-db' "/proc/$caller/comm" && grep -q '^SigCgt:.*[4-7c-f]...$' "/proc/$caller/status"; }
wait_for 30 has_asked
kill -TERM $caller
wait $caller
equal "the exit status" 143 $?
[ -s "$WORK/said" ] || fail "the command ends without a word"
expect 1 "COMMIT" "COMMIT"
