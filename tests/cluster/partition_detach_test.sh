#!/usr/bin/env bash
# partition_detach_test.sh: DETACH CONCURRENTLY through a replica. A failover between its two transactions leaves the partition
# detaching on all nodes, with its foreign key in force, and FINALIZE completes it.
source "$(dirname "$0")/lib.sh"
up 3
old=$(primary_name)
primary=$(port_of "$old")
replica=$(all_ports | grep -vx "$primary" | head -n 1)
export PGOPTIONS='-c rustydb.read_consistency=strong'
KEYS="SELECT string_agg(k::text, ' ' ORDER BY k) AS keys FROM t"
is_pending() { [ "$(sql "$replica" "SELECT inhdetachpending FROM pg_inherits WHERE inhrelid = 'low'::regclass")" = t ]; }
must "$replica" "CREATE TABLE r (id int PRIMARY KEY); INSERT INTO r VALUES (1), (2), (3);
                 CREATE TABLE t (k int, r int REFERENCES r ON UPDATE CASCADE) PARTITION BY RANGE (k)
                     (PARTITION low VALUES LESS THAN (10), PARTITION middle VALUES LESS THAN (20), PARTITION high VALUES LESS THAN (30));
                 INSERT INTO t VALUES (1, 1), (11, 2), (21, 3)"

say "a reader of the replica keeps its rows"
open_session 1 "$replica"
expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" BEGIN
expect 1 "$KEYS" "keys; 1 11 21"
must "$replica" "ALTER TABLE t DETACH PARTITION high CONCURRENTLY"
equal "detached" "1 11" "$(must "$replica" "$KEYS")"
expect 1 "$KEYS" "keys; 1 11 21"
expect 1 COMMIT COMMIT

say "the automatic ANALYZE does not wait for a partition"
is_counted() { [ "$(sql "$replica" "SELECT reltuples FROM pg_class WHERE relname = '$1'")" = "$2" ]; }
must "$replica" "CREATE TABLE a (k int) PARTITION BY LIST (k); CREATE TABLE a1 PARTITION OF a DEFAULT; CREATE TABLE z AS SELECT 1"
expect 1 "BEGIN; LOCK a1" BEGIN
must "$replica" "ALTER SYSTEM SET statistics_gather_interval = 1" 2>/dev/null
wait_for 20 is_counted z 1
expect 1 COMMIT COMMIT
wait_for 20 is_counted a 0
must "$replica" "ALTER SYSTEM RESET statistics_gather_interval" 2>/dev/null

say "a failover in the middle"
expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" BEGIN
expect 1 "$KEYS" "keys; 1 11"
open_session 2 "$primary"
expect 2 BEGIN BEGIN
expect 2 "$KEYS" "keys; 1 11"
sqlstate_of "$replica" "ALTER TABLE t DETACH PARTITION low CONCURRENTLY" >"$DIR/outcome" &
detach=$!
wait_for 20 is_pending
expect 1 "$KEYS" "keys; 1 11"
expect 1 COMMIT COMMIT
kill_node "$old"
wait "$detach"
close_session 1
close_session 2
equal "the client's error" 08007 "$(cat "$DIR/outcome")"
wait_for 20 is_pending
equal "detaching" 11 "$(must "$replica" "$KEYS")"
equal "the key guards the partition" 23503 "$(sqlstate_of "$replica" "DELETE FROM r WHERE id = 1")"
must "$replica" "UPDATE r SET id = 5 WHERE id = 1; ALTER TABLE t ADD note text"
equal "its own key guards it" 23503 "$(sqlstate_of "$replica" "DELETE FROM r WHERE id = 5")"
must "$replica" "ALTER TABLE t DETACH PARTITION low FINALIZE"
equal "a cursor over the former parent" 24000 "$(sqlstate_of "$replica" "BEGIN; DECLARE c CURSOR FOR SELECT k FROM t; FETCH c; DELETE FROM low WHERE CURRENT OF c")"

up_again
for port in $(all_ports); do
    wait_for 20 answers "$port"
    equal "port $port" "1|5|f" "$(must "$port" "SELECT low.*, relispartition FROM low, pg_class WHERE relname = 'low'")"
done
equal "the bound as a CHECK" 23514 "$(sqlstate_of "$replica" "INSERT INTO low VALUES (10)")"
expect_one_hash

say "after a switchover in the middle, the statement does not run again"
for node in primary replica; do
    wait_for 60 all_healthy
    primary=$(port_of "$(primary_name)")
    replica=$(all_ports | grep -vx "$primary" | head -n 1)
    must "$primary" "DROP TABLE IF EXISTS low, s; CREATE TABLE s (k int) PARTITION BY LIST (k); CREATE TABLE low PARTITION OF s FOR VALUES IN (1)"
    open_session 1 "$primary"
    expect 1 "BEGIN\\; INSERT INTO s VALUES (1)" BEGIN
    sqlstate_of "${!node}" "ALTER TABLE s DETACH PARTITION low CONCURRENTLY" >"$DIR/outcome" &
    detach=$!
    wait_for 20 is_pending
    "$BIN/rusty-db-cluster" switchover --dir "$DIR" --drain-timeout 1 >/dev/null || fail "the switchover"
    wait "$detach"
    close_session 1
    equal "the error of a client of the $node" 08007 "$(cat "$DIR/outcome")"
done
