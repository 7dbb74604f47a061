#!/usr/bin/env bash
# routine_ddl_test.sh: on a replica, a routine keeps its dates beside unrelated DDL, and follows the definitions and privileges that it uses.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(port_of "$(primary_name)")
replica=$(all_ports | grep -vx "$primary" | head -n 1)
must "$primary" "CREATE ROLE ann; CREATE TABLE t (id int); INSERT INTO t VALUES (1); GRANT SELECT ON t TO ann;
    CREATE FUNCTION f() RETURNS text LANGUAGE plpgsql STABLE AS \$\$
    DECLARE r t; m int := extract(month FROM date '01/02/2020');
    BEGIN SELECT * INTO r FROM t; RETURN pg_is_in_recovery() || ' ' || m || ' ' || coalesce(r::text, 'none'); END \$\$"
open_session 1 "$replica"
ask 1 "SET ROLE ann; SET rustydb.read_consistency = strong"
expect 1 "SELECT f()" "f; true 1 (1)"
ask 1 "SET DateStyle = DMY"

# after DDL ANSWER
after() {
    must "$primary" "$1"
    expect 1 "SELECT f()" "$2"
}
after "CREATE TABLE apart (id int)" "f; true 1 (1)"
after "ALTER TABLE t ADD v int DEFAULT 2" "f; true 1 (1,2)"
after "DO \$\$ BEGIN EXECUTE pg_get_functiondef('f'::regproc); END \$\$" "f; true 2 (1,2)"
after "ALTER TABLE t ENABLE ROW LEVEL SECURITY" "f; true 2 (,)"
must "$primary" "REVOKE SELECT ON t FROM ann"
ask 1 "SELECT f()"
[[ $GOT == *42501* ]] || fail "the function has read the table without the privilege: $GOT"
