#!/usr/bin/env bash
# interrupted_test.sh: what ends a statement reaches it through a router and across a switchover.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=5000 # A busy machine must not move the primary.
up 3
wait_for 30 all_healthy
nodes=$(for name in $(node_names); do echo "$name=$(port_of "$name")"; done)
for case in ${CASES:-terminated stalled held slow replayed}; do
    say "$case"
    # shellcheck disable=SC2086
    python3 -B "$ROOT/tests/cluster/interrupted_client.py" "$case" "$BIN/rusty-db-cluster" "$DIR" $nodes || fail "case $case"
done
