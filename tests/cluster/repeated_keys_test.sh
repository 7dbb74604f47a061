#!/usr/bin/env bash
# repeated_keys_test.sh: indexes that store each repeated key once give the rows of the table, in both directions and from
# the index alone. That holds on each node, after a kill of the primary, and after vacuum.
source "$(dirname "$0")/lib.sh"

queries=(
    "SELECT count(*), sum(id) FROM t WHERE few = 2"
    "SELECT count(*), sum(few) FROM t WHERE few >= 1"
    "SELECT count(*), sum(id) FROM t WHERE many BETWEEN 100 AND 900"
    "SELECT md5(string_agg(many::text, ',')) FROM (SELECT many FROM t WHERE many > 5 ORDER BY many DESC LIMIT 9000) x"
    "SELECT count(*), sum(id) FROM t WHERE name = repeat('n', 900) || 3"
    "SELECT count(*), sum(id) FROM t WHERE rare IS NULL"
)
BY_INDEX="-c enable_seqscan=off" BY_TABLE="-c enable_indexscan=off -c enable_indexonlyscan=off -c enable_bitmapscan=off"

uses_index() { PGOPTIONS=$BY_INDEX sql "$1" "EXPLAIN $2" | grep -q 'Index'; }

same_rows() {
    local port query scanned round
    for port in $(all_ports); do
        for query in "${queries[@]}"; do
            wait_for 60 uses_index "$port" "$query"
            scanned=$(PGOPTIONS=$BY_TABLE must "$port" "$query")
            for round in 1 2; do # the second scan trusts what the first one has confirmed
                equal "port $port, scan $round: $query" "$scanned" "$(PGOPTIONS=$BY_INDEX must "$port" "$query")"
            done
        done
    done
}

add_rows() {
    must "$P" "INSERT INTO t SELECT g, g % 4, g % 3000, CASE WHEN g % 20 = 0 THEN repeat('n', 900) || g % 7 END,
               CASE WHEN g % 9 = 0 THEN g END FROM generate_series($1, $2) g"
}

change_rows() {
    must "$P" "UPDATE t SET few = (few + 1) % 4, many = many / 2 WHERE id % 13 = $1; DELETE FROM t WHERE id % 17 = $1 OR id / 2000 = $1"
    must "$P" "BEGIN; UPDATE t SET few = 2, rare = NULL WHERE id % 11 = 0; ROLLBACK"
    add_rows "${1}00000" "${1}02000"
}

up 3
must "$P" "CREATE TABLE t (id int PRIMARY KEY, few int, many int, name text, rare int UNIQUE); CREATE INDEX few ON t (few); CREATE INDEX ON t (name)"
add_rows 1 20000
must "$P" "CREATE INDEX ON t (many)"
must "$P" "CHECKPOINT"
equal "less than three bytes for each row" t "$(must "$P" "SELECT pg_relation_size('few') BETWEEN 20000 AND 60000")"
change_rows 1
same_rows

must "$P" "CHECKPOINT"
change_rows 2
kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
same_rows
change_rows 3
must "$P" "VACUUM t"
same_rows
expect_one_hash
