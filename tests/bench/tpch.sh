#!/usr/bin/env bash
# tpch.sh KIT [--scale S (0.1)] [--rounds N (5)] [--only "1 6"] [--duckdb PROGRAM] [--no-analyze]: the 22 queries of TPC-H on a RustyDB node and on
# PostgreSQL in turn, and on DuckDB if it is named. KIT is the folder of the TPC's dbgen and qgen, built with DATABASE=POSTGRESQL.
# It compares processor time on one thread, and RustyDB's wall time with and without parallel workers. PG_BIN names another
# PostgreSQL. Run as root. Status 1 if an answer differs. These are no audited TPC results.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/../compat/both.sh"
OURS=${OURS:-15961} THEIRS=${THEIRS:-15962}
[ -x "${1:-}/dbgen" ] || { sed -n '2,5s/^# //p' "$0" >&2; exit 2; }

[[ $* != *--no-analyze* ]] || unset RUSTYDB_MAINTENANCE_STATISTICS_CHANGE_PERCENT
export RUSTYDB_SERVER_BUSY_POLL_US=0 RUSTYDB_STORAGE_BUFFER_POOL_PAGES=131072
start_both -c TimeZone=UTC -c shared_buffers=512MB -c jit=off -c random_page_cost=1.1
PYTHONPATH=$ROOT/tests/compat python3 "$ROOT/tests/bench/tpch.py" --ours "$OURS" --theirs "$THEIRS" --work "$WORK" "$@"
