#!/usr/bin/env bash
# cliffs.sh [--seed N] [--count N] [--rows N] [--turns N] [--answers-only]: application-shaped statements on a RustyDB node and on
# PostgreSQL, at three sizes of the tables. It lists those that are slowest here. PG_BIN names another PostgreSQL. Run as root.
# Status 1 if an answer differs.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/both.sh"
OURS=${OURS:-15957} THEIRS=${THEIRS:-15958}

start_both -c TimeZone=UTC -c fsync=off -c jit=off -c max_parallel_workers_per_gather=0 -c random_page_cost=1.1
python3 "$ROOT/tests/compat/cliffs.py" --ours "$OURS" --theirs "$THEIRS" "$@"
