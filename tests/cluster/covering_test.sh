#!/usr/bin/env bash
# covering_test.sh: an index gives its columns of INCLUDE without the heap, and they are those of the table. That holds on each
# node, after changes, after a kill of the primary, and in a copy of the database.
source "$(dirname "$0")/lib.sh"

query="SELECT count(b), sum(b), sum(n), max(v) FROM t WHERE a BETWEEN 10 AND 60"
BY_INDEX="-c enable_seqscan=off -c enable_bitmapscan=off" BY_TABLE="-c enable_indexscan=off -c enable_indexonlyscan=off -c enable_bitmapscan=off"

spares_heap() { PGOPTIONS=$BY_INDEX sql "$1" "EXPLAIN ANALYZE $query" | grep -q 'Heap Fetches: 0$'; }

same_rows() {
    local port
    for port in $(all_ports); do
        must "$port" "INSERT INTO marks VALUES (1)"
        wait_for 30 spares_heap "$port"
        equal "rows at $port" "$(PGOPTIONS=$BY_TABLE must "$P" "$query")" "$(PGOPTIONS=$BY_INDEX must "$port" "$query")"
    done
}

change_rows() {
    must "$P" "UPDATE t SET b = nullif(b + 1, 70), v = 'w$1' WHERE id % 13 = $1; DELETE FROM t WHERE id % 17 = $1"
    must "$P" "BEGIN; UPDATE t SET n = 0 WHERE id % 11 = 0; ROLLBACK"
    must "$P" "VACUUM t"
}

up 3
must "$P" "CREATE TABLE marks (at int); CREATE TABLE t (id int PRIMARY KEY, a int, b int, n numeric(9, 2), v varchar(9), x varchar(9))"
must "$P" "INSERT INTO t SELECT g, g % 100, g, g / 7.0, 'v' || g, 'x' FROM generate_series(1, 5000) g; CREATE INDEX ON t (a) INCLUDE (x, b, n, v)"
same_rows
change_rows 1
same_rows

# A value may be longer than any key once its column has lost its bound.
must "$P" "CHECKPOINT"
must "$P" "ALTER TABLE t ALTER x TYPE text; UPDATE t SET x = repeat('x', 2000000) WHERE id = 20"
change_rows 2
kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
change_rows 3
same_rows
must "$P" "CREATE DATABASE copied TEMPLATE postgres"
PGDATABASE=copied same_rows
expect_one_hash
for port in $(all_ports); do
    "$BIN/rusty-db-backup" --port "$port" --type full --output "$WORK/$port.backup" --verify >"$WORK/said" 2>&1 || fail "$(cat "$WORK/said")"
done
