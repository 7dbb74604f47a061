#!/usr/bin/env bash
# plans_test.sh: a fixed sample of application-shaped statements gets PostgreSQL's answers, with literals and with parameters.
# The long form, which also compares their cost: tests/compat/cliffs.sh.
source "$(dirname "$0")/postgres_lib.sh"

up 1
postgres_up -c jit=off
python3 "$ROOT/tests/compat/cliffs.py" --ours "$P" --theirs "$PG_PORT" --answers-only --rows 3000 --count 1500 --turns 3 || fail "answers differ"
