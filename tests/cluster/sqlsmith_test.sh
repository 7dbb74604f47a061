#!/usr/bin/env bash
# sqlsmith_test.sh [COUNT]: sqlsmith's random statements (1,000 from seed 1, or from RUSTYDB_SEED) over all types neither end the
# node nor give an internal error. For a long run, RUSTYDB_BUILD names a build with AddressSanitizer.
source "$(dirname "$0")/lib.sh"

up 1
python3 "$ROOT/tests/compat/sweep.py" --port "$P" --seed "${RUSTYDB_SEED:-1}" --sqlsmith "${1:-1000}" || fail "sqlsmith"
