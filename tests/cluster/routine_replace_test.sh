#!/usr/bin/env bash
# routine_replace_test.sh: a CREATE OR REPLACE FUNCTION that has waited for another change of the function goes by that change.
# PostgreSQL fails there with an internal error, so these answers cannot be recorded from it.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/repair_lib.sh"
up 1
must "$P" "CREATE ROLE ann; GRANT CREATE ON SCHEMA public TO ann; SET ROLE ann; CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'"
open_session 1 "$P"
open_session 2 "$P"
ask 2 "SET ROLE ann"

# replace_during CHANGE: leaves the answer to the replacement in GOT.
replace_during() {
    ask 1 "BEGIN; $1"
    send 2 "CREATE OR REPLACE FUNCTION f() RETURNS int LANGUAGE sql SECURITY DEFINER AS 'SELECT 2'"
    wait_for 30 says "$P" "SELECT count(*) FROM pg_locks WHERE NOT granted" 1
    ask 1 COMMIT
    answer 2
}
replace_during "ALTER FUNCTION f RENAME TO former"
equal "the renamed function and the new one" "1|2" "$(must "$P" "SELECT former() || '|' || f()")"
replace_during "ALTER FUNCTION f OWNER TO postgres"
[[ $GOT == *42501* ]] || fail "the former owner has replaced the function: $GOT"
