#!/usr/bin/env bash
# statements.sh [--rounds N] [--only REGEX]: the statements of statements.sql, each of which has been a cliff, on a RustyDB node and
# on PostgreSQL in turn. It prints the processor time of both servers. PG_BIN names another PostgreSQL, and POOL_MB (512) the
# size of both buffer pools. Run as root. Status 1 if an answer differs.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/../compat/both.sh"
OURS=${OURS:-15961} THEIRS=${THEIRS:-15962}

pool_mb=${POOL_MB:-512}
export RUSTYDB_SERVER_BUSY_POLL_US=0 RUSTYDB_STORAGE_BUFFER_POOL_PAGES=$((pool_mb * 256)) RUSTYDB_MAINTENANCE_AUTO_VACUUM=false
start_both -c TimeZone=UTC -c shared_buffers="${pool_mb}MB" -c jit=off -c max_parallel_workers_per_gather=0 -c random_page_cost=1.1 \
    -c autovacuum=off -c max_locks_per_transaction=512
PYTHONPATH=$ROOT/tests/compat python3 "$ROOT/tests/bench/statements.py" --ours "$OURS" --theirs "$THEIRS" "$@"
