#!/usr/bin/env bash
# gin_test.sh: replicas make the entries of GIN indexes by themselves. One index exists before the rows come; replicas
# fill the other in the background while rows change. Each node must find the same rows through the indexes as by
# reading the table, also after the primary was killed and has recovered.
source "$(dirname "$0")/lib.sh"

conditions=("tags && '{3,1000}'" "tags <@ '{1,2,3}'" "doc @> '{\"n\": 5}' AND id > 0" "doc ? md5('77') AND id > 0")
select="SELECT count(*), sum(id) FROM t WHERE"

uses_index() { timeout 60 psql -XAtq -p "$1" -c "EXPLAIN $select $2" | grep -q 'Bitmap Index Scan'; }

same_rows() {
    local port condition scanned
    for port in $(all_ports); do
        for condition in "${conditions[@]}"; do
            wait_for 60 uses_index "$port" "$condition"
            scanned=$(timeout 60 psql -XAtq -p "$port" -c "INSERT INTO marks VALUES (1)" -c "$select ($condition)::int = 1")
            [ "${scanned%|*}" -gt 0 ] || fail "port $port: no row with $condition"
            equal "port $port: $condition" "$scanned" "$(timeout 60 psql -XAtq -p "$port" -c "$select $condition")"
        done
    done
}

change_rows() {
    must "$1" "UPDATE t SET tags = tags || 1000, doc = doc || '{\"n\": 5}' WHERE id % 37 = $2; DELETE FROM t WHERE id % 41 = $2"
    must "$1" "UPDATE t SET doc = (SELECT jsonb_object_agg(md5(i::text), i) FROM generate_series(1, 2000) i) WHERE id = 100 + $2"
    must "$1" "BEGIN; UPDATE t SET tags = '{3}' WHERE id % 9 = 0; ROLLBACK"
}

up 3
must "$P" "CREATE TABLE marks (at int); CREATE TABLE t (id int, tags int[], doc jsonb, filler char(500) DEFAULT '');
    CREATE INDEX ON t USING gin (tags)"
seq 20000 | awk '{ printf "%d\t{%d,%d}\t{\"n\": %d}\n", $1, $1 % 50, $1 % 7, $1 % 90 }' >"$WORK/rows"
timeout 60 psql -XAtq -p "$P" -c "\copy t (id, tags, doc) FROM '$WORK/rows'" || fail "copy"
must "$P" "CREATE INDEX ON t USING gin (doc) WHERE id > 0"
change_rows "$P" 1
must "$P" "VACUUM t"
same_rows

must "$P" "CHECKPOINT"
change_rows "$P" 2
kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
change_rows "$P" 3
must "$P" "VACUUM t"
same_rows
expect_one_hash
