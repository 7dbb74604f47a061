#!/usr/bin/env bash
# lost_answers_test.sh: statements outside a block whose primary is lost. The client of a node that lives gets the answer
# of one that has committed. One that has not runs again, unless it has crashed the primary. A preloaded library is the
# fault point: it drops what a primary says to a router while a file names that word, and its cbrt(1) crashes.
# It also makes a router pause in the middle of a text, before the word "in-pieces". And it breaks a link in place of sending a
# word, once for each file "cut-WORD". The word "late-rows" is sent two seconds late.
source "$(dirname "$0")/lib.sh"
[ -z "$SANITIZER" ] || { echo "SKIPPED: a sanitizer reports crashes itself"; exit 77; }
ulimit -c 0

cc -shared -fPIC -o "$WORK/fault.so" -DWORK="\"$WORK\"" -x c - <<'C' || fail "building the fault point"
#define _GNU_SOURCE
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#define DROPS(word) (memmem(data, size, word, strlen(word)) && access(WORK "/" word, F_OK) == 0)
#define CUTS(word) (memmem(data, size, word, strlen(word)) && unlink(WORK "/cut-" word) == 0)
ssize_t send(int fd, const void *data, size_t size, int flags) {
    if (CUTS("rustydb.gtid") || CUTS("unsent") || CUTS("NOTICE")) return shutdown(fd, SHUT_RDWR), size;
    if (memmem(data, size, "open-locks", 10) && unlink(WORK "/stop-at-open-locks") == 0) {
        size = sendto(fd, data, size, flags, 0, 0);
        return raise(SIGSTOP), size;
    }
    if (memmem(data, size, "late-rows", 9) && unlink(WORK "/late-rows") == 0) sleep(2);
    const char *rest = memmem(data, size, "in-pieces", 9);
    if (rest == data) usleep(100000);
    else if (rest) size = rest - (const char *)data;
    return DROPS("rustydb.gtid") || DROPS("rustydb.position") ? size : sendto(fd, data, size, flags, 0, 0);
}
double cbrt(double x) { return x == 1 ? *(volatile int *)8 : x; }
C
LD_PRELOAD=$WORK/fault.so up 3
must "$P" "CREATE TABLE t (id serial, note text); CREATE TABLE ledger (client int, n int);
    CREATE FUNCTION definer(note text) RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = public
        AS \$\$BEGIN PERFORM set_config('app.tenant', '1', true); RETURN note; END\$\$"

choose_nodes() {
    wait_for 60 all_healthy
    primary=$(primary_name)
    replica=$(port_of "$(node_names | grep -vx "$primary" | head -n 1)")
    clients=()
}
restart_primary() { LD_PRELOAD=$WORK/fault.so cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"; }
# talk NAME PORT STEP...: a client with a session on the primary. It takes the steps after go(), and then asks for lastval().
talk() {
    local name=$1 port=$2
    shift 2
    PYTHONPATH=$ROOT/tests/cluster python3 -B -c \
        'import sys, conversations_client as c; print(c.converse(int(sys.argv[1]), sys.argv[2:]).partition("Z[I] ")[2])' "$port" \
        "Q DELETE FROM t WHERE false" "W Z" "! touch $WORK/$name.ready; until [ -e $WORK/go.$round ]; do sleep 0.05; done" \
        "$@" "W Z" "Q SELECT count(*) FROM t WHERE note = '$name' AND id = lastval()" >"$WORK/$name" &
    clients+=($!)
    HELPERS+=($!)
    wait_for 30 test -e "$WORK/$name.ready"
}
go() { touch "$WORK/go.$round"; }
heard() {
    equal "what '$1' heard" "$2" "$(cat "$WORK/$1")"
    equal "the rows of '$1'" "${3:-1}" "$(must "$replica" "SELECT count(*) FROM t WHERE note = '$1'")"
}
has_rows() { [ "$(sql "$replica" "SELECT count(*) FROM t WHERE note LIKE '$round-%'")" = "$1" ]; }
insert() { echo "INSERT INTO t (note) VALUES ('$round-$1')"; }
has_object() { [ "$(sql "$replica" "SELECT count(*) FROM pg_largeobject_metadata WHERE oid = $1")" = 1 ]; }
began_with() { [[ $(cat "$WORK/$1") == "$2 "* ]] || fail "'$1' heard: $(cat "$WORK/$1")"; }
object=900
GOES_ON="Z[I] T D[1] C[SELECT 1] Z[I]"

say "only the link breaks, and the primary goes on"
choose_nodes
# over_cut_link WORD NAME ANSWERS STEP...
over_cut_link() {
    round=cut$2
    clients=()
    talk "$2" "$replica" "${@:4}"
    [ -z "$1" ] || touch "$WORK/cut-$1"
    go
    wait "${clients[@]}"
    heard "$2" "$3 $GOES_ON"
}
add() { echo "INSERT INTO t (note) VALUES ('$1')"; }
over_cut_link rustydb.gtid committed-alone "C[INSERT 0 1]" "Q $(add committed-alone)"
over_cut_link "" stale "C[INSERT 0 1] Z[I] E[08007] Z[I] E[55000] Z[I] C[INSERT 0 1]" "Q $(add earlier)" "W Z" \
    "! touch $WORK/cut-rustydb.gtid" "Q $(add lost) RETURNING id" "W Z" "Q DO 'BEGIN PERFORM lastval(); END'" "W Z" "Q $(add stale)"
over_cut_link "" reported "C[BEGIN] C[SET] Z[T] C[INSERT 0 1] C[COMMIT]" "Q BEGIN; SET LOCAL standard_conforming_strings = off" "W Z" \
    "! touch $WORK/cut-rustydb.gtid" "Q $(add reported); COMMIT"
over_cut_link unsent unsent-alone "C[INSERT 0 1]" "Q /* unsent */ $(add unsent-alone)"
over_cut_link unsent block "C[BEGIN] C[INSERT 0 1] Z[T] C[COMMIT]" "Q BEGIN; $(add block)" "W Z" "Q COMMIT /* unsent */"
over_cut_link unsent moved "1 2 D[1] C[SELECT 1] 1 2 C[INSERT 0 1]" "P SELECT 1" R H "W C" "P /* unsent */ $(add moved)" R S
over_cut_link unsent call "1 2 C[DO]" "P DO /* unsent */ \$\$BEGIN $(add call); COMMIT; END\$\$" R H "W C" S
over_cut_link "" flushed "C[BEGIN] C[INSERT 0 1] Z[T] 1 2 C[COMMIT]" "Q BEGIN; $(add flushed)" "W Z" \
    "! touch $WORK/cut-rustydb.gtid" "P COMMIT" R H "W C" S
over_cut_link "" reparsed "C[PREPARE] Z[I] C[BEGIN] C[INSERT 0 1] C[DEALLOCATE] Z[T] 1 Z[T] C[COMMIT]" "Q PREPARE e AS SELECT" "W Z" \
    "Q BEGIN; $(add reparsed); DEALLOCATE e" "W Z" "P:e SELECT 1" S "W Z" "! touch $WORK/cut-rustydb.gtid" "Q COMMIT"
# The rest behind a ROLLBACK runs again, but only once. The second word in its text cuts the next link, too.
over_cut_link unsent rest "C[BEGIN] C[DELETE 0] Z[T] C[ROLLBACK] C[INSERT 0 1]" "Q BEGIN; DELETE FROM t WHERE false" "W Z" \
    "Q ROLLBACK; /* unsent */ $(add rest)"
touch "$WORK/cut-NOTICE"
over_cut_link unsent rest-twice "C[BEGIN] C[DELETE 0] Z[T] C[ROLLBACK] E[40001] Z[I] C[INSERT 0 1]" \
    "Q BEGIN; DELETE FROM t WHERE false" "W Z" "Q ROLLBACK; /* unsent NOTICE */ $(add rest-twice)" "W Z" "Q $(add rest-twice)"
touch "$WORK/cut-NOTICE"
over_cut_link unsent twice "E[40001] Z[I] C[INSERT 0 1]" "Q /* unsent NOTICE */ $(add twice)" "W Z" "Q $(add twice)"
touch "$WORK/cut-unsent"
equal "ALTER SYSTEM" ok "$(sqlstate_of "$replica" "ALTER SYSTEM /* unsent */ SET maintenance.auto_vacuum = off")"
touch "$WORK/cut-NOTICE"
equal "ALTER SYSTEM that has committed" ok "$(sqlstate_of "$replica" "ALTER SYSTEM RESET maintenance.auto_vacuum")"
equal "links that were left to cut" "" "$(find "$WORK" -name 'cut-*')"
equal "the primary" "$primary" "$(primary_name)"
# Each of the 14 transactions that have lost a link is counted once.
equal "the fates" "carried|11 lost_again|2 unrepeatable|1" "$(fates "$replica")"

for round in position gtid; do
    say "committed, and nothing has come from the $round on"
    choose_nodes
    talk "$round-query" "$replica" "Q $(insert query)"
    talk "$round-split" "$replica" "Q $(insert split) /* in-pieces */"
    talk "$round-block" "$replica" "Q BEGIN; $(insert block); COMMIT"
    talk "$round-bound" "$replica" "P:s $(insert bound)" R:s S
    talk "$round-rows" "$replica" "Q $(insert rows) RETURNING 7"
    talk "$round-sets" "$replica" "Q $(insert sets); SET work_mem = '7MB'"
    talk "$round-local" "$replica" "Q BEGIN; SET LOCAL ROLE postgres; SET LOCAL work_mem = '7MB'; $(insert local); COMMIT" "W Z" \
        "Q SELECT (current_setting('work_mem') = '7MB') || ',' || current_setting('role')"
    talk "$round-clause" "$replica" "Q INSERT INTO t (note) VALUES (definer('$round-clause'))" "W Z" \
        "Q SELECT length(current_setting('app.tenant'))"
    talk "$round-function" "$replica" "F $((++object))"
    touch "$WORK/rustydb.position" "$WORK/rustydb.$round"
    go
    wait_for 30 has_rows 8
    wait_for 30 has_object $object
    pause_pids "$(node_pid "$primary")"
    rm -f "$WORK"/rustydb.*
    kill_node "$primary"
    wait "${clients[@]}"
    heard "$round-query" "C[INSERT 0 1] $GOES_ON"
    heard "$round-split" "C[INSERT 0 1] $GOES_ON"
    heard "$round-block" "C[BEGIN] C[INSERT 0 1] C[COMMIT] $GOES_ON"
    heard "$round-bound" "1 2 C[INSERT 0 1] $GOES_ON"
    heard "$round-local" "C[BEGIN] C[SET] C[SET] C[INSERT 0 1] C[COMMIT] Z[I] T D[false,none] C[SELECT 1] $GOES_ON"
    heard "$round-clause" "C[INSERT 0 1] Z[I] T D[0] C[SELECT 1] $GOES_ON"
    grep -q '^E\[08007\]' "$WORK/$round-sets" || fail "a session whose setting is lost heard: $(cat "$WORK/$round-sets")"
    if [ $round = position ]; then
        heard "$round-rows" "T D[7] C[INSERT 0 1] $GOES_ON"
        began_with "$round-function" "V Z[I]"
    else
        began_with "$round-function" "E[08007]"
        grep -q '^E\[08007\]' "$WORK/$round-rows" || fail "a client whose rows are lost heard: $(cat "$WORK/$round-rows")"
    fi
    has_rows 8 || fail "a statement has run twice"
    restart_primary
done

say "a statement that has slept sends its rows before it commits"
round=slept
choose_nodes
talk slept-rows "$replica" "Q $(insert rows) RETURNING 'late' || pg_sleep(0.1)::text || '-rows'"
touch "$WORK/late-rows"
go
wait_for 30 has_rows 1
kill_node "$primary"
wait "${clients[@]}"
heard slept-rows "T D[late-rows] C[INSERT 0 1] $GOES_ON"
restart_primary

say "a commit has taken a lock of its session, and the router has not heard of it"
round=lock
choose_nodes
must "$replica" "CREATE TABLE locks (k int);
    CREATE FUNCTION takes() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_lock(new.k); RETURN NULL; END';
    CREATE CONSTRAINT TRIGGER takes AFTER INSERT ON locks INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION takes()"
for n in 1 2 3; do open_session $n "$replica"; done
expect 1 "BEGIN; INSERT INTO locks VALUES (1); $(insert block)" BEGIN
expect 2 "DELETE FROM locks WHERE false" DELETE
expect 3 "INSERT INTO locks VALUES (3)" INSERT
touch "$WORK/rustydb.position" "$WORK/rustydb.gtid"
send 3 "SELECT 'read' AS v"
send 1 COMMIT
send 2 "WITH taken AS (INSERT INTO locks VALUES (2)) $(insert alone)"
wait_for 30 has_rows 2
pause_pids "$(node_pid "$primary")"
rm -f "$WORK"/rustydb.*
kill_node "$primary"
for n in 1 2; do
    send $n "SELECT 'went on'"
    last_words $n
    [[ $GOT == *"FATAL:  57P01"* && $GOT != *"went on"* ]] || fail "session $n without its lock: $GOT"
done
answer 3
[[ $GOT == "v; read"* ]] || fail "the lost read of a session with a lock: $GOT"
expect 3 "SELECT pg_advisory_unlock(3) AS held" "held; t"
close_session 3
restart_primary

say "what a block has done to its session outlasts a lost COMMIT, or the session ends"
round=session
choose_nodes
must "$replica" "CREATE ROLE lesser"
for n in 1 2 3 4 5 8 9; do open_session $n "$replica"; done
for n in 6 7; do open_session $n "$(port_of "$primary")"; done
expect 1 "BEGIN; SET work_mem = '7MB'; PREPARE p AS SELECT 8 AS n; $(insert set)" BEGIN
expect 2 "BEGIN; $(insert role); SET ROLE lesser; SAVEPOINT a; ROLLBACK TO a" BEGIN
expect 3 "BEGIN; SET ROLE lesser; SELECT set_config('work_mem', '7MB', false)" BEGIN
expect 4 "BEGIN; $(insert chain)" BEGIN
expect 6 "BEGIN; SELECT pg_advisory_xact_lock(6)" BEGIN
expect 7 "SET rustydb.read_consistency = local" SET
expect 8 "BEGIN; $(insert reopens)" BEGIN
expect 9 "BEGIN; SET ROLE lesser; ROLLBACK AND CHAIN; $(insert undone)" BEGIN
touch "$WORK/rustydb.position"
for n in 1 2 9; do send $n COMMIT; done
send 8 'COMMIT\; BEGIN'
wait_for 30 has_rows 4
pause_pids "$(node_pid "$primary")"
rm -f "$WORK"/rustydb.*
send 3 COMMIT
send 4 "COMMIT AND CHAIN"
for n in 1 3 4 9; do
    answer $n
    equal "the COMMIT of session $n" COMMIT "$GOT"
done
expect 5 "SELECT pg_try_advisory_lock(6) AS got" "got; t"
send 6 COMMIT
send 7 "SELECT pg_try_advisory_xact_lock(6) AS got"
kill -CONT "$(node_pid "$primary")"
answer 6
[[ $GOT == *"ERROR:  40001"* ]] || fail "a block without its lock: $GOT"
answer 7
[[ $GOT == "got; f"* ]] || fail "a lock outside a block that only a deposed primary has granted: $GOT"
answer 8
equal "a lost COMMIT with a BEGIN behind it" "COMMIT; BEGIN" "$GOT"
expect 1 "SHOW work_mem; EXECUTE p" "work_mem; 7MB; (1 row); n; 8"
expect 3 "SELECT current_user || current_setting('work_mem') AS v" "v; lesser7MB"
send 2 "SELECT 'went on'"
last_words 2
[[ $GOT == *"FATAL:  57P01"* && $GOT != *"went on"* ]] || fail "a session without its role: $GOT"
expect 9 "SELECT current_user = session_user AS v" "v; t"
for n in 1 3 4 5 6 7 8 9; do close_session $n; done
has_rows 5 || fail "the rows of these blocks"

say "a lost COMMIT ends its session only if it has left a temporary table"
round=staging
choose_nodes
for n in 1 2 3 4; do open_session $n "$replica"; done
expect 1 "BEGIN; CREATE TEMP TABLE x (i serial) ON COMMIT DROP; $(insert dropped)" BEGIN
expect 2 "BEGIN; CREATE TEMP TABLE x (i serial); $(insert kept)" BEGIN
expect 3 "BEGIN; CREATE TEMP TABLE x AS SELECT 3 AS n" BEGIN
expect 4 "BEGIN; CREATE TEMP TABLE x (i int) ON COMMIT DROP; $(insert undelivered)" BEGIN
touch "$WORK/rustydb.position"
for n in 3 1 2; do send $n COMMIT; done
wait_for 30 has_rows 2
pause_pids "$(node_pid "$primary")"
rm -f "$WORK"/rustydb.*
send 4 COMMIT
for n in 1 3 4; do
    answer $n
    equal "the COMMIT of session $n" COMMIT "$GOT"
done
kill -CONT "$(node_pid "$primary")"
expect 1 "SELECT FROM x" "ERROR:  42P01"
expect 3 "TABLE x" "n; 3"
send 2 "SELECT 'went on'"
last_words 2
[[ $GOT == *"FATAL:  57P01"* && $GOT != *"went on"* ]] || fail "a session without its table: $GOT"
for n in 1 3 4; do close_session $n; done
has_rows 3 || fail "the rows of these blocks"

say "a lost COMMIT that opens the next block is answered, and that block outlives another primary"
choose_nodes
PYTHONPATH=$ROOT/tests/cluster python3 -B - "$WORK" "$(node_pid "$primary")" "$BIN/rusty-db-cluster" "$DIR" \
    "$(all_ports | grep -vx "$(port_of "$primary")")" <<'PY' || fail "see above"
import os, pathlib, signal, subprocess, sys, time
from conversations_client import encode
from protocol_client import Client
WORK, PID, TOOL, DIR, PORTS = pathlib.Path(sys.argv[1]), int(sys.argv[2]), *sys.argv[3:5], list(map(int, sys.argv[5].split()))
ADD, STRICT = "INSERT INTO t (note) VALUES ('opens')", "BEGIN ISOLATION LEVEL SERIALIZABLE"
MODES = "SELECT concat_ws(' ', current_setting('transaction_isolation'), current_setting('transaction_read_only'))"
DEFAULTS = "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY"
# The units before, the lost one, its answers, and the modes of the next block. If that has failed, they are those of its chain.
CASES = [([STRICT, ADD], "Q COMMIT AND CHAIN", "COMMIT T", "serializable off"),
         (["SELECT pg_advisory_lock(inet_client_port())", STRICT, ADD], "Q COMMIT; BEGIN", "COMMIT BEGIN T", "read committed off"),
         (["BEGIN", ADD], f"Q END; /* next */ {STRICT}", "COMMIT BEGIN T", "serializable off"),
         (["BEGIN", ADD], "P COMMIT|R|P:s START TRANSACTION ISOLATION LEVEL REPEATABLE READ|D:s|R:s|S",
          "COMMIT START TRANSACTION T", "repeatable read off"),
         ([STRICT, ADD], "P COMMIT AND CHAIN|R|H|S", "COMMIT T", "serializable off"),
         (["BEGIN", ADD, "SET TRANSACTION READ ONLY"], "Q COMMIT AND CHAIN", "COMMIT T", "read committed on"),
         ([DEFAULTS, "BEGIN ISOLATION LEVEL READ COMMITTED, READ WRITE", ADD], "Q COMMIT AND CHAIN", "COMMIT T",
          "read committed off"),
         (["BEGIN", ADD], f"Q COMMIT; {STRICT}, DEFERRABLE", "ERROR 08007 E", "serializable off"),
         (["BEGIN", ADD], f"Q COMMIT; {STRICT}; SELECT 1", "ERROR 08007 E", "serializable off"),
         (["BEGIN", ADD], "P COMMIT|R|P BEGIN|R|P SET TRANSACTION ISOLATION LEVEL REPEATABLE READ|R|S", "ERROR 08007 E",
          "repeatable read off")]
sessions, watcher = [(Client(port), *case) for case in CASES for port in PORTS], Client(PORTS[0])
def expect(client, text, wanted):
    assert (said := client.query(text)) == wanted, f"{lost}: {text}: {said}, not {wanted}"
for client, before, *_ in sessions:
    for text in [*before, "SET work_mem = '7MB'"]:
        assert "ERROR" not in client.query(text), client.error
for word in ("gtid", "position"):
    (WORK / f"rustydb.{word}").touch()
for client, _, lost, *_ in sessions:
    client.socket.sendall(b"".join(map(encode, lost.split("|"))))
COUNT = "SELECT count(*) FROM t WHERE note = 'opens'"
while watcher.query(COUNT) != f"{len(sessions)} SELECT 1 I":
    time.sleep(0.05)
os.kill(PID, signal.SIGKILL)
for path in WORK.glob("rustydb.*"):
    path.unlink()
replayed = []
for client, _, lost, wanted, modes in sessions:
    assert (said := client.until_ready()) == wanted, f"{lost}: {said}"
    if "ERROR" in wanted:
        expect(client, "ROLLBACK AND CHAIN", "ROLLBACK T")
    else:
        expect(client, "SHOW work_mem", "7MB SHOW T")
    expect(client, MODES, modes + " SELECT 1 T")
    if modes.endswith("off") and "|H" not in lost:
        expect(client, ADD, "INSERT 0 1 T")
        replayed.append((client, lost, client.query("SELECT now()")))
    else:
        expect(client, "COMMIT", "COMMIT I")
subprocess.run([TOOL, "switchover", "--drain-timeout", "0", "--dir", DIR], check=True, stdout=subprocess.DEVNULL)
for client, lost, now in replayed:
    expect(client, "SELECT now()", now)
    expect(client, "COMMIT", "COMMIT I")
expect(Client(PORTS[0]), COUNT, f"{len(sessions) + len(replayed)} SELECT 1 I")
PY
wait_for 30 stopped "$primary"
restart_primary

say "a session ends if its router has not heard of a committed role, setting or cursor"
round=unheard
choose_nodes
must "$replica" "CREATE TABLE demotes (n int);
    CREATE FUNCTION demote() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN SET ROLE lesser; RETURN NULL; END';
    CREATE CONSTRAINT TRIGGER demote AFTER INSERT ON demotes INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION demote()"
for n in 1 2 3 4; do open_session $n "$replica"; done
expect 1 "BEGIN; $(insert chained); SELECT set_config('app.tenant', 'b', false); COMMIT AND CHAIN" BEGIN
expect 2 "BEGIN; $(insert deferred); INSERT INTO demotes VALUES (1)" BEGIN
expect 3 "SET ROLE lesser" SET
expect 3 "BEGIN; SET LOCAL ROLE none; $(insert privileged); SET session_replication_role = replica" BEGIN
expect 4 "BEGIN; $(insert held); DECLARE held CURSOR WITH HOLD FOR SELECT 1" BEGIN
touch "$WORK/rustydb.position"
for n in 2 3 4; do send $n COMMIT; done
wait_for 30 has_rows 4
kill_node "$primary"
rm -f "$WORK"/rustydb.*
expect 1 "SHOW app.tenant" "app.tenant; b"
close_session 1
for n in 2 3 4; do
    send $n "SELECT 'went on'"
    last_words $n
    [[ $GOT == *"FATAL:  57P01"* && $GOT != *"went on"* ]] || fail "session $n without what it has committed: $GOT"
done
restart_primary

say "a commit whose outcome has stayed open has taken a lock of its session"
round=open
choose_nodes
third=$(node_names | grep -vx "$primary" | tail -n 1)
for n in 1 2; do open_session $n "$replica"; done
expect 1 "BEGIN; INSERT INTO locks VALUES (11); $(insert locks)" BEGIN
expect 2 "BEGIN; $(insert plain)" BEGIN
pause_pids "$(node_pid "$third")"
# The entries reach the router's node, but no word that they are committed.
touch "$WORK/rustydb.gtid" "$WORK/rustydb.position" "$WORK/stop-at-open-locks"
send 1 COMMIT
wait_for 30 test ! -e "$WORK/stop-at-open-locks"
await_pause "$(node_pid "$primary")"
send 2 COMMIT
both_commit() {
    [ "$(PGOPTIONS='-c rustydb.read_consistency=local' sql "$replica" \
        "SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'COMMIT%'")" = 2 ]
}
wait_for 5 both_commit
kill_node "$primary"
rm -f "$WORK"/rustydb.*
for n in 1 2; do
    answer $n
    [[ $GOT == *"ERROR:  08007"*"no majority"* ]] || fail "session $n without a majority: $GOT"
done
kill -CONT "$(node_pid "$third")"
wait_for 30 has_rows 1
send 1 "SELECT 'went on'"
last_words 1
[[ $GOT == *"FATAL:  57P01"* && $GOT != *"went on"* ]] || fail "a session without its lock: $GOT"
expect 2 "$(insert again)" INSERT
close_session 2
restart_primary

say "a procedure has committed a part, and the router has not heard of it"
round=part
choose_nodes
talk part-call "$replica" "Q DO \$\$BEGIN $(insert call); COMMIT; PERFORM pg_sleep(60); END\$\$"
touch "$WORK/rustydb.gtid"
go
wait_for 30 has_rows 1
kill_node "$primary"
rm "$WORK/rustydb.gtid"
wait "${clients[@]}"
grep -q '^E\[08007\]' "$WORK/part-call" || fail "the caller heard: $(cat "$WORK/part-call")"
has_rows 1 || fail "the procedure has run twice"
restart_primary

say "a COPY, a unit in parts and a COMMIT among other statements learn their outcome"
must "$replica" "CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN PERFORM pg_sleep(seconds) FROM pauses WHERE started = pg_postmaster_start_time(); RETURN NULL; END';
    CREATE TABLE pauses (started timestamptz, seconds int);
    CREATE CONSTRAINT TRIGGER pause AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pause()"
for round in committed submitted aborted; do
    choose_nodes
    [ $round = committed ] || [ $round = submitted ] || must "$(port_of "$primary")" "INSERT INTO pauses VALUES (pg_postmaster_start_time(), 60)"
    PYTHONPATH=$ROOT/tests/cluster python3 -B - "$round" "$replica" "$WORK" "$(node_pid "$primary")" "$(port_of "$primary")" <<'PY' || fail "see above"
import os, pathlib, signal, sys, time
from conversations_client import encode
from protocol_client import Client
ROUND, WORK, PORT, PID, PRIMARY = sys.argv[1], pathlib.Path(sys.argv[3]), *map(int, [sys.argv[2], *sys.argv[4:]])
ADD, COPY = f"INSERT INTO t (note) VALUES ('{ROUND}')", "COPY t (note) FROM STDIN"
CASES = [(f"Q {COPY}", "G", f"d {ROUND}|c", "COPY 1 I"),
         (f"P {COPY}|R|S", "G", f"d {ROUND}|c|S", "COPY 1 I"),
         (f"P {ADD}|R|H", "C", "S", "I"),
         ("Q BEGIN; SELECT 1", "Z", f"Q {ADD}; COMMIT", "INSERT 0 1 COMMIT I"),
         ("Q BEGIN; SELECT 1", "Z", f"P {ADD}|R|P COMMIT|R|S", "INSERT 0 1 COMMIT I"),
         (f"Q BEGIN; {ADD}", "Z", "P COMMIT|R|P:s SELECT 1|S", "COMMIT I"),
         (f"P BEGIN|R|P {ADD}|R|P:c COMMIT|B:c@p|S", "Z", "E@p|S", "COMMIT I"),
         ("Q SELECT", "Z", f"P BEGIN|R|P {ADD} RETURNING 7|R|P COMMIT|R|S", "BEGIN 7 INSERT 0 1 COMMIT I"),
         ("Q BEGIN; SET work_mem = '7MB'; SELECT", "Z", f"Q {ADD}; COMMIT", "INSERT 0 1 COMMIT I"),
         ("Q BEGIN; SELECT", "Z", f"P {ADD}|R|P COMMIT AND CHAIN|R|S", "INSERT 0 1 COMMIT T"),
         (f"P {ADD} RETURNING set_config('work_mem', '7MB', false)|R|H", "C", "S", "I")]
clients, watcher = [Client(PORT) for _ in CASES], Client(PRIMARY)
for client, (first, awaited, _, _) in zip(clients, CASES):
    client.socket.sendall(b"".join(map(encode, first.split("|"))))
    while client.message()[0] != awaited:
        pass
if ROUND == "committed":
    (WORK / "rustydb.gtid").touch()
if ROUND in ("committed", "submitted"):
    (WORK / "rustydb.position").touch()
for client, case in zip(clients, CASES):
    client.socket.sendall(b"".join(map(encode, case[2].split("|"))))
IS_COMMITTED = ROUND in ("committed", "submitted")
COUNT = f"t WHERE note = '{ROUND}'" if IS_COMMITTED else "pg_stat_activity WHERE wait_event = 'PgSleep'"
while watcher.query("SELECT count(*) FROM " + COUNT) != f"{len(CASES)} SELECT 1 I":
    time.sleep(0.05)
os.kill(PID, signal.SIGKILL)
for path in WORK.glob("rustydb.*"):
    path.unlink()
for client, (first, _, last, wanted) in zip(clients, CASES):
    said = client.until_ready()
    if IS_COMMITTED and ("CHAIN" in last or "P:s" in last or "set_config" in first):  # More than the commit is lost.
        assert "ERROR 08007" in said, f"{first}|{last}: {said}"
    elif ROUND == "committed" and said != wanted:  # The log has only short answers without rows.
        assert said.endswith("ERROR 08007 I") and "was committed" in client.error, f"{first}|{last}: {said}"
    else:
        assert said == wanted, f"{first}|{last}: {said}"
assert clients[-3].query("SHOW work_mem") == "7MB SHOW I"
said = clients[0].query(f"SELECT count(*) FROM t WHERE note = '{ROUND}'")
assert said == f"{len(CASES)} SELECT 1 I", said
PY
    wait_for 30 stopped "$primary"
    restart_primary
done
must "$replica" "DROP TRIGGER pause ON t"

say "the primary is deposed while the statements wait for a lock"
round=late
choose_nodes
open_session 1 "$(port_of "$primary")"
talk late-relayed "$replica" "Q $(insert relayed)"
talk late-query "$(port_of "$primary")" "Q $(insert query)"
talk late-bound "$(port_of "$primary")" "P:s $(insert bound)" R:s S
talk late-portal "$(port_of "$primary")" "P $(insert portal) RETURNING 7" B@p D@p E@p S
talk late-function "$(port_of "$primary")" "F $((++object))"
expect 1 "BEGIN; LOCK t IN SHARE MODE; SELECT lo_create($object)" "BEGIN; LOCK TABLE"
go
wait_for 30 sessions_are "$(port_of "$primary")" 5 "wait_event_type = 'Lock'"
cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null || fail "switchover"
wait "${clients[@]}"
close_session 1
heard late-relayed "C[INSERT 0 1] $GOES_ON"
began_with late-function "V Z[I]"
heard late-query "C[INSERT 0 1] $GOES_ON"
heard late-bound "1 2 C[INSERT 0 1] $GOES_ON"
heard late-portal "1 2 T D[7] C[INSERT 0 1] $GOES_ON"

crash_stays() {
    choose_nodes
    equal "the error of a crash" 40001 "$(sqlstate_of "$replica" "$2")"
    wait_for 30 stopped "$primary"
    equal "crashes" "$1" "$(cat "$DIR"/*/logs/rustydb.log | grep -c 'crash: RustyDB .* ends by')"
    restart_primary
}
say "a statement that crashes the primary stays there"
crash_stays 1 "INSERT INTO t (note) VALUES (cbrt(1))"

# write_through ROUND [PORT OF THE PRIMARY]
write_through() {
    local ports
    ports=$(for name in $(node_names | grep -vx "$primary"); do port_of "$name"; done)
    python3 -B "$ROOT/tests/cluster/lost_answers_client.py" "$1" "$(node_pid "$primary")" "$ports" "${@:2}" >>"$WORK/acknowledged" ||
        fail "the writers of round $1"
}
say "writers without any retry, over three kills and a hang"
for round in 1 2 3; do
    choose_nodes
    write_through $round
    wait_for 30 stopped "$primary"
    restart_primary
done
choose_nodes
write_through 4 "$(port_of "$primary")"
equal "the ledger" "$(sort -n "$WORK/acknowledged")" \
    "$(must "$replica" "SELECT client, count(*), count(DISTINCT n) FROM ledger GROUP BY 1 ORDER BY 1")"
expect_one_hash

say "over TLS, too, the router tells a crash from a kill"
configure_tls
export PGSSLMODE=verify-full PGSSLROOTCERT=$DIR/ca/ca.crt
LD_PRELOAD=$WORK/fault.so up_again
crash_stays 2 "INSERT INTO t (note) SELECT cbrt(1)"
choose_nodes
started=$(must "$(port_of "$primary")" "SELECT pg_postmaster_start_time()")
sqlstate_of "$replica" "INSERT INTO t (note) SELECT 'tls' FROM pg_sleep(CASE WHEN pg_postmaster_start_time() = '$started' THEN 60 ELSE 0 END)" >"$WORK/tls" &
clients=($!)
wait_for 30 sessions_are "$(port_of "$primary")" 1 "wait_event = 'PgSleep'"
kill_node "$primary"
wait "${clients[@]}"
heard tls ok
