#!/usr/bin/env bash
# switchover_indexes_test.sh: a switchover waits until its target has built an index that the primary has already.
# SPDX-License-Identifier: Apache-2.0
# shellcheck disable=SC2154 # turns_lib.sh sets the names and ports of the nodes
source "$(dirname "$0")/turns_lib.sh"

CAVEAT="it is still building an index"
switch() { cluster switchover --dir "$DIR" "$@" 2>&1; }
uses_index() { sql "$1" "EXPLAIN SELECT note FROM t WHERE id = 1" | grep -q by_id; }

quietly "$primary" "ALTER SYSTEM SET auto_vacuum = false"
fill t
must "$primary" "DELETE FROM t WHERE id % 3 > 0"

say "a cursor holds VACUUM FULL on the first replica, so that no replica can build the index"
open_session 1 "$first"
open_session 2 "$primary"
expect 1 "BEGIN READ ONLY\\; DECLARE c CURSOR FOR SELECT id FROM t\\; FETCH c" BEGIN
send 2 "VACUUM FULL t"
wait_for 30 is "$first" "SELECT phase FROM pg_stat_progress_vacuum" "vacuuming heap"
must "$primary" "CREATE INDEX by_id ON t (id)"
wait_for 30 is "$second" "$(newest "BUILD INDEX" "$second_name" status)" queued
said=$(switch --to "$second_name" --dry-run)
[[ $said == *"can take over; $CAVEAT"* ]] || fail "the dry run said $said"

say "a move to a preferred node is put off"
quietly "$primary" "ALTER SYSTEM SET failback_interval = '1 second'"
quietly "$primary" "ALTER SYSTEM SET preferred_primaries = '$second_name'"
wait_for 60 grep -q "is still building an index" "$DIR/$primary_name/logs/rustydb.log"
quietly "$primary" "ALTER SYSTEM RESET preferred_primaries"
primary_is "$primary_name" || fail "the primary has moved"
wait_for 30 switch --to "$second_name" --dry-run # a second try may be under way

say "a build that does not end only delays the switchover"
began=$SECONDS
said=$(switch --to "$second_name")
[[ $said == *"is the primary now"*"$CAVEAT"* ]] || fail "the switchover said $said"
[ $((SECONDS - began)) -ge 9 ] || fail "the switchover has not waited"

say "a target that has its indexes gets no such remark"
expect 1 COMMIT COMMIT
wait_for 60 uses_index "$first"
said=$(switch --to "$first_name")
[[ $said == *"is the primary now"* && $said != *"$CAVEAT"* ]] || fail "the switchover said $said"
