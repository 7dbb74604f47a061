#!/usr/bin/env bash
# planner.sh [--runs N]: queries whose time is decided by the plan, on a RustyDB node and on a
# PostgreSQL 15: the fastest of N runs each (15), seen by psql. Prints a row a query.
# Run as root.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/../compat/both.sh"
source "$ROOT/tests/bench/machine.sh"
OURS=15963 THEIRS=15997 runs=15
while [ $# -gt 0 ]; do
    case $1 in
    --runs) runs=$2; shift 2 ;;
    *) sed -n '2,4s/^# //p' "$0" >&2; exit 2 ;;
    esac
done

start_both -c max_parallel_workers_per_gather=0

for port in $OURS $THEIRS; do
    psql -X -q -p "$port" -v ON_ERROR_STOP=1 <<'SQL' || exit 2
CREATE TABLE pt (id int PRIMARY KEY, g int, name text);
INSERT INTO pt SELECT i, i % 100, 'name ' || i FROM generate_series(1, 100000) i;
CREATE TABLE f (id int PRIMARY KEY, k int, g int, v int);
INSERT INTO f SELECT i, i % 100000, i % 100, i % 1000 FROM generate_series(1, 1000000) i;
CREATE TABLE d (k int PRIMARY KEY, w int);
INSERT INTO d SELECT i, i % 10 FROM generate_series(1, 100000) i;
ANALYZE;
SQL
done

# fastest_ms PORT QUERY: what else the machine does only adds to a time, often more than the query takes.
fastest_ms() {
    { echo '\timing on'; for ((i = 0; i <= runs; i++)); do echo "$2;"; done; } | psql -X -q -p "$1" |
        sed -n 's/^Time: \([0-9.]*\) ms.*/\1/p' | tail -n +2 | sort -n | head -n 1
}

what="$(machine), load $(cut -d' ' -f1 /proc/loadavg)"
while read -r query; do
    ours=$(fastest_ms "$OURS" "$query") theirs=$(fastest_ms "$THEIRS" "$query")
    row="| $(date -u +%F) | $(git -C "$ROOT" rev-parse --short HEAD) | $what | \`$query\` | $ours ms | $theirs ms | $(awk "BEGIN { printf \"%.2f\", $ours / $theirs }") |"
    echo "$row"
done <<'SQL'
SELECT count(*) FROM f WHERE EXISTS (SELECT 1 FROM d WHERE d.k = f.k AND d.w = 3)
SELECT * FROM (SELECT * FROM pt) z WHERE id = 500
WITH z AS (SELECT * FROM pt) SELECT * FROM z WHERE id = 500
SELECT * FROM pt a LEFT JOIN pt b ON a.id = b.id WHERE b.id = 5
SELECT * FROM pt a JOIN pt b ON a.id = b.id ORDER BY a.id LIMIT 5
SELECT * FROM pt WHERE id = 5 OR id = 7
SELECT max(id) FROM pt
SQL
