#!/usr/bin/env bash
# stale_rights_test.sh: a node that has hung passes on no right that was taken away meanwhile.
source "$(dirname "$0")/lib.sh"
up 5
mapfile -t nodes < <(for name in $(node_names); do echo "$name $(port_of "$name") $(node_pid "$name")"; done)
python3 -B - "$ROOT/tests/cluster" "$BIN/rusty-db-cluster" "$DIR" "${nodes[@]}" <<'PY' || fail "see above"
import base64
import collections
import contextlib
import http.client
import os
import pathlib
import signal
import struct
import subprocess
import sys
import time

sys.path.insert(0, sys.argv[1])
from protocol_client import PROTOCOL, Client

TOOL, DIR = sys.argv[2:4]
Node = collections.namedtuple("Node", "name port pid")
NODES = [Node(name, int(port), int(pid)) for name, port, pid in map(str.split, sys.argv[4:])]
STALE = {"rustydb.read_consistency": "local"}


def must(client, *texts):
    for text in texts:
        assert "ERROR" not in client.query(text), client.error


@contextlib.contextmanager
def hanging(*nodes):
    try:
        for node in nodes:
            os.kill(node.pid, signal.SIGSTOP)
        for node in nodes:
            tasks = pathlib.Path(f"/proc/{node.pid}/task")
            while any("State:\tT" not in task.read_text() for task in tasks.glob("*/status")):
                time.sleep(0.01)
        yield
    finally:
        for node in nodes:
            os.kill(node.pid, signal.SIGCONT)


def await_answer(client, text, wanted):
    for _ in range(600):
        if client.query(text).startswith(wanted):
            return
        time.sleep(0.1)
    raise AssertionError(f"{text} is not {wanted}")


def primary_first():
    """All nodes, once they agree on the primary."""
    for _ in range(600):
        said = {Client(node.port).query("SELECT node_name FROM v$cluster_nodes WHERE role = 'primary'") for node in NODES}
        for primary in NODES:
            if said == {f"{primary.name} SELECT 1 I"}:
                return sorted(NODES, key=lambda node: node != primary)
        time.sleep(0.1)
    raise AssertionError(said)


primary, replica, *_ = primary_first()
admin = Client(primary.port)
must(admin, "CREATE ROLE crew; CREATE USER ann IN ROLE crew; CREATE USER bob", "CREATE DATABASE shop",
     "CREATE TABLE visits (who name); GRANT ALL ON visits TO PUBLIC")
await_answer(Client(replica.port), "SELECT count(*) FROM visits", "0")

# Another database gets the name of the session's.
guest = Client(replica.port, user="ann", database="shop")
with hanging(replica):
    must(admin, "DROP DATABASE shop", "CREATE DATABASE shop", "REVOKE CONNECT ON DATABASE shop FROM PUBLIC")
    owner = Client(primary.port, database="shop")
    must(owner, "CREATE TABLE orders (); GRANT ALL ON orders TO PUBLIC")
    guest.send("Q", b"INSERT INTO orders DEFAULT VALUES\0")
assert "57P0" in (said := guest.until_ready()), said
assert owner.query("SELECT count(*) FROM orders") == "0 SELECT 1 I"


# A replica that is behind takes a login under a name that is new, or has gone to another role.
def log_in_behind(name, change):
    """The session, or None if the replica has refused it because it could not catch up in time."""
    client = Client(replica.port, start=False)
    with hanging(replica):
        must(admin, "INSERT INTO visits SELECT 'x' FROM generate_series(1, 2000); DELETE FROM visits", change)
        client.packet(struct.pack("!i", PROTOCOL) + b"user\0" + name.encode() + b"\0database\0postgres\0\0")
    return client if client.until_ready() == "I" else None


for number in range(20):
    must(admin, f"CREATE USER eve{number}")
    await_answer(Client(replica.port), f"SELECT count(*) FROM pg_roles WHERE rolname = 'eve{number}'", "1")
    heir = log_in_behind(f"eve{number}", f"ALTER ROLE eve{number} RENAME TO ex{number}; CREATE USER eve{number}")
    fresh = log_in_behind(f"fay{number}", f"CREATE USER fay{number}")
    must(admin, f"ALTER ROLE fay{number} RENAME TO gil{number}; CREATE USER fay{number} SUPERUSER")
    WHO = "INSERT INTO visits VALUES (session_user) RETURNING who"
    assert not fresh or (said := fresh.query(WHO)) == f"gil{number} INSERT 0 1 I", said
    if heir:
        here = heir.query("SELECT usesysid FROM pg_stat_activity WHERE pid = pg_backend_pid()").split()[0]
        assert (said := heir.query(WHO + f" = pg_get_userbyid({here})")) == "t INSERT 0 1 I", said
    if fresh and heir and number >= 2:
        break
else:
    raise AssertionError("no login waits for the replica to catch up")
must(admin, "DELETE FROM visits")


# A REST call at that replica goes by the newest roles, too.
def call_behind(name, change):
    call = http.client.HTTPConnection("127.0.0.1", replica.port + 1000, timeout=60)
    with hanging(replica):
        must(admin, "INSERT INTO visits SELECT 'x' FROM generate_series(1, 2000); DELETE FROM visits", change)
        credentials = base64.b64encode(f"{name}:".encode()).decode()
        call.request("POST", "/api/v1/auth/login", headers={"Content-Type": "application/json",
                                                            "Authorization": "Basic " + credentials})
    return call.getresponse().status


# On a busy machine the replica may not catch up in time.
said = [(call_behind(f"hal{number}", f"CREATE USER hal{number}"),
         call_behind(f"hal{number}", f"ALTER ROLE hal{number} NOLOGIN")) for number in range(5)]
assert said.count((200, 403)) >= 4, said

# A primary that was deposed without knowing it takes a login and a SET ROLE.
ann, watcher = Client(primary.port, user="ann"), Client(replica.port)
await_answer(watcher, "SELECT count(*) FROM pg_database WHERE datname = 'shop' AND datacl IS NOT NULL", "1")
with hanging(primary):
    await_answer(watcher, "ALTER ROLE bob NOLOGIN; REVOKE crew FROM ann", "ALTER ROLE REVOKE ROLE I")
    bob = Client(primary.port, start=False)
    bob.packet(struct.pack("!i", PROTOCOL) + b"user\0bob\0database\0postgres\0\0")
    ann.send("Q", b"SET ROLE crew\0")
for client in (ann, bob):
    if "FATAL" not in client.until_ready():
        client.query("INSERT INTO visits VALUES (current_user)")
assert watcher.query("DELETE FROM visits WHERE who <> 'ann'") == "DELETE 0 I"

# A replica with rights that no primary has checked becomes the primary.
VISIT = "INSERT INTO visits VALUES (current_user)"
primary, replica, *_ = primary_first()
admin = Client(primary.port)
GRANT = "ALTER ROLE bob LOGIN; GRANT crew, chief TO ann; ALTER ROLE cat SET session_replication_role = 'Replica'"
REVOKE = "ALTER ROLE bob NOLOGIN; REVOKE crew, chief FROM ann; ALTER ROLE cat SET session_replication_role = origin"
must(admin, "CREATE ROLE chief SUPERUSER; CREATE USER cat; CREATE USER dan IN ROLE crew", GRANT,
     "ALTER ROLE dan SET session_replication_role = 'Replica'; CREATE TABLE granted ()")
await_answer(Client(replica.port), "SELECT count(*) FROM granted", "0")
bob, cat, dan = (Client(replica.port, user=name, **STALE) for name in ("bob", "cat", "dan"))
ann, muted, late = (Client(replica.port, user="ann") for _ in range(3))
born = Client(replica.port, user="ann", role="crew", **STALE)
for client in (ann, dan):
    must(client, "SET ROLE crew")
must(muted, "SET ROLE chief", "SET session_replication_role = replica", "RESET ROLE")
must(late, "SET ROLE chief")
local_role, local_value = (Client(replica.port, user="ann") for _ in range(2))
must(local_role, "BEGIN READ ONLY", "SET LOCAL ROLE crew")
must(local_value, "SET ROLE chief", "BEGIN READ ONLY", "SET LOCAL session_replication_role = replica", "RESET ROLE")
must(admin, REVOKE)
subprocess.run([TOOL, "switchover", "--to", replica.name, "--dir", DIR], check=True, stdout=subprocess.DEVNULL)
late.query("SET session_replication_role = replica; RESET ROLE")
must(ann, "BEGIN", "RESET ROLE", VISIT, "ROLLBACK")
said = [client.query(VISIT) for client in (bob, cat, ann, muted, late, born, dan)]
assert said == ["ERROR 28000 I"] + 5 * ["ERROR 42501 I"] + ["INSERT 0 1 I"], said
for client in (local_role, local_value):
    assert (said := client.query("SET TRANSACTION READ WRITE; " + VISIT)) == "SET ERROR 42501 E", said
must(local_role, "ROLLBACK", VISIT)
must(local_value, "ROLLBACK")
must(ann, "RESET ROLE", VISIT)
must(muted, "RESET ALL", VISIT)
must(admin, "ALTER ROLE dan NOLOGIN; ALTER ROLE dan RESET ALL; REVOKE crew FROM dan")
must(dan, VISIT)

# A deposed primary accepts them from a router that has hung, too.
primary, replica, *others = primary_first()
must(Client(primary.port), GRANT, "TRUNCATE visits; CREATE TABLE granted_again ()")
await_answer(Client(replica.port), "SELECT count(*) FROM granted_again", "0")
logins = [Client(replica.port, user="bob", **STALE) for _ in range(8)]
roles = [Client(replica.port, user="ann") for _ in range(8)]
for client in roles:
    must(client, "DELETE FROM visits", "SET ROLE crew")
watcher = Client(others[0].port)
with contextlib.ExitStack() as later:
    with hanging(primary, replica):
        await_answer(watcher, REVOKE, "ALTER ROLE REVOKE ROLE ALTER ROLE I")
        later.enter_context(hanging(*others))
        for client in logins + roles:
            client.send("Q", VISIT.encode() + b"\0")
    time.sleep(0.5)
for client in logins + roles:
    client.until_ready()
    client.query(VISIT)
await_answer(watcher, "DELETE FROM visits WHERE false", "DELETE 0 I")
assert (said := watcher.query("DELETE FROM visits RETURNING who")) == "DELETE 0 I", said
PY
