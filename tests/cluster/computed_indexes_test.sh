#!/usr/bin/env bash
# computed_indexes_test.sh: replicas compute the keys of indexes on expressions and of partial ones by themselves.
# Rows come in one by one and in batches, change and go; the primary is killed; all nodes restart. Each node must
# find the same rows through the indexes as by reading the table, and a unique partial index must still refuse.
source "$(dirname "$0")/lib.sh"

by_index="SELECT count(*), sum(id) FROM t WHERE lower(name) BETWEEN 'name2' AND 'name7' AND gone IS NULL"
by_scan="SELECT count(*), sum(id) FROM t WHERE lower(name || '') BETWEEN 'name2' AND 'name7' AND (gone IS NULL)::int = 1"

uses_index() { [[ $(sql "$1" "EXPLAIN $by_index") == *'Index Scan using t_lower_idx'* ]]; }

same_rows() {
    local port scanned
    for port in $(all_ports); do
        wait_for 30 uses_index "$port"
        scanned=$(timeout 60 psql -XAtq -p "$port" -c "INSERT INTO marks VALUES (1)" -c "$by_scan")
        equal "port $port: rows by the index" "$scanned" "$(timeout 60 psql -XAtq -p "$port" -c "$by_index")"
    done
}

refuses() {
    local said
    said=$(timeout 60 psql -XAtq -p "$1" -c "INSERT INTO t VALUES (-1, 'NAME2224')" 2>&1)
    case $said in
    *'duplicate key value violates unique constraint "t_lower_idx"'*) ;;
    *) fail "port $1: a key was not refused: $said" ;;
    esac
}

up 3
must "$P" "CREATE TABLE marks (at int); CREATE TABLE t (id int, name text, gone int);
    INSERT INTO t SELECT i, 'Name' || i, NULLIF(i % 3, 1) FROM generate_series(1, 3000) i;
    CREATE UNIQUE INDEX ON t (lower(name)) WHERE gone IS NULL"
seq 3001 9000 | sed 's/.*/&\tnAME&\t\\N/' >"$WORK/rows"
timeout 60 psql -XAtq -p "$P" -c "\copy t FROM '$WORK/rows'" || fail "copy"
must "$P" "UPDATE t SET gone = 1 WHERE id % 5 = 0; UPDATE t SET gone = NULL WHERE id % 10 = 0;
    UPDATE t SET name = upper(name) WHERE id % 7 = 0; DELETE FROM t WHERE id % 11 = 0"
must "$P" "VACUUM t"
same_rows
refuses "$P"

kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
same_rows
for port in $(all_ports); do
    refuses "$port"
done
expect_one_hash
