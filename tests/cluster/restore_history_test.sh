#!/usr/bin/env bash
# restore_history_test.sh: restored clusters go on archiving into one folder. A later restore from the first backup follows the
# newest history, or the one that its target or --recovery-target-history names.
# shellcheck source=tests/cluster/backup_lib.sh
source "$(dirname "$0")/backup_lib.sh"
mkdir "$B/log"
up 1
stop_all
configure n1 wal "$(archive_into "$B/log")"
up_again
restore=(rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force --archive-dir "$B/log")
insert() { must "$P" "BEGIN; INSERT INTO t VALUES ($1); SELECT rustydb_current_gtid(); COMMIT"; }
newest_cluster() { rusty-db-backup --list "$B/log" | tail -n 1 | sed 's#.*/##; s/-.*//'; }
# gives ROWS [OPTIONS]: it restores into a table file, so that no further history arises.
gives() {
    ok rusty-db-restore --input "$B/base" --archive-dir "$B/log" --table t --output "$B/t.sql" --verify "${@:2}"
    equal "rows with \"${*:2}\"" "$1" "$(grep -xE '[0-9]+' "$B/t.sql" | sort -n | paste -sd' ')"
}

say "three histories, each of which leaves the one before"
must "$P" "CREATE TABLE t (id int); CREATE TABLE busy (at timestamptz)"
ok rusty-db-backup --type full --output "$B/base"
first=$(insert 1)
given_up=$(insert 2)
early=$(must "$P" "SELECT now()")
insert 3 >/dev/null
stop_all
ok "${restore[@]}" --recovery-target-txid "$first"
up_again
insert 4 >/dev/null
# Commits that share an entry of the log, so that a target is likely to cut one.
echo "INSERT INTO busy VALUES (clock_timestamp())" >"$WORK/busy.sql"
bench busy -c 16 -t 20 -f "$WORK/busy.sql" -p "$P"
middle=$(must "$P" "SELECT at FROM busy ORDER BY at OFFSET 160 LIMIT 1")
insert 5 >/dev/null
stop_all
second=$(newest_cluster)
ok "${restore[@]}" --recovery-target-time "$middle"
up_again
insert 6 >/dev/null
stop_all

gives "1 4 6"
said "$(newest_cluster)  restored at"
gives "1 2 3" --recovery-target-history current
gives "1 4 5" --recovery-target-history "$second"
gives "1 2" --recovery-target-time "$early"
gives "1 2" --recovery-target-txid "$given_up"
refused 'has no log of a cluster' "${restore[@]}" --recovery-target-history 0123456789abcdef
refused 'is latest, current' "${restore[@]}" --recovery-target-history newest

say "the log that leads to the newest history is missing"
mkdir "$B/away"
mv "$B/log/$(info "$B/base" cluster_id)"-* "$B/away"
refused 'has no readable log' "${restore[@]}" --dry-run

say "a restore without any log begins a history, too"
ok rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force
up_again
insert 7 >/dev/null
stop_all
gives 7

say "a log that does not say where it comes from, as that of release 0.6.0"
mv "$B/away"/* "$B/log"
ok rusty-db-restore --input "$B/base" --data-dir "$DIR/n1/data" --force
rm "$DIR/n1/data/raft/restore-point"
up_again
stop_all
gives 7
said "is not known to continue this backup"
