#!/usr/bin/env bash
# sweep_test.sh [SHARE]: no call of a function, operator or cast ends the node or is an internal error, whatever the types of its
# arguments. It makes a seeded share (0.03) of the calls of tests/compat/sweep.py; 1 makes all.
source "$(dirname "$0")/lib.sh"

up 1
python3 "$ROOT/tests/compat/sweep.py" --port "$P" --seed "${RUSTYDB_SEED:-1}" --share "${1:-0.03}" || fail "the sweep"
