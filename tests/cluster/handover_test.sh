#!/usr/bin/env bash
# handover_test.sh: upgrades and rollbacks keep every connection, with and without TLS, and all that its session has. The process
# that carries TLS ends with its connections. ROUNDS=N sets how often the version changes.
source "$(dirname "$0")/upgrade_lib.sh"

# up_with_tls N
up_with_tls() {
    unset PGSSLROOTCERT
    up_installed "$1"
    configure_tls
    export PGSSLROOTCERT=$DIR/ca/ca.crt
    up_again
    wait_for 30 all_healthy
}

# clients CASE
clients() {
    # shellcheck disable=SC2046
    python3 "$ROOT/tests/cluster/handover_client.py" "$1" "${ROUNDS:-2}" "$BIN/rusty-db-cluster" $(all_ports) || fail "case $1"
}

no_carrier_is_left() {
    local comm
    for comm in $(grep -lx rusty-db-tls /proc/[0-9]*/comm 2>/dev/null); do
        ! grep -qF "$DIR" "${comm%comm}cmdline" || return 1
    done
}

say "three nodes"
up_with_tls 3
clients rolling
wait_for 30 no_carrier_is_left

say "one node"
rm -r "$DIR"
RUSTYDB_SERVER_TLS_HANDOVER_TIMEOUT_S=0 up_with_tls 1
clients alone
wait_for 30 no_carrier_is_left

say "one voter and a learner"
cluster local down >/dev/null || fail "local down"
rm -r "$DIR"
up_with_tls 2
cluster demote "$(node_names | grep -vx "$(primary_name)")" >/dev/null || fail "demote"
clients voter

say "nodes that are slow to come back"
cluster local down >/dev/null || fail "local down"
rm -r "$DIR" "$OPT/0.6.2"
mkdir -p "$OPT/0.6.2/bin"
cat >"$OPT/0.6.2/bin/rusty-db-server" <<SCRIPT
#!/bin/bash
if ls -l /proc/\$\$/fd | grep -q rustydb-handover; then sleep 7; fi
exec "$(realpath "$BUILD/releases/0.6.2")/bin/rusty-db-server" "\$@"
SCRIPT
chmod 755 "$OPT/0.6.2/bin/rusty-db-server"
up_with_tls 3
clients slow
