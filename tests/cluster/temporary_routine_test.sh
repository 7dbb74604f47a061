#!/usr/bin/env bash
# temporary_routine_test.sh: a session that has dropped its only temporary function outlasts a failover. One that still
# has a temporary object is ended. SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
up 3
OLD=$(primary_name)
R=$(port_of "$(node_names | grep -vx "$OLD" | tail -n 1)")
MAKE="CREATE FUNCTION pg_temp.put(OUT made note) LANGUAGE plpgsql AS 'BEGIN INSERT INTO note VALUES (1) RETURNING * INTO made; END'"
USE="$MAKE; SELECT pg_temp.put(); DROP FUNCTION pg_temp.put"
must "$R" 'CREATE TABLE note (n int)'

for session in 1 2 3 4 5; do open_session $session "$R"; done
expect 1 "BEGIN; $USE; COMMIT" BEGIN
expect 2 "CREATE TEMP TABLE own (); $USE" CREATE
expect 3 "$MAKE; BEGIN; DROP FUNCTION pg_temp.put; ROLLBACK" CREATE
expect 4 "$MAKE; BEGIN; SAVEPOINT s; DROP FUNCTION pg_temp.put; ROLLBACK TO s; INSERT INTO note VALUES (1); COMMIT" CREATE
expect 5 "$USE; $USE" CREATE
kill_node "$OLD"

for session in 1 5; do expect $session "$USE" 'CREATE FUNCTION; put; (1); (1 row); DROP FUNCTION'; done
for session in 2 3 4; do
    send $session 'INSERT INTO note VALUES (2)'
    last_words $session
    [[ $GOT == *57P01* ]] || fail "session $session goes on without its temporary object: $GOT"
done
