#!/usr/bin/env bash
# backup_kill_test.sh [--rounds N]: kill -9 of a backup, of the node behind it, or of a restore at each of its steps
# that change a name, leaves a directory that starts with the old or the new data; and the command can be repeated.
# The long form adds N kills at random moments of backups, and N of restores.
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

# Each round kills the program or its node. The file of the round before stays whole.
backup=(rusty-db-backup --type full --output "$B/again" --compress --verify)
[ $# = 0 ] || took_us ok "${backup[@]}"
for ((kills = 0; kills < ${2:-0}; )); do
    must "$P" "UPDATE t SET words = words || 'x' WHERE id % 7 = $((RANDOM % 7))"
    "${backup[@]}" >/dev/null 2>&1 &
    sleep_part_of "$TOOK_US"
    if ((RANDOM % 2)); then
        kill_was_in_time $! && kills=$((kills + 1))
    else
        ! kill -0 $! 2>/dev/null || kills=$((kills + 1))
        kill_node n1
        up_again
        wait $!
    fi
    ok rusty-db-backup --verify "$B/again"
    took_us ok "${backup[@]}"
    equal "state hash" "$(state_hash "$P")" "$(info "$B/again" state_hash)"
    equal "files" again "$(ls "$B")"
done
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
starts_whole() {
    unshare_files
    rusty-db-server --home "$DIR/n1" >"$WORK/said" 2>&1 &
    local server=$! hash
    HELPERS+=("$server")
    wait_for 60 answers_or_ended $server
    hash=$(sql "$P" 'SELECT state_hash FROM v_state_hash') || fail "the directory does not start: $(cat "$WORK/said")"
    [ "$hash" = "$old" ] || [ "$hash" = "$new" ] || fail "a mixture has started"
    kill -9 $server
    wait $server 2>/dev/null
}
# is_killed_at CALL NUMBER COMMAND...: false if the command has ended before that system call.
is_killed_at() {
    strace -fo /dev/null -e "inject=/^$1:signal=KILL:when=$2" "${@:3}" >"$WORK/said" 2>&1 &
    ! wait $! 2>/dev/null
}

say "a restore, at each step"
steps=0
for call in rename unlink; do
    for ((n = 1; ; n++)); do
        put_old_back
        is_killed_at $call $n "${restore[@]}" || break
        [ $n -lt 50 ] || { cat "$WORK/said" >&2; fail "the restore never ends"; }
        # The command is repeated once at a directory that no server has seen, and once after a start.
        rm -rf "$WORK/killed" && cp -al "$DATA" "$WORK/killed"
        ok rusty-db-restore --input "$B/full" --data-dir "$WORK/killed" --force
        starts_whole
        ok "${restore[@]}"
        steps=$((steps + 1))
    done
done
[ $steps -ge 8 ] || fail "only $steps steps were interrupted"
grep -q 'an interrupted restore was finished' "$DIR/n1/logs/rustydb.log" || fail "no start has finished a restore"

say "without old data to fall back on, no empty database starts"
put_old_back
is_killed_at unlink 3 "${restore[@]}" && rm -r "$DATA/restoring" || fail "no restore was under way"
refused 'has not finished' rusty-db-server --home "$DIR/n1"
ok "${restore[@]}"
rm -r "$DATA"
is_killed_at rename 2 rusty-db-restore --input "$B/full" --data-dir "$DATA" || fail "no restore was under way"
refused 'has not finished' rusty-db-server --home "$DIR/n1"
ok rusty-db-restore --input "$B/full" --data-dir "$DATA"

say "and at $rounds random moments, after $steps steps"
took_us ok "${restore[@]}"
for ((kills = 0; kills < rounds; )); do
    put_old_back
    "${restore[@]}" >/dev/null 2>&1 &
    sleep_part_of "$TOOK_US"
    if kill_was_in_time $! || [ $# = 0 ]; then kills=$((kills + 1)); fi
    starts_whole
    ok "${restore[@]}" --verify
done
up_again
wait_for 20 has_hash "$P" "$new"
