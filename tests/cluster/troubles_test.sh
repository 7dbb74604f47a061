#!/usr/bin/env bash
# troubles_test.sh: each row of cluster/health/troubles.def shows on every other node: in `status`, health, metrics, an alert
# and the console. A stand-in for n3 tells the troubles. Then a node that keeps crashing is named, by itself too.
# shellcheck source=tests/cluster/access_lib.sh
source "$(dirname "$0")/access_lib.sh"
# shellcheck source=tests/cluster/repair_lib.sh
source "$(dirname "$0")/repair_lib.sh"
up 3
make_primary n1
# Chromium makes a socket in TMPDIR, whose path must be short.
HOME=$WORK TMPDIR=/tmp python3 -B "$ROOT/tests/cluster/troubles_client.py" "$BIN" "$DIR" "$P" || fail "troubles_client.py"

say "a crash loop"
status_says() { cluster status --host 127.0.0.1 --port "$1" >"$WORK/status" && grep -q "$2" "$WORK/status"; }
up_again
for _ in 1 2 3; do
    wait_for 30 status_says "$(port_of n3)" 'survives the loss of any 1 .*nothing needs to be done'
    cluster local kill n3 >/dev/null || fail "local kill"
    up_again
done
for port in $(all_ports); do wait_for 30 status_says "$port" 'does not survive the loss of a voter; n3 crashes again and again'; done
stop_node n3
up_again
wait_for 30 status_says "$P" 'nothing needs to be done'
