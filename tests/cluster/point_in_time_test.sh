#!/usr/bin/env bash
# point_in_time_test.sh [--rounds N]: a backup and the archived log of a ledger, across a failover, restore to random
# moments with all commits acknowledged before each and none begun after it. The log waits for a failing command; gaps
# in the archive are named. The long form takes 10 rounds.
source "$(dirname "$0")/backup_lib.sh"
rounds=${2:-3}
mkdir "$B/log"
up 3
stop_all
for name in $(node_names); do
    configure "$name" wal 'archive_timeout_ms = 500' "$(archive_into "$B/log")"
done
up_again
now_us() { echo "${EPOCHREALTIME/[.,]/}"; }
count() { sql "$1" 'SELECT count(*) FROM ledger'; }
has_more() { [ "$(count "$1")" -ge "$2" ]; }
grow() { wait_for 60 has_more "$1" $(($(count "$1") + 150)); }
archive_says() { [ "$(sql "$1" "SELECT $2 FROM v_archive_status")" = t ]; }

say "a ledger; a large transaction spans the backup"
ledger_start --clients 3 --times "$WORK/times"
must "$P" "CREATE TABLE large (v text)"
primary=$(primary_name)
other=$(port_of "$(node_names | grep -vx "$primary" | head -n 1)")
open_session 1 "$(port_of "$primary")"
expect 1 "BEGIN; INSERT INTO large SELECT repeat(md5(g::text), 10) FROM generate_series(1, 8000) g" BEGIN
ok rusty-db-backup --type full --output "$B/base"
expect 1 COMMIT COMMIT
close_session 1
from_us=$(now_us)
grow "$other"
kill_node "$primary"
wait_for 30 sql "$other" "DELETE FROM large WHERE false"
grow "$other"
up_again

say "the command fails for a while"
mv "$B/log" "$B/away"
wait_for 30 archive_says "$other" 'consecutive_failures > 0'
mv "$B/away" "$B/log"
grow "$other"
to_us=$(now_us)
ledger_end
expect_one_hash
IFS='|' read -r position hash < <(must "$other" 'SELECT DISTINCT log_position, state_hash FROM v_state_hash')
rows=$(count "$other")
gtid=$(must "$other" "BEGIN; DELETE FROM large; SELECT rustydb_current_gtid(); COMMIT")
must "$other" "TRUNCATE ledger"
wait_for 60 archive_says "$other" 'archived_position = applied_position'
equal pg_stat_archiver t "$(must "$other" "SELECT archived_count > 0 AND failed_count > 0 FROM pg_stat_archiver")"
stop_all

mv "$DIR" "$WORK/old"
up 1
stop_all
restore=(rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force --archive-dir "$B/log")

say "to a transaction"
ok "${restore[@]}" --recovery-target-txid "$gtid" --dry-run
end=$(grep -o 'log position [0-9]*' "$WORK/said")
ok "${restore[@]}" --recovery-target-txid "$gtid"
said "$end,"
up_again
equal "rows" "$rows|0" "$(must "$P" 'SELECT count(*), (SELECT count(*) FROM large) FROM ledger')"
stop_all

say "to a position"
ok "${restore[@]}" --recovery-target-position "$position" --verify
up_again
wait_for 20 has_hash "$P" "$hash"
equal "rows" "$rows|8000" "$(must "$P" 'SELECT count(*), (SELECT count(*) FROM large) FROM ledger')"
must "$P" 'SELECT client, number FROM ledger' >"$WORK/all"

for ((round = 0; round < rounds; round++)); do
    at_us=$((from_us + (to_us - from_us) * RANDOM / 32768))
    stop_all
    ok "${restore[@]}" --recovery-target-time "$(date -d "@${at_us%??????}" '+%F %T').${at_us: -6}"
    up_again
    must "$P" 'SELECT client, number FROM ledger' >"$WORK/found"
    awk -v at="$at_us" '
        FILENAME ~ /found$/ { found[$0]++; next }
        { id = $4 "|" $5; before += $2 <= at; after += $1 > at }
        ($2 <= at && found[id] != 1) || ($1 > at && found[id]) { print "wrong: " $0; wrong = 1 }
        END { print before " commits before, " after " after"; exit wrong }' "$WORK/found" "$WORK/times" ||
        fail "the restore to $at_us"
    ! grep -qvxFf "$WORK/all" "$WORK/found" || fail "rows that were never committed"
done

say "refusals"
stop_all
refused 'before the backup' "${restore[@]}" --recovery-target-time '2001-01-01 00:00:00Z'
ok "${restore[@]}" --dry-run --recovery-target-time "$(info "$B/base" last_commit_at)"
ok "${restore[@]}" --dry-run --recovery-target-time "$("${restore[@]}" --dry-run | grep -oE '[0-9-]+T[0-9:.]+Z' | tail -n 1)"
refused 'ends before the target' "${restore[@]}" --recovery-target-position $((position + 1000))
refused 'is like' "${restore[@]}" --recovery-target-time '2027-02-30 00:00:00'
whole=$(find "$B/log" -name '*.wal' | sort | tail -n 1)
echo checksum >"$whole.sha256"
ok "${restore[@]}" --dry-run
mv "$whole.sha256" "${whole%-*}-0.wal"
refused 'no readable head' "${restore[@]}" --dry-run
# Each file that has the position is damaged; until the last one, another node's file stands in.
position=$((($(info "$B/base" log_position) + position) / 2))
mapfile -t files < <(rusty-db-backup --list "$B/log" | awk -v at=$position 'NR > 1 && $5 >= at { print $NF }' |
    while read -r file; do [ $((16#$(cut -d- -f2 <<<"${file##*/}"))) -gt $position ] || echo "$file"; done)
[ ${#files[@]} -ge 2 ] || fail "only one node has archived position $position"
for file in "${files[@]:1}"; do truncate -s -1 "$file"; done
ok "${restore[@]}" --recovery-target-position $position
truncate -s -1 "${files[0]}"
refused 'has a gap' "${restore[@]}"
refused 'has a gap' "${restore[@]}" --dry-run
