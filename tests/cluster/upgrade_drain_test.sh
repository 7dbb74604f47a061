#!/usr/bin/env bash
# upgrade_drain_test.sh: an upgrade waits for long statements and snapshots while other clients go on. When its time is over, a
# statement runs again or gets an error, and every connection stays. A stop does not wait for it.
source "$(dirname "$0")/upgrade_lib.sh"
up_installed 3
nodes=$(for name in $(node_names); do echo "$name=$(port_of "$name")"; done)
for case in ${CASES:-waits overlaps interrupts fronts parts idles stops}; do
    say "$case"
    # shellcheck disable=SC2086
    python3 -B "$ROOT/tests/cluster/upgrade_drain_client.py" "$case" "$BIN/rusty-db-cluster" $nodes || fail "case $case"
done
