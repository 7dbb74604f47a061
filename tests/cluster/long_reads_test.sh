#!/usr/bin/env bash
# long_reads_test.sh: snapshots, cursors, portals and running statements on a replica neither stop apply nor are
# cancelled, while the primary updates, vacuums, truncates, rewrites and drops their tables.
source "$(dirname "$0")/lib.sh"
up 2
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary")
python3 "$ROOT/tests/cluster/reads_client.py" long_reads "$BIN/rusty-db-cluster" \
    "primary=$primary:$(port_of "$primary")" "replica=$replica:$(port_of "$replica")" || fail "long reads"
expect_one_hash
