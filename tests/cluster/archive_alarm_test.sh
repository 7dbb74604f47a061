#!/usr/bin/env bash
# archive_alarm_test.sh: every node tells of an archive that fails, and its node is as fit to lead as any.
# `replace` and `status` tell of an archiver that is lost, and a setting that needs action is a trouble.
source "$(dirname "$0")/backup_lib.sh"
up 3
stop_all
configure n2 wal "$(archive_into "$B/log")" 'archive_timeout_ms = 100'
up_again
status_says() { cluster status --host 127.0.0.1 --port "$1" >"$WORK/status" && grep -q "$2" "$WORK/status"; }
for port in $(all_ports); do wait_for 30 status_says "$port" 'n2 cannot archive its log'; done
equal "the alarm" "n2|healthy|archive fails" "$(must "$P" 'SELECT node_name, status, alarm FROM v_cluster_nodes WHERE alarm IS NOT NULL')"
wait_for 10 grep -q ' ERROR .*until it can be archived' "$DIR/n2/logs/rustydb.log"

say "a switchover to it works"
primary_is n1 || ok rusty-db-cluster switchover --from "$(primary_name)" --to n1
ok rusty-db-cluster switchover --from n1 --to n2
must "$P" 'CREATE TABLE t ()'
primary_is n2 || fail "the primary has moved"

mkdir "$B/log"
for port in $(all_ports); do wait_for 60 status_says "$port" 'nothing needs to be done'; done

say "its only archiver is replaced while the archive fails"
rm -r "$B/log"
ok rusty-db-cluster switchover --from n2 --to n1
must "$P" 'DROP TABLE t'
wait_for 30 status_says "$P" 'n2 cannot archive its log'
kill_node n2
rm -r "$DIR/n2"
ok rusty-db-cluster replace n2 -p "$P"
said "which a new node does not get"
said "the archive gets a gap"
ok rusty-db-cluster join --token "$(sed -n 's/.*--token //p' "$WORK/said")"
ok rusty-db-cluster local start n2
for port in $(all_ports); do wait_for 60 status_says "$port" '^The cluster survives.*archived its log and no longer does'; done
must "$P" 'ALTER SYSTEM RESET archive_command' 2>/dev/null
wait_for 30 status_says "$P" 'nothing needs to be done'

say "rules that differ, and a value that waits for a restart"
configure n3 auth 'rules = ["host all all 127.0.0.1/32 trust"]'
kill -HUP "$(node_pid n3)"
wait_for 30 status_says "$P" '^The cluster survives.*the login rules differ'
troubles_are() { [ "$(sql "$1" "SELECT string_agg(node_name || ': ' || trouble, ', ' ORDER BY node_name) FROM v_cluster_troubles")" = "$2" ]; }
for port in $(all_ports); do wait_for 30 troubles_are "$port" 'n3: login rules differ'; done
equal "health" 1 "$(must "$P" "SELECT count(*) FROM v_database_health WHERE message LIKE '%n3: login rules differ%'")"
must "$P" "ALTER SYSTEM SET rules = 'host all all 127.0.0.1/32 trust'" 2>/dev/null
must "$P" "ALTER SYSTEM SET max_connections = 77" 2>/dev/null
wait_for 30 status_says "$P" '^The cluster survives.*is not in force on n1'
status_says "$P" 'max_connections is 500 on n1, n2, n3; a restart is needed' || fail "$(cat "$WORK/status")"
must "$P" "ALTER SYSTEM RESET max_connections" 2>/dev/null
wait_for 30 troubles_are "$P" ''

say "a command that hangs is told, and gives way to a new one"
must "$P" "ALTER SYSTEM SET archive_timeout_ms = 100" 2>/dev/null
must "$P" "ALTER SYSTEM SET archive_command = 'sleep 290 # %p %f'" 2>/dev/null
wait_for 40 status_says "$(port_of n3)" 'n2 cannot archive its log'
must "$P" "ALTER SYSTEM SET archive_command = 'cp %p $B/%f'" 2>/dev/null
wait_for 30 compgen -G "$B/*.wal"
