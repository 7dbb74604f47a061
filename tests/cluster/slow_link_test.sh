#!/usr/bin/env bash
# slow_link_test.sh: a load whose log entries each take several election timeouts on the links costs the primary nothing.
# Nor does a session lose anything whose state takes seconds on them.
# A preloaded library has the kernel pace every connection that a node makes.
source "$(dirname "$0")/lib.sh"
[ -z "$SANITIZER" ] || { echo "SKIPPED: a sanitizer must be the first library"; exit 77; }

cc -shared -fPIC -o "$WORK/slow.so" -x c - <<'C' || fail "building the slow link"
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
int connect(int fd, const struct sockaddr *to, socklen_t size) {
    setsockopt(fd, SOL_SOCKET, SO_MAX_PACING_RATE, &(unsigned){300000}, sizeof(unsigned));
    return syscall(SYS_connect, fd, to, size);
}
C
LD_PRELOAD=$WORK/slow.so up 3
must "$P" "CREATE TABLE t (try int, n int, v text)"

# A machine that stalls may cause an election of its own, so one try of three is enough.
for try in 1 2 3; do
    wait_for 60 all_healthy
    port=$(port_of "$(primary_name)")
    state=$(sqlstate_of "$port" "BEGIN; INSERT INTO t SELECT $try, n, (SELECT string_agg(md5(n || ' ' || i), '')
        FROM generate_series(1, 32) i) FROM generate_series(1, 1200) n; COMMIT")
    [ "$state" != ok ] || break
done
equal "the load" ok "$state"
equal "its rows" "1200|1200" "$(must "$port" "SELECT count(*), count(DISTINCT n) FROM t WHERE try = $try")"
expect_one_hash

say "a session whose state takes seconds to reach the next primary keeps its advisory lock"
wait_for 60 all_healthy
open_session 1 "$(port_of "$(primary_name)")"
long=$(printf '%030000d' 0)
for n in $(seq 40); do expect 1 "PREPARE p$n AS SELECT '$long'" PREPARE; done
expect 1 "SELECT pg_try_advisory_lock(1) AS locked" "locked; t"
cluster switchover --dir "$DIR" >/dev/null 2>&1 || fail "switchover"
expect 1 "SELECT pg_advisory_unlock(1) AS unlocked" "unlocked; t"
close_session 1
