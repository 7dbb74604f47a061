#!/usr/bin/env bash
# reindex_test.sh: REINDEX makes a bloated index small on every node. Replicas answer throughout, an older snapshot
# keeps its rows and finds its own, and the new index survives kill -9.
source "$(dirname "$0")/lib.sh"
up 2
primary=$(port_of "$(primary_name)")
replica=$(all_ports | grep -vx "$primary")
export PGOPTIONS='-c rustydb.read_consistency=strong'
must "$primary" "CREATE TABLE t (a int PRIMARY KEY, b text); CREATE INDEX by_b ON t (b);
                 INSERT INTO t SELECT g, lpad(md5(g::text), 400) FROM generate_series(1, 12000) g"
open_session 1 "$primary"
open_session 2 "$replica"
expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ\\; SELECT 1" BEGIN # keeps vacuum from the index
expect 2 "PREPARE one AS SELECT a FROM t WHERE a = 10" PREPARE
expect 2 "EXECUTE one" "a; 10"
must "$primary" "DELETE FROM t WHERE a % 10 > 0"

size_at() { sql "$1" CHECKPOINT && sql "$1" "SELECT pg_relation_size('by_b')"; }
bloated=$(size_at "$primary")
must "$replica" "REINDEX SCHEMA public"
expect 2 "EXECUTE one" "a; 10"
uses_index() { sql "$1" "EXPLAIN SELECT a FROM t WHERE b = 'x'" | grep -q by_b; }
for port in "$primary" "$replica"; do
    wait_for 20 uses_index "$port"
    [ "$(size_at "$port")" -lt $((bloated / 3)) ] || fail "port $port: $(size_at "$port") bytes of $bloated are left"
done
expect 1 "SELECT a FROM t WHERE a = 11" "a; 11"
expect 1 "INSERT INTO t VALUES (0)" "INSERT 0 1"
expect 1 "SELECT a FROM t WHERE a = 0" "a; 0"
close_session 1
close_session 2

# The catalogs and the whole database, through PostgreSQL's program. A definition is uncommitted meanwhile.
open_session 1 "$primary"
expect 1 "BEGIN\\; CREATE TABLE made (a int PRIMARY KEY)" BEGIN
for what in --system --table=pg_class --concurrently --verbose; do
    reindexdb -p "$replica" "$what" >"$DIR/told" 2>&1 || fail "reindexdb $what: $(cat "$DIR/told")"
    equal "nodes that rebuilt for $what" 2 "$(grep -cE ' built [1-9]' "$DIR/told")"
done
expect 1 "COMMIT" COMMIT
close_session 1
must "$replica" "SELECT FROM made"

must "$primary" "REINDEX INDEX by_b; INSERT INTO t VALUES (1, 'new')"
kill_node $(node_names)
up_again
for port in "$primary" "$replica"; do
    wait_for 20 uses_index "$port"
    must "$port" "SELECT FROM made"
    equal "port $port" 1201 "$(must "$port" "SET enable_seqscan = off; SELECT count(*) FROM t WHERE b > ''")"
done
expect_one_hash
