#!/usr/bin/env bash
# isolation.sh [--show] [--most N] [SPEC ...]: plays PostgreSQL 15's isolation specs (default: all) at PostgreSQL and at
# a RustyDB node, and prints how many permutations of each spec are alike, refused by name or different. Run as root.
#
# The specs come from Debian's source package at run time and are kept in build/regress.
# Status 1 if a permutation differs, and 2 if a server fails. SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/../cluster/postgres_lib.sh"
source "$(dirname "$0")/postgres_source.sh"

need_postgres_tests
up 1
postgres_up -c autovacuum=off
python3 "$ROOT/tests/compat/isolation.py" --specs "$CACHE/postgresql/src/test/isolation/specs" --ours "$P" --theirs "$PG_PORT" "$@"
status=$?
[ $status != 1 ] || show_logs() { :; } # The logs of the nodes say nothing about a difference.
exit $status
