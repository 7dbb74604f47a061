#!/usr/bin/env bash
# messages_test.sh [COUNT]: COUNT (150) random sequences of protocol messages get PostgreSQL's answers on the primary,
# and as many through a replica. tests/compat/README.md describes them.
source "$(dirname "$0")/postgres_lib.sh"
count=${1:-150} first_seed=${RUSTYDB_SEED:-1}
up 2
postgres_up
for port in $(all_ports); do
    python3 -B "$ROOT/tests/compat/messages.py" --port "$port" --postgres-port "$PG_PORT" --seed "$first_seed" --count "$count" ||
        fail "sequences at port $port"
    first_seed=$((first_seed + count))
done
