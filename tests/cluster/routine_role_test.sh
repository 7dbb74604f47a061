#!/usr/bin/env bash
# routine_role_test.sh: through a replica, the role of a SET clause ends with the call on both nodes, and both get the value of SET FROM CURRENT.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(port_of "$(primary_name)")
replica=$(all_ports | grep -vx "$primary" | head -n 1)
must "$primary" "CREATE ROLE ann; CREATE TABLE t (who text, n int CHECK (n > 0)); GRANT ALL ON t TO ann;
    CREATE FUNCTION reads() RETURNS name LANGUAGE sql STABLE SET role = ann AS 'SELECT current_user';
    CREATE FUNCTION writes(int) RETURNS text LANGUAGE sql SET role = ann AS 'INSERT INTO t VALUES (current_user, \$1) RETURNING who'"
must "$replica" "SELECT FROM t"
open_session 1 "$replica"
on_both_nodes() {
    expect 1 "SELECT $1 AS who" "who; $2"
    expect 1 "INSERT INTO t VALUES ($1, 1) RETURNING who" "who; $2"
}
expect 1 "SELECT reads()" "reads; ann"
on_both_nodes current_user postgres
expect 1 "SELECT writes(1)" "writes; ann"
on_both_nodes current_user postgres
ask 1 "SELECT writes(0)"
on_both_nodes current_user postgres
ask 1 "BEGIN; SELECT writes(1); COMMIT"
on_both_nodes current_user postgres

ask 1 "SET work_mem = '5MB'; SET work_mem FROM CURRENT"
on_both_nodes "current_setting('work_mem')" 5MB
ask 1 "BEGIN; SELECT writes(1); SET LOCAL work_mem = '7MB'; SET work_mem FROM CURRENT; COMMIT"
on_both_nodes "current_setting('work_mem')" 7MB
ask 1 "BEGIN; SELECT writes(1); SET LOCAL ROLE ann; SET role FROM CURRENT; COMMIT"
on_both_nodes current_user ann
close_session 1
