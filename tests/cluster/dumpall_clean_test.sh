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
in_db postgres "CREATE ROLE ann LOGIN; GRANT SELECT ON pg_authid TO ann; GRANT CREATE ON SCHEMA pg_catalog, information_schema TO ann;
    REVOKE SELECT ON pg_class FROM PUBLIC; REVOKE USAGE ON SCHEMA information_schema FROM PUBLIC;
    GRANT EXECUTE ON FUNCTION pg_stat_reset() TO ann; ANALYZE pg_class"
in_db template1 "REVOKE EXECUTE ON FUNCTION md5(text) FROM PUBLIC; GRANT SELECT ON pg_class TO ann; GRANT CREATE ON SCHEMA pg_catalog TO ann"
for port in $(all_ports); do
    must "$port" "INSERT INTO t SELECT generate_series(1, 5000); SELECT count(n) AS former FROM t" >/dev/null
done
privileges="SELECT relname, relacl::text, has_table_privilege('ann', oid, 'SELECT') FROM pg_class WHERE relname IN ('pg_authid', 'pg_class')
    UNION ALL SELECT nspname, nspacl::text, has_schema_privilege('ann', oid, 'CREATE') FROM pg_namespace WHERE oid IN (11, 13000)
    UNION ALL SELECT proname, proacl::text, has_function_privilege('ann', oid, 'EXECUTE') FROM pg_proc
        WHERE proname IN ('md5', 'pg_stat_reset') ORDER BY 1, 2"
counts="SELECT (SELECT sum(n_tup_ins + analyze_count) FROM pg_stat_sys_tables WHERE relname = 'pg_class'),
    (SELECT count(*) FROM pg_stat_statements WHERE query ~ 'AS forme[r]'), tup_inserted < 5000,
    (SELECT reltuples FROM pg_class WHERE relname = 'pg_class') FROM pg_stat_database WHERE datname = 'postgres'"
in_db shop "DROP DATABASE postgres" 2>/dev/null
[[ $(sql "$replica" "SELECT 1" 2>&1) == *'database "postgres" does not exist'* ]] || fail "a client has logged in"
old=$(PGDATABASE=shop primary_name)
kill_node "$old"
PGDATABASE=shop wait_for 60 a_primary_that_is_not "$old"
equal "a new name" 0A000 "$(PGDATABASE=template1 sqlstate_of "$replica" "ALTER DATABASE shop RENAME TO postgres")"
in_db shop "CREATE DATABASE postgres"
equal "privileges" "$(in_db template1 "$privileges")" "$(in_db postgres "$privileges")"
equal "statistics" "0|0|t|-1" "$(in_db postgres "$counts")"
in_db shop "DROP DATABASE postgres" 2>/dev/null
in_db shop "CREATE DATABASE postgres TEMPLATE template0 LOCALE 'C'"
equal "the new database" "5|Ä|0" "$(in_db postgres "SELECT oid, lower('Ä'), (SELECT count(*) FROM pg_tables WHERE tablename = 't')
    FROM pg_database WHERE datname = current_database()")"
up_again
wait_for 60 all_healthy
for port in $(all_ports); do
    equal "privileges on $port" "$(in_db shop "$privileges")" "$(must "$port" "$privileges")"
    equal "statistics on $port" "0|0|t|-1" "$(must "$port" "$counts")"
done
expect_one_hash
