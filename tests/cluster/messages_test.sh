#!/usr/bin/env bash
# messages_test.sh [COUNT]: COUNT (150) random sequences of protocol messages get PostgreSQL's answers.
# tests/compat/README.md describes them.
source "$(dirname "$0")/postgres_lib.sh"
count=${1:-150}
up 1
postgres_up
python3 -B "$ROOT/tests/compat/messages.py" --port "$P" --postgres-port "$PG_PORT" --seed "$SEED" --count "$count" || fail "sequences"
