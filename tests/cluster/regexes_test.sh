#!/usr/bin/env bash
# regexes_test.sh [COUNT]: seeded regular expressions (3,000 from seed 1, or from RUSTYDB_SEED) have PostgreSQL's matches and groups,
# and all characters have its classes and cases.
source "$(dirname "$0")/postgres_lib.sh"

up 1
postgres_up -c jit=off
python3 "$ROOT/tests/compat/regexes.py" --ours "$P" --theirs "$PG_PORT" --seed "${RUSTYDB_SEED:-1}" --count "${1:-3000}" ||
    fail "regular expressions differ"
