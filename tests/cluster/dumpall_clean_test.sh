#!/usr/bin/env bash
# dumpall_clean_test: the output of pg_dumpall --clean loads through a replica, and replaces `postgres` and `template1`.
# shellcheck source=tests/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

up 3
wait_for 30 all_healthy
replica=$(all_ports | grep -vx "$(port_of "$(primary_name)")" | head -n 1)
in_db() { PGDATABASE=$1 must "$replica" "$2"; }
dump() { pg_dumpall -p "$replica" "$@" | grep -v '^\\[ur]'; }

in_db postgres "CREATE DATABASE shop"
for database in postgres template1 shop; do
    in_db "$database" "CREATE SCHEMA s; CREATE TABLE s.u (n int); CREATE TABLE t AS SELECT 1 AS n; SELECT lo_create(77)" >/dev/null
done
in_db postgres "ALTER DATABASE postgres SET work_mem = '9MB'"
before=$(dump)
dump --clean --if-exists >"$WORK/dump"

for round in 1 2; do
    in_db postgres "INSERT INTO t VALUES (2); CREATE TABLE later (n int)"
    timeout 120 psql -Xq -p "$replica" -f "$WORK/dump" >/dev/null 2>"$WORK/errors"
    equal "errors that PostgreSQL does not give" "" \
        "$(grep -v -e 'current user cannot be dropped' -e 'role "postgres" already exists' -e WARNING "$WORK/errors")"
    equal "the dump after round $round" "$before" "$(dump)"
done

say "the cluster fails over without the database"
in_db shop "DROP DATABASE postgres" 2>/dev/null
[[ $(sql "$replica" "SELECT 1" 2>&1) == *'database "postgres" does not exist'* ]] || fail "a client has logged in"
old=$(PGDATABASE=shop primary_name)
kill_node "$old"
PGDATABASE=shop wait_for 60 a_primary_that_is_not "$old"
equal "a new name" 0A000 "$(PGDATABASE=template1 sqlstate_of "$replica" "ALTER DATABASE shop RENAME TO postgres")"
in_db shop "CREATE DATABASE postgres TEMPLATE template0 LOCALE 'C'"
equal "the new database" "5|Ä|0" "$(in_db postgres "SELECT oid, lower('Ä'), (SELECT count(*) FROM pg_tables WHERE tablename = 't')
    FROM pg_database WHERE datname = current_database()")"
up_again
wait_for 60 all_healthy
expect_one_hash
