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
equal "RESET ALL" "crew crew" "$(play "$replica" -c "SET ROLE crew" -c "RESET ALL" -c "$here" -c "$there")"
equal "RESET SESSION AUTHORIZATION" postgres "$(play "$replica" -c "SET ROLE crew" -c "RESET SESSION AUTHORIZATION" -c "$there")"
equal "a new role in a block" "fresh fresh" "$(play "$replica" -c BEGIN -c "CREATE ROLE fresh" -c "SET ROLE fresh" -c COMMIT -c "$here" -c "$there")"
equal "a computed role" "crew crew" "$(play "$replica" -c "SELECT set_config('role', 'cr' || 'ew', false)" -c "$here")"
equal "an error after the COMMIT" "ERROR: 22012 crew crew" "$(play "$replica" -c "BEGIN; SET ROLE crew; COMMIT; SELECT 1/0" -c "$here" -c "$there")"
equal "an error after a local COMMIT" "ERROR: 22012 crew crew" "$(play "$replica" -c "BEGIN READ ONLY; SET ROLE crew; COMMIT; SELECT 1/0" -c "$here" -c "$there")"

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
    [ "$(play "$port" -c "SELECT pg_is_in_recovery()")" = f ] || replica=$port
done
equal "a role that was revoked meanwhile" "ERROR: 42501 ann" "$(play "$replica" -U ann -d postgres -c "SET ROLE crew" \
    -c "\\! psql -Xq -p $replica -c 'REVOKE crew FROM ann'" -c "$there" -c "RESET ROLE" -c "$there")"
