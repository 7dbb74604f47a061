#!/usr/bin/env bash
# schedules.sh [--replica] [options of schedules.py] [FILE ...]: starts RustyDB and PostgreSQL 15, plays schedules of
# concurrent clients at both, and ends the servers. With --replica, the clients use a replica of three nodes.
# SPDX-License-Identifier: Apache-2.0

# RustyDB syncs each commit, which costs nothing in memory. A container's /dev/shm may be too small.
[ "$(df --output=avail -BG /dev/shm | tr -dc 0-9)" -lt 4 ] || export TMPDIR=${TMPDIR:-/dev/shm}
source "$(dirname "$0")/../cluster/postgres_lib.sh"

if [ "${1:-}" = --replica ]; then
    shift
    RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=5000 up 3 # A busy machine must not move the primary.
    primary=$(port_of "$(primary_name)")
    ours=$(all_ports | grep -vx "$primary" | head -n 1)
else
    up 1
    primary=$P ours=$P
fi
postgres_up -c autovacuum=off
python3 "$ROOT/tests/compat/schedules.py" --ours "$ours" --primary "$primary" --theirs "$PG_PORT" "$@"
status=$?
[ $status != 1 ] || show_logs() { :; } # The logs of the nodes say nothing about a difference.
exit $status
