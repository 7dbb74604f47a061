# lib.sh: what the tests of real processes share; source it first.
# It makes a temporary directory $WORK, prints a seed, and at exit stops what it started and
# removes the directory, whatever happened. RUSTYDB_BUILD names the build folder (build);
# RUSTYDB_SEED repeats a seed; PORT fixes the first port instead of looking for free ones.
# shellcheck shell=bash
set -uo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
BUILD=${RUSTYDB_BUILD:-$ROOT/build}
BIN=$BUILD/bin
LEDGER=$BUILD/tests/ledger
SEED=${RUSTYDB_SEED:-$((RANDOM * 32768 + RANDOM))}
NAME=$(basename "$0" .sh)
WORK=$(mktemp -d "${TMPDIR:-/tmp}/rustydb-$NAME.XXXXXX")
DIR=$WORK/cluster
export PGHOST=127.0.0.1 PGUSER=postgres PGDATABASE=postgres PGCONNECT_TIMEOUT=10
export PGOPTIONS='' PSQLRC=/dev/null RUSTYDB_DIR=$DIR
unset PGPORT PGPASSWORD PGSSLMODE
# An ANALYZE that comes by itself would change plans, take locks and write log at a moment that no test chose.
export RUSTYDB_MAINTENANCE_STATISTICS_CHANGE_PERCENT=0
RANDOM=$((SEED % 32768))
HELPERS=() # process ids to end at exit
PATH=/usr/lib/postgresql/15/bin:$PATH # Debian's psql in /usr/bin is a Perl script that takes four times as long to start
# The system's own interpreter: a version manager's takes ten seconds to start on a busy machine.
if [ -x /usr/bin/python3 ]; then
    mkdir "$WORK/bin" && ln -s /usr/bin/python3 "$WORK/bin/python3" && PATH=$WORK/bin:$PATH
fi

printf '%s: seed=%s\n' "$NAME" "$SEED"
for program in "$BIN/rusty-db-server" "$BIN/rusty-db-cluster" "$BIN/rusty-db-cli"; do
    [ -x "$program" ] || { echo "$NAME: no $program; build first" >&2; exit 2; }
done

# A sanitizer makes the server up to fifty times slower: sending one large entry can take half of the default election
# timeout, and no promise of speed holds.
SANITIZER=$(ldd "$BIN/rusty-db-server" 2>/dev/null | grep -oE -m 1 'lib[at]san' | head -n 1)
[ -z "$SANITIZER" ] || export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=5000

cluster() { "$BIN/rusty-db-cluster" "$@"; }

say() { printf '%s: %s\n' "$NAME" "$*"; }

# In $(...) or a pipeline, exit ends only that subshell. So it leaves a file, and the test fails at its end. A condition of
# wait_for may fail, because it is tried again.
fail() {
    printf '%s: FAILED: %s (seed=%s)\n' "$NAME" "$*" "$SEED" >&2
    [ -n "${IS_WAITING:-}" ] || echo "$*" >>"$WORK/failures"
    exit 1
}

# Logs of the nodes, for a failure: the last lines of each, and all that is not routine.
show_logs() {
    local home
    for home in "$DIR"/*/; do
        printf -- '--- %s ---\n' "$home"
        grep -hE ' (WARNING|ERROR|FATAL) ' "$home"logs/rustydb.log 2>/dev/null | tail -n 15
        tail -n 5 "$home/logs/rustydb.log" 2>/dev/null
        tail -n 15 "$home/logs/server.out" 2>/dev/null
    done
}

# A helper that has ended may have left its number to a process of somebody else.
is_child() { [ -n "$1" ] && [ "$(sed -n 's/^PPid:[^0-9]*//p' "/proc/$1/status" 2>/dev/null)" = $$ ]; }

clean_up() {
    local rc=$? pid name
    trap - EXIT INT TERM
    # After a failure of `must ... 2>/dev/null` this runs under that redirection, which has also hidden the message.
    exec 2>&30
    if [ -e "$WORK/failures" ]; then
        echo "$NAME: FAILED: $(head -n 3 "$WORK/failures") (seed=$SEED)" >&2
        rc=1
    fi
    for pid in "${HELPERS[@]:-}"; do
        is_child "$pid" && kill -9 "$pid" 2>/dev/null
    done
    [ "$rc" = 0 ] || show_logs >&2
    ! declare -F also_clean_up >/dev/null || also_clean_up
    if [ -e "$DIR/cluster.json" ]; then
        timeout 60 "$BIN/rusty-db-cluster" local down --dir "$DIR" >/dev/null 2>&1
        for name in $(node_names); do
            pid=$(node_pid "$name")
            [ -z "$pid" ] || kill -9 "$pid" 2>/dev/null
        done
    fi
    if grep -hE 'Sanitizer|runtime error|ssertion' "$DIR"/*/logs/server.out >"$WORK/crashes" 2>/dev/null; then
        echo "$NAME: FAILED: a server reported a bug of its own:" >&2
        cat "$WORK/crashes" >&2
        grep -hE -A 12 'Sanitizer|runtime error|ssertion' "$DIR"/*/logs/server.out | head -n 60 >&2
        rc=1
    fi
    if [ "$rc" != 0 ] && [ -n "${KEEP:-}" ]; then
        echo "$NAME: kept $WORK" >&2
    else
        rm -rf "$WORK"
    fi
    [ "$rc" = 0 ] && say "ok"
    exit "$rc"
}
exec 30>&2 # for clean_up; sessions use the descriptors 11 to 29
trap clean_up EXIT
trap 'exit 130' INT TERM

# ---- ports and nodes ----

port_is_free() { ! (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# A base P of 17000, 17010, ... (or from RUSTYDB_PORTS on) where SQL, REST and peer ports of five nodes are free. The search
# begins at a place of this process: tests that start together do not find the same ports free.
free_base() {
    local base offset i free turn
    for ((turn = 0; turn < 90; turn++)); do
        base=$((${RUSTYDB_PORTS:-17000} + (BASHPID + turn) % 90 * 10))
        free=yes
        for offset in 0 1000 2000; do
            for i in 0 1 2 3 4; do
                port_is_free $((base + offset + i)) || free=no
            done
        done
        [ $free = yes ] && { echo $base; return; }
    done
    return 1
}

# up N [arguments of local up]: a fresh cluster of N nodes. Sets P, the first SQL port.
up() {
    local count=$1
    shift
    P=${PORT:-$(free_base)} || fail "no free ports"
    mkdir -p "$DIR"
    timeout 90 "$BIN/rusty-db-cluster" local up --nodes "$count" --dir "$DIR" --port "$P" "$@" \
        >"$WORK/up.log" 2>&1 || { cat "$WORK/up.log" >&2; fail "local up"; }
}

# configure_tls: stops the cluster, and gives each node a certificate for its next start.
configure_tls() {
    local id name
    id=$(must "$P" "SELECT DISTINCT cluster_id FROM v_cluster_nodes")
    cluster local down >/dev/null || fail "local down"
    for name in $(node_names); do
        cluster init --cluster-name rustydb-cluster --cluster-id "$id" --out "$DIR/ca" --node "$name=localhost" >/dev/null || fail "init"
        mkdir -p "$DIR/$name/conf/secrets/tls"
        cp "$DIR/ca/node-$name"/server.* "$DIR/ca/ca.crt" "$DIR/$name/conf/secrets/tls"
        printf '[tls]\nenabled = true\n[auth]\nrules = ["host all all 127.0.0.1/32 trust"]\n' >>"$DIR/$name/conf/rustydb.toml"
    done
}

# up_again: starts what does not run of it, and waits until all serve.
up_again() {
    timeout 90 "$BIN/rusty-db-cluster" local up --dir "$DIR" >"$WORK/up.log" 2>&1 ||
        { cat "$WORK/up.log" >&2; fail "local up"; }
}

# restart_with NAME SECTION LINE...: stops the node, adds the lines to that section of its configuration, starts it.
restart_with() {
    local home=$DIR/$1 name=$1 section=$2 line
    shift 2
    timeout 60 "$BIN/rusty-db-cluster" local stop "$name" --dir "$DIR" >/dev/null || fail "stopping $name"
    grep -q "^\[$section\]" "$home/conf/rustydb.toml" || echo "[$section]" >>"$home/conf/rustydb.toml"
    for line in "$@"; do
        sed -i "s/^\\[$section\\]\$/[$section]\n$line/" "$home/conf/rustydb.toml"
    done
    up_again
}

node_names() { sed -n 's/.*"name": *"\([^"]*\)".*/\1/p' "$DIR/cluster.json"; }

# port_of NAME: its SQL port.
port_of() {
    tr -d '\n' <"$DIR/cluster.json" | tr '{' '\n' | grep "\"name\": *\"$1\"" |
        sed 's/.*"sql_port": *\([0-9]*\).*/\1/'
}

all_ports() { sed -n 's/.*"sql_port": *\([0-9]*\).*/\1/p' "$DIR/cluster.json"; }

# process_lives PID: it is neither ending (PF_EXITING) nor a kernel thread (PF_KTHREAD).
process_lives() {
    local stat flags
    read -r stat 2>/dev/null <"/proc/$1/stat" || return 1
    read -r _ _ _ _ _ _ flags _ <<<"${stat##*) }"
    ((!(flags & 0x200004)))
}

# The process of a node; empty when it does not run. A server calls exec() for a repair or an upgrade, and shows no arguments
# meanwhile.
node_pid() {
    local pid word words=()
    read -r pid 2>/dev/null <"$DIR/$1/run/rustydb.pid" || return 1
    while [ ${#words[@]} = 0 ] && process_lives "$pid"; do
        mapfile -d '' words 2>/dev/null <"/proc/$pid/cmdline"
    done
    for word in "${words[@]}"; do
        [ "$word" != "$DIR/$1" ] || { echo "$pid" && return; }
    done
    return 1
}

# await_pause PID...: after SIGSTOP the threads of a process go on until one of them has taken the signal.
await_pause() {
    local pid end=$((SECONDS + 60))
    for pid in "$@"; do
        while grep -qs '^State:.[^T]' "/proc/$pid/task"/*/status; do
            [ $SECONDS -lt $end ] || fail "process $pid does not stop"
            sleep 0.01
        done
    done
}

pause_pids() { kill -STOP "$@" && await_pause "$@"; }

# hang_thread NODE THREAD CALLS [OPTIONS OF STRACE]: the thread stays in the next of these system calls, until let_go. The file $HUNG then names it.
TRACERS=()
hang_thread() {
    local task
    task=$(dirname "$(grep -lx "$2" "/proc/$(node_pid "$1")"/task/*/comm)")
    HUNG=$(mktemp "$WORK/calls.XXXXXX")
    strace -o "$HUNG" -e trace="$3" -e inject="$3":delay_enter=600s "${@:4}" -p "${task##*/}" 2>"$HUNG.said" &
    TRACERS+=($!)
    HELPERS+=($!)
    wait_for 30 grep -q attached "$HUNG.said" # /proc names the tracer before that sees any call
}
let_go() {
    kill -9 "${TRACERS[@]}"
    wait "${TRACERS[@]}" 2>/dev/null
    TRACERS=()
}

# process_is_gone PID: its last thread has ended. Until then, as during a sync, it holds its ports and writes to its files.
process_is_gone() {
    local status
    read -r -d '' status 2>/dev/null <"/proc/$1/status"
    [[ -z ${status:-} || $status == *$'State:\tZ'*$'Threads:\t1\n'* ]]
}

# kill_node NAME...: SIGKILL to all of them at once. Sets KILLED_US, wall clock. These kills do not add up to a crash loop.
kill_node() {
    local name pid pids=() end=$((SECONDS + 60))
    for name in "$@"; do pids+=("$(node_pid "$name")"); done
    kill -9 "${pids[@]}" || fail "kill -9 of $*"
    KILLED_US=${EPOCHREALTIME/[.,]/}
    for pid in "${pids[@]}"; do
        until process_is_gone "$pid"; do
            [ $SECONDS -lt $end ] || fail "process $pid does not end"
            sleep 0.01
        done
    done
    for name in "$@"; do rm -f "$DIR/$name/run/crashes"; done
}

# ---- SQL ----

# sql PORT TEXT: unaligned rows without headers; fails like psql does.
sql() { timeout 60 psql -XAtq -v ON_ERROR_STOP=1 -p "$1" -c "$2"; }

# must PORT TEXT: the same, and the end of the test if it fails. It sees all that any node has
# acknowledged, also at a replica, unless PGOPTIONS asks for another level.
must() { PGOPTIONS="-c rustydb.read_consistency=strong $PGOPTIONS" sql "$1" "$2" || fail "port $1: $2"; }

# sqlstate_of PORT TEXT: the SQLSTATE that a statement fails with; "ok" when it succeeds, and "lost" when no answer comes.
sqlstate_of() {
    local said outcome=ok
    said=$(timeout 60 psql -XAtq -v VERBOSITY=sqlstate -p "$1" -c "$2" 2>&1 >/dev/null) || outcome=lost
    said=$(sed -n 's/^ERROR: *//p' <<<"$said" | head -n 1)
    echo "${said:-$outcome}"
}

# equal WHAT WANTED GOT
equal() { [ "$2" = "$3" ] || fail "$1: expected \"$2\", got \"$3\""; }

# wait_for SECONDS COMMAND...: until it succeeds.
wait_for() {
    local end=$((SECONDS + $1))
    shift
    until IS_WAITING=yes "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt "$end" ] || fail "waited in vain for: $*"
        sleep 0.1
    done
}

# took_us COMMAND...: runs it, and puts its duration into TOOK_US.
took_us() {
    local began=${EPOCHREALTIME/[.,]/}
    "$@"
    TOOK_US=$((${EPOCHREALTIME/[.,]/} - began))
}
# in_time COMMAND...: for a promise of speed. It is run again, twice at most, if a `within` in it was late or it has set LATE
# itself: a machine that stood still is no fault of the server, and a fault is late each time.
in_time() {
    for _ in 1 2 3; do
        LATE=
        "$@"
        [ -n "$LATE" ] && [ -z "$SANITIZER" ] || return 0
        say "late: $LATE"
    done
    fail "late three times: $LATE"
}
# within MS COMMAND...: below in_time. The command must succeed.
within() {
    local began=${EPOCHREALTIME/[.,]/} took
    "${@:2}" || fail "${*:2}"
    took=$(((${EPOCHREALTIME/[.,]/} - began) / 1000))
    [ $took -lt "$1" ] || LATE="$took ms, not $1: ${*:2}"
}
# sleep_part_of MICROSECONDS: a random part.
sleep_part_of() { sleep "$(($1 * RANDOM / 32768))e-6"; }
# kill_was_in_time PID: kill -9 of a child; false if it had ended by itself.
kill_was_in_time() {
    { kill -9 "$1"; wait "$1"; } 2>/dev/null
    [ $? = 137 ]
}

answers() { [ "$(sql "$1" 'SELECT 1')" = 1 ]; }

# sessions_are PORT COUNT CONDITION: in pg_stat_activity of that node, which needs no primary for the answer.
sessions_are() {
    [ "$(PGOPTIONS='-c rustydb.read_consistency=local' sql "$1" "SELECT count(*) FROM pg_stat_activity WHERE $3")" = "$2" ]
}

stopped() { [ -z "$(node_pid "$1")" ]; }

# The name of the primary, as the first node that answers has it.
primary_name() {
    local port name
    for port in $(all_ports); do
        name=$(sql "$port" "SELECT node_name FROM v_cluster_nodes WHERE role = 'primary'" 2>/dev/null)
        [ -n "$name" ] && { echo "$name"; return; }
    done
    return 1
}

a_primary_that_is_not() {
    local name
    name=$(primary_name) && [ "$name" != "$1" ]
}

primary_is() { [ "$(primary_name)" = "$1" ]; }

# Every node is healthy in the eyes of every node.
all_healthy() {
    local port count
    count=$(node_names | wc -l)
    for port in $(all_ports); do
        [ "$(sql "$port" "SELECT count(*) FROM v_cluster_nodes WHERE status = 'healthy'")" = "$count" ] ||
            return 1
    done
}

# one_hash [POSITION]: v_state_hash has a row for each node, all with one hash, and says so on every node. The view compares
# at the position of the slowest member, which must have reached POSITION.
one_hash() {
    local port count
    count=$(node_names | wc -l)
    for port in $(all_ports); do
        [ "$(sql "$port" "SELECT count(state_hash), count(DISTINCT state_hash) FROM v_state_hash
            WHERE log_position >= ${1:-0}")" = "$count|1" ] || return 1
    done
}

show_hashes() { sql "$(all_ports | head -n 1)" 'SELECT * FROM v_state_hash' >&2; }

# A position of the log that includes every acknowledged commit.
acknowledged_position() {
    PGOPTIONS='-c rustydb.read_consistency=strong' sql "$(all_ports | head -n 1)" \
        "SELECT coalesce(pg_last_wal_replay_lsn(), pg_current_wal_lsn()) - '0/0'"
}

# Every node has applied all that was acknowledged, with the same result.
expect_one_hash() {
    local end=$((SECONDS + 60)) position=
    until position=${position:-$(acknowledged_position)} && one_hash "$position"; do
        [ $SECONDS -lt $end ] || { show_hashes; fail "state hashes differ"; }
        sleep 0.2
    done
}

# ---- sessions that stay ----

# open_session NUMBER PORT: a psql of its own, NUMBER 1 to 9; then send NUMBER TEXT, and answer NUMBER
# puts into GOT what it said since, on one line. ask NUMBER TEXT does both.
open_session() {
    mkfifo "$WORK/in$1" "$WORK/out$1"
    timeout 120 psql -XA -v VERBOSITY=verbose -p "$2" <"$WORK/in$1" >"$WORK/out$1" 2>&1 &
    HELPERS+=($!)
    eval "exec 1$1>'$WORK/in$1' 2$1<'$WORK/out$1'"
}
# (On one line: a psql whose connection is gone ends behind the first, and a second write breaks this script.)
send() { printf '%s; \\echo end\n' "$2" >&"1$1"; }
answer() {
    local line
    GOT=
    while IFS= read -r -t 30 line <&"2$1"; do
        [ "$line" != end ] || return 0
        GOT+="${GOT:+; }$line"
    done
    fail "session $1 is silent after \"$GOT\""
}
ask() {
    send "$1" "$2"
    answer "$1"
}
# expect NUMBER TEXT WANTED: what it says begins so.
expect() {
    ask "$1" "$2"
    [ "${GOT#"$3"}" != "$GOT" ] || fail "session $1, $2: expected \"$3\", got \"$GOT\""
}
# last_words NUMBER: the same as answer, up to the end of a session that was ended.
last_words() {
    GOT=$(timeout 40 cat <&"2$1" | paste -sd';')
    close_session "$1"
}
close_session() {
    eval "exec 1$1>&- 2$1<&-"
    rm "$WORK/in$1" "$WORK/out$1"
}

# fates PORT: what has become of that node's transactions at changes of the primary, as in "carried|2 differed|1".
fates() {
    PGOPTIONS="-c rustydb.read_consistency=local" must "$1" "SELECT substring(name, 'replays_(.*)_total'), value::int FROM v\$metrics
                WHERE name LIKE 'replays%' AND value > 0 ORDER BY 1" | xargs
}

# ---- the ledger ----

# ledger_start [arguments]: six clients at all nodes, until ledger_end, which fails with them.
ledger_start() {
    "$LEDGER" --ports "$(all_ports | paste -sd,)" --clients 6 --seconds 0 --seed "$SEED" "$@" \
        >"$WORK/ledger.log" 2>&1 &
    LEDGER_PID=$!
    HELPERS+=("$LEDGER_PID")
    wait_for 30 sql "$P" "SELECT 1 FROM ledger"
}
ledger_runs() {
    kill -0 "$LEDGER_PID" 2>/dev/null || { cat "$WORK/ledger.log" >&2; fail "the ledger ended"; }
}
ledger_end() {
    kill -TERM "$LEDGER_PID"
    wait "$LEDGER_PID" || { cat "$WORK/ledger.log" >&2; fail "the ledger found something"; }
    tail -n 2 "$WORK/ledger.log"
}

# ledger_pause_ms KILLED_US PORT: from the kill of the node at PORT to the end of the first insert that began
# after it, through another node. The ledger writes its --times to $WORK/times.
ledger_pause_ms() {
    awk -v killed="$1" -v port="$2" \
        '$1 >= killed && $3 != port && (best == "" || $2 < best) { best = $2 }
         END { if (best == "") exit 1; printf "%d\n", (best - killed) / 1000 }' "$WORK/times"
}

# ---- pgbench ----

# Sums of accounts, tellers, branches and history agree, the same on each node. The INSERT makes
# the session of each node see all that was committed before.
bank_agrees() {
    local port sums first=
    must "$(all_ports | head -n 1)" "DROP TABLE IF EXISTS bank_mark; CREATE TABLE bank_mark (at int)" 2>/dev/null
    for port in $(all_ports); do
        sums=$(timeout 60 psql -XAtq -v ON_ERROR_STOP=1 -p "$port" <<'SQL'
INSERT INTO bank_mark VALUES (1);
SELECT (SELECT coalesce(sum(abalance), 0) FROM pgbench_accounts),
       (SELECT coalesce(sum(tbalance), 0) FROM pgbench_tellers),
       (SELECT coalesce(sum(bbalance), 0) FROM pgbench_branches),
       (SELECT coalesce(sum(delta), 0) FROM pgbench_history),
       (SELECT count(*) FROM pgbench_history), (SELECT count(*) FROM pgbench_accounts);
SQL
        ) || fail "port $port: reading the bank"
        IFS='|' read -r accounts tellers branches history rows _ <<<"$sums"
        [ "$accounts" = "$tellers" ] && [ "$accounts" = "$branches" ] && [ "$accounts" = "$history" ] ||
            fail "port $port: sums differ: $sums"
        [ -z "$first" ] || [ "$first" = "$sums" ] || fail "nodes differ: $first and $sums"
        first=$sums
    done
    HISTORY_ROWS=$rows
}

# bench NAME ARGUMENTS...: pgbench that must end well: no failed transaction, no aborted client.
bench() {
    local log=$WORK/$1.bench
    shift
    timeout 300 pgbench -n "$@" >"$log" 2>&1 || { tail -n 20 "$log" >&2; fail "pgbench $*"; }
    bench_clean "$log"
}

bench_clean() {
    grep -q 'number of failed transactions: 0 ' "$1" && ! grep -qE 'aborted|FATAL|ERROR' "$1" ||
        { tail -n 20 "$1" >&2; fail "pgbench lost transactions or clients"; }
}

# history_exceeds PORT ROWS: a pgbench in the background is under way.
history_exceeds() { [ "$(sql "$1" "SELECT count(*) > $2 FROM pgbench_history")" = t ]; }

# load_start PORT: tpcb at a modest rate, in one run after the other, until load_end. No
# transaction may fail, and none is tried twice.
load_start() {
    rm -f "$WORK/load.stop"
    (
        trap - EXIT
        until [ -e "$WORK/load.stop" ]; do bench load -c 4 -R 100 -T 2 -p "$1"; done
    ) &
    LOAD_PID=$!
    HELPERS+=("$LOAD_PID")
}
load_end() {
    touch "$WORK/load.stop"
    wait "$LOAD_PID" || fail "the load lost transactions"
}
