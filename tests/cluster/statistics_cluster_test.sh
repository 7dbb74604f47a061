#!/usr/bin/env bash
# statistics_cluster_test: every node shows the sum of what all nodes counted, so an index that only a replica uses is not
# unused. The counts outlast the death of the node that made them, kill -9 of all nodes, and a clean stop.
# shellcheck source=tests/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

up 3
wait_for 30 all_healthy
name_nodes() {
    FIRST=$(primary_name)
    read -r SECOND THIRD <<<"$(node_names | grep -vx "$FIRST" | xargs)"
}
name_nodes
for name in $(node_names); do # from their next start on
    printf '\n[wal]\ncheckpoint_interval_ms = 1000\n' >>"$DIR/$name/conf/rustydb.toml"
done
on() { PGOPTIONS='-c rustydb.read_consistency=session' sql "$(port_of "$1")" "$2"; }
shows() { [ "$(on "$1" "$2")" = "$3" ]; }
expect_on() { wait_for 30 shows "$@"; }
COUNTS="SELECT idx_scan, n_tup_ins, n_tup_del, n_live_tup, n_dead_tup,
        (SELECT sum(calls) FROM pg_stat_statements WHERE query LIKE 'SELECT note%') FROM pg_stat_user_tables"

must "$(port_of "$FIRST")" "CREATE TABLE item (id int PRIMARY KEY, note text)"
must "$(port_of "$FIRST")" "INSERT INTO item SELECT i, 'n' FROM generate_series(1, 1000) i"
must "$(port_of "$FIRST")" "DELETE FROM item WHERE id % 100 = 0"
for name in "$SECOND" "$THIRD"; do
    expect_on "$name" "SELECT count(*), pg_is_in_recovery() FROM item WHERE note = 'n'" "990|t"
    equal "a read on $name" "n|t" "$(on "$name" "SELECT note, pg_is_in_recovery() FROM item WHERE id = 1")"
done
for name in $(node_names); do
    expect_on "$name" "$COUNTS" "2|1000|10|990|10|2"
done
must "$(port_of "$FIRST")" "CREATE FUNCTION one() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'"
for name in $(node_names); do
    PGOPTIONS='-c track_functions=pl' must "$(port_of "$name")" "SELECT one()" >/dev/null
done
expect_on "$THIRD" "SELECT calls FROM pg_stat_user_functions" 3
CREATED=$(on "$FIRST" "SELECT created_at FROM v_index_usage")

say "an answer of several pieces"
python3 -c 'for i in range(400): print("SELECT 1 AS c%d, %s;" % (i, ", ".join(["1 AS " + "a" * 60] * 27)))' |
    PGOPTIONS='-c rustydb.read_consistency=session' psql -Xq -p "$(port_of "$THIRD")" >/dev/null
expect_on "$FIRST" "SELECT count(*) FROM pg_stat_statements WHERE query ~ ' AS c[0-9]'" 400

say "a clean stop, and the death of the primary"
cluster local down --dir "$DIR" >/dev/null || fail "local down"
up_again
wait_for 30 all_healthy
name_nodes
expect_on "$SECOND" "$COUNTS" "2|1000|10|990|10|2"
kill_node "$FIRST"
wait_for 30 a_primary_that_is_not "$FIRST"
expect_on "$SECOND" "$COUNTS" "2|1000|10|990|10|2"

say "kill -9 of all, after a periodic save"
on "$THIRD" "SELECT note AS latest FROM item WHERE id = 2" >/dev/null || fail "a read on $THIRD"
wait_for 30 grep -qa latest "$DIR/$THIRD/data/counts-statements"
# The relations are saved first, and may have been saved before the read. The next round has the read for certain.
on "$THIRD" "SELECT 1 AS next_round" >/dev/null
wait_for 30 grep -qa next_round "$DIR/$THIRD/data/counts-statements"
kill_node "$SECOND" "$THIRD"
up_again
for name in $(node_names); do
    expect_on "$name" "$COUNTS" "3|1000|10|990|10|3"
done
expect_on "$SECOND" "SELECT calls FROM pg_stat_user_functions" 3
expect_on "$SECOND" "SELECT created_at FROM v_index_usage" "$CREATED"

say "a reset reaches all nodes, and leaves the rows"
on "$SECOND" "SELECT pg_stat_reset(), pg_stat_statements_reset()" >/dev/null || fail "the reset"
for name in $(node_names); do
    expect_on "$name" "$COUNTS" "0|0|0|990|10|"
done
