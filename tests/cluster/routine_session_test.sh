#!/usr/bin/env bash
# routine_session_test.sh: what routines leave in a session holds on every node and after a failover.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int); INSERT INTO t VALUES (0); CREATE SEQUENCE s; CREATE TABLE added (n int);
    CREATE FUNCTION run(command text) RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE command; RETURN 0; END';
    CREATE FUNCTION first(command text, OUT n int) LANGUAGE plpgsql AS 'BEGIN EXECUTE command INTO n; END';
    CREATE FUNCTION add(n int, INOUT c refcursor) LANGUAGE plpgsql
        AS 'BEGIN OPEN c FOR INSERT INTO added VALUES (n), (n + 1) RETURNING *; END'"
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | tail -n 1)
for name in "$primary" "$replica"; do
    python3 "$ROOT/tests/cluster/routine_session_client.py" "$(port_of "$name")" || fail "through $name"
done

say "the internal query of an error reaches the client through any node, and no log"
command="CREATE ROLE r PASSWORD 'hush-hush' LOGIN LOGIN"
for name in "$primary" "$replica"; do
    said=$(sql "$(port_of "$name")" "INSERT INTO added VALUES (run(\$\$$command\$\$))" 2>&1 | sed -n 2,4p)
    equal "through $name" "$(printf 'LINE 1: %s\n%50s\nQUERY:  %s' "$command" ^ "$command")" "$said"
done
! grep -r hush-hush "$DIR"/*/logs || fail "a log has the password"

say "a failover keeps the statements and settings, and replays a block with such a cursor"
R=$(port_of "$replica")
for session in 1 2; do open_session $session "$R"; done
expect 1 "PREPARE gone AS SELECT 1" PREPARE
expect 1 "SET work_mem = '9MB'" SET
expect 1 "DO \$\$ BEGIN PREPARE made (int) AS SELECT n + \$1 AS sum FROM t FOR UPDATE; DEALLOCATE gone; RESET ALL; END \$\$" DO
expect 2 "BEGIN" BEGIN
expect 2 "SELECT add(1, 'c')" 'add; c'
expect 2 "FETCH c" 'n; 1'
kill_node "$primary"
expect 1 "EXECUTE made(5)" 'sum; 5'
expect 1 "SELECT string_agg(name, ',') AS names, current_setting('work_mem') = '9MB' AS old FROM pg_prepared_statements, run('')" \
    'names|old; made|f'
expect 2 "FETCH c" 'n; 2'
expect 2 "COMMIT" COMMIT
expect 2 "SELECT count(*) FROM added" 'count; 2'
for session in 1 2; do close_session $session; done
