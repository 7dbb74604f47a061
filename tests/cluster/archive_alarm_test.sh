#!/usr/bin/env bash
# archive_alarm_test.sh: every node tells of an archive that fails, and its node is as fit to lead as any.
# `replace` and `status` tell of an archiver that is lost, and `status` of other settings that need action.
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
must "$P" "ALTER SYSTEM SET rules = 'host all all 127.0.0.1/32 trust'" 2>/dev/null
must "$P" "ALTER SYSTEM SET max_connections = 77" 2>/dev/null
wait_for 30 status_says "$P" '^The cluster survives.*max_connections on n1: a restart is needed'
