"""handover_client.py CASE ROUNDS CLUSTER PORT...: clients that neither retry nor reconnect, for handover_test.sh.

rolling   sessions of every kind at each port, half of them over TLS, while CLUSTER upgrades and rolls back ROUNDS times
alone     the same for the only node of a cluster, whose TLS sessions end after its tls_handover_timeout_s
voter     sessions with locks, temporary tables and cursors at the only voter and at a learner
slow      the same at three voters, each of which is away for longer than a silent node is waited for
"""
import os
import shutil
import ssl
import struct
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait

from conversations_client import encode
from protocol_client import SSL, Client

CASE, ROUNDS, CLUSTER, PORTS = sys.argv[1], int(sys.argv[2]), sys.argv[3], [int(port) for port in sys.argv[4:]]
AUTHORITY = os.path.dirname(os.environ["PGSSLROOTCERT"])
IDENTITY = ("SELECT concat_ws(' ', pg_backend_pid(), inet_client_port(), current_user, session_user, lastval(), "
            "current_setting('work_mem'), current_setting('TimeZone'), current_setting('my.own'), "
            "(SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()), "
            "(SELECT string_agg(name, ',' ORDER BY name) FROM pg_prepared_statements))")


class Session(Client):
    def __init__(self, port, is_secure, **options):
        super().__init__(port, start=False)
        self.name, self.heard, self.error = f"port {port}{' with TLS' * is_secure}", [], ""
        if is_secure:
            self.packet(struct.pack("!i", SSL))
            assert self.socket.recv(1) == b"S"
            context = ssl.create_default_context(cafile=f"{AUTHORITY}/ca.crt")
            context.load_cert_chain(f"{AUTHORITY}/user-postgres/postgresql.crt",
                                    f"{AUTHORITY}/user-postgres/postgresql.key")
            self.socket = context.wrap_socket(self.socket, server_hostname="localhost")
        self.start(**options)
        assert self.said == "I", self.said

    def message(self):
        kind, body = super().message()
        if kind == "A":
            self.heard.append(int(body[4:].split(b"\0")[1]))
        return kind, body

    def expect(self, text, wanted):
        """`text` is a Query, or steps of conversations_client.py with "|" between them."""
        self.socket.sendall(b"".join(map(encode, text.split("|") if text.endswith("|S") else ["Q " + text])))
        said = self.until_ready()
        assert said == wanted, f"{self.name}: {text[:40]}: {said[:200]}, not {wanted[:200]}; {self.error}"


def write(session, key, stop):
    """Returns how often it has added 1 to its row, in blocks and outside, and has notified the listeners."""
    add = f"UPDATE account SET n = n + 1 WHERE k = {key} RETURNING pg_notify('news', '{key}')"
    session.expect(f"P:add {add}|S", "I")
    session.expect(f"P:get SELECT n FROM account WHERE k = {key}|S", "I")
    count = 0
    while not stop.wait(0.02):
        session.expect("R:add|S", " UPDATE 1 I")
        session.expect("BEGIN", "BEGIN T")
        session.expect("R:add|S", " UPDATE 1 T")
        session.expect("COMMIT", "COMMIT I")
        count += 2
        session.expect("R:get|S", f"{count} SELECT 1 I")
    return count


def settle_in(session):
    for text in ("SET work_mem = '7MB'", "SELECT set_config('my.own', 'mine', false)", "SELECT nextval('numbers')",
                 "PREPARE named AS SELECT 'named'", "LISTEN news", "SET ROLE visitor"):
        assert "ERROR" not in session.query(text), session.error
    session.expect("P:parsed SELECT 'parsed'|S", "I")
    session.identity = session.query(IDENTITY)
    assert "ERROR" not in session.identity, session.error


def is_as_before(session):
    session.expect(IDENTITY, session.identity)
    session.expect("EXECUTE named", "named SELECT 1 I")
    session.expect("R:parsed|S", "parsed SELECT 1 I")


def cancels(session, text, status):
    """A request that comes before the statement has no effect, so it is repeated."""
    session.send("Q", text.encode() + b"\0")
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(session.until_ready)
        while not answer.done():
            session.cancel()
            time.sleep(0.1)
    assert answer.result() == "ERROR 57014 " + status, f"{session.name}: {answer.result()}"


def change_version(number, *more):
    arguments = ["--rollback"] if number % 2 else ["--to", "0.6.2"]
    subprocess.run([CLUSTER, "upgrade", *arguments, *more], check=True, stdout=subprocess.DEVNULL)


def set_up():
    Session(PORTS[0], False).expect(
        "CREATE TABLE account (k int PRIMARY KEY, n int); INSERT INTO account SELECT generate_series(0, 99), 0; "
        "CREATE SEQUENCE numbers; CREATE ROLE visitor SUPERUSER",
        "CREATE TABLE INSERT 0 100 CREATE SEQUENCE CREATE ROLE I")
    for port in PORTS:
        reader = Session(port, False, options="-c rustydb.read_consistency=strong")
        reader.expect("SELECT min(n) FROM account", "0 SELECT 1 I")


def sessions(**options):
    return [Session(port, is_secure, **options) for port in PORTS for is_secure in (False, True)]


def open_blocks(blocks):
    for number, block in enumerate(blocks):
        block.expect(f"P:s UPDATE account SET n = n + 1 WHERE k = {50 + number}|P:kept SELECT|S", "I")
        block.expect("BEGIN; SET work_mem = '9MB'", "BEGIN SET T")
        block.expect("R:s|R:kept|C:s|P:s SELECT 'second'|P:made SELECT|S", "UPDATE 1  SELECT 1 T")


def commit_blocks(blocks):
    for number, block in enumerate(blocks):
        block.expect("COMMIT", "COMMIT I")
        block.expect("R:s|C:s|C:kept|C:made|S", "second SELECT 1 I")
        block.expect(f"SELECT n || current_setting('work_mem') FROM account WHERE k = {50 + number}", "19MB SELECT 1 I")


def outdated_logins():
    """Sessions whose roles and stored settings have changed since they took them."""
    admin = Session(PORTS[0], False)
    assert "ERROR" not in admin.query("CREATE ROLE staff; CREATE ROLE chief SUPERUSER; "
                                      "CREATE USER ann IN ROLE staff, chief; "
                                      "ALTER ROLE ann SET track_functions = pl"), admin.error
    all_ann = sessions(user="ann")
    for session in all_ann:
        session.expect("SET ROLE chief; SET temp_file_limit = '9MB'; SET ROLE staff", "SET SET SET I")
    assert "ERROR" not in admin.query("ALTER ROLE staff RENAME TO crew; CREATE ROLE staff SUPERUSER ROLE ann; "
                                      "ALTER ROLE ann RESET ALL; ALTER ROLE ann SET role = chief; "
                                      "ALTER ROLE ann NOLOGIN"), admin.error
    return all_ann


def keeps_its_login(session):
    session.expect("SELECT current_user; SHOW temp_file_limit; SHOW track_functions",
                   "crew SELECT 1 9MB SHOW pl SHOW I")
    session.expect("RESET ROLE; SELECT current_user", "RESET ann SELECT 1 I")


def changed_users():
    """Sessions of users who are renamed or dropped, and whose names go to superusers."""
    admin = Session(PORTS[0], False)
    assert "ERROR" not in admin.query("CREATE USER bob; CREATE USER cat SUPERUSER; CREATE USER dan SUPERUSER; "
                                      "CREATE ROLE head SUPERUSER ROLE bob; CREATE TABLE visits (n int); "
                                      "GRANT INSERT ON visits TO PUBLIC"), admin.error
    users = {name: [Session(port, False, user=name) for port in PORTS] for name in ("bob", "cat", "dan")}
    for session in users["bob"]:
        session.expect("SET ROLE head; DELETE FROM visits WHERE false", "SET DELETE 0 I")
    assert "ERROR" not in admin.query("ALTER ROLE bob RENAME TO rob; ALTER ROLE rob SUPERUSER; DROP ROLE cat; "
                                      "ALTER ROLE dan NOSUPERUSER; ALTER ROLE head NOSUPERUSER; "
                                      "CREATE USER bob SUPERUSER; CREATE USER cat SUPERUSER"), admin.error
    return users


def keep_their_users(users):
    write = "INSERT INTO visits VALUES (1); SHOW is_superuser; SHOW session_authorization"
    for session in users["bob"]:
        session.expect(write + "; SELECT session_user", "INSERT 0 1 on SHOW bob SHOW rob SELECT 1 I")
        session.expect("DO $$BEGIN PERFORM set_config('role', 'none', false); END$$", "DO I")
        session.expect(write + "; SELECT current_user", "INSERT 0 1 off SHOW bob SHOW rob SELECT 1 I")
    for name in ("cat", "dan"):
        for session in users[name]:
            session.expect(write, f"INSERT 0 1 on SHOW {name} SHOW I")
            session.expect("DELETE FROM visits", "ERROR 42501 I")
            assert session.parameters["is_superuser"] == "on", session.name


def rolling():
    quiet, holders, blocks, stop = sessions(TimeZone="Asia/Tokyo"), sessions(), sessions(), threading.Event()
    for number, (session, holder) in enumerate(zip(quiet, holders)):
        settle_in(session)
        holder.expect(f"SELECT pg_advisory_lock({number})", " SELECT 1 I")
        session.expect("CREATE TEMP TABLE mine AS SELECT 7", "SELECT 1 I")
        holder.expect("DECLARE held CURSOR WITH HOLD FOR SELECT 8", "DECLARE CURSOR I")
    open_blocks(blocks)
    begun, outdated, users = sessions(), outdated_logins(), changed_users()
    for session in begun:
        session.expect("BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN T")
    lost = sessions()
    # No replay gives the same time again. These blocks write, because an upgrade would wait for readers.
    for key, session in enumerate(lost, 1000):
        session.expect("BEGIN ISOLATION LEVEL SERIALIZABLE", "BEGIN T")
        assert session.query(f"INSERT INTO account VALUES ({key}, 0) RETURNING clock_timestamp()").endswith("T")
    with ThreadPoolExecutor(len(quiet)) as pool:
        writers = [pool.submit(write, session, key, stop) for key, session in enumerate(sessions())]
        try:
            for number in range(ROUNDS):
                change_version(number)
                for session in quiet:
                    is_as_before(session)
                    session.expect("TABLE mine", "7 SELECT 1 I")
                if number == 0:
                    commit_blocks(blocks)
                    for session in begun:
                        session.expect("SHOW transaction_isolation; COMMIT", "repeatable read SHOW COMMIT I")
                    for session in lost:
                        session.expect("SELECT 1", "ERROR 40001 E")
                        session.expect("ROLLBACK AND CHAIN", "ROLLBACK T")
                        session.expect("SHOW transaction_isolation; COMMIT", "serializable SHOW COMMIT I")
                    cancels(holders[0], "SELECT pg_advisory_lock(1)", "I")
        finally:
            stop.set()
        counts = [writer.result() for writer in writers]
    for session in outdated:
        keeps_its_login(session)
    keep_their_users(users)
    for number, (session, holder) in enumerate(zip(quiet, holders)):
        holder.expect("FETCH held", "8 FETCH 1 I")
        cancels(session, "SELECT pg_sleep(50)", "I")
        while len(session.heard) < sum(counts):
            session.message()
        assert [session.heard.count(key) for key in range(len(counts))] == counts, session.name
        session.expect(f"SELECT pg_try_advisory_xact_lock({number})", "f SELECT 1 I")
        holder.expect(f"SELECT pg_advisory_unlock({number})", "t SELECT 1 I")
        holder.expect(f"SELECT '{'x' * 3000000}'", "x" * 3000000 + " SELECT 1 I")
    print(f"{ROUNDS} changes of the version, {sum(counts)} commits, no error")


def alone():
    (plain, secure), blocks = sessions(TimeZone="Asia/Tokyo"), sessions()
    holder, temporary, reader, unread = (Session(PORTS[0], False) for _ in range(4))
    settle_in(plain)
    plain.expect("P SELECT 'unnamed'|S", "I")
    open_blocks(blocks)
    holder.expect("SELECT pg_advisory_lock(1)", " SELECT 1 I")
    waiter = Session(PORTS[0], False)
    waiter.send("Q", b"SELECT pg_advisory_lock(1)\0")
    while temporary.query("SELECT count(*) FROM pg_locks WHERE NOT granted") != "1 SELECT 1 I":
        time.sleep(0.05)
    temporary.expect("CREATE TEMP TABLE account (n int)", "CREATE TABLE I")
    reader.expect("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM account WHERE k = 0", "BEGIN 0 SELECT 1 T")
    revoked = Session(PORTS[0], True)
    revoked.expect("BEGIN", "BEGIN T")
    half = encode("Q SELECT 'whole'")
    unread.socket.sendall(encode("Q SELECT repeat('x', 900000)") + half[:9])
    assert unread.speaks(30)
    change_version(0, "--accept-downtime", "--drain-timeout", "0")

    plain.expect("R|S", "unnamed SELECT 1 I")
    is_as_before(plain)
    unread.socket.sendall(half[9:])
    assert [unread.until_ready(), unread.until_ready()] == ["x" * 900000 + " SELECT 1 I", "whole SELECT 1 I"]
    unread.expect("UPDATE account SET n = 1 WHERE k = 0", "UPDATE 1 I")
    reader.expect("SELECT n FROM account WHERE k = 0", "ERROR 40001 E")
    reader.expect("ROLLBACK", "ROLLBACK I")
    holder.expect("SELECT pg_advisory_unlock(1)", "t SELECT 1 I")
    assert waiter.until_ready() == " SELECT 1 I", waiter.error
    temporary.expect("SELECT count(*) FROM account", "0 SELECT 1 I")
    assert secure.until_ready() == "FATAL 57P01 end" and "before an upgrade" in secure.error
    commit_blocks(blocks[:1])
    blocks[1].expect("COMMIT", "COMMIT I")  # it was not ended in its block
    assert blocks[1].until_ready() == "FATAL 57P01 end"
    revoked.expect("SELECT 1", "1 SELECT 1 T")
    subprocess.run([CLUSTER, "revoke", "--authority", AUTHORITY, "--user", "postgres"], check=True,
                   stdout=subprocess.DEVNULL)
    shutil.copy(f"{AUTHORITY}/ca.crl", f"{AUTHORITY}/../n1/conf/secrets/tls")
    while revoked.query("SELECT 1") != "end":
        time.sleep(0.1)
    is_as_before(plain)


def contend(session, keys, stop):
    while not stop.wait(0.01):
        said = session.query(f"SELECT bool_or(pg_try_advisory_lock(k)) FROM generate_series(0, {keys - 1}) k")
        assert said in ("f SELECT 1 I", "ERROR 57P03 I"), f"{session.name}: {said}; {session.error}"


def use_all(session, key, stop):
    while not stop.wait(0.02):
        session.expect("UPDATE mine SET n = n + 1", "UPDATE 1 I")
        session.count += 1
    session.expect(f"SELECT pg_advisory_unlock({key}) AND n = {session.count} FROM mine", "t SELECT 1 I")


def keepers(rounds, rows):
    """Idle holders, busy ones, and some in a block. Nobody else gets their locks meanwhile."""
    idle, busy, blocks = ([Session(port, False) for port in PORTS] for _ in range(3))
    for key, session in enumerate(idle + busy + blocks):
        session.count = 0
        session.expect(f"SELECT pg_advisory_lock({key}); CREATE TEMP TABLE mine AS SELECT 0 AS n",
                       " SELECT 1 SELECT 1 I")
    for session in idle:
        session.expect(f"CREATE TEMP TABLE big AS SELECT n, repeat('x', 1000) FROM generate_series(1, {rows}) n; "
                       "DECLARE held CURSOR WITH HOLD FOR VALUES (1), (2); FETCH held",
                       f"SELECT {rows} DECLARE CURSOR 1 FETCH 1 I")
    for session in blocks:
        session.expect("BEGIN; UPDATE mine SET n = 7", "BEGIN UPDATE 1 T")
    stop, stop_contending = threading.Event(), threading.Event()
    with ThreadPoolExecutor(2 * len(PORTS)) as pool:
        others = [pool.submit(contend, Session(port, False), 3 * len(PORTS), stop_contending) for port in PORTS]
        users = [pool.submit(use_all, session, len(PORTS) + i, stop) for i, session in enumerate(busy)]
        try:
            for number in range(rounds):
                change_version(number, "--accept-downtime")
                Session(PORTS[0], False).expect("CREATE TEMP TABLE mine ()", "CREATE TABLE I")
                for session in blocks if number == 0 else []:
                    session.expect("COMMIT; TABLE mine", "COMMIT 7 SELECT 1 I")
        finally:
            stop_contending.set()
            wait(others)
            stop.set()
        for task in others + users:
            task.result()
    for key, session in enumerate(idle):
        session.expect(f"SELECT count(*) FROM big; FETCH held; SELECT pg_advisory_unlock({key})",
                       f"{rows} SELECT 1 2 FETCH 1 t SELECT 1 I")


def stopped():
    """A stop of the server reaches the clients of the process that carries their TLS."""
    both = sessions()
    change_version(ROUNDS)
    stop = os.environ.get("STOP_COMMAND", "").split() or [CLUSTER, "local", "down"]
    subprocess.run(stop, check=True, stdout=subprocess.DEVNULL)
    for session in both:
        assert session.until_ready() == "FATAL 57P01 end", session.name


set_up()
if CASE == "rolling":
    rolling()
    stopped()
elif CASE == "alone":
    alone()
elif CASE == "voter":
    keepers(ROUNDS, 20000)
else:
    keepers(1, 10)
