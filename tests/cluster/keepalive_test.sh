#!/usr/bin/env bash
# keepalive_test.sh: tcp_keepalives_idle reaches the client's socket on the primary and on a replica, and a closed connection
# ends its statement, as client_connection_check_interval asks.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int)"

# probes_late PORT: one socket of that port waits for an hour or more before its first probe.
probes_late() { [ "$(ss -Htno state established "sport = :$1" | grep -cE 'keepalive,[0-9]{2,}min')" = 1 ]; }
probes_soon() { ! probes_late "$1"; }
sleepers_are() { [ "$(sql "$P" "SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'INSERT%pg_sleep%'")" = "$1" ]; }

for port in "$P" $((P + 1)); do
    coproc CLIENT { exec psql -XqAt -p "$port"; }
    client=$CLIENT_PID
    HELPERS+=("$client")
    echo "BEGIN; INSERT INTO t VALUES (1); SET tcp_keepalives_idle = '2h'; COMMIT;" >&"${CLIENT[1]}"
    wait_for 30 probes_late "$port"
    echo "RESET ALL;" >&"${CLIENT[1]}"
    wait_for 30 probes_soon "$port"
    echo "SET client_connection_check_interval = '1s'; INSERT INTO t SELECT 2 FROM pg_sleep(600);" >&"${CLIENT[1]}"
    wait_for 30 sleepers_are 1
    kill -9 "$client"
    wait "$client" 2>/dev/null
    wait_for 30 sleepers_are 0
done
