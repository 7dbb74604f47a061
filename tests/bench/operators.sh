#!/usr/bin/env bash
# operators.sh [--runs N]: scans, filters, groups, joins and sorts (operators.sql) of a million rows in memory, put to
# a RustyDB node and to a PostgreSQL 15 in turn. Prints the least processor time of N runs (3) of each, and the
# geometric mean of the ratios. Status 1 if an answer differs. Run as root. SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/questions.sh"
runs=3
[ "${1:-}" != --runs ] || runs=$2

fill() {
    psql -X -q -p "$1" -v ON_ERROR_STOP=1 <<'SQL'
CREATE TABLE facts (id int, k int, g int, v bigint, x float8, price numeric(12, 2), label text);
INSERT INTO facts SELECT i, r % 100000, r / 7 % 100, r % 1000003, r % 4096 / 4.0, r % 99991 / 100.0, 'label ' || r % 500009
    FROM (SELECT i, i * 48271::bigint % 2147483647 * (i % 1021 + 69621) % 2147483647 AS r FROM generate_series(1, 1000000) i) numbers;
CREATE TABLE kinds AS SELECT i AS k, i % 10 AS w, 'kind ' || i AS name FROM generate_series(0, 99999) i;
VACUUM ANALYZE;
SQL
}

compare_questions "$ROOT/tests/bench/operators.sql" "$runs"
