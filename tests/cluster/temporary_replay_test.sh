#!/usr/bin/env bash
# temporary_replay_test.sh: a block that has made its session's only temporary tables is replayed with them, and a session
# whose temporary tables are gone outlasts its primary. lost_answers_test.sh loses the COMMIT of such a block.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE t (n int)"

# lose COMMAND PORT...
lose() {
    local ports=("${@:2}") n
    must "$own" "TRUNCATE t"
    for n in 1 2 3; do
        open_session $n "${ports[n - 1]}"
        expect $n "BEGIN; CREATE TEMP TABLE x (id serial PRIMARY KEY, n int) ON COMMIT DROP" "BEGIN; CREATE TABLE"
        expect $n "INSERT INTO x (n) VALUES ($n) RETURNING *" "id|n; 1|$n"
        open_session $((n + 3)) "${ports[n - 1]}"
        expect $((n + 3)) "BEGIN; CREATE TEMP TABLE x AS SELECT 7 AS n" "BEGIN; SELECT 1"
        expect $((n + 3)) "SELECT x, ARRAY[x] AS list FROM x" "x|list; (7)|{(7)}"
        open_session $((n + 6)) "${ports[n - 1]}"
    done
    expect 7 "BEGIN; CREATE TEMP TABLE x (id serial, s text) ON COMMIT DROP; COMMIT" "BEGIN; CREATE TABLE; COMMIT"
    expect 8 "CREATE TEMP TABLE x (id serial PRIMARY KEY); DROP TABLE x" "CREATE TABLE; DROP TABLE"
    expect 9 "BEGIN; SAVEPOINT a; CREATE TEMP TABLE x (); ROLLBACK TO a; COMMIT" "BEGIN; SAVEPOINT; CREATE TABLE"
    $1
    for n in 1 2 3; do
        expect $n "INSERT INTO t SELECT n FROM x; COMMIT; SELECT FROM x" "INSERT 0 1; COMMIT; ERROR:  42P01"
        expect $((n + 3)) "COMMIT; SELECT n FROM x" "COMMIT; n; 7"
        expect $((n + 6)) "INSERT INTO t VALUES (10)" "INSERT 0 1"
    done
    expect 9 "SELECT sum(n) FROM t" "sum; 36"
    for n in {1..9}; do close_session $n; done
}
depose() { cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null 2>&1 || fail "switchover"; }
kill_primary() { kill_node "$primary"; }

say "the primary is deposed"
choose_nodes
lose depose "$own" "${others% *}" "${others#* }"

say "the primary is killed"
choose_nodes
lose kill_primary "${others% *}" "${others#* }" "${others% *}"
