#!/usr/bin/env bash
# audit_test.sh: what the audit log records and withholds; its chain runs through a rotation, a cut line and a
# kill, and shows tampering. Files of a node are its owner's alone.
source "$(dirname "$0")/lib.sh"
umask 022
up 2
restart_with n1 logging 'audit_enabled = true'
primary_is n1 || cluster --switchover --from n2 --to n1 >/dev/null || fail "switchover"
log=$DIR/n1/logs/audit.log
earlier=$(wc -l <"$log") # a switchover ends with a trial write
verdict() { cluster verify-audit "$@" >"$WORK/verdict"; echo $?; }
has() { wait_for 20 grep -q "$1" "$log"; }

must "$(port_of n2)" "SELECT 'é'; CREATE TABLE \"it's\" (a text DEFAULT E'hush'
 '\\' hush', /* hush */ b text DEFAULT \$x\$hush\$x\$)" >/dev/null
psql -Xq -p "$(port_of n2)" >/dev/null 2>&1 <<'SQL'
INSERT INTO "it's" VALUES ('hush');
DROP TABLE nothing;
BEGIN; SAVEPOINT s; DROP TABLE "it's"; ROLLBACK TO s; ROLLBACK;
SQL
equal "statements" "CREATE TABLE|ok|CREATE TABLE \"it's\" (a text DEFAULT '...', b text DEFAULT '...')
transaction|committed|
DROP TABLE|42P01|DROP TABLE nothing
DROP TABLE|ok|DROP TABLE \"it's\"
transaction|ok|ROLLBACK TO s
transaction|rolled back|" "$(python3 -c '
import json, sys
for e in map(json.loads, sys.stdin):
    if e.get("username") == "postgres" and e["action"] not in ("login", "rest", "switchover"):
        print(e["action"], e["status"], e.get("detail", ""), sep="|")' < <(tail -n +$((earlier + 1)) "$log"))"

must "$P" "CREATE ROLE ada; SELECT set_config('role', 'ada', false); CREATE TEMP TABLE hers (); SET SESSION AUTHORIZATION 'ada'" >/dev/null
for action in set_config 'CREATE TABLE' SET; do
    has "\"$action\",\"status\":\"ok\",\"username\":\"postgres\",\"role\":\"ada\""
done

must "$P" "CREATE ROLE bea; CREATE FUNCTION hers() RETURNS int SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN
    CREATE TEMP TABLE kept (); BEGIN CREATE TEMP TABLE undone (); RETURN 1 / 0; EXCEPTION WHEN others THEN RETURN 0; END; END';
    ALTER FUNCTION hers OWNER TO bea; SELECT hers()" >/dev/null
has '"role":"bea".*"CREATE TEMP TABLE undone'
has '"transaction".*"1 undone by an exception"'

printf 'DROP TABLE %s behind_padding' "$(seq -f 'a_name_that_takes_up_room_%g,' 5000)" | psql -Xq -p "$P" 2>/dev/null
has behind_padding

must "$P" "ALTER SYSTEM SET work_mem = '5MB'"
has '"ALTER SYSTEM","status":"ok".* -- 5MB"'
must "$P" "SELECT pg_reload_conf()" >/dev/null
has '"pg_reload_conf","status":"ok","username":"postgres"'
cluster scrub n1 -p "$P" >/dev/null || fail "scrub"
has '"rest","status":"ok","username":"postgres","address":"127.0.0.1","detail":"POST /api/v1/cluster/scrub"'

mv "$log" "$log.1"
sed -i '/^\[server\]/a authentication_timeout_ms = 50000' "$DIR/n1/conf/rustydb.toml"
kill -HUP "$(node_pid n1)"
has '"reload".*server.authentication_timeout_ms=50000'
cluster --switchover --from n1 --to n2 >/dev/null || fail "switchover"
has '"switchover","status":"ok","username":"postgres"'
kill_node n1
truncate -s -10 "$log" # as a power loss may leave it
up_again
equal "files for others" "" "$(find "$DIR"/n?/{data,logs} -perm /077)"
cluster local down --dir "$DIR" >/dev/null
has '"stop"'
equal "the whole chain" 0 "$(verdict "$log.1" "$log")"
last=$(sed -n 's/.*ends with //p' "$WORK/verdict")
equal "the last hash" "$last  -" "$(tail -n 1 "$log" | tr -d '\n' | sha256sum)"
equal "with that hash" 0 "$(verdict --contains "$last" "$log.1" "$log")"
for edit in 1d 2d 2p s/nothing/Nothing/ '$d'; do
    equal "after sed $edit" 1 "$(verdict --contains "$last" <(sed "$edit" "$log.1" "$log"))"
done

finding() { verdict "$@" >/dev/null; sed -n 's/^[^ ]*:[0-9]*: //p' "$WORK/verdict" | cut -d';' -f1; }
before=$(tail -n 1 "$log.1" | tr -d '\n' | sha256sum | cut -c1-64)
equal "without the older file" "an earlier file is missing" "$(finding "$log")"
equal "with its last hash" 0 "$(verdict --after "$before" "$log")"
equal "without the first line" "the beginning of the file is cut off" "$(finding <(sed 1d "$log"))"
equal "the same with that hash" 1 "$(verdict --after "$before" <(sed 1d "$log"))"

mv "$log" "$log.0"
warnings() { grep -c "other users have access" "$DIR/n1/logs/rustydb.log"; }
equal "warnings of closed files" 0 "$(warnings)"
chmod -R go+rX "$DIR"/n1/{data,logs}
up_again
equal "warnings of open files" 2 "$(warnings)"
equal "a rotation while the node is stopped" 0 "$(verdict --after "$last" "$log")"
must "$P" "SELECT 1" >/dev/null
pause_pids "$(node_pid n1)"
truncate -s "-$(tail -n 1 "$log" | wc -c)" "$log"
kill -HUP "$(node_pid n1)" && kill -CONT "$(node_pid n1)"
has '"reload"'
equal "a reload after the end was cut off" "does not follow the line before" "$(finding --after "$last" "$log")"
