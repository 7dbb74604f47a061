#!/usr/bin/env bash
# clock_steps_test.sh: wall clocks that were wrong for a while do no lasting harm. libfaketime moves the clocks of two nodes.
source "$(dirname "$0")/backup_lib.sh"
source "$(dirname "$0")/repair_lib.sh"
mkdir "$B/log"
up 2
stop_all
metrics_port() { echo $((P + 1004 + ${1#n})); }
for name in n1 n2; do
    configure "$name" wal 'archive_timeout_ms = 100' "$(archive_into "$B/log")"
    configure "$name" metrics "listen_port = $(metrics_port "$name")"
done

start_with_clock() {
    LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME_TIMESTAMP_FILE=$WORK/clock FAKETIME_CACHE_DURATION=1 \
        FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 launch "$1"
}
is_on_day() {
    local name
    for name in n1 n2; do
        [ "$(sql "$(port_of $name)" "SELECT round((extract(epoch FROM now()) - $EPOCHSECONDS) / 86400)")" = "$1" ] || return 1
    done
}
# on_day N: the clocks are N days ahead.
on_day() {
    printf '%+dd\n' "$1" >"$WORK/clock.new" && mv "$WORK/clock.new" "$WORK/clock"
    wait_for 30 is_on_day "$1"
}
backup_is_days_old() {
    curl -sf --noproxy '*' -m 30 "http://127.0.0.1:$(metrics_port "$1")/metrics" |
        awk -v days="$2" '$1 == "rustydb_last_backup_age_seconds" { is = $2 >= 0 && int($2 / 86400) == days } END { exit !is }'
}
backup() { ok rusty-db-backup --port "$(port_of n1)" --type "$1" --output "$B/$2"; }
commit() { must "$P" "INSERT INTO t VALUES ('$1')"; }
is_archived() { [ "$(sql "$P" "SELECT archived_position = applied_position FROM v_archive_status")" = t ]; }
was_scrubbed_on_day() {
    [ "$(sql "$P" "SELECT count(*) FROM v_scrub_status WHERE round((extract(epoch FROM finished_at) - $EPOCHSECONDS) / 86400) = $1")" = 2 ]
}
fail_login() { ! PGUSER=$1 sql "$P" "SELECT 1" 2>/dev/null || fail "$1 logs in"; }
failed_today() { says "$P" "SELECT count(*) FROM v_failed_logins WHERE username = '$1' AND timestamp BETWEEN now() - '1 hour'::interval AND now()" 1; }
log_began_today() { [[ $(head -c 10 "$DIR/n1/logs/rustydb.log") < $(date -u -d +2days +%F) ]]; }

echo +0 >"$WORK/clock"
for name in n1 n2; do start_with_clock $name; done
wait_for 60 all_healthy
must "$P" "CREATE TABLE t (what text)"
backup full base
commit before
wait_for 60 is_archived
early=$(must "$P" "SELECT now()")

say "the clocks are ahead, and are put right"
on_day 30
commit ahead
backup full ahead
fail_login early_bird
ok rusty-db-cluster add-node n9 --address 127.0.0.1:1 --learner
must "$P" "VACUUM ANALYZE t"
must "$P" "SELECT count(*) FROM v_capacity_days" >/dev/null
wait_for 30 test -s "$DIR/n1/logs/rustydb.log.1"
ok rusty-db-cluster scrub n1 --wait
ok rusty-db-cluster scrub n2 --wait
wait_for 30 was_scrubbed_on_day 30
on_day 0
wait_for 30 was_scrubbed_on_day 0
has_true_commit() { says "$P" "SELECT pg_last_xact_replay_timestamp() <= now()" t; }
P=$(port_of "$(node_names | grep -vx "$(primary_name)" | head -1)") wait_for 30 has_true_commit
quiet=$(must "$P" "SELECT now()")
wait_for 30 failed_today early_bird
wait_for 30 says "$P" "SELECT count(*) FROM v_cluster_history WHERE event LIKE '%lost its join token%'" 1
ok rusty-db-cluster remove-node n9
expect_one_hash
commit right
target=$(must "$P" "SELECT now()")
commit late
backup incremental first
backup incremental second
equal "the base of an incremental backup" "$(info "$B/first" backup_id)" "$(info "$B/second" base_backup_id)"
wait_for 30 log_began_today
is_maintained_now() {
    [ "$(sql "$P" "VACUUM ANALYZE t" >/dev/null; sql "$P" "SELECT greatest(last_vacuum, last_analyze) <= now() FROM pg_stat_user_tables")" = t ]
}
wait_for 30 is_maintained_now
equal "the last login" t "$(must "$P" "SELECT last_login <= now() FROM v_users WHERE username = 'postgres'")"
equal "backups and days of the future" "0|0" "$(must "$P" "SELECT (SELECT count(*) FROM v_backup_history WHERE end_time > now() + '1 day'),
    (SELECT count(*) FROM v_capacity_days WHERE metric_date > current_date + 1)")"
on_day 2 # so the later step back to day 0 undoes no step forward
wait_for 30 was_scrubbed_on_day 2
on_day 3
wait_for 30 was_scrubbed_on_day 3
for name in n1 n2; do wait_for 30 backup_is_days_old $name 3; done

say "the clocks are behind, and are put right"
backup incremental third
kept() {
    must "$P" "SELECT (SELECT last_vacuum FROM pg_stat_user_tables), (SELECT min(timestamp) FROM v_failed_logins),
        (SELECT array_agg(d) FROM v_capacity_days d WHERE metric_date < current_date - 1)"
}
before=$(kept)
on_day 0
must "$P" "CREATE TABLE grown AS SELECT generate_series(1, 10000) AS n; DROP TABLE grown"
kept >/dev/null
on_day -30
kept >/dev/null
fail_login latecomer
doubtful=$(must "$P" "SELECT now() + '792 hours'") # this moment by the clock of day 3
commit behind
backup incremental behind
wait_for 60 is_archived
on_day 3
dated_today() { says "$1" "SELECT count(*) FROM v_backup_history WHERE location LIKE '%/behind' AND start_time > now() - interval '1 day'" 1; }
wait_for 30 dated_today "$P"
failed_today latecomer || fail "the date of a failed login"
equal "the last vacuum, a failed login and a past day" "$before" "$(kept)"
commit after
wait_for 60 is_archived
on_day 5
wait_for 30 backup_is_days_old n2 2

say "a node knows of the backup without the node that took it"
stop_node n2
stop_node n1
start_with_clock n2
wait_for 30 backup_is_days_old n2 2
stop_node n2

say "a restore to a time"
mv "$DIR" "$WORK/old"
up 1
stop_all
ok rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force --archive-dir "$B/log" --recovery-target-time "$target"
said "are restored, although they are dated after the target"
said "are not restored, although they are dated before the target"
up_again
equal "the rows" "ahead,before,right" "$(must "$P" "SELECT string_agg(what, ',' ORDER BY what) FROM t")"

say "a restore from the backup that is dated ahead"
restore_ahead=(rusty-db-restore --input "$B/ahead" --data-dir "$DIR/n1/data" --force --archive-dir "$B/log" --recovery-target-time)
stop_all
refused "lies before the backup" "${restore_ahead[@]}" "$early"
ok "${restore_ahead[@]}" "$quiet" --dry-run
mkdir "$B/later"
for file in "$B"/log/*; do
    [ "$(info "$file" log_position)" -lt "$(info "$B/ahead" log_position)" ] || cp "$file" "$B/later"
done
refused "no file shows whether" "${restore_ahead[@]/$B\/log/$B/later}" "$target"
ok "${restore_ahead[@]}" "$target"
said "the backup is used, although it is dated after the target"
up_again
equal "the rows" "ahead,before,right" "$(must "$P" "SELECT string_agg(what, ',' ORDER BY what) FROM t")"

say "a restore from the backup that is dated behind"
dry_run() { ok rusty-db-restore --input "$B/$1" --data-dir "$WORK/unused" --dry-run --archive-dir "$B/log" --recovery-target-time "$2"; }
dry_run behind "$target"
said "the backup may have commits from after the target"
dry_run third "$doubtful"
said "are restored, but may lie after the target"

say "a restore under a clock that is ahead"
stop_all
configure n1 wal 'archive_timeout_ms = 100' "$(archive_into "$B/log")"
LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME=+30d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 \
    ok rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force
up_again
commit restored
wait_for 60 is_archived
target=$(must "$P" "SELECT now()")
commit later
wait_for 60 is_archived
dry_run base "$target"
grep -q 'restored at .*(followed)' "$WORK/said" || fail "the new history is not followed: $(cat "$WORK/said")"
