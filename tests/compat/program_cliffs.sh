#!/usr/bin/env bash
# program_cliffs.sh [NAME ...]: the statements that the programs in programs/ (default: all) send, on a RustyDB node and on
# PostgreSQL, at three sizes of their tables. It lists those that are slowest here. PG_BIN names another PostgreSQL. Run as root.
#
# A program runs once to be recorded (programs.sh --record). Status 1 if an answer differs.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/both.sh"
OURS=${OURS:-15955} THEIRS=${THEIRS:-15956}

[ $# -gt 0 ] || mapfile -t names < <(basename -s .sh "$ROOT"/tests/compat/programs/*.sh)
records=()
for name in "$@" "${names[@]}"; do
    record=${RUSTYDB_BUILD:-$ROOT/build}/programs/$name
    if [ -e "$record/dump.sql" ] || "$ROOT/tests/compat/programs.sh" "$name" --record; then
        records+=("$record")
    else
        echo "$name is left out"
    fi
done

start_both -c TimeZone=UTC -c fsync=off -c jit=off -c max_parallel_workers_per_gather=0 -c random_page_cost=1.1
python3 "$ROOT/tests/compat/program_cliffs.py" --ours "$OURS" --theirs "$THEIRS" "${records[@]}"
