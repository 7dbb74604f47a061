#!/usr/bin/env bash
# roles_test.sh: the role of a session holds on a replica, on the primary that it relays to, and after a switchover.
source "$(dirname "$0")/lib.sh"

play() { timeout 60 psql -XAtq -v VERBOSITY=sqlstate -p "$@" 2>&1 | xargs; }
here="SELECT current_user"
there="INSERT INTO visits VALUES (current_user) RETURNING who"

up 3
for port in $(all_ports); do
    [ "$(play "$port" -c "SELECT pg_is_in_recovery()")" = f ] || replica=$port
done
equal "set-up" 0 "$(play "$replica" -c "CREATE USER ann; CREATE ROLE crew ROLE ann; ALTER ROLE ann SET temp_file_limit = '1GB';
    CREATE TABLE visits (who name); CREATE TABLE secret (); GRANT ALL ON visits TO PUBLIC" -c "SELECT count(*) FROM visits")"

equal "a login" "ann ann ERROR: 42501 ERROR: 42501" "$(play "$replica" -U ann -d postgres -c "$here" -c "$there" -c "TABLE secret" -c "DELETE FROM secret")"
equal "an option" "crew crew" "$(PGOPTIONS=--role=crew play "$replica" -c "$here" -c "$there")"
equal "a setting that was stored after the login" "ann ann" \
    "$(play "$replica" -U ann -c "\\! psql -Xq -p $replica -c 'ALTER ROLE ann SET role = crew'" -c "$here" -c "$there")"
equal "and the next login" "crew crew" "$(play "$replica" -U ann -c "$here" -c "$there" -c "SET ROLE NONE" -c "ALTER ROLE ann RESET role")"
must "$replica" "CREATE ROLE cook"
equal "an option whose role was renamed" "chef chef" "$(PGOPTIONS=--role=cook play "$replica" \
    -c "\\! PGOPTIONS= psql -Xq -p $replica -c 'ALTER ROLE cook RENAME TO chef; CREATE ROLE cook'" -c "$there" -c "$here")"
equal "a computed role with the name of the former one" "cook" "$(play "$replica" -c "SET ROLE cook" \
    -c "\\! psql -Xq -p $replica -c 'ALTER ROLE cook RENAME TO baker; CREATE ROLE cook'" -c "DO 'BEGIN SET ROLE cook; END'" -c "$here")"
equal "RESET ALL" "crew crew" "$(play "$replica" -c "SET ROLE crew" -c "RESET ALL" -c "$here" -c "$there")"
equal "RESET SESSION AUTHORIZATION" postgres "$(play "$replica" -c "SET ROLE crew" -c "RESET SESSION AUTHORIZATION" -c "$there")"
equal "a new role in a block" "fresh fresh" "$(play "$replica" -c BEGIN -c "CREATE ROLE fresh" -c "SET ROLE fresh" -c COMMIT -c "$here" -c "$there")"
equal "a computed role" "crew crew" "$(play "$replica" -c "SELECT set_config('role', 'cr' || 'ew', false)" -c "$here")"
equal "an error after the COMMIT" "ERROR: 22012 crew crew" "$(play "$replica" -c "BEGIN; SET ROLE crew; COMMIT; SELECT 1/0" -c "$here" -c "$there")"
equal "an error after a local COMMIT" "ERROR: 22012 crew crew" "$(play "$replica" -c "BEGIN READ ONLY; SET ROLE crew; COMMIT; SELECT 1/0" -c "$here" -c "$there")"

must "$replica" "CREATE ROLE chief SUPERUSER ROLE ann; CREATE USER bob;
    CREATE FUNCTION mute() RETURNS void SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN SET session_replication_role = replica; END'"
mode="current_setting('session_replication_role')"
mode_here="SELECT $mode"
mode_there="INSERT INTO visits VALUES ($mode) RETURNING who"
as_chief() { echo "SET ROLE chief; $1; RESET ROLE"; }
mute=$(as_chief "SET session_replication_role = replica")
equal "a setting and its RESET under a former role" "replica origin" \
    "$(play "$replica" -U ann -c "$mute" -c "$mode_there" -c "$(as_chief "RESET session_replication_role")" -c "$mode_there")"
equal "a setting under a local role" "replica" \
    "$(play "$replica" -U ann -c "BEGIN; SET LOCAL ROLE chief; SET session_replication_role = replica; COMMIT" -c "$mode_here")"
equal "a setting of a definer" "replica replica origin" \
    "$(play "$replica" -U bob -c "BEGIN READ ONLY; SELECT mute(); COMMIT" -c "$mode_there" -c "BEGIN; RESET ALL; SELECT mute(); COMMIT" -c "$mode_here" \
        -c "RESET ALL" -c "$mode_there")"
equal "a setting and a role as options" "replica" "$(PGOPTIONS="-c session_replication_role=replica -c role=crew" play "$replica" -c "$mode_there")"
equal "a superuser setting that was stored anew" "1GB" "$(play "$replica" -U ann -c "\\! psql -Xq -p $replica -c 'ALTER ROLE ann SET temp_file_limit = 9'" \
    -c "INSERT INTO visits VALUES (current_setting('temp_file_limit')) RETURNING who" -c "$(as_chief "ALTER ROLE ann RESET ALL")")"
equal "a setting that no primary has allowed" "ERROR: 42501 origin" \
    "$(play "$replica" -U ann -c "$mute" -c "\\! psql -Xq -p $replica -c 'REVOKE chief FROM ann'" -c "$mode_there" -c "RESET ALL" -c "$mode_there")"

equal "a procedure that writes" called "$(play "$replica" -c "CREATE PROCEDURE visit(name) LANGUAGE sql AS 'INSERT INTO visits VALUES (\$1)'" \
    -c "CALL visit('called')" -c "SELECT who FROM visits WHERE who = 'called'")"
must "$replica" "CREATE PROCEDURE halve(INOUT n int, OUT rest int) LANGUAGE sql AS 'SELECT n / 2, n % 2'"
equal "Describe of a CALL" "n|integer rest|integer" "$(play "$replica" -f - <<<'CALL halve(7, NULL) \gdesc')"
for mode in extended prepared; do
    timeout 60 pgbench -n -M $mode -t 2 -D given=7 -p "$replica" -f - >"$WORK/called" 2>&1 <<'SQL' || fail "$(cat "$WORK/called")"
CALL halve(:given, NULL) \gset
\set checked 1 / CASE WHEN :n = 3 AND :rest = 1 THEN 1 ELSE 0 END
SQL
done
must "$replica" "CREATE FUNCTION add_visit(name) RETURNS name LANGUAGE sql AS 'INSERT INTO visits VALUES (\$1) RETURNING who';
    CREATE FUNCTION is_here() RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN pg_is_in_recovery(); END'; CREATE VIEW hidden AS SELECT add_visit('hidden')"
equal "functions that read, and that write" "t f f hidden 3" "$(play "$replica" -c "SET rustydb.read_consistency = strong" -c "SELECT FROM visits LIMIT 0" -c "SELECT is_here()" \
    -c "CREATE OR REPLACE FUNCTION is_here() RETURNS bool LANGUAGE plpgsql STABLE AS 'BEGIN PERFORM add_visit(''once''); RETURN pg_is_in_recovery(); END'" \
    -c "SELECT FROM visits LIMIT 0" -c "SELECT is_here()" -c "PREPARE p AS SELECT is_here()" -c "EXECUTE p" -c "TABLE hidden" -c "SELECT count(*) FROM visits WHERE who IN ('once', 'hidden')")"
equal "a setting that a function makes" "inside" "$(play "$replica" -c "DO 'BEGIN SET application_name = inside; END'" -c "SHOW application_name")"
seq 5000 >"$DIR/document"
document=$(play "$replica" -U ann -d postgres -c "\\lo_import $DIR/document" -c '\echo :LASTOID')
equal "a large object, written by its owner" "ERROR: 42501" \
    "$(play "$replica" -U ann -d postgres -c "SELECT lo_put($document, 0, '1')" -c "SET ROLE crew" -c "SELECT lo_get($document)")"
equal "and read on the replica" t "$(play "$replica" -c "BEGIN READ ONLY" -c "\\lo_export $document $DIR/copy" -c "SELECT pg_is_in_recovery()")"
cmp "$DIR/document" "$DIR/copy" || fail "the large object has changed"

for port in $(all_ports); do
    from=$(primary_name)
    to=$(node_names | grep -vx "$from" | head -n 1)
    equal "a switchover, seen through $port" "crew crew crew ann" "$(play "$port" -c "SET SESSION AUTHORIZATION ann" -c "SET ROLE crew" -c "$there" \
        -c "\\! $BIN/rusty-db-cluster --switchover --from $from --to $to --dir $DIR >/dev/null" -c "$here" -c "$there" -c "RESET ROLE" -c "$there")"
done
for port in $(all_ports); do
    must "$port" "GRANT chief TO ann"
    equal "a setting outlasts its role and a switchover, seen through $port" "replica replica replica" "$(play "$port" -U ann -c "$mute" -c "$mode_there" \
        -c "\\! psql -Xq -p $port -c 'REVOKE chief FROM ann'; $BIN/rusty-db-cluster switchover --dir $DIR >/dev/null" -c "$mode_here" -c "$mode_there")"
done
for port in $(all_ports); do
    must "$port" "CREATE ROLE first$port; CREATE ROLE second$port; CREATE USER guest$port IN ROLE first$port, second$port"
    equal "a session outlasts its rights to log in and to its roles, seen through $port" "second$port second$port second$port first$port" \
        "$(PGOPTIONS=--role=first$port play "$port" -U "guest$port" -c "SET ROLE second$port" -c "$there" \
            -c "\\! PGOPTIONS= psql -Xq -p $port -c 'ALTER ROLE guest$port NOLOGIN; REVOKE first$port, second$port FROM guest$port'" \
            -c "SET work_mem = 999" -c "$there" -c "\\! PGOPTIONS= $BIN/rusty-db-cluster switchover --dir $DIR >/dev/null" \
            -c "$there" -c "RESET ROLE" -c "$there")"
done

for name in $(node_names); do
    [ "$name" = "$(primary_name)" ] || lagging=$name
done
replica=$(port_of "$lagging")
primary=$(port_of "$(primary_name)")
lock_out="\\! PGOPTIONS= psql -Xq -p $replica -c 'ALTER ROLE bob NOLOGIN'"
equal "a login that has caught up" bob "$(play "$replica" -U bob -c "$lock_out" -c "$there")"
must "$replica" "ALTER ROLE bob LOGIN"
must "$replica" "CREATE USER boss SUPERUSER"
equal "its superuser option" replica "$(PGOPTIONS="-c session_replication_role=replica" play "$replica" -U boss \
    -c "\\! PGOPTIONS= psql -Xq -p $replica -c 'ALTER ROLE boss NOSUPERUSER'" -c "$mode_there")"
equal "a login that has not" "ERROR: 28000" "$(PGOPTIONS="-c rustydb.read_consistency=local" play "$replica" -U bob -c "$lock_out" -c "$there")"
must "$replica" "ALTER ROLE bob LOGIN; CREATE TABLE go (); CREATE FUNCTION mute_late() RETURNS void SECURITY DEFINER LANGUAGE plpgsql
    AS 'BEGIN WHILE NOT EXISTS (TABLE go) LOOP PERFORM pg_sleep(0.05); END LOOP; SET session_replication_role = replica; END'"
mute_here=(-c "BEGIN READ ONLY" -c "SELECT mute()" -c COMMIT)
equal "a definer's setting on a replica that is fresh" replica "$(play "$replica" -U bob "${mute_here[@]}" -c "$mode_there")"
play "$replica" -U bob -c "BEGIN READ ONLY" -c "SELECT mute_late()" >"$WORK/late" &
wait_for 30 sessions_are "$replica" 1 "query = 'SELECT mute_late()' AND wait_event = 'PgSleep'"
must "$primary" "REVOKE ALL ON FUNCTION mute_late FROM PUBLIC; INSERT INTO go DEFAULT VALUES"
wait $!
equal "a definer's setting after a REVOKE that arrives late" "ERROR: 42501" "$(cat "$WORK/late")"
expect_one_hash # the apply thread is idle, and holds no lock
hang_thread "$lagging" apply futex,restart_syscall
wait_for 30 test -s "$HUNG"
must "$primary" "REVOKE ALL ON FUNCTION mute FROM PUBLIC"
equal "and after one that does not arrive" "replica ERROR: 42501" \
    "$(PGOPTIONS="-c rustydb.read_consistency=local" play "$replica" -U bob "${mute_here[@]}" -c "$mode_here" -c "$mode_there")"
let_go
equal "a role that was revoked meanwhile" "ERROR: 42501 ERROR: 42501 ann" "$(play "$replica" -U ann -d postgres -c "SET ROLE crew" \
    -c "\\! psql -Xq -p $replica -c 'REVOKE crew FROM ann'" -c "$there" -c "$there" -c "RESET ROLE" -c "$there")"
