"""reads_client.py CASE CLUSTER_PROGRAM ROLE=NAME:PORT ...: the promises of docs/ops/reads.md.

The roles are the parameters of the case. A broken promise ends the program with a message.
For read_consistency_test.sh and long_reads_test.sh.
"""
import collections
import json
import struct
import subprocess
import sys
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from protocol_client import Client

Node = collections.namedtuple("Node", "name port")
REST_OFFSET = 1000


def cluster(*arguments):
    subprocess.run((sys.argv[2],) + arguments, check=True, stdout=subprocess.DEVNULL)


def equal(what, wanted, got):
    if wanted != got:
        sys.exit(f"{what}: expected {wanted!r}, got {got!r}")


def wait_for(what, holds):
    end = time.monotonic() + 30
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"waited in vain until {what}")
        time.sleep(0.05)


def must(client, text):
    said = client.query(text)
    if "ERROR" in said or "FATAL" in said:
        sys.exit(f"{text}: {client.error}")
    return said


def connect(node, level, staleness="0"):
    return Client(node.port, options=f"-c rustydb.read_consistency={level} -c rustydb.max_staleness={staleness}")


def execute(client, portal="", rows=0):
    client.send("E", portal.encode() + b"\0" + struct.pack("!i", rows))
    client.send("S")
    return client.until_ready()


def extended(client, text, portal="", rows=0):
    client.send("P", b"\0" + text.encode() + b"\0\0\0")
    client.send("B", portal.encode() + b"\0\0" + b"\0" * 6)
    return execute(client, portal, rows)


class Reader:
    """One way to read a value: a protocol, and perhaps a block that is open before the write."""

    BLOCKS = (None, "BEGIN READ ONLY", "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ")

    def __init__(self, node, level, staleness, protocol, block):
        self.client, self.protocol, self.block = connect(node, level, staleness), protocol, block
        self.what = f"{level} ({staleness}) on {node.name}, {protocol.__name__}, {block}"

    def begin(self):
        if self.block:
            must(self.client, self.block)

    def read(self, text):
        words = self.protocol(self.client, text).split()
        if self.block:
            must(self.client, "ROLLBACK")
        return words[1] if words[0] == "ERROR" else words[0]


def readers(node, level, staleness="0"):
    return [Reader(node, level, staleness, protocol, block)
            for protocol in (Client.query, extended) for block in Reader.BLOCKS]


def sees_each_write(writer, all_readers):
    """The read follows the commit at once, when a replica has seldom applied it."""
    for reader in all_readers:
        for _ in range(3):
            reader.begin()
            number = must(writer, "UPDATE one SET n = n + 1 RETURNING n").split()[0]
            equal(reader.what, number, reader.read("SELECT n FROM one"))
        reader.begin()
        must(writer, f"CREATE TABLE t{number} AS SELECT 7")
        equal(reader.what + ", a new table", "7", reader.read(f"SELECT * FROM t{number}"))


def probe(node, lag):
    try:
        answer = urllib.request.urlopen(f"http://127.0.0.1:{node.port + REST_OFFSET}/replica?lag={lag}", timeout=20)
    except urllib.error.HTTPError as refusal:
        answer = refusal
    return answer.getcode(), json.load(answer)["lag_seconds"]


def connected(primary, voter, other, learner):
    """Strong and bounded reads see the primary's commits, and session reads those made through their node."""
    writer = Client(primary.port)
    must(writer, "CREATE TABLE one AS SELECT 0 AS n")
    stays = readers(primary, "strong")
    for node in primary, voter, learner:
        sees_each_write(writer, readers(node, "strong") + readers(node, "bounded"))
        sees_each_write(Client(node.port), readers(node, "session"))
    for node in (voter, learner) * 10:
        number = must(writer, "UPDATE one SET n = n + 1 RETURNING n").split()[0]
        equal("a new connection", number, must(Client(node.port), "SELECT n FROM one").split()[0])
    strong = connect(voter, "strong")
    for number in range(20):
        must(writer, f"CREATE ROLE new{number}")
        must(strong, f"SET ROLE new{number}")
    must(strong, "RESET ROLE")
    equal("a strong read runs on its replica", "t SELECT 1 I", strong.query("SELECT pg_is_in_recovery()"))
    equal("a name that a replica does not find", "BEGIN ERROR 42704 E", strong.query("BEGIN READ ONLY; SET CONSTRAINTS nope DEFERRED"))
    must(strong, "ROLLBACK; BEGIN READ ONLY")
    equal("a write in a READ ONLY block", "ERROR 25006 E", strong.query("DELETE FROM one"))
    cluster("switchover", "--from", primary.name, "--to", other.name)
    sees_each_write(Client(other.port), stays)
    cluster("switchover", "--from", other.name, "--to", primary.name)


def cut_off(primary, voter, other, learner):
    """The primary and the learner miss a commit, and then reach no voter."""
    lonely = primary, learner
    old = must(Client(primary.port), "UPDATE one SET n = n + 1 RETURNING n").split()[0]
    committed = time.monotonic()
    for node in lonely:
        equal("before the cut", old, connect(node, "strong").query("SELECT n FROM one").split()[0])
    wait_for("an idle replica is known to be fresh", lambda: time.monotonic() > committed + 1 and probe(learner, "500ms")[0] == 200)
    answering = [r for node in lonely for r in readers(node, "local") + readers(node, "bounded", "1h")]
    refusing = [r for node in lonely for r in readers(node, "strong") + readers(node, "bounded", "500ms")]
    for reader in refusing:
        reader.begin()
    impatient = connect(learner, "strong")

    for node in lonely:
        cluster("local", "pause", node.name)
    unhealthy = "SELECT count(*) FROM v_cluster_nodes WHERE status = 'unhealthy'"
    for node in voter, other:
        wait_for("the links are down", lambda: Client(node.port).query(unhealthy).startswith("2 "))
    new = must(Client(voter.port), "UPDATE one SET n = n + 1 RETURNING n").split()[0]
    committed = time.monotonic()
    for node in voter, other:
        cluster("local", "pause", node.name)
    time.sleep(0.5)  # the commit is older than the bound
    with ThreadPoolExecutor(len(refusing)) as pool:
        answers = [pool.submit(reader.read, "SELECT n FROM one") for reader in refusing]
        for node in lonely:
            cluster("local", "resume", node.name)
        for reader in answering:
            reader.begin()
            equal(reader.what, old, reader.read("SELECT n FROM one"))
        equal("a timeout", "SET ERROR 57014 I", impatient.query("SET statement_timeout = 50; SELECT 1"))
        equal("the way out", f"SET {old} SELECT 1 I", impatient.query("SET rustydb.read_consistency = local; TABLE one"))
        missed_s = time.monotonic() - committed
        code, lag_s = probe(learner, "500ms")
        equal(f"/replica, {lag_s} s after {missed_s} s", (503, True), (code, lag_s >= missed_s))
        for reader, answer in zip(refusing, answers):
            deposed = answer.result() == "40001" and reader.what.startswith(f"strong (0) on {primary.name}")
            equal(reader.what, "40001" if deposed else "57P03", answer.result())

    for node in voter, other:
        cluster("local", "resume", node.name)
    wait_for("the learner is back", lambda: probe(learner, "2s")[0] == 200)
    for reader in readers(learner, "strong") + readers(primary, "bounded"):
        reader.begin()
        equal(reader.what, new, reader.read("SELECT n FROM one"))


ROWS = 3000
CHANGES = {
    "vacuumed": ["UPDATE vacuumed SET a = -a", "DELETE FROM vacuumed WHERE a < -9", "VACUUM vacuumed"],
    "truncated": ["TRUNCATE truncated", "INSERT INTO truncated VALUES (0, '')"],
    "altered": ["ALTER TABLE altered DROP b", "ALTER TABLE altered ALTER a TYPE numeric USING -a"],
    "unindexed": ["ALTER TABLE unindexed DROP CONSTRAINT unindexed_pkey", "DELETE FROM unindexed"],
    "reindexed": ["DELETE FROM reindexed WHERE a > 9", "REINDEX TABLE reindexed"],
    "dropped": ["DROP TABLE dropped"],
    "swapped": ["ALTER TABLE swapped RENAME TO away", "CREATE TABLE swapped (a int)"],
}


def begin_long_reads(node, table):
    """Begins four reads of the table. Each of the functions returned ends one and gives its values of `a`."""
    block, cursor, portal, running = (connect(node, "strong") for _ in range(4))
    by_index = f"SELECT a FROM {table} WHERE a > 0 ORDER BY a"
    must(block, "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ; SELECT 1")
    must(block, f"LOCK {table} IN ACCESS SHARE MODE")
    must(cursor, f"BEGIN READ ONLY; DECLARE c NO SCROLL CURSOR FOR SELECT a, b FROM {table}")
    must(portal, "BEGIN READ ONLY; SET LOCAL enable_seqscan = off")
    fetched, executed = cursor.query("FETCH 1 c").split()[:1], extended(portal, by_index, "p", 1).split()[:1]
    running.send("Q", f"SELECT a, repeat(b, 100) FROM {table}\0".encode())  # more than the socket holds
    equal("the statement runs", True, running.speaks(20))
    return [lambda: block.query(by_index).split()[:-3], lambda: fetched + cursor.query("FETCH ALL c").split()[:-3],
            lambda: executed + execute(portal, "p").split()[:-3], lambda: running.until_ready().split()[:-3]]


def long_reads(primary, replica):
    """Reads on a replica keep their rows whatever the primary does to the table, and apply goes on meanwhile."""
    writer, witness = Client(primary.port), connect(replica, "strong")
    for table in CHANGES:
        must(writer, f"CREATE TABLE {table} (a int PRIMARY KEY, b text)")
        must(writer, f"INSERT INTO {table} SELECT g, repeat('x', 50) FROM generate_series(1, {ROWS}) g")
    reads = {table: begin_long_reads(replica, table) for table in CHANGES}
    for table, changes in CHANGES.items():
        for change in changes:
            must(writer, change)
            text = f"SELECT sum(a) FROM {table}"
            equal(f"the replica after {change}", writer.query(text), witness.query(text))
    # New pages would take the places of any that were freed too early.
    for _ in range(2):
        must(writer, f"INSERT INTO vacuumed SELECT min(a) - g, 'new' FROM vacuumed, generate_series(1, {ROWS}) g GROUP BY g")
        must(witness, "SELECT 1")
        must(witness, "CHECKPOINT")
        time.sleep(1)  # the replica's own vacuum has a turn
    for table, endings in reads.items():
        for number, ending in enumerate(endings):
            values = ending()
            equal(f"read {number} of {table}, {values[-3:]}", True, sorted(values) == sorted(map(str, range(1, ROWS + 1))))
    newest_rights(writer, replica)
    dump_on_the_primary(writer, Client(primary.port))
    untouched_table(writer, replica)


def untouched_table(writer, replica):
    """A block finds a truncated table empty, unless it has read it or has imported its snapshot."""
    must(writer, "CREATE TABLE seen AS SELECT 1 a; CREATE TABLE unseen AS SELECT 1 a")
    block, worker = connect(replica, "strong"), connect(replica, "strong")
    must(block, "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ; TABLE seen")
    snapshot = block.query("SELECT pg_export_snapshot()").split()[0]
    must(worker, f"BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '{snapshot}'")
    must(writer, "TRUNCATE seen, unseen")
    must(connect(replica, "strong"), "SELECT 1")
    for client, table, wanted in (block, "seen", "1"), (block, "unseen", "0"), (worker, "seen", "1"):
        said = must(client, f"SELECT count(*) FROM {table}")
        equal(f"rows of {table}", wanted, said.split()[0])


def dump_on_the_primary(writer, dumper):
    """pg_dump locks its tables after it has taken its snapshot. A rewrite in between must not empty them."""
    must(writer, "CREATE TABLE dumped AS SELECT 7 a")
    must(dumper, "SET application_name = pg_dump")
    must(dumper, "BEGIN; SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY; SELECT 1")
    must(writer, "ALTER TABLE dumped ALTER a TYPE bigint")
    equal("a rewritten table", "7", dumper.query("SELECT a FROM dumped").split()[0])


def newest_rights(writer, replica):
    """A block that keeps the shape of its tables still loses its privileges on them."""
    must(writer, "CREATE ROLE reader; CREATE TABLE parts (a int) PARTITION BY LIST (a)")
    must(writer, "CREATE TABLE part PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (1)")
    for table in "gone", "revoked", "guarded":
        must(writer, f"CREATE TABLE {table} AS SELECT 1 a")
    must(writer, "GRANT SELECT ON parts, gone, revoked, guarded TO reader")
    block = connect(replica, "strong")
    must(block, "SET ROLE reader")
    must(block, "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ; SELECT 1")
    must(block, "LOCK parts, guarded IN ACCESS SHARE MODE; SAVEPOINT s")
    must(writer, "DROP TABLE part, gone; REVOKE ALL ON revoked FROM reader; ALTER TABLE revoked ALTER a TYPE text")
    must(writer, "ALTER TABLE guarded ALTER a TYPE text, ENABLE ROW LEVEL SECURITY")
    must(connect(replica, "strong"), "SELECT 1")
    for table, wanted in ("parts", "1 "), ("gone", "1 "), ("revoked", "42501"), ("guarded", "40001"):
        said = block.query(f"SELECT a FROM {table}")
        equal(f"{table}: {said}", True, wanted in said.split("SELECT")[0])
        must(block, "ROLLBACK TO s")


if __name__ == "__main__":
    nodes = {}
    for argument in sys.argv[3:]:
        role, place = argument.split("=")
        nodes[role] = Node(place.split(":")[0], int(place.split(":")[1]))
    globals()[sys.argv[1]](**nodes)
