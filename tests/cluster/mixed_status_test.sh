#!/usr/bin/env bash
# mixed_status_test.sh: `status` works on every node of a cluster that is partly of release 0.6.0, and a newer node lists the troubles.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source=tests/cluster/repair_lib.sh
source "$(dirname "$0")/repair_lib.sh"
OLD=$BUILD/releases/0.6.0/bin
[ -x "$OLD/rusty-db-server" ] || { say "SKIPPED: release 0.6.0 is not built" && exit 77; }
BIN=$OLD up 3
stop_node n1
launch n1
status_says() { cluster status --host 127.0.0.1 --port "$1" >"$WORK/status" 2>&1 && grep -q "$2" "$WORK/status" && ! grep ERROR "$WORK/status"; }
for port in $(all_ports); do wait_for 30 status_says "$port" 'survives the loss of any 1 .*nothing needs to be done'; done
status_says "$P" 'not compared: no answer came from n2, n3' || fail "status hides whose settings it lacks"
kill_node n3
wait_for 30 status_says "$P" '^n3: not reached: start n3'
wait_for 30 status_says "$(port_of n2)" 'does not survive'
