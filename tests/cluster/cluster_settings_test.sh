#!/usr/bin/env bash
# cluster_settings_test.sh: ALTER SYSTEM, the archive and the login rules live in the log. A node that was away or is replaced has
# them with no edited file, the archive has no gap, and a restored cluster keeps out of it.
source "$(dirname "$0")/backup_lib.sh"
mkdir "$B/log"
up 3
alter() { ok psql -Xp "${2:-$P}" -c "ALTER SYSTEM $1"; }
# on_all KEY: the values and notes of the nodes, and how many have each.
on_all() { sql "$P" "SELECT concat_ws(' ', count(*), value, note) FROM v_node_settings WHERE name = '$1' GROUP BY value, note ORDER BY 1" | paste -sd'|'; }
shows() { [[ $(on_all "$1") =~ ^$2$ ]]; }
admits() { PGUSER=$1 answers "$2" 2>/dev/null; }
command="cp %p $B/log/%f.partial && mv $B/log/%f.partial $B/log/%f"

say "refusals"
for text in "archive_command = 'true'" "rules = 'host all all nonsense'" "rules = '# none'" "rules = 'hostssl all all all cert'"; do
    equal "$text" 22023 "$(sqlstate_of "$P" "ALTER SYSTEM SET $text")"
done

say "a node that is away, and one that cannot take a value"
must "$P" "CREATE ROLE guest LOGIN; CREATE ROLE barred LOGIN; CREATE TABLE t (n int)"
alter "SET scrub_rate_mb = 7"
must "$P" "CREATE SNAPSHOT early" 2>/dev/null
primary_is n1 || ok rusty-db-cluster switchover --from "$(primary_name)" --to n1
ok rusty-db-cluster local stop n3
configure n3 server 'max_connections = 20'
alter "RESET scrub_rate_mb"
said "n3: did not answer; it takes the change when it is back"
alter "SET superuser_reserved_connections = 30"
alter "SET vacuum_threshold_percent = 10"
alter "SET auth.rules = 'host all barred all reject', 'host all postgres,guest 127.0.0.1/32 trust'"
PGOPTIONS='-c log_min_duration_statement=0' alter "SET archive_command = '$command'"
wait_for 30 grep -q 'result: ALTER SYSTEM' "$DIR/n1/logs/slow-query.log"
! grep -rF %f.partial "$DIR"/*/logs || fail "a log shows the command"
alter "SET archive_timeout_ms = 300"
must "$P" "RESTORE SNAPSHOT early" 2>/dev/null
ok rusty-db-cluster local start n3
wait_for 30 admits guest "$(port_of n3)"
! admits barred "$(port_of n3)" || fail "n3 goes by its former rules"
equal "after RESET" "3 16" "$(on_all storage.scrub_rate_mb)"
ok rusty-db-cluster status
said "server.max_connections differs: it is 500 on n1, n2."
said "server.max_connections differs: it is 20 on n3."
said "server.superuser_reserved_connections is 3 on n1, n2; a restart is needed"
said "server.superuser_reserved_connections is 3 on n3; the cluster's value is not taken: "
ok rusty-db-cluster status --user guest
said "were not compared"
equal "another role reads the command" "42501 42501 0" "$(export PGUSER=guest
    echo "$(sqlstate_of "$P" "TABLE rustydb_node_setting") $(sqlstate_of "$P" "TABLE v_node_settings") $(sql "$P" "SELECT count(*) FROM rustydb_role_setting")")"
must "$P" "GRANT pg_read_all_data TO guest; ANALYZE rustydb_node_setting"
equal "a reader of all data reads the command" "42501 0" "$(export PGUSER=guest
    echo "$(sqlstate_of "$P" "TABLE rustydb_node_setting") $(sql "$P" "SELECT count(*) FROM pg_statistic WHERE starelid = 9043")")"

say "a value that was deleted from the file stays out until it is set again"
sed -i /vacuum_threshold_percent/d "$DIR/n2/conf/rustydb.auto.toml"
kill -HUP "$(node_pid n2)"
wait_for 30 shows maintenance.vacuum_threshold_percent "1 20 .*was edited.*\|2 10"
alter "SET vacuum_threshold_percent = 10"
equal "after SET" "3 10" "$(on_all maintenance.vacuum_threshold_percent)"

say "every node is replaced under load, while the archive fails"
ok rusty-db-backup --type full --port "$P" --output "$B/first"
mv "$B/log" "$B/away"
(
    trap - EXIT
    until [ -e "$WORK/load.stop" ]; do
        timeout 10 psql -Xq -h 127.0.0.1,127.0.0.1 -p "$P,$((P + 1))" -c "INSERT INTO t SELECT generate_series(1, 20)" 2>/dev/null
        sleep 0.02
    done
) &
HELPERS+=($!)
for name in n3 n2 n1; do
    [ $name != n1 ] || ok rusty-db-cluster switchover --from n1 --to n2
    kill_node $name
    rm -r "${DIR:?}/$name"
    via=$(port_of "$([ $name = n1 ] && echo n2 || echo n1)")
    token=$(cluster replace $name -p "$via" -o json | jq -er .token) || fail "replace $name"
    ok rusty-db-cluster join --token "$token"
    ok rusty-db-cluster local start $name
    ok rusty-db-cluster wait --timeout 60
done
touch "$WORK/load.stop"
wait "${HELPERS[-1]}"
mv "$B/away" "$B/log"
alter "SET archive_command = '$command '" # another text ends the pause after a failure
equal "a key that counts at once" "3 10" "$(on_all maintenance.vacuum_threshold_percent)"
equal "a key that counts from the start" "3 30" "$(on_all server.superuser_reserved_connections)"
equal "settings that differ" "[]" "$(cluster status -o json | jq -c .settings)"
! grep -h barred "$DIR"/*/conf/rustydb.toml || fail "RESET could not take these rules back"
rows=$(must "$P" "SELECT count(*) FROM t")
position=$(acknowledged_position)
has_archived() { [ "$(sql "$1" "SELECT archived_position >= $position FROM v_archive_status")" = t ]; }
for port in $(all_ports); do
    ! admits barred "$port" || fail "port $port lacks the rules"
    wait_for 30 has_archived "$port"
done

say "rules that admit nobody"
alter "SET auth.rules = 'host all all all reject'"
! admits postgres "$P" || fail "the rules are not in force"
stop_all
ok rusty-db-restore --input "$B/first" --archive-dir "$B/log" --table t --output "$B/t.sql"

say "a restore into a home of the cluster, with rules from the environment"
rm -r "$DIR"/n[23]/data
ok rusty-db-restore --input "$B/first" --archive-dir "$B/log" --home "$DIR/n1" --data-dir "$DIR/n1/data" --force
files=$(ls "$B/log")
RUSTYDB_AUTH_RULES='["host all postgres 127.0.0.1/32 trust"]' up_again
equal "restored rows" "$rows" "$(must "$P" "SELECT count(*) FROM t")"
alter "RESET auth.rules"
wait_for 30 shows wal.archive_command "3  the cluster's value is not taken: .*restored.*"
equal "the archive of the source" "$files" "$(ls "$B/log")"
alter "SET archive_command = '$command'"
position=$(acknowledged_position)
wait_for 30 has_archived "$P"
alter "RESET ALL"
archives_nothing() { [ "$(sql "$P" "SELECT count(*) FROM v_archive_status")" = 0 ]; }
wait_for 30 archives_nothing
