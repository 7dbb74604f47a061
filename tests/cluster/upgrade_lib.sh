# upgrade_lib.sh: runbook_lib.sh, an installation folder with three versions, and load that must not notice upgrades.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/runbook_lib.sh"
OPT=$WORK/opt
mkdir -p "$OPT/0.6.1"
ln -s "$(realpath "$BIN")" "$OPT/0.6.1/bin"
for version in 0.6.2 1.0.0; do
    [ -x "$BUILD/releases/$version/bin/rusty-db-server" ] || fail "no release $version; build the target releases"
    ln -s "$(realpath "$BUILD/releases/$version")" "$OPT/$version"
done

# up_installed N [arguments of local up]: `up`, and the nodes know the installation folder.
up_installed() {
    local name
    up "$@"
    cluster local down >/dev/null || fail "local down"
    for name in $(node_names); do
        printf '[paths]\ninstall_dir = "%s"\n' "$OPT" >>"$DIR/$name/conf/rustydb.toml"
    done
    up_again
    wait_for 30 all_healthy
}

# start_as NAME FOLDER: starts a node from that folder of $OPT, as a service manager would.
start_as() { setsid -f "$OPT/$2/bin/rusty-db-server" --home "$DIR/$1" >>"$DIR/$1/logs/server.out" 2>&1 </dev/null; }

# refused WORDS COMMAND...: the command fails by itself, and what it says matches the pattern.
refused() {
    local words=$1 said status=0
    shift
    said=$(timeout 100 "$@" 2>&1) || status=$?
    [ $status != 0 ] && [ $status != 124 ] || fail "was not refused: $*: $said"
    grep -qE -- "$words" <<<"${said//$'\n'/ }" || fail "$*: expected \"$words\", got \"$said\""
}

# versions_are "BINARY CLUSTER PAGE_FORMAT": every node says so of every node.
versions_are() {
    local port
    for port in $(all_ports); do
        [ "$(sql "$port" "SELECT DISTINCT concat_ws(' ', version, cluster_version, page_format) FROM v_cluster_nodes")" = "$1" ] ||
            return 1
    done
}

# formats_on_disk NAME: the formats that the pages in the node's first slot file have, free slots included.
formats_on_disk() {
    python3 -c 'import sys
data = open(sys.argv[1], "rb").read()
print(*sorted({data[at + 4] for at in range(0, len(data), 4096)} - {0}))' "$DIR/$1/data/pages/slots.0000"
}

# ---- load: two pgbench clients at each node, without retries. They connect anew when their node is back. ----
# Each client has a thread. pgbench prepares synchronously, so on one thread a client that a switchover holds would keep the
# other from ending its transaction, and the drain would time out.

steady_load_at() {
    local port
    port=$(port_of "$1")
    until [ -e "$WORK/load.ends" ]; do
        answers "$port" 2>/dev/null || { sleep 0.1; continue; }
        pgbench -n -M prepared -c 2 -j 2 -R "${LOAD_RATE:-40}" -T 600 -P 1 -p "$port" >"$WORK/$1.run" 2>&1 &
        echo $! >"$WORK/$1.pgbench"
        wait $!
        cat "$WORK/$1.run" >>"$WORK/$1.load"
        : >"$WORK/$1.run"
    done
}

steady_load_runs() {
    local name
    for name in $(node_names); do grep -q '^progress' "$WORK/$name.run" && ! grep -q aborted "$WORK/$name.run" || return 1; done
}

await_steady_load() {
    (wait_for 30 steady_load_runs) && return
    grep -v -H '^progress' "$WORK"/*.run "$WORK"/*.load | grep -E 'pgbench: |ERROR|FATAL' | tail -n 20 >&2
    tail -n 1 "$WORK"/*.run >&2
    fail "the load does not run at each node"
}

steady_load_start() {
    local name
    timeout 120 pgbench -q -i -s 1 -p "$P" >"$WORK/init.log" 2>&1 || { cat "$WORK/init.log" >&2; fail "pgbench -i"; }
    LOADS=()
    for name in $(node_names); do
        steady_load_at "$name" &
        LOADS+=($!)
        HELPERS+=($!)
    done
    await_steady_load
}

# steady_load_end RESTARTS: each node was restarted so often from or to 0.6.0. No transaction failed. A client lost its connection
# only then, and only between two transactions (command 4 is BEGIN). What was committed is what clients were told.
steady_load_end() {
    local name log processed
    await_steady_load
    touch "$WORK/load.ends"
    for name in $(node_names); do kill -ALRM "$(cat "$WORK/$name.pgbench")"; done
    wait "${LOADS[@]}"
    for name in $(node_names); do
        log=$WORK/$name.load
        if grep -E 'ERROR|failed transactions: [1-9]' "$log" >&2 || grep 'client . .*aborted' "$log" | grep -v 'in command 4 ' >&2; then
            fail "a statement failed at $name"
        fi
        equal "connections that ended at $name" $((2 * $1)) "$(grep -c 'client . .*aborted' "$log")"
    done
    bank_agrees
    processed=$(sed -n 's/.*actually processed: \([0-9]*\).*/\1/p' "$WORK"/*.load | awk '{ n += $1 } END { print n }')
    equal "committed transactions" "$processed" "$HISTORY_ROWS"
    say "$processed transactions, none failed"
    expect_one_hash
}
