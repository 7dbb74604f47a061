#!/usr/bin/env bash
# archive_alarm_test.sh: every node tells of an archive that fails, and its node is as fit to lead as any.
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
