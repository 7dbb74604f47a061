# shellcheck shell=bash
# replay_lib.sh: for tests that lose one primary after the other, with the fault point $WORK/fault.so preloaded.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# Sets the name of the primary, its port, and the ports of the other nodes.
# shellcheck disable=SC2034
choose_nodes() {
    wait_for 60 all_healthy
    primary=$(primary_name)
    own=$(port_of "$primary")
    others=$(all_ports | grep -vx "$own" | xargs)
}

# Starts it again, and lets it forget its crashes.
restart_primary() {
    wait_for 30 stopped "$primary"
    rm -f "$DIR/$primary/run/crashes"
    LD_PRELOAD=$WORK/fault.so cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"
}
