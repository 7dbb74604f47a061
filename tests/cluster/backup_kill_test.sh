#!/usr/bin/env bash
# backup_kill_test.sh [--rounds N]: kill -9 of a backup, of the node behind it, or of a restore at each of its steps
# that change a name, leaves the old data, the new data or a refusal to start; and the command can be repeated.
# The long form adds N kills at random moments.
source "$(dirname "$0")/backup_lib.sh"
rounds=${2:-3}
DATA=$DIR/n1/data
up 1
fill "$P" 3000
running() { [ "$(sql "$P" "SELECT count(*) FROM v_backup_history WHERE status = 'in_progress'")" = "$1" ]; }
slow_backup() {
    rusty-db-backup --type full --output "$B/full" --max-rate 1 >/dev/null 2>&1 &
    HELPERS+=($!)
    wait_for 30 running "$1"
}

say "a backup"
must "$P" "CREATE TABLE ballast AS SELECT repeat(md5(g::text), 30) FROM generate_series(1, 12000) g"
slow_backup 1
kill -9 $! && wait $! 2>/dev/null
slow_backup 2
kill_node n1
! wait $! || fail "the backup succeeded without its node"
equal "files" "" "$(ls "$B")"
up_again
equal "history" "failed|2" "$(must "$P" 'SELECT status, count(*) FROM v_backup_history GROUP BY 1')"
must "$P" "DROP TABLE ballast"
ok rusty-db-backup --type full --output "$B/full"
new=$(info "$B/full" state_hash)
must "$P" "DELETE FROM t WHERE id > 5"
old=$(state_hash "$P")
stop_all
cp -a "$DATA" "$WORK/old"

restore=(rusty-db-restore --input "$B/full" --data-dir "$DATA" --force)
put_old_back() { rm -rf "$DATA" && cp -al "$WORK/old" "$DATA"; }
# Links are enough while no server starts: a restore changes no file in place.
unshare_files() { cp -a "$DATA" "$DATA.copy" && rm -r "$DATA" && mv "$DATA.copy" "$DATA"; }
answers_or_ended() { answers "$P" || ! kill -0 "$1"; }
starts_whole_or_refuses() {
    unshare_files
    rusty-db-server --home "$DIR/n1" >"$WORK/said" 2>&1 &
    local server=$! hash
    HELPERS+=("$server")
    wait_for 60 answers_or_ended $server
    if hash=$(sql "$P" 'SELECT state_hash FROM v_state_hash' 2>/dev/null); then
        [ "$hash" = "$old" ] || [ "$hash" = "$new" ] || fail "a mixture has started"
        kill -9 $server
    else
        said 'has not finished'
    fi
    wait $server 2>/dev/null
}

say "a restore, at each step"
steps=0
for call in rename unlink; do
    for ((n = 1; ; n++)); do
        put_old_back
        strace -fo /dev/null -e "inject=/^$call:signal=KILL:when=$n" "${restore[@]}" >"$WORK/said" 2>&1 &
        wait $! 2>/dev/null && break
        [ $n -lt 50 ] || { cat "$WORK/said" >&2; fail "the restore never ends"; }
        starts_whole_or_refuses
        ok "${restore[@]}"
        steps=$((steps + 1))
    done
done
[ $steps -ge 8 ] || fail "only $steps steps were interrupted"

say "and at $rounds random moments, after $steps steps"
began=${EPOCHREALTIME/[.,]/}
ok "${restore[@]}"
lasts_us=$((${EPOCHREALTIME/[.,]/} - began))
for ((n = 0; n < rounds; n++)); do
    put_old_back
    "${restore[@]}" >/dev/null 2>&1 &
    sleep "$((lasts_us * RANDOM / 32768))e-6"
    kill -9 $! 2>/dev/null
    wait $! 2>/dev/null
    starts_whole_or_refuses
    ok "${restore[@]}" --verify
done
up_again
wait_for 20 has_hash "$P" "$new"
