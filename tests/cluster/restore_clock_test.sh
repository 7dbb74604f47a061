#!/usr/bin/env bash
# restore_clock_test.sh: a restore to a time finds its target after a clock that was ahead has been put right in several steps.
source "$(dirname "$0")/backup_lib.sh"
source "$(dirname "$0")/repair_lib.sh"
mkdir "$B/log"
up 1
stop_all
configure n1 wal 'archive_timeout_ms = 100' "$(archive_into "$B/log")"
echo +0 >"$WORK/clock"
LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME_TIMESTAMP_FILE=$WORK/clock FAKETIME_CACHE_DURATION=1 \
    FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 launch n1
wait_for 60 all_healthy
must "$P" "CREATE TABLE t (no serial)"
ok rusty-db-backup --port "$P" --type full --output "$B/base"

is_ahead_by() { says "$P" "SELECT abs(extract(epoch FROM now()) - $EPOCHSECONDS - ($1)) < 10" t; }
# commit_at SECONDS...: one commit with the clock ahead by each of them.
commit_at() {
    local seconds
    for seconds; do
        printf '%+d\n' "$seconds" >"$WORK/clock.new" && mv "$WORK/clock.new" "$WORK/clock"
        wait_for 30 is_ahead_by "$seconds"
        must "$P" "INSERT INTO t DEFAULT VALUES"
    done
}
position() { must "$P" "SELECT applied_position FROM v_archive_status"; }
commit_at 0 300 40 0
stepwise=$(must "$P" "SELECT now()")
commit_at 1000 86400 400 1000
overshot=$(must "$P" "SELECT now()")
commit_at 2000 2030 2000
slight=$(must "$P" "SELECT now()")
commit_at 3000
undecided=$(must "$P" "SELECT now()")
commit_at 6600 3020 4000
before_step_back=$(must "$P" "SELECT now()")
commit_at 3970 4000
commit_at 5000 5100
while_ahead=$(must "$P" "SELECT now() - interval '100 s'")
commit_at 5300
before_long_step=$(position)
commit_at 5250 5400
long_behind=$(must "$P" "SELECT now()")
commit_at 5500
wait_for 60 says "$P" "SELECT archived_position = applied_position FROM v_archive_status" t
before_backup=$(position)
commit_at 5200
ok rusty-db-backup --port "$P" --type full --output "$B/behind"
commit_at 5220
after_backup=$(must "$P" "SELECT now()")
commit_at 6000
wait_for 60 says "$P" "SELECT archived_position = applied_position FROM v_archive_status" t
stop_all
rm -r "$DIR"
up 1

# restores TIME ROWS WARNING
restores() {
    stop_all
    ok rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force --archive-dir "$B/log" --recovery-target-time "$1"
    said "$3"
    up_again
    equal "the rows at $1" "$2" "$(must "$P" "SELECT count(*) FROM t")"
}
# names_step_after POSITION: the warning is about a step that is no earlier than that position.
names_step_after() {
    local named
    named=$(sed -nE 's/.*are restored, but may lie after the target: .* after position ([0-9]+).*/\1/p' "$WORK/said")
    [ "${named:-0}" -ge "$1" ] || fail "no warning names the step after position $1: $(cat "$WORK/said")"
}
restores "$stepwise" 4 "are restored, although they are dated after the target"
said "are restored, but may lie after the target"
restores "$overshot" 8 "are restored, although they are dated after the target"
restores "$slight" 9 "are not restored, although they are dated before the target"
restores "$undecided" 12 "are not restored, but may lie before the target"
restores "$before_step_back" 16 "are restored, but may lie after the target"
restores "$while_ahead" 18 "are not restored, but may lie before the target"
restores "$long_behind" 22 "are restored, but may lie after the target"
names_step_after "$before_long_step"
ok rusty-db-restore --input "$B/behind" --data-dir "$WORK/unused" --dry-run --archive-dir "$B/log" --recovery-target-time "$after_backup"
names_step_after "$before_backup"
