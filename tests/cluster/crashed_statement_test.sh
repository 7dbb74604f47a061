#!/usr/bin/env bash
# crashed_statement_test.sh: a statement that crashes nodes is logged, and refused after their restart, so the cluster serves again
# by itself while a client keeps sending it. A preloaded library is the fault point: its cbrt() crashes for three values.
source "$(dirname "$0")/upgrade_lib.sh"
[ -z "$SANITIZER" ] || { echo "SKIPPED: a sanitizer reports crashes itself"; exit 77; }
ulimit -c 0

cc -shared -fPIC -o "$WORK/fault.so" -x c - <<'C' || fail "building the fault point"
#include <stdlib.h>
static int deeper(volatile char *above) { volatile char here[1000] = {above[0]}; return deeper(here) + here[1]; }
double cbrt(double x) {
    if (x == 1) *(volatile int *)8 = 0;
    if (x == 2) abort();
    return x == 3 ? deeper("") : x;
}
C
FAULTY=(env LD_PRELOAD="$WORK/fault.so")

# The service manager: it starts a node again two seconds after a failure, as the shipped unit says.
supervise() {
    trap - EXIT
    until "${FAULTY[@]}" "$BIN/rusty-db-server" --home "$DIR/$1" >>"$DIR/$1/logs/server.out" 2>&1 </dev/null; do
        echo "$1" >>"$WORK/ends"
        sleep "$(sed -n 's/^RestartSec=//p' "$ROOT/deploy/systemd/rustydb@.service")"
    done
}
crash_count() { cat "$DIR"/*/logs/rustydb.log | grep -c 'crash: RustyDB .* ends by'; }
# A node that has logged its crash still answers until its process has ended.
has_crashed() { [ "$(crash_count)" -ge "$1" ] && [ "$(wc -l <"$WORK/ends")" -ge "$1" ]; }
logged() { grep -qE -- "$1" "$DIR"/*/logs/rustydb.log || fail "no log has: $1"; }
refused_everywhere() {
    local port
    for port in $(all_ports); do
        [ "$(sql "$port" 'SELECT count(*) FROM v_refused_statements')" = "$1" ] || return 1
    done
}
# crash PORT TEXT: one node ends, and comes back.
crash() {
    local before
    before=$(crash_count)
    sql "$1" "$2" >/dev/null 2>&1
    wait_for 30 has_crashed $((before + 1))
    wait_for 60 all_healthy
}

up 3
must "$P" "CREATE ROLE app LOGIN; CREATE TABLE t (x float8, note text); GRANT ALL ON t TO app;
           CREATE FUNCTION root(x float8) RETURNS float8 LANGUAGE plpgsql AS 'BEGIN RETURN cbrt(x); END'"
cluster local down >/dev/null || fail "local down"
for name in $(node_names); do
    supervise "$name" 2>/dev/null &
    HELPERS+=($!)
done
wait_for 60 all_healthy

say "a client that keeps sending the statement, to all hosts"
ports=$(all_ports | paste -sd,)
is_refused() { [[ $("$@" 2>&1) == *'statement is refused because it has crashed'* ]]; }
insist() {
    is_refused psql -XAt "host=127.0.0.1,127.0.0.1,127.0.0.1 port=$ports user=app" -c "INSERT INTO t VALUES (root(1), 'secret $RANDOM')"
}
wait_for 90 insist
wait_for 60 refused_everywhere 1
wait_for 60 all_healthy
[ "$(crash_count)" -le 3 ] || fail "a node has crashed twice"
logged 'ends by SIGSEGV in thread'
logged 'role "app" was running .*: INSERT INTO t VALUES \(root\([$]1\), [$]2\)'
logged 'backtrace: .* fault.so 0x[0-9a-f]+ rusty-db-server 0x'
! grep -q secret "$DIR"/*/logs/rustydb.log || fail "a literal is in the log"
for port in $(all_ports); do
    equal "other literals" 55000 "$(PGUSER=app sqlstate_of "$port" "insert into t values (root(8), /* why */ 'x');")"
    equal "another statement" ok "$(PGUSER=app sqlstate_of "$port" "INSERT INTO t VALUES (root(8))")"
    equal "another role" ok "$(sqlstate_of "$port" "INSERT INTO t VALUES (root(8), 'x')")"
done
echo "INSERT INTO t VALUES (root(:x), :x);" >"$WORK/prepared.sql"
is_refused pgbench -n -U app -p "$P" -M prepared -D x=8 -t 1 -f "$WORK/prepared.sql" || fail "the extended protocol is not refused"
equal "health" degraded "$(must "$P" "SELECT status FROM v_database_health WHERE component = 'database'")"

say "an operator lifts the refusal"
id=$(must "$P" 'SELECT statement_id FROM v_refused_statements')
equal "no privilege" 42501 "$(PGUSER=app sqlstate_of "$P" "SELECT rustydb_allow_statement($id)")"
equal "lifted" "t|f" "$(must "$P" "SELECT rustydb_allow_statement($id), rustydb_allow_statement(0)")"
for port in $(all_ports); do
    equal "after the lift" ok "$(PGUSER=app sqlstate_of "$port" "INSERT INTO t VALUES (root(8), 'x')")"
done

say "one crash is enough for all nodes"
crash "$P" "SELECT 1; SELECT cbrt(2) AS aborts"
logged 'ends by SIGABRT'
crash "$P" "SELECT cbrt(3) AS overflows"
wait_for 30 refused_everywhere 2
equal "the other statement of the text" ok "$(sqlstate_of "$P" "SELECT 1")"

say "a cursor's query is refused under any name of the cursor"
must "$P" "CREATE TABLE ones AS SELECT 1::float8 x"
crash "$P" "BEGIN; DECLARE a CURSOR FOR SELECT cbrt(x) FROM ones; FETCH ALL FROM a"
crash "$P" 'DECLARE "held 1" CURSOR WITH HOLD FOR SELECT cbrt(x) FROM ones'
wait_for 30 refused_everywhere 4
equal "another name" 55000 "$(sqlstate_of "$P" "BEGIN; DECLARE b CURSOR FOR SELECT cbrt(x) FROM ones; FETCH ALL FROM b")"
equal "a held cursor" 55000 "$(sqlstate_of "$P" 'DECLARE "held 2" CURSOR WITH HOLD FOR SELECT cbrt(x) FROM ones')"
equal "another query" ok "$(sqlstate_of "$P" "BEGIN; DECLARE a CURSOR FOR SELECT x FROM ones; FETCH ALL FROM a")"

say "kills, transaction control and apply are never refused"
open_session 1 "$P"
send 1 "SELECT pg_sleep(60)"
wait_for 30 sessions_are "$P" 1 "query LIKE 'SELECT pg_sleep%'"
before=$(crash_count)
kill -SEGV "$(node_pid n1)"
wait_for 30 has_crashed $((before + 1))
logged 'SIGSEGV, which another process has sent'
wait_for 60 all_healthy
open_session 2 "$(port_of "$(primary_name)")"
ask 2 "INSERT INTO t VALUES (1); BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT cbrt(x) FROM t"
send 2 "COMMIT"
wait_for 30 has_crashed $((before + 2))
logged 'role "postgres" was running this statement.*: DECLARE c CURSOR WITH HOLD'
wait_for 60 all_healthy
must "$P" "TRUNCATE t; CREATE INDEX ON t (cbrt(x))"
for name in n1 n2; do # These two get another binary, without the fault point.
    cluster local stop "$name" >/dev/null || fail "stopping $name"
    start_as "$name" 0.6.2
    wait_for 60 all_healthy
done
primary_is n1 || cluster switchover --from "$(primary_name)" --to n1 >/dev/null || fail "switchover"
before=$(crash_count)
must "$P" "INSERT INTO t VALUES (1)"
wait_for 60 has_crashed $((before + 1))
[ ! -e "$DIR/n3/data/last-crash" ] || fail "a crash of apply has blamed a statement"
equal "refused by another binary" 0 "$(must "$P" 'SELECT count(*) FROM v_refused_statements')"
equal "on another binary" ok "$(sqlstate_of "$P" "SELECT cbrt(8) AS aborts")"
equal "refusals in all" 6 "$(cat "$DIR"/*/logs/rustydb.log | sed -n 's/.*is refused until rustydb_allow_statement//p' | sort -u | wc -l)"
