#!/usr/bin/env bash
# queries_test.sh: a fixed sample of random queries gets PostgreSQL's answers, also with shared plans and in equivalent forms.
# The long form: tests/compat/run.sh.
source "$(dirname "$0")/postgres_lib.sh"

up 1
postgres_up
compare() { python3 -B "$ROOT/tests/compat/compare.py" --ours "$P" --theirs "$PG_PORT" "$@" || fail "answers differ: $*"; }
compare --count 3000
compare --vary --count 200
compare --rewrite --count 300
