#!/usr/bin/env bash
# schedules_test.sh: concurrent clients get PostgreSQL's rows, counts, errors and tables, and wait only where PostgreSQL does.
# It plays the files of tests/compat/schedules and a fixed sample of generated schedules, at the primary and through a replica.
# The long form, by hand: tests/compat/schedules.sh --count 10000.
export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=5000 # A busy machine must not move the primary.
source "$(dirname "$0")/postgres_lib.sh"

up 3
postgres_up -c autovacuum=off
primary=$(port_of "$(primary_name)")
replica=$(all_ports | grep -vx "$primary" | head -n 1)

# play PORT ARGUMENT...
play() {
    python3 "$ROOT/tests/compat/schedules.py" --ours "$1" --primary "$primary" --theirs "$PG_PORT" --shrink 3 "${@:2}" ||
        fail "schedules at port $1"
}

play "$primary" "$ROOT"/tests/compat/schedules/*.schedule
play "$replica" "$ROOT"/tests/compat/schedules/*.schedule
play "$primary" --seed 1 --count 500
play "$replica" --seed 501 --count 200
expect_one_hash
