#!/usr/bin/env bash
# lone_clock_test.sh: one clock of three is behind from the node's start on. The node dates its backups by the other two.
source "$(dirname "$0")/backup_lib.sh"
source "$(dirname "$0")/repair_lib.sh"
up 3
stop_node n3
rm -f "$DIR/n3/data/clock-steps" # it has never seen the right time
LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME=-30d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 launch n3
wait_for 60 answers "$(port_of n3)"
has_recent_backup() {
    rm -f "$B/full"
    rusty-db-backup --port "$(port_of n3)" --type full --output "$B/full" >/dev/null &&
        says "$P" "SELECT value < 3600 FROM v_metrics WHERE name = 'last_backup_age_seconds'" t
}
wait_for 30 has_recent_backup
