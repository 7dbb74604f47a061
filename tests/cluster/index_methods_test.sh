#!/usr/bin/env bash
# index_methods_test.sh: every node keeps hash, SP-GiST and bloom indexes by itself, also across a kill of the
# primary. A dump makes them again, and the classes that are not built are refused.
source "$(dirname "$0")/lib.sh"

conditions=("h IN ('5', '77')" "s ^@ 's12'" "ip << '10.0.9.0/24'" "a = 3 AND b = 'b4'")
select="SELECT count(*), sum(id) FROM t WHERE"

uses_index() { sql "$1" "EXPLAIN $select $2" | grep -q 'Index Scan'; }

same_rows() {
    local port condition scanned
    for port in $(all_ports); do
        for condition in "${conditions[@]}"; do
            wait_for 60 uses_index "$port" "$condition"
            scanned=$(must "$P" "$select ($condition)::int = 1")
            [ "${scanned%|*}" -gt 0 ] || fail "no row with $condition"
            equal "port $port: $condition" "$scanned" "$(must "$port" "$select $condition")"
        done
    done
}

change_rows() {
    must "$P" "UPDATE t SET h = '77', s = 's12x', ip = '10.0.9.1', a = 3 WHERE id % 370 = $1; DELETE FROM t WHERE id % 41 = $1"
    must "$P" "VACUUM ANALYZE t"
}

definitions() { must "$P" "SELECT indexdef FROM pg_indexes WHERE tablename = 't' ORDER BY 1"; }

up 3
must "$P" "CREATE EXTENSION bloom; CREATE TABLE t (id int, h text, s text, ip inet, a int, b text);
    CREATE INDEX ON t USING hash (h); CREATE INDEX ON t USING spgist (ip)"
must "$P" "INSERT INTO t SELECT g, g % 1000, 's' || g, inet '10.0.0.0' + g, g % 50, 'b' || g % 7 FROM generate_series(1, 20000) g"
must "$P" "CREATE INDEX ON t USING spgist (s)"
must "$P" "CREATE INDEX CONCURRENTLY ON t USING bloom (a, b) WITH (length = 80, col1 = 2)"
change_rows 1
same_rows

kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
change_rows 2
same_rows
expect_one_hash

must "$P" "CREATE DATABASE copy"
pg_dump -p "$P" -s | psql -Xq -v ON_ERROR_STOP=1 -p "$P" -d copy >/dev/null || fail "dump and restore"
equal "definitions after a dump" "$(definitions)" "$(PGDATABASE=copy definitions)"

must "$P" "CREATE EXTENSION citext; CREATE TABLE other (r int4range, p point, c citext)"
for key in r p c "p kd_point_ops"; do
    equal "SP-GiST over $key" 0A000 "$(sqlstate_of "$P" "CREATE INDEX ON other USING spgist ($key)")"
done
