#!/usr/bin/env bash
# added_columns_test.sh: rows that are older than a column have its default in the index keys of every node:
# when the index is built, when rows change, and after the primary is killed.
source "$(dirname "$0")/lib.sh"

by_index="SELECT count(*) FROM t WHERE state = 'new' AND id BETWEEN 1 AND 30"

same_rows() {
    local port
    for port in $(all_ports); do
        must "$port" "INSERT INTO marks VALUES (1)"
        wait_for 30 uses_index "$port"
        equal "port $port: rows by the index" 10 "$(timeout 60 psql -XAtq -p "$port" -c "$by_index")"
    done
}

uses_index() {
    timeout 60 psql -XAtq -p "$1" -c "EXPLAIN $by_index" | grep -q 'Index Only Scan'
}

up 3
must "$P" "CREATE TABLE marks (at int); CREATE TABLE t AS SELECT generate_series(1, 3000) AS id"
must "$P" "ALTER TABLE t ADD state text NOT NULL DEFAULT 'new'; CREATE UNIQUE INDEX ON t (state, id)"
must "$P" "UPDATE t SET state = 'done' WHERE id % 3 = 0; DELETE FROM t WHERE id % 3 = 1; UPDATE t SET id = id WHERE id < 9"
must "$P" "VACUUM t"
must "$P" "CHECKPOINT"
same_rows

kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
must "$P" "INSERT INTO t VALUES (29) ON CONFLICT DO NOTHING"
same_rows
expect_one_hash
