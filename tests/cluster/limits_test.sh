#!/usr/bin/env bash
# limits_test.sh: what ends a statement or a session before its time: statement_timeout,
# lock_timeout, idle_in_transaction_session_timeout, a cancel, a query's memory; on the primary and
# through a standby. Each soon, and others are served meanwhile.
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 sql "$P" "CREATE TABLE t (a int PRIMARY KEY, b text);
           INSERT INTO t SELECT g, md5(g::text) FROM generate_series(1, 100000) g"
wait_for 20 sql $((P + 1)) "SELECT 1 / count(*) FROM t"

# fails_with PORT SETTING SQLSTATE TEXT SQL
fails_with() {
    local said
    said=$(timeout 20 psql -XAtq -v VERBOSITY=verbose -p "$1" -c "SET $2" -c "$5" 2>&1 >/dev/null |
        grep -m 1 -E '^(ERROR|FATAL): ')
    equal "$2, $5" "$3: $4" "${said#*:  }"
}
# The same within 5 s, which is for a machine that is busy with other things.
ends() { in_time within 5000 fails_with "$@"; }

timeout_text="canceling statement due to statement timeout"
for port in "$P" $((P + 1)); do
    while read -r text; do
        ends "$port" "statement_timeout = '150ms'" 57014 "$timeout_text" "$text"
    done <<'SQL'
SELECT count(*) FROM t x, t y
SELECT count(*) FROM generate_series(1, 10000000000)
SELECT generate_series(1, 1000000000)
SELECT g FROM generate_series(1, 20000000) g ORDER BY md5(g::text) LIMIT 1 OFFSET 10000000
SELECT count(*), g % 1000000 k FROM generate_series(1, 100000000) g GROUP BY k ORDER BY 1 LIMIT 1
SELECT count(DISTINCT g) FROM generate_series(1, 30000000) g
COPY (SELECT g FROM generate_series(1, 100000000) g) TO STDOUT
INSERT INTO t SELECT g, 'x' FROM generate_series(200000, 20000000) g
SQL
done

# COPY FROM and an index build; the table is as before.
{ echo "SET statement_timeout = '100ms'; COPY t FROM STDIN;"; seq 1000000 4000000 | sed 's/$/\tx/'; echo '\.'; } |
    timeout 30 psql -XAtq -v VERBOSITY=sqlstate -p "$P" >"$WORK/copy.log" 2>&1
grep -q '^ERROR:  57014' "$WORK/copy.log" || fail "COPY: $(head -n 3 "$WORK/copy.log")"
# A client that is silent for long hears of it with what it sends next, as PostgreSQL's do.
for port in "$P" $((P + 1)); do
    equal "a silent COPY at $port" "copy ERROR 57014 I" "$(timeout 60 python3 "$ROOT/tests/cluster/protocol_client.py" silent_copy "$port")"
done
# The keys are digests of 64 GB in all: no machine builds this index within the timeout.
ends "$P" "statement_timeout = '100ms'" 57014 "$timeout_text" "CREATE INDEX ON t (md5(repeat(b, 20000)))"
equal "rows" 100000 "$(must "$P" 'SELECT count(*) FROM t')"

# Locks.
open_session 1 "$P"
expect 1 "BEGIN" "BEGIN"
expect 1 "UPDATE t SET b = '' WHERE a = 1" "UPDATE 1"
for port in "$P" $((P + 1)); do
    ends "$port" "lock_timeout = '150ms'" 55P03 "canceling statement due to lock timeout" \
        "UPDATE t SET b = '' WHERE a = 1"
    ends "$port" "lock_timeout = '150ms'" 55P03 "canceling statement due to lock timeout" \
        "DROP TABLE t"
    ends "$port" "statement_timeout = '150ms'" 57014 "$timeout_text" \
        "UPDATE t SET b = '' WHERE a = 1"
done
expect 1 "ROLLBACK" "ROLLBACK"
close_session 1

# An idle block ends with its connection, and lets its lock go; one that works does not.
for port in "$P" $((P + 1)); do
    open_session 2 "$port"
    expect 2 "SET idle_in_transaction_session_timeout = '1min'" "SET"
    expect 2 "BEGIN" "BEGIN"
    expect 2 "DELETE FROM t WHERE a = 2" "DELETE 1"
    sleep 0.1
    expect 2 "SELECT count(*) FROM t WHERE a = 2" "count; 0"
    expect 2 "SET idle_in_transaction_session_timeout = 100\\; SELECT 1 AS works FROM pg_sleep(0.3)" "SET; works; 1"
    must "$P" "SELECT FROM t WHERE a = 2 FOR UPDATE" >/dev/null
    send 2 "COMMIT"
    last_words 2
    [[ $GOT == *"FATAL:  25P03: terminating connection due to idle-in-transaction timeout"* ]] ||
        fail "idle block at $port: $GOT"
done

# The timeout of an idle session spares one that is in a block.
none_idles() { [ "$(sql "$1" "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'idles'")" = 0 ]; }
for port in "$P" $((P + 1)); do
    open_session 2 "$port"
    expect 2 "BEGIN" "BEGIN"
    expect 2 "SELECT 1 AS one FROM t WHERE a = 2 FOR UPDATE" "one; 1"
    expect 2 "SET idle_session_timeout = 100" "SET"
    sleep 0.3
    expect 2 "SET application_name = idles\; COMMIT" "SET; COMMIT"
    wait_for 10 none_idles "$port"
    send 2 "SELECT 1"
    last_words 2
    [[ $GOT == *"FATAL:  57P05: terminating connection due to idle-session timeout"* ]] || fail "idle session at $port: $GOT"
done
equal "the idle block's row" 1 "$(must "$P" 'SELECT count(*) FROM t WHERE a = 2')"

# More long statements than cores: others are served, and a cancel reaches each.
serve_and_cancel() {
    local pid
    equal "a short statement beside long ones" 1 "$(must "$P" 'SELECT 1')"
    for pid in "$@"; do # A cancel that comes before its statement hits nothing: until each has ended.
        while kill -0 "$pid" 2>/dev/null; do
            pkill -INT -P "$pid" psql
            sleep 0.1
        done
    done
}
long_statements() {
    local i pids=()
    rm -f "$WORK"/long.?
    for i in $(seq 6); do
        timeout 30 psql -XAtq -v VERBOSITY=verbose -p "$P" -c "SELECT 'begins'" \
            -c "SELECT count(*) FROM t x, t y" >"$WORK/long.$i" 2>&1 &
        pids+=($!)
    done
    for i in $(seq 6); do wait_for 20 grep -q begins "$WORK/long.$i"; done
    within 5000 serve_and_cancel "${pids[@]}"
    for i in $(seq 6); do
        grep -q '^ERROR:  57014: canceling statement due to user request' "$WORK/long.$i" ||
            fail "a cancel: $(cat "$WORK/long.$i")"
    done
}
in_time long_statements

# Memory. What can go to a file does, also where the statement's memory is less than work_mem; its session's
# files have a limit, too, and none stays.
while read -r text; do
    equal "$text" 400000 "$(must "$P" "SET rustydb.statement_memory = '8MB'; SELECT count(*) FROM ($text) q")"
    equal "$text" 53400 "$(sqlstate_of "$P" "SET work_mem = '1MB'; SET temp_file_limit = '1MB'; SELECT count(*) FROM ($text) q")"
done <<'SQL'
SELECT g FROM generate_series(1, 400000) g ORDER BY md5(g::text) OFFSET 0
SELECT count(*) FROM generate_series(1, 400000) g GROUP BY g
SELECT x FROM generate_series(1, 400000) x JOIN generate_series(1, 400000) y ON x = y
SELECT DISTINCT g FROM generate_series(1, 400000) g
SELECT x FROM generate_series(1, 400000) x WHERE x IN (SELECT y FROM generate_series(1, 400000) y)
SQL
no_file_is_left() { [ -z "$(find "$DIR"/*/data/temp -type f)" ]; }
wait_for 30 no_file_is_left
while read -r text; do
    equal "$text" 53200 "$(sqlstate_of "$P" "SET rustydb.statement_memory = '8MB'; $text")"
done <<'SQL'
SELECT length(string_agg(g::text, ',')) FROM generate_series(1, 5000000) g
SELECT max(length(repeat('x', 1000000) || g)) FROM generate_series(1, 1000000) g
SQL
equal "a query within its memory" 100000 "$(must "$P" "SET rustydb.statement_memory = '64MB'; SELECT count(*) FROM (SELECT b FROM t ORDER BY b) x")"

# No cancel ends what an index computes; so that it stays short, its memory has a bound.
must "$P" "CREATE TABLE computed (a text, n int); CREATE INDEX ON computed (md5(repeat(a, n)))"
ends "$P" "statement_timeout = '10s'" 54000 "an index expression needs too much memory or time for this row" \
    "INSERT INTO computed VALUES ('abcdefgh', 60000000)"
must "$P" "INSERT INTO computed VALUES (repeat('long text ', 300000), 1)"

# What took long is written down by the node that ran it, and nothing else is.
psql -XAtq -v ON_ERROR_STOP=1 -p "$P" -c "SET log_min_duration_statement = '1s'" -c "SELECT 'quick_one'" \
    -c "SELECT pg_sleep(1.1), 'slow_one'" >/dev/null || fail "slow statements"
sql "$P" "SET log_min_duration_statement = 0; SELECT 'ALTER ROLE ann PASSWORD hush'" >/dev/null || fail "a logged text"
PGOPTIONS='-c log_min_duration_statement=0' must "$P" "SELECT 'x$(printf 'é%.0s' {1..3000})'" >/dev/null
psql -XAtq -p "$P" -c 'PREPARE once_only AS SELECT 1' -c 'SET log_min_duration_statement = 0' -c 'EXECUTE once_only' >/dev/null
cat "$DIR"/*/logs/slow-query.log >"$WORK/slow"
equal "lines for an EXECUTE" 1 "$(grep -c once_only "$WORK/slow")"
iconv -f UTF-8 -t UTF-8 "$WORK/slow" | grep -F 'é...' >/dev/null || fail "slow-query.log has cut a character"
! grep hush "$WORK/slow" || fail "slow-query.log has a password"
grep -q slow_one "$WORK/slow" || { cat "$WORK/slow" >&2; fail "slow-query.log does not have the slow statement"; }
! grep -q quick_one "$WORK/slow" || { cat "$WORK/slow" >&2; fail "slow-query.log has a quick statement"; }
