#!/usr/bin/env bash
# second_loss_test.sh: a transaction that has outlasted one change of the primary loses the node that serves it then.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE t (k int)"
waits_at() { [[ $(sql "$1" "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = '$2'") == 1 ]]; }
lose_primary() {
    kill_node "$primary"
    cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"
    choose_nodes
}

say "a unit in parts fails as a whole if the primary of its replay is lost"
choose_nodes
port=${others% *}
python3 -B - "$ROOT/tests/cluster" "$port" "$WORK" >"$WORK/said" <<'END' &
import os, sys, time
sys.path.insert(0, sys.argv[1])
from conversations_client import encode
from protocol_client import Client

client = Client(int(sys.argv[2]))
client.socket.sendall(b"".join(map(encode, ["P INSERT INTO t VALUES (1)", "R", "H"])))
while client.message()[0] != "C":
    pass
open(sys.argv[3] + "/has_part", "w").close()
while not os.path.exists(sys.argv[3] + "/goes_on"):
    time.sleep(0.05)
client.socket.sendall(b"".join(map(encode, ["P INSERT INTO t VALUES (2)", "R", "S"])))
print(client.until_ready(), "/", client.query("SELECT count(*) FROM t"))
END
client=$!
HELPERS+=("$client")
wait_for 30 test -e "$WORK/has_part"
lose_primary
if [[ $own == "$port" ]]; then
    wait_for 60 cluster switchover --dir "$DIR"
    choose_nodes
fi
open_session 1 "$own"
expect 1 "BEGIN; LOCK t" "BEGIN; LOCK TABLE"
touch "$WORK/goes_on"
wait_for 30 waits_at "$own" Lock
lose_primary
close_session 1
wait "$client" || fail "the client has failed"
equal "the rest of the unit, and the rows" "ERROR 40001 I / 0 SELECT 1 I" "$(cat "$WORK/said")"

say "a statement is repeated once, even if its own node refuses it between two losses"
for node in $(node_names); do [[ $(port_of "$node") != "${others% *}" ]] || home=$node; done
port=${others% *}
must "$own" "CREATE FUNCTION polls() RETURNS void LANGUAGE plpgsql AS 'BEGIN LOOP PERFORM pg_sleep(0.2), count(*) FROM t; END LOOP; END'"
open_session 3 "$port"
send 3 "INSERT INTO t VALUES (3) \\; SELECT polls()"
wait_for 30 waits_at "$own" Timeout
lose_primary
[[ $own == "$port" ]] || wait_for 60 cluster switchover --to "$home" --drain-timeout 0 --dir "$DIR"
wait_for 30 waits_at "$port" Timeout
wait_for 60 cluster switchover --drain-timeout 0 --dir "$DIR"
choose_nodes
wait_for 30 waits_at "$own" Timeout
lose_primary
answer 3
[[ $GOT == *"ERROR:  40001"* ]] || fail "the statement: $GOT"
close_session 3

say "a reader that has stayed on a former primary is not left in doubt when that is lost"
open_session 2 "${others% *}"
expect 2 "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t" "BEGIN; count; 0"
wait_for 60 cluster switchover --dir "$DIR"
expect 2 "SELECT count(*) FROM t" "count; 0"
send 2 "SELECT count(*) FROM pg_sleep(3) \\; COMMIT"
wait_for 30 waits_at "$own" Timeout
kill_node "$primary"
answer 2
equal "its last Query" "count; 1; (1 row); COMMIT" "$GOT"
