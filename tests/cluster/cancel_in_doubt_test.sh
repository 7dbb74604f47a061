#!/usr/bin/env bash
# cancel_in_doubt_test.sh: a cancel request does not leave the outcome of a statement open whose primary is lost.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=2000
up 3
nodes=$(for name in $(node_names); do echo "$name=$(port_of "$name")"; done)
for case in ${CASES:-killed hung}; do
    say "$case"
    wait_for 60 all_healthy
    # shellcheck disable=SC2086
    python3 -B "$ROOT/tests/cluster/interrupted_client.py" "$case" "$BIN/rusty-db-cluster" "$DIR" $nodes || fail "case $case"
done
