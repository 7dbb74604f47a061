#!/usr/bin/env bash
# procedure_commit_test.sh: a procedure that commits, by both protocols and through a replica. When its primary hands over,
# stops or dies after the first commit, the client gets 08007 and no node runs the CALL again. So it is with a Query
# that has several transactions when its primary dies. After a switchover the rest of such a Query runs anew.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE steps (run text, step int); CREATE TABLE go (run text);
    CREATE PROCEDURE work(name text, INOUT done int DEFAULT 0) LANGUAGE plpgsql AS \$\$
    BEGIN
        INSERT INTO steps VALUES (name, 1);
        COMMIT;
        WHILE NOT EXISTS (SELECT FROM go WHERE run = name) LOOP PERFORM pg_sleep(0.01); ROLLBACK; END LOOP;
        INSERT INTO steps VALUES (name, 2);
        done := 2;
    END \$\$"
replica_port() { port_of "$(node_names | grep -vx "$(primary_name)" | head -n 1)"; }
steps_of() { sql "$1" "SELECT string_agg(step::text, ' ' ORDER BY step) FROM steps WHERE run = '$2'"; }
has_begun() { [ "$(steps_of "$1" "$2")" = 1 ]; }

must "$P" "INSERT INTO go VALUES ('simple'), ('extended'), ('prepared')"
equal "the output of a CALL at a replica" 2 "$(sql "$(replica_port)" "CALL work('simple')")"
for mode in extended prepared; do
    echo "CALL work('$mode')" | timeout 60 pgbench -n -M "$mode" -t 2 -f - -p "$(replica_port)" >"$WORK/bench" 2>&1 || fail "$(cat "$WORK/bench")"
    equal "the steps in mode $mode" "1 1 2 2" "$(PGOPTIONS="-c rustydb.read_consistency=strong" steps_of "$(replica_port)" "$mode")"
done

# Such a loop mostly waits for a commit. A cancel lets that end, and leaves no outcome open.
must "$P" "CREATE TABLE rounds (n int)"
for port in "$P" "$(replica_port)"; do
    for _ in 1 2 3 4 5; do
        equal "a timeout between commits" 57014 "$(PGOPTIONS='-c statement_timeout=100' sqlstate_of "$port" \
            "DO 'BEGIN LOOP INSERT INTO rounds VALUES (1); COMMIT; END LOOP; END'")"
    done
done

ended() {
    sql "$P" "DO 'BEGIN LOOP INSERT INTO rounds VALUES (2); COMMIT; END LOOP; END' /* endless */" >"$WORK/ended" 2>&1 &
    wait_for 30 sessions_are "$P" 1 "query LIKE 'DO%endless%'"
    must "$P" "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE 'DO%endless%'" >/dev/null
    wait $!
    ! grep "committed a part" "$WORK/ended"
}
for _ in 1 2 3 4 5; do ended || fail "the end of a session has left a commit open"; done

# What was committed before an error stays: notifications and settings, too.
open_session 1 "$(replica_port)"
ask 1 "LISTEN news"
ask 1 "DO \$\$ BEGIN NOTIFY news, 'one'; SET work_mem = '7MB'; COMMIT; NOTIFY news, 'two'; ROLLBACK;
    NOTIFY news, 'three'; COMMIT; NOTIFY news, 'four'; SET work_mem = '8MB'; RAISE 'stop'; END \$\$"
heard=$GOT
expect 1 "SHOW work_mem" "work_mem; 7MB"
heard+=$GOT
has_heard() { ask 1 "SELECT" && heard+=$GOT && [[ $heard == *'payload "three"'* ]]; }
wait_for 30 has_heard
equal "the notifications" '"one" "three"' "$(grep -o 'payload "[a-z]*"' <<<"$heard" | cut -d' ' -f2 | paste -sd' ')"
close_session 1

# The session needs no more memory after 100,000 commits than after 20,000. One statement takes all samples, because
# another one would need memory for its own plan.
must "$P" "CREATE PROCEDURE batch(i int) LANGUAGE plpgsql AS
    'BEGIN IF i % 100 = 0 THEN UPDATE go SET run = run; END IF; COMMIT; END';
    CREATE VIEW used AS SELECT used_bytes FROM v\$memory_usage WHERE component = 'sessions'"
must "$P" "DO 'DECLARE samples bigint[]; BEGIN
    FOR i IN 1..100000 LOOP
        CALL batch(i);
        IF i % 10000 = 0 THEN samples := samples || (TABLE used); END IF;
    END LOOP;
    ASSERT samples[10] < samples[2] + 400000, samples; END'"

# interrupted NAME PORT COMMAND..: COMMAND takes the primary away between the two steps of a CALL at PORT.
interrupted() {
    local name=$1 port=$2 caller
    shift 2
    "${CALLER:-sqlstate_of}" "$port" "CALL work('$name')" >"$WORK/state" &
    caller=$!
    wait_for 30 has_begun "$port" "$name"
    "$@" >"$WORK/said" 2>&1 || fail "$name: $(cat "$WORK/said")"
    wait_for 30 sql "$port" "INSERT INTO go VALUES ('$name')"
    wait "$caller"
    equal "the answer to '$name'" "${ANSWER:-08007}" "$(cat "$WORK/state")"
    equal "the steps of '$name'" "${DONE:-1}" "$(steps_of "$port" "$name")"
}
# by_messages PORT TEXT: the SQLSTATE by the extended protocol. $LAST is the message behind Execute: Sync or Flush.
by_messages() {
    PYTHONPATH=$ROOT/tests/cluster timeout 60 python3 -B - "$1" "$2" "$LAST" <<'END'
import sys
from protocol_client import Client, fields
client = Client(int(sys.argv[1]))
parse = b"\0" + sys.argv[2].encode() + bytes(3)
for kind, body in (("P", parse), ("B", bytes(8)), ("E", bytes(5)), (sys.argv[3], b"")):
    client.send(kind, body)
while (message := client.message())[0] not in "EC":
    pass
assert message[0] != "E" or "has committed a part" in fields(message[1])["M"], message
print(fields(message[1])["C"] if message[0] == "E" else "done")
END
}
# as_query PORT: the same steps as statements of one Query. as_copy PORT: the second one is a COPY.
first_step() { echo "BEGIN; INSERT INTO steps VALUES ('$name', 1); COMMIT"; }
as_query() {
    sqlstate_of "$1" "$(first_step);
        DO \$\$ BEGIN WHILE NOT EXISTS (SELECT FROM go WHERE run = '$name') LOOP PERFORM pg_sleep(0.01); END LOOP; END \$\$;
        INSERT INTO steps VALUES ('$name', 2)"
}
as_copy() {
    { wait_for 60 sql "$1" "SELECT 1 / count(*) FROM go WHERE run = '$name'" && printf '%s\t2\n' "$name"; } |
        sqlstate_of "$1" "$(first_step); COPY steps FROM STDIN"
}
hand_over() { cluster switchover --from "$(primary_name)" --to "$(node_names | grep -vx "$(primary_name)" | tail -n 1)"; }
stop_primary() {
    local name
    name=$(primary_name)
    kill -TERM "$(node_pid "$name")" && wait_for 60 stopped "$name"
}
interrupted "switchover, at the primary" "$(port_of "$(primary_name)")" hand_over
interrupted "switchover, at a replica" "$(replica_port)" hand_over
ANSWER=ok DONE="1 2" CALLER=as_query interrupted "a Query at the primary" "$(port_of "$(primary_name)")" hand_over
ANSWER=ok DONE="1 2" CALLER=as_query interrupted "a Query at a replica" "$(replica_port)" hand_over
CALLER=as_copy interrupted "a Query with COPY" "$(replica_port)" kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
for LAST in S H; do
    CALLER=by_messages interrupted "switchover, at the primary, $LAST" "$(port_of "$(primary_name)")" hand_over
    CALLER=by_messages interrupted "switchover, at a replica, $LAST" "$(replica_port)" hand_over
    CALLER=by_messages interrupted "kill, $LAST" "$(replica_port)" kill_node "$(primary_name)"
    up_again
    wait_for 30 all_healthy
done
interrupted "stop" "$(replica_port)" stop_primary
up_again
wait_for 30 all_healthy
interrupted "kill" "$(replica_port)" kill_node "$(primary_name)"
