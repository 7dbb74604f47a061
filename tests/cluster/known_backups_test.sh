#!/usr/bin/env bash
# known_backups_test.sh: the history of backups outlasts restarts and the node that took them, and a new member learns it.
# shellcheck source=tests/cluster/backup_lib.sh
source "$(dirname "$0")/backup_lib.sh"
up 3
knows() {
    [ "$(sql "$(port_of "$1")" "SELECT node_name, status, location FROM v_backup_history")" = "n3|completed|$B/full" ] &&
        [ "$(sql "$(port_of "$1")" "SELECT value >= 0 FROM v_metrics WHERE name = 'last_backup_age_seconds'")" = t ]
}
ok rusty-db-backup --port "$(port_of n3)" --type full --output "$B/full"
wait_for 30 knows n1
wait_for 30 knows n2
kill_node n3
wait_for 30 knows n1

say "the others restart, and n3 returns empty"
stop_all
rm -r "$DIR/n3/data"
up_again
for name in n1 n2 n3; do wait_for 30 knows $name; done
