#!/usr/bin/env bash
# backup.sh [--mb N (5120)]: on one node with N MiB of rows, the time of CREATE SNAPSHOT, of RESTORE SNAPSHOT after a
# change of one small table, and of a full backup and its restore beside cp, sync and cksum of the page files.
# The aims: CREATE SNAPSHOT below 1 s; backup and restore each within 1.5 of the copy. It needs room for 3 N MiB.
source "$(dirname "$0")/../cluster/backup_lib.sh"

mb=5120
case ${1:-} in
'') ;;
--mb) mb=$2 ;;
*) sed -n '2,4p' "$0" >&2; exit 2 ;;
esac

# measure NAME COMMAND...: appends the name and the milliseconds to $WORK/figures. No earlier write is pending.
measure() {
    sync -f "$WORK"
    local begun=${EPOCHREALTIME/[.,]/}
    "${@:2}" >"$WORK/said" 2>&1 || { cat "$WORK/said" >&2; fail "$1"; }
    echo "$1 $(((${EPOCHREALTIME/[.,]/} - begun) / 1000))" >>"$WORK/figures"
}
# The programs make their files durable, so the copy does, too. cksum is the fastest checksum of coreutils.
copy() { cp -r --reflink=never "$DIR/n1/data/pages" "$B/copy" && sync "$B"/copy/* && cksum "$B"/copy/*; }
slow_sql() { psql -XAtq -v ON_ERROR_STOP=1 -p "$P" -c "$1"; }

up 1
must "$P" "CREATE TABLE much (filler text); CREATE TABLE small AS SELECT 1 AS n"
for ((i = 0; i < mb; i += 16)); do
    must "$P" "INSERT INTO much SELECT repeat(md5(g::text), 30) FROM generate_series(1, 16384) g"
done
measure create_snapshot slow_sql "CREATE SNAPSHOT s"
measure first_read_of_it slow_sql "TABLE small AS OF SNAPSHOT s"
must "$P" "DELETE FROM small"
measure restore_snapshot slow_sql "RESTORE SNAPSHOT s"
must "$P" "DROP SNAPSHOT s"
slow_sql CHECKPOINT

measure copy copy
rm -r "$B/copy"
measure backup rusty-db-backup --type full --output "$B/full" --max-rate 100000
measure restore rusty-db-restore --input "$B/full" --data-dir "$B/data"

say "the backup has $(($(stat -c %s "$B/full") >> 20)) MiB"
awk '{ printf "%-17s %7d ms\n", $1, $2; ms[$1] = $2 }
     END { printf "of the copy: backup %.2f, restore %.2f\n", ms["backup"] / ms["copy"], ms["restore"] / ms["copy"] }' "$WORK/figures"
