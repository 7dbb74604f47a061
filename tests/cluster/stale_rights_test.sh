#!/usr/bin/env bash
# stale_rights_test.sh: a node that has hung passes on no right that was taken away meanwhile.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | head -n 1)
python3 -B - "$ROOT/tests/cluster" "$(port_of "$primary")" "$(node_pid "$primary")" "$(port_of "$replica")" "$(node_pid "$replica")" <<'PY' || fail "see above"
import contextlib
import os
import pathlib
import signal
import struct
import sys
import time

sys.path.insert(0, sys.argv[1])
from protocol_client import PROTOCOL, Client

PRIMARY, PRIMARY_PID, REPLICA, REPLICA_PID = map(int, sys.argv[2:])


def must(client, *texts):
    for text in texts:
        assert "ERROR" not in client.query(text), client.error


@contextlib.contextmanager
def hanging(pid):
    os.kill(pid, signal.SIGSTOP)
    try:
        while any("State:\tT" not in task.read_text() for task in pathlib.Path(f"/proc/{pid}/task").glob("*/status")):
            time.sleep(0.01)
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


def await_answer(client, text, wanted):
    for _ in range(600):
        if client.query(text).startswith(wanted):
            return
        time.sleep(0.1)
    raise AssertionError(f"{text} is not {wanted}")


admin = Client(PRIMARY)
must(admin, "CREATE ROLE crew; CREATE USER ann IN ROLE crew; CREATE USER bob", "CREATE DATABASE shop",
     "CREATE TABLE visits (who name); GRANT ALL ON visits TO PUBLIC")
await_answer(Client(REPLICA), "SELECT count(*) FROM visits", "0")

# Another database gets the name of the session's.
guest = Client(REPLICA, user="ann", database="shop")
with hanging(REPLICA_PID):
    must(admin, "DROP DATABASE shop", "CREATE DATABASE shop", "REVOKE CONNECT ON DATABASE shop FROM PUBLIC")
    owner = Client(PRIMARY, database="shop")
    must(owner, "CREATE TABLE orders (); GRANT ALL ON orders TO PUBLIC")
    guest.send("Q", b"INSERT INTO orders DEFAULT VALUES\0")
assert "57P0" in (said := guest.until_ready()), said
assert owner.query("SELECT count(*) FROM orders") == "0 SELECT 1 I"

# A primary that was deposed without knowing it takes a login and a SET ROLE.
ann, watcher = Client(PRIMARY, user="ann"), Client(REPLICA)
await_answer(watcher, "SELECT count(*) FROM pg_database WHERE datname = 'shop' AND datacl IS NOT NULL", "1")
with hanging(PRIMARY_PID):
    await_answer(watcher, "ALTER ROLE bob NOLOGIN; REVOKE crew FROM ann", "ALTER ROLE REVOKE ROLE I")
    bob = Client(PRIMARY, start=False)
    bob.packet(struct.pack("!i", PROTOCOL) + b"user\0bob\0database\0postgres\0\0")
    ann.send("Q", b"SET ROLE crew\0")
for client in (ann, bob):
    if "FATAL" not in client.until_ready():
        client.query("INSERT INTO visits VALUES (current_user)")
assert watcher.query("DELETE FROM visits WHERE who <> 'ann'") == "DELETE 0 I"
PY
