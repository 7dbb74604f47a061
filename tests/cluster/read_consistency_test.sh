#!/usr/bin/env bash
# read_consistency_test.sh: each level of rustydb.read_consistency keeps its promise (docs/ops/reads.md) on a primary, a
# voter, a learner, a former primary and nodes that are cut off; by both protocols, in and outside READ ONLY blocks.
source "$(dirname "$0")/lib.sh"
up 4
primary=$(primary_name)
mapfile -t others < <(node_names | grep -vx "$primary")
wait_for 30 cluster demote "${others[2]}"
place() { echo "$1:$(port_of "$1")"; }
for case in connected cut_off; do
    python3 "$ROOT/tests/cluster/reads_client.py" $case "$BIN/rusty-db-cluster" "primary=$(place "$primary")" \
        "voter=$(place "${others[0]}")" "other=$(place "${others[1]}")" "learner=$(place "${others[2]}")" || fail $case
done
expect_one_hash
