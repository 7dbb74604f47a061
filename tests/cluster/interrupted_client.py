"""interrupted_client.py CASE CLUSTER DIR NAME=PORT...: the clients of interrupted_test.sh and cancel_in_doubt_test.sh.

terminated  pg_terminate_backend() ends a replica's client whose statement runs on the primary
stalled     a replica's client does not read the rows of its UPDATE
held        a client cancels a statement that a switchover holds
killed      a client cancels a statement whose primary was killed, before the next one is elected
hung        the same, and the primary hangs, so that it does not take the cancel request
slow        the primary takes the cancel request after a second, and stays the primary
replayed    a client cancels while the replay of its block waits for a lock
"""
import os
import pathlib
import signal
import socket
import subprocess
import sys
import time

from protocol_client import Client

CASE, CLUSTER, DIR = sys.argv[1:4]
PORTS = {name: int(port) for name, port in (node.split("=") for node in sys.argv[4:])}


def session(node, *first):
    client = Client(PORTS[node])
    for text in first:
        assert "ERROR" not in client.query(text), client.error
    return client


def begin(client, text):
    client.send("Q", text.encode() + b"\0")
    return client


def roles():
    """The primary, and then the replicas."""
    return sorted(PORTS, key=lambda node: Client(PORTS[node]).parameters["in_hot_standby"])


def wait_for(client, query, wanted):
    for _ in range(600):
        if client.query(query).split()[0] == wanted:
            return
        time.sleep(0.1)
    raise AssertionError(f"{query} is not {wanted}")


def sleeps(table, seconds):
    return f"INSERT INTO {table} SELECT 1 FROM pg_sleep({seconds})"


def wait_for_writers(admin, table, count):
    wait_for(admin, f"SELECT count(*) FROM pg_locks WHERE relation = '{table}'::regclass", str(count))


def terminated():
    primary, replica, _ = roles()
    admin = session(primary, "CREATE TABLE ended (n int)")
    for first in ("SELECT 1", "BEGIN", "SELECT pg_advisory_lock(1)", "CREATE TEMP TABLE mine ()"):
        client = begin(session(replica, first), sleeps("ended", 600))
        wait_for_writers(admin, "ended", 1)
        admin.query(f"SELECT pg_terminate_backend({client.pid})")
        said = client.until_ready()
        assert said == "FATAL 57P01 end" and "administrator" in client.error, (first, said, client.error)
        wait_for_writers(admin, "ended", 0)
    assert admin.query("SELECT count(*) FROM ended") == "0 SELECT 1 I"


def stalled():
    """Some of these results end just behind what the buffers on their way can hold."""
    primary, replica, _ = roles()
    admin = session(primary, "CREATE TABLE unread AS SELECT g AS n FROM generate_series(8, 31) g")
    clients = []
    for n in range(8, 32):
        client = session(replica, "SET statement_timeout = '3s'")
        client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        clients.append(begin(client, f"WITH changed AS (UPDATE unread SET n = n WHERE n = {n} RETURNING n) "
                                     f"SELECT repeat('x', 10000) FROM changed, generate_series(1, {50 * n})"))
    for client in clients:
        assert client.speaks(60)
    wait_for_writers(admin, "unread", 0)


def uncancelled_in_a_switchover(kinds):
    """Of the kinds (place of the node, first statement), those whose statement has outlasted its cancel."""
    nodes = roles()
    admin = session(nodes[0])
    clients = {kind: session(nodes[kind[0]], sleeps("held", 0), kind[1]) for kind in kinds}
    blocker = begin(session(nodes[0]), sleeps("blocks", 600))
    wait_for_writers(admin, "blocks", 1)
    tool = subprocess.Popen([CLUSTER, "switchover", "--dir", DIR, "--to", nodes[1], "--drain-timeout", "60"])
    while begin(admin, "SELECT 1").speaks(1):
        admin.until_ready()
    for client in clients.values():
        begin(client, sleeps("held", 5))
    time.sleep(0.5)
    for client in [*clients.values(), blocker]:
        client.cancel()
    assert tool.wait() == 0
    return [kind for kind, client in clients.items() if not client.until_ready().startswith("ERROR 57014")]


def held():
    """As in PostgreSQL, a cancel request may overtake its statement. So each kind has ten tries."""
    session(roles()[0], "CREATE TABLE held (n int)", "CREATE TABLE blocks (n int)")
    firsts = ("SELECT 1", "CREATE TEMP TABLE mine ()", "BEGIN; " + sleeps("held", 0))
    kinds = [(place, first) for place in range(3) for first in firsts]
    for _ in range(10):
        if not (kinds := uncancelled_in_a_switchover(kinds)):
            return
        print("not cancelled:", kinds)
    raise AssertionError("the cancel was lost each time")


def pid_of(node):
    return int(pathlib.Path(DIR, node, "run/rustydb.pid").read_text().split()[0])


def cancelled_after(table, loss):
    """The third node is paused, so no primary can be elected before the cancel requests."""
    primary, replica, third = roles()
    admin = session(primary, f"CREATE TABLE {table} (n int)")
    alone = begin(session(replica), sleeps(table, 600))
    several = begin(session(replica), f"BEGIN; {sleeps(table, 600)}; COMMIT")
    block = begin(session(replica, "BEGIN", sleeps(table, 0), "SAVEPOINT s"), sleeps(table, 600))
    commit = session(replica, "BEGIN", sleeps(table, 0))
    wait_for_writers(admin, table, 4)
    os.kill(pid_of(third), signal.SIGSTOP)
    os.kill(pid_of(primary), signal.SIGSTOP)
    begin(commit, "COMMIT")
    time.sleep(0.2)
    os.kill(pid_of(primary), loss)
    time.sleep(0.2)
    for client in (alone, several, block, commit):
        client.cancel()
    time.sleep(1)
    os.kill(pid_of(third), signal.SIGCONT)
    for name, client in {"alone": alone, "several": several, "block": block}.items():
        assert client.speaks(30), f"the cancel of {name} is lost"
        said = client.until_ready()
        assert said.startswith("ERROR 57014"), (name, said, client.error)
    said = commit.until_ready()
    assert said == "COMMIT I" or said.startswith("ERROR 57014"), (said, commit.error)
    assert block.query(f"ROLLBACK TO s; SELECT count(*) > 0 FROM {table}; ROLLBACK") == "ROLLBACK t SELECT 1 ROLLBACK I"
    assert alone.query(sleeps(table, 0.1)) == "INSERT 0 1 I", "the cancel has hit the next statement"
    assert alone.query(f"SELECT count(*) FROM {table}") == f"{1 + (said == 'COMMIT I')} SELECT 1 I"
    return primary


def killed():
    subprocess.run([CLUSTER, "local", "start", cancelled_after("killed", signal.SIGKILL), "--dir", DIR], check=True)


def hung():
    os.kill(pid_of(cancelled_after("hung", signal.SIGSTOP)), signal.SIGCONT)


def slow():
    primary, replica, _ = roles()
    admin = session(primary, "CREATE TABLE slow (n int)")
    client = begin(session(replica, "CREATE TEMP TABLE mine ()"), sleeps("slow", 600))
    wait_for_writers(admin, "slow", 1)
    os.kill(pid_of(primary), signal.SIGSTOP)
    client.cancel()
    time.sleep(1)
    os.kill(pid_of(primary), signal.SIGCONT)
    assert (said := client.until_ready()) == "ERROR 57014 I", (said, client.error)
    assert client.query("SELECT count(*) FROM mine") == "0 SELECT 1 I", client.error


def replayed():
    primary, replica, third = roles()
    session(primary, "CREATE TABLE replayed (n int)")
    clients = [session(node, "BEGIN", sleeps("replayed", 0)) for node in (replica, third)]
    subprocess.run([CLUSTER, "switchover", "--dir", DIR, "--to", third, "--drain-timeout", "0"], check=True)
    holder = session(third, "BEGIN", "LOCK replayed")
    for client in clients:
        begin(client, "SELECT 1")
    wait_for(holder, "SELECT count(*) FROM pg_locks WHERE relation = 'replayed'::regclass AND NOT granted", "2")
    for client in clients:
        client.cancel()
        assert (said := client.until_ready()) == "ERROR 57014 E", (said, client.error)


{case.__name__: case for case in (terminated, stalled, held, killed, hung, slow, replayed)}[CASE]()
