#!/usr/bin/env bash
# grant_beside_alter_test.sh: of a GRANT and an ALTER TABLE, the second waits for the first, and both changes stay.
# PostgreSQL fails there with an internal error, so these answers cannot be recorded from it.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/repair_lib.sh"
up 1
must "$P" "CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE cy; CREATE TABLE t (id serial PRIMARY KEY, n int)"
open_session 1 "$P"
open_session 2 "$P"

# beside FIRST SECOND [REST]: SECOND waits for FIRST, whose transaction ends with REST. Leaves the answer to SECOND in GOT.
beside() {
    ask 1 "BEGIN; $1"
    send 2 "$2"
    wait_for 30 says "$P" "SELECT count(*) FROM pg_locks WHERE NOT granted" 1
    ask 1 "${3:-SELECT}; COMMIT"
    [[ $GOT != *ERROR* ]] || fail "$1: $GOT"
    answer 2
    [[ $GOT != *ERROR* ]] || fail "$2: $GOT"
}
acl_of() { must "$P" "SELECT relacl FROM pg_class WHERE relname = '$1'"; }

beside "CREATE ROLE late; GRANT SELECT ON t TO late" "ALTER TABLE t OWNER TO ann" "GRANT USAGE ON t_id_seq TO late"
equal "the table" "{ann=arwdDxt/ann,late=r/ann}" "$(acl_of t)"
beside "REVOKE ALL ON t_id_seq FROM late; GRANT SELECT ON t_id_seq TO cy" "ALTER TABLE t OWNER TO bob"
equal "its sequence" "{bob=rwU/bob,cy=r/bob}" "$(acl_of t_id_seq)"

beside "LOCK t" "GRANT INSERT, SELECT (n) ON t TO cy" "ALTER TABLE t OWNER TO ann"
equal "the grantor of a column" "{cy=r/ann}" "$(must "$P" "SELECT attacl FROM pg_attribute WHERE attrelid = 't'::regclass AND attname = 'n'")"
beside "LOCK t" "REVOKE ALL ON t FROM cy" "ALTER TABLE t OWNER TO bob"
beside "ALTER TABLE t OWNER TO ann" "GRANT USAGE ON TYPE t TO cy"
equal "the grantor of the row type" "{=U/ann,ann=U/ann,cy=U/ann}" "$(must "$P" "SELECT typacl FROM pg_type WHERE typname = 't'")"

beside "CREATE ROLE later; GRANT SELECT ON t TO later" "ALTER TABLE t ADD m int CHECK (m > 0), OWNER TO bob"
equal "after a new column" "{bob=arwdDxt/bob,late=r/bob,later=r/bob}" "$(acl_of t)"
beside "REASSIGN OWNED BY bob TO cy" "GRANT SELECT (n) ON t TO cy" "LOCK t; REASSIGN OWNED BY cy TO bob"
beside "GRANT SELECT ON t_id_seq TO bob" "REASSIGN OWNED BY bob TO ann" "LOCK t"
must "$P" "CREATE SCHEMA s AUTHORIZATION bob"
beside "ALTER SCHEMA s OWNER TO cy" "REASSIGN OWNED BY bob TO ann"
equal "a schema that was given away first" cy "$(must "$P" "SELECT nspowner::regrole FROM pg_namespace WHERE nspname = 's'")"

must "$P" "GRANT SELECT ON t TO cy WITH GRANT OPTION"
ask 2 "SET ROLE cy"
beside "GRANT UPDATE ON t TO late" "GRANT SELECT, INSERT ON t TO ann"
equal "warnings of a GRANT that began anew" 1 "$(grep -o WARNING <<<"$GOT" | wc -l)"
ask 2 "RESET ROLE"

say "beside DROP OWNED and DROP ROLE"
must "$P" "CREATE TABLE first (); CREATE TABLE second (n int)"
leaver="CREATE ROLE leaver; GRANT SELECT ON first, second TO leaver"
must "$P" "$leaver"
beside "DROP OWNED BY leaver" "GRANT INSERT ON first TO bob" "DROP ROLE leaver"
must "$P" "$leaver; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO leaver"
beside "DROP OWNED BY leaver" "ALTER DEFAULT PRIVILEGES GRANT INSERT ON TABLES TO bob" "DROP ROLE leaver"
must "$P" "$leaver"
beside "DROP OWNED BY leaver" "ALTER TABLE first OWNER TO bob" "DROP ROLE leaver"
must "$P" "$leaver"
beside "ALTER TABLE second RENAME TO third" "DROP OWNED BY leaver; DROP ROLE leaver" "GRANT UPDATE ON first TO cy"
equal "a GRANT that won a deadlock" "{bob=arwdDxt/bob,cy=w/bob}" "$(acl_of first)"
must "$P" "CREATE ROLE leaver; CREATE TABLE doomed (n int); GRANT SELECT (n) ON doomed TO leaver"
beside "DROP TABLE doomed" "DROP OWNED BY leaver; DROP ROLE leaver"
must "$P" "CREATE ROLE leaver; ALTER TABLE third OWNER TO leaver; CREATE VIEW dependent AS TABLE third"
beside "ALTER VIEW dependent OWNER TO bob" "DROP OWNED BY leaver CASCADE; DROP ROLE leaver" "TABLE third"
must "$P" "CREATE ROLE leaver; GRANT SELECT ON first TO leaver"
beside "CREATE ROLE newcomer" "DROP OWNED BY leaver; DROP ROLE leaver" "GRANT SELECT ON first TO newcomer; REVOKE ALL ON first FROM newcomer"
must "$P" "CREATE ROLE leaver; GRANT SELECT ON first TO leaver"
beside "ALTER ROLE leaver RENAME TO stayer" "GRANT DELETE ON first TO cy"
equal "a GRANT after a rename" "{bob=arwdDxt/bob,cy=wd/bob,stayer=r/bob}" "$(acl_of first)"

say "a DROP beside a GRANT"
must "$P" "CREATE TABLE going (); CREATE FUNCTION going() RETURNS int RETURN 1"
beside "GRANT SELECT ON going TO cy" "DROP TABLE going"
beside "GRANT EXECUTE ON FUNCTION going TO cy" "DROP FUNCTION going"

say "a membership keeps its role from a DROP ROLE that passes the lock of all roles"
must "$P" "CREATE ROLE leaver"
ask 1 "BEGIN; LOCK first"
ask 2 "BEGIN; GRANT leaver TO cy"
send 2 "TABLE first"
wait_for 30 says "$P" "SELECT count(*) FROM pg_locks WHERE NOT granted" 1
ask 1 "DROP ROLE leaver"
[[ $GOT == *deadlock* ]] || fail "DROP ROLE: $GOT"
ask 1 "ROLLBACK"
answer 2
ask 2 "COMMIT"
