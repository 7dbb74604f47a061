#!/usr/bin/env bash
# monitors_test: what PostgreSQL's tools for operators ask has a true answer, or is refused by name. The settings and the
# query for temporary files are those that pg_activity needs for its start.
# shellcheck source=tests/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

up 1
must "$P" "CREATE TABLE held (k int); CREATE ROLE onlooker LOGIN"

say "settings"
equal "limits" "1 -1 0 0 15 0" "$(must "$P" "SELECT string_agg(setting, ' ' ORDER BY name) FROM pg_settings WHERE name IN (
    'autovacuum_max_workers', 'log_min_duration_sample', 'max_logical_replication_workers', 'max_replication_slots',
    'max_wal_senders', 'max_worker_processes')")"
DATA=$(must "$P" "SHOW data_directory")
[ "$DATA" -ef "$DIR/n1/data" ] || fail "data_directory is \"$DATA\""
equal "SHOW ALL" 1 "$(must "$P" "SHOW ALL" | grep -cF "$DATA")"
equal "SHOW ALL for any role" 0 "$(PGUSER=onlooker must "$P" "SHOW ALL" | grep -cF "$DATA")"
equal "a right guess" 55P02 "$(PGUSER=onlooker sqlstate_of "$P" "SET data_directory = '$DATA'")"

say "temporary files"
FILES="SELECT count(*), coalesce(sum(size), 0) FROM pg_tablespace t, LATERAL pg_ls_tmpdir(t.oid) WHERE spcname <> 'pg_global'"
equal "none" "0|0" "$(must "$P" "$FILES")"
open_session 1 "$P"
expect 1 "BEGIN; SET work_mem = 64; DECLARE c CURSOR FOR SELECT md5(g::text) FROM generate_series(1, 20000) g ORDER BY 1; MOVE c" \
    "BEGIN; SET; DECLARE CURSOR; MOVE 1"
equal "those of a sort" "$(stat -c %s "$DATA"/temp/* | awk '{ sum += $1 } END { print NR "|" sum }')" "$(must "$P" "$FILES")"

say "vacuumdb"
expect 1 "LOCK held" "LOCK TABLE"
said=$(timeout 60 vacuumdb -p "$P" --skip-locked --analyze 2>&1) || fail "--skip-locked: $said"
[[ $said == *'skipping vacuum of "held"'* ]] || fail "--skip-locked said \"$said\""
close_session 1
for option in --min-xid-age=1 --min-mxid-age=1; do
    said=$(timeout 60 vacuumdb -p "$P" --echo "$option" 2>&1) || fail "$option: $said"
    [[ $said != *VACUUM* ]] || fail "$option found a table to freeze"
done
for option in --no-index-cleanup '--full --skip-locked'; do
    # shellcheck disable=SC2086
    said=$(timeout 60 vacuumdb -p "$P" $option 2>&1) && fail "$option was taken"
    [[ $said == *'is not supported'* ]] || fail "$option said \"$said\""
done

say "nothing waits to be frozen"
equal "ages" "0|0" "$(must "$P" "SELECT max(age(datfrozenxid)), max(mxid_age(datminmxid)) FROM pg_database")"
must "$P" "CREATE VIEW as_oid AS SELECT relfrozenxid, relminmxid FROM pg_class WHERE relminmxid < 1"
equal "the same columns as oid" "0|0" "$(must "$P" "SELECT max(relfrozenxid), sum(relminmxid::int8) FROM pg_class WHERE relfrozenxid >= 0")"
equal "in a view" "oid" "$(must "$P" "SELECT DISTINCT pg_typeof(relminmxid) FROM as_oid")"

say "functions that are not built"
for call in '* FROM pg_ls_waldir()' 'pg_switch_wal()' 'pg_stat_get_xact_numscans(1)'; do
    equal "$call" 0A000 "$(sqlstate_of "$P" "SELECT $call")"
done
equal "wrong arguments of one that is" 42883 "$(sqlstate_of "$P" "SELECT pg_stat_get_last_vacuum_time()")"
