#!/usr/bin/env bash
# preference_test.sh: the primary moves to the healthy voter that preferred_primaries ranks first, and ends no transaction for that.
source "$(dirname "$0")/lib.sh"
export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=5000 # A busy machine must not move the primary.
up 3
wait_for 30 all_healthy
first=$(primary_name)
read -r second third <<<"$(node_names | grep -vx "$first" | xargs)"
port=$(port_of "$third")
alter() { must "$port" "ALTER SYSTEM $1" 2>/dev/null; }
ranks() { must "$port" "SELECT string_agg(node_name || '=' || rank, ' ' ORDER BY rank, node_name) FROM v_preferred_primaries"; }
must "$port" "CREATE TABLE t (n int)"
must "$port" "CREATE DATABASE shop"

say "the list"
equal "an unknown node" 22023 "$(sqlstate_of "$port" "ALTER SYSTEM SET preferred_primaries = 'nobody'")"
equal "an unknown site" 22023 "$(sqlstate_of "$port" "ALTER SYSTEM SET preferred_primaries = '$first', 'site:$first'")"
alter "SET preferred_primaries = '$first', 'site:main'"
equal "ranks" "$first=1 $second=2 $third=2" "$(PGDATABASE=shop ranks)"
alter "RESET ALL"
equal "ranks after RESET ALL" "" "$(ranks)"

say "a writer keeps the primary where it is"
alter "SET failback_interval = '1 second'"
open_session 1 "$port"
expect 1 "BEGIN; INSERT INTO t VALUES (1)" BEGIN
alter "SET preferred_primaries = '$second, $third'"
wait_for 60 grep -q "transactions are still running" "$DIR/$first/logs/rustydb.log"
primary_is "$first" || fail "the primary has moved"
expect 1 COMMIT COMMIT
wait_for 60 primary_is "$second"
expect 1 "SELECT count(*) FROM t" "count; 1"
close_session 1
names_reason() { cluster history | grep -q "the new primary is preferred"; }
wait_for 30 names_reason

say "the next in rank stands in, until the first is back"
cluster local stop "$second" >/dev/null || fail "stopping $second"
wait_for 60 primary_is "$third"
cluster local start "$second" >/dev/null || fail "starting $second"
wait_for 60 primary_is "$second"

say "a switchover without a target goes by rank"
alter "SET failback_interval = '1 day'"
wait_for 30 all_healthy
cluster switchover >/dev/null || fail "switchover"
equal "the primary" "$third" "$(primary_name)"
