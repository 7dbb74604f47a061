#!/usr/bin/env bash
# query_set.sh FOLDER [--rounds N (3)] [--only "q1 q6"]: a set of queries, such as those of TPC-DS, on a RustyDB node and on PostgreSQL in
# turn. FOLDER has schema.sql, a file TABLE.dat for each table with "|" between the fields, and the files q*.sql. It compares the
# answers, and the processor time on one thread. PG_BIN names another PostgreSQL. Run as root. Status 1 if an answer differs.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/../compat/both.sh"
OURS=${OURS:-15961} THEIRS=${THEIRS:-15962}
[ -f "${1:-}/schema.sql" ] || { sed -n '2,4s/^# //p' "$0" >&2; exit 2; }

export RUSTYDB_SERVER_BUSY_POLL_US=0 RUSTYDB_STORAGE_BUFFER_POOL_PAGES=131072
start_both -c TimeZone=UTC -c shared_buffers=512MB -c jit=off -c random_page_cost=1.1
PYTHONPATH=$ROOT/tests/compat python3 "$ROOT/tests/bench/query_set.py" --ours "$OURS" --theirs "$THEIRS" "$@"
