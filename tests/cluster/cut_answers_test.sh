#!/usr/bin/env bash
# cut_answers_test.sh: a statement whose primary is lost in the middle of a long answer runs again, and its client gets each row
# once. It does not run again if it has crashed that primary, or if the answer is beyond rustydb.replay_limit. A preloaded library
# is the fault point. After its cbrt(2) long answers are slow, and after cbrt(3) they stop, both in the middle of a message.
# Its cbrt(1) crashes during such a write, and its cbrt(4) at once. cbrt(5) is like cbrt(3), but no write succeeds once cbrt(1)
# has been called, and the crash takes longer than an election. Until that call the peers stay in reach, because a statement
# asks a majority before it runs.
source "$(dirname "$0")/replay_lib.sh"
[ -z "$SANITIZER" ] || { echo "SKIPPED: a sanitizer reports crashes itself"; exit 77; }
ulimit -c 0

cc -shared -fPIC -o "$WORK/fault.so" -DWORK="\"$WORK\"" -x c - <<'C' || fail "building the fault point"
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>
static atomic_int mode, calls, is_cut_off;
/* Other threads send long messages to peers, such as the counts for a node that has just returned. */
static int is_lane(void) {
    char name[16] = "";
    prctl(PR_GET_NAME, name);
    return strncmp(name, "lane", 4) == 0;
}
ssize_t send(int fd, const void *data, size_t size, int flags) {
    if (is_cut_off) return usleep(2000), errno = EAGAIN, -1;
    if (mode != 0 && size > 2001 && is_lane() && (mode >= 3 || calls < 20)) {
        const int call = calls++;
        usleep(2000);
        if (call == 1) close(creat(WORK "/half", 0600));
        if (call % 2 == 1 || (mode >= 3 && call > 0)) return errno = EAGAIN, -1;
        size = 2001;
    }
    return sendto(fd, data, size, flags, NULL, 0);
}
double cbrt(double x) {
    while (x == 1 && calls < 2) usleep(1000);
    if (x == 1 && mode == 5) is_cut_off = 1, usleep(1500000);
    if (x == 1 || x == 4) *(volatile int *)8 = 0;
    if (access(WORK "/half", F_OK) != 0) mode = x;
    return x;
}
C
LD_PRELOAD=$WORK/fault.so up 3
must "$P" "CREATE TABLE item (id serial PRIMARY KEY, k int); CREATE TABLE locked (k int); CREATE TABLE noisy (k int);
    CREATE FUNCTION wait() RETURNS int LANGUAGE plpgsql AS 'BEGIN INSERT INTO locked VALUES (0); RETURN 0; END';
    CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE NOTICE ''row''; RETURN NEW; END';
    CREATE TRIGGER shout BEFORE INSERT ON noisy FOR EACH ROW EXECUTE FUNCTION shout()"

client() {
    python3 -B "$ROOT/tests/cluster/cut_answers_client.py" "$@" || fail "cut_answers_client.py $1 $2"
    rm -f "$WORK/half"
}
count() { must "${others% *}" "SELECT value::int FROM v\$metrics WHERE name = 'replays_$1_total'"; }

say "the primary is killed"
choose_nodes
client cases 1 "$own" "$others" "kill -9 $(node_pid "$primary")"
equal "transactions beyond the limit" 1 "$(count over_limit)"
restart_primary

say "the primary is deposed"
choose_nodes
client cases 2 "$own" "$others $own" "$BIN/rusty-db-cluster switchover --drain-timeout 0 --dir $DIR 2>&1"

choose_nodes
client copy 0 "$own" "$own" "until $BIN/rusty-db-cluster switchover --drain-timeout 0 --dir $DIR 2>&1; do sleep 0.2; done"

# half_messages ROUND
half_messages() {
    say "the primary is killed in the middle of a message"
    choose_nodes
    client kill "$1" "$own" "${others% *}" "timeout 30 sh -c 'until [ -e $WORK/half ]; do sleep 0.05; done' && kill -9 $(node_pid "$primary")"
    restart_primary

    for kind in crash unwarned_crash slow_crash crash_in_copy; do
        say "the statement crashes the primary: $kind"
        choose_nodes
        before=$(count crashed)
        client $kind $(($1 + 1)) "$own" "${others% *}" true
        equal "transactions with a crash" $((before + 1)) "$(count crashed)"
        restart_primary
    done
    wait_for 60 all_healthy
}
half_messages 3

say "the same with TLS between the nodes"
configure_tls
export PGSSLROOTCERT=$DIR/ca/ca.crt
LD_PRELOAD=$WORK/fault.so up_again
half_messages 5
equal "crashes" 8 "$(cat "$DIR"/*/logs/rustydb.log | grep -c 'crash: RustyDB .* ends by')"
expect_one_hash

say "kept answers do not use up the memory for clients"
choose_nodes
replica=$(node_names | grep -vx "$primary" | head -n 1)
cluster local stop "$replica" >/dev/null || fail "local stop"
RUSTYDB_SERVER_CLIENT_MEMORY_MB=64 cluster local start "$replica" >/dev/null || fail "local start"
wait_for 60 all_healthy
client crowd 0 "$own" "$(port_of "$replica")" true

say "a row that is beyond that memory costs its statement, and idle sessions do not keep the memory of long messages"
port=$(port_of "$replica")
long_row() { echo "INSERT INTO item (k) VALUES (0) RETURNING repeat('x', $1) AS long \\gset \\\\"; }
open_session 9 "$port"
expect 9 "BEGIN; $(long_row 70000000)" "BEGIN; ERROR:  53200"
expect 9 "ROLLBACK" ROLLBACK
for n in $(seq 8); do
    open_session "$n" "$port"
    ask "$n" "$(long_row 5000000) INSERT INTO item (k) VALUES (length(:'long'))"
done
equal "long values" 8 "$(must "$port" "SELECT count(*) FROM item WHERE k = 5000000")"
for n in $(seq 9 -1 1); do close_session "$n"; done
