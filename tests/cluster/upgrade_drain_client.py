"""upgrade_drain_client.py CASE CLUSTER NAME=PORT...: clients that never retry, for upgrade_drain_test.sh.

waits       their long work at each node ends only after the tool has said that it waits for it
interrupts  the tool does not wait
fronts      the rest of a Query runs again behind the restart of its node, and then loses its primary
parts       the cancel hits the first commit of a procedure, or a pipeline behind one that has committed
idles       the last message of idle clients has no answer
overlaps    the primary always has a long statement, and the drain timeout does not run out
stops       a node that waits gets SIGTERM
"""
import re
import socket
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from conversations_client import encode
from protocol_client import Client

CASE, CLUSTER = sys.argv[1:3]
PORTS = {name: int(port) for name, port in (node.split("=") for node in sys.argv[3:])}
LONG_COPY = "COPY (SELECT repeat('x', 10000) FROM generate_series(1, 3000)) TO STDOUT"
SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT n FROM counter"


class Session(Client):
    def __init__(self, node, *first, **options):
        super().__init__(PORTS[node], **options)
        self.node, self.error, self.sent = node, "", ""
        self.socket.settimeout(120)
        for text in first:
            assert "ERROR" not in self.query(text), self.error

    def begin(self, text):
        """`text` is a Query, or steps of conversations_client.py with "|" before each."""
        self.sent += text
        self.socket.sendall(b"".join(map(encode, text.split("|")[1:] if text[0] == "|" else ["Q " + text])))
        return self

    def gets(self, wanted):
        said = self.until_ready()
        assert said == wanted, f"{self.node}: {self.sent}: {said[:200]}, not {wanted}; {self.error}"
        assert "57014" not in said or "upgrade" in self.error, self.error
        return self

    def expect(self, text, wanted):
        return self.begin(text).gets(wanted)


def value(node, query):
    return Session(node).query(query).split()[0]


def wait_for(node, query, wanted):
    for _ in range(600):
        if value(node, query) == wanted:
            return
        time.sleep(0.1)
    raise AssertionError(f"{node}: {query} is not {wanted}")


def change_version(*more):
    is_new = value("n1", "SELECT version() LIKE '%0.6.2%'") == "t"
    return subprocess.Popen([CLUSTER, "upgrade", *(["--rollback"] if is_new else ["--to", "0.6.2"]), *more],
                            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)


def primary():
    return value("n1", "SELECT node_name FROM v$cluster_nodes WHERE role = 'primary'")


def report_until_end(session, tool):
    """One long statement follows the other."""
    while tool.poll() is None:
        session.expect("SELECT 'slept' FROM pg_sleep(2)", "slept SELECT 1 I")


def unrecorded(node):
    """Idle blocks that their routers could not replay. `node` has led until now."""
    add = "INSERT INTO log VALUES ('unrecorded')"
    replayed = Session(node, "BEGIN", add)
    subprocess.run([CLUSTER, "switchover", "--drain-timeout", "0"], check=True, capture_output=True)
    replayed.expect(add, "INSERT 0 1 T")
    large = Session(node, "SET rustydb.replay_limit = '8kB'", "BEGIN", f"{add} /* {'x' * 9000} */")
    cancelled = Session(node, "BEGIN", add, "SAVEPOINT s")
    assert cancelled.query("DO $$BEGIN RAISE query_canceled; END$$") == "ERROR 57014 E"
    return [replayed, large, cancelled.expect("ROLLBACK TO s", "ROLLBACK T")]


def waits():
    admin = Session("n1", "CREATE TABLE counter AS SELECT 0 AS n; CREATE TABLE log (node text)")
    blocks, last = unrecorded(primary()), primary()
    for node in PORTS:
        wait_for(node, "SELECT n FROM counter", "0")
    snapshots = {node: Session(node, SNAPSHOT) for node in PORTS}
    copies = {node: Session(node).begin(LONG_COPY) for node in PORTS}
    dumps = [Session(node, "BEGIN", "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                     "COPY counter TO STDOUT") for node in PORTS]
    dumps += [Session(node, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT n FROM counter") for node in PORTS]
    temporary = [Session(node, "CREATE TEMP TABLE mine AS SELECT 1 AS n", "BEGIN", "UPDATE mine SET n = n + 1",
                         f"INSERT INTO log VALUES ('{node}')") for node in PORTS]
    reporters = [Session(node) for node in PORTS]
    sleepers = [Session(node).begin("SELECT 'slept' FROM pg_sleep(12)") for node in PORTS]
    admin.expect("UPDATE counter SET n = 1", "UPDATE 1 I")
    for session in dumps[:1] + dumps[-1:] + blocks:
        wait_for(last, f"SELECT count(*) FROM v$upgrade_waits WHERE pid = {session.pid}", "1")
    tool = change_version()
    reports = [ThreadPoolExecutor().submit(report_until_end, session, tool) for session in reporters]
    for line in tool.stderr:
        found = re.match(r"waiting up to \d+ s on (\w+) for \d+ sessions?; pid \d+ has been at work for \d+ s", line)
        assert found or "healthy" in line, line
        if found and found[1] in snapshots:
            node = found[1]
            Session(node).expect("UPDATE counter SET n = n + 1", "UPDATE 1 I")
            copies[node].gets("COPY 3000 I")
            for block in blocks if node == last else []:
                block.expect("COMMIT", "COMMIT I")
            for reader in [snapshots.pop(node)] + (dumps if node == last else []):
                reader.expect("SELECT n FROM counter; COMMIT", "0 SELECT 1 COMMIT I")
    assert tool.wait() == 0 and not snapshots
    for report in reports:
        report.result()
    for session in sleepers:
        session.gets("slept SELECT 1 I")
    for session in temporary:
        session.expect("UPDATE mine SET n = n + 1 RETURNING n", "3 UPDATE 1 T").expect("COMMIT", "COMMIT I")
    admin.expect("SELECT count(*) FROM log", "7 SELECT 1 I")


def overlaps():
    sessions = [Session(primary()) for _ in range(4)]
    tool = change_version("--drain-timeout", "100")
    reports = []
    for session in sessions:
        reports.append(ThreadPoolExecutor().submit(report_until_end, session, tool))
        time.sleep(0.5)
    for line in tool.stderr:
        assert not re.match(r"waiting up to 1?\d s", line), line
    assert tool.wait() == 0
    for report in reports:
        report.result()


def drawing(admin, node, name, *first):
    admin.expect(f"CREATE SEQUENCE {name}_{node}", "CREATE SEQUENCE I")
    return Session(node, f"SELECT nextval('{name}_{node}')", *first)


def first_run_sleeps(name):
    """For a session of drawing(). The second run must not find the lastval() that the first has left."""
    return (f"INSERT INTO once SELECT CASE drawn WHEN 1 THEN '{name}' ELSE 'lost_{name}' END FROM lastval() drawn, "
            f"pg_sleep(CASE nextval('{name}') + 0 * drawn WHEN 2 THEN 600 ELSE 0 END)")


def repeatable(admin, node):
    """Sessions whose statement runs again, each with its answer."""
    version = Session(node).query("SELECT version()").split()[3]
    read = f"SELECT length('\\\\') FROM pg_sleep(CASE WHEN strpos(version(), '{version}') > 0 THEN 600 ELSE 0 END)"
    alone, begun = drawing(admin, node, "alone"), drawing(admin, node, "begun")
    block = drawing(admin, node, "late", "BEGIN", f"INSERT INTO once VALUES ('early_{node}')")
    return [(Session(node, "SET standard_conforming_strings = off").begin(read), "1 SELECT 1 I"),
            (alone.begin(f"|P:named {first_run_sleeps('alone_' + node)}|R:named|S"), "INSERT 0 1 I"),
            (begun.begin("BEGIN; " + first_run_sleeps("begun_" + node)), "BEGIN INSERT 0 1 T"),
            (block.begin(first_run_sleeps("late_" + node) + "; COMMIT"), "INSERT 0 1 COMMIT I")]


def unrepeatable(node):
    """Sessions whose statement is lost, each with what it sends afterwards, and its answer."""
    commits = f"BEGIN; INSERT INTO once VALUES ('part_{node}'); COMMIT; SELECT pg_sleep(600)"
    catches = ("DO $$ BEGIN INSERT INTO mine VALUES (1); COMMIT; BEGIN PERFORM pg_sleep(600); "
               f"EXCEPTION WHEN query_canceled THEN INSERT INTO once VALUES ('lost_in_handler_{node}'); END; END $$")
    return [(Session(node).begin(LONG_COPY), None, "ERROR 57014 I"),
            (Session(node).begin(f"|P {LONG_COPY}|R|S"), None, "ERROR 57014 I"),
            (Session(node, "CREATE TEMP TABLE mine ()").begin(commits), None,
             "BEGIN INSERT 0 1 COMMIT ERROR 08007 I"),
            (Session(node, "CREATE TEMP TABLE mine (n int)").begin(catches), None, "ERROR 08007 I"),
            (Session(node).expect("COPY once FROM STDIN", "copy").begin("|d lost"), "|d lost|c", "ERROR 57014 I"),
            (Session(node).expect("|P COPY once FROM STDIN|R|S", "copy"), "|d lost|c|S", "ERROR 57014 I"),
            (Session(node).begin(f"|P INSERT INTO once VALUES ('lost_{node}')|R|H"), "|R|S",
             "INSERT 0 1 ERROR 57014 I"),
            (Session(node).begin(f"|P INSERT INTO once VALUES ('lost_at_sync_{node}')|R|H"), "|S",
             "INSERT 0 1 ERROR 57014 I"),
            (Session(node).begin(f"|P INSERT INTO once VALUES ('lost_at_query_{node}')|R|H"), "SELECT 1",
             "INSERT 0 1 ERROR 57014 I"),
            (Session(node, "BEGIN", "SAVEPOINT s").begin("|P SELECT 1|R|H"), "|S", "1 SELECT 1 ERROR 57014 E"),
            (Session(node).begin("|P VALUES (1), (2)|R 1|H"), "|E|S", "1 ERROR 57014 I")]


def interrupts():
    admin = Session(primary(), "CREATE TABLE once (name text PRIMARY KEY)")
    again = [case for node in PORTS for case in repeatable(admin, node)]
    lost = [case for node in PORTS for case in unrepeatable(node)]
    flushed = [Session(node).begin("|P SELECT pg_sleep(600)|R|H") for node in PORTS]
    unflushed = [Session(node).begin(f"|P INSERT INTO once VALUES ('lost_at_flush_{node}')|R") for node in PORTS]
    readers = [Session(node, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT version()") for node in PORTS]
    for session in [case[0] for case in again + lost] + flushed + unflushed + readers:
        wait_for(session.node, f"SELECT count(*) FROM v$upgrade_waits WHERE pid = {session.pid}", "1")
    tool = change_version("--drain-timeout", "0")
    assert tool.wait() == 0, tool.stderr.read()
    for session, wanted in again:
        session.gets(wanted).expect("COMMIT", "COMMIT I")
    for session in flushed:
        assert b"57014" in session.socket.recv(9999, socket.MSG_PEEK)
        session.begin("|S").gets("ERROR 57014 I")
    for session in unflushed:
        while (last := session.message())[0] in "12":
            pass
        # On a replica, the cancel may come before the primary has run the statement, and then answers it.
        assert last[0] == "C" or (last[0] == "E" and b"57014" in last[1]), f"{session.node}: {last}"
        session.begin("|H")
        while session.speaks(0.3):
            assert (answer := session.message())[0] == "S", f"{session.node}: {answer} answers a Flush"
        session.begin("|S").gets("ERROR 57014 I" if last[0] == "C" else "I")
    for session in readers:
        assert "restarted" in session.expect("SELECT 1", "ERROR 40001 E").error, session.error
    for session, rest, wanted in lost:
        if session.sent.endswith("|H"):  # libpq takes an error that answers no message for a notice
            assert b"57014" not in session.socket.recv(9999, socket.MSG_PEEK), session.sent
        (session.begin(rest) if rest else session).gets(wanted)
        if wanted.endswith("E"):
            session.expect("ROLLBACK", "ROLLBACK I")
        session.expect("SELECT pg_backend_pid()", f"{session.pid} SELECT 1 I")
    admin.expect("SELECT count(*) || '/' || count(*) FILTER (WHERE name ~ 'lost') FROM once", "15/0 SELECT 1 I")
    for node in PORTS:
        wait_for(node, "SELECT cost ~ '^connections kept: (1[5-9]|2.); .* 4 ran again, 13 cancelled$' "
                       f"FROM v$cluster_history WHERE kind = 'version' AND node_name = '{node}' "
                       "ORDER BY event_time DESC LIMIT 1", "t")


def fronts():
    """A retry would commit the front twice, so the loss must not give 40001."""
    node = primary()
    admin = Session(node, "CREATE TABLE front (n int); CREATE TABLE gate (); CREATE SEQUENCE behind_gate",
                    "CREATE FUNCTION await_gate(n int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN "
                    "WHILE (SELECT count(*) FROM gate) < n LOOP PERFORM pg_sleep(0.05); END LOOP; END $$")
    session = Session(node).begin("BEGIN; INSERT INTO front VALUES (1); COMMIT; INSERT INTO front VALUES (2); "
                                  "SELECT FROM await_gate(2); SELECT FROM setval('behind_gate', 7), await_gate(3)")
    anew = Session(node).begin("INSERT INTO front VALUES (NULL); SELECT 'passed' FROM await_gate(1)")
    answer = ThreadPoolExecutor().submit(session.until_ready)
    switchover = [CLUSTER, "switchover", "--drain-timeout", "0"]
    sleepers = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    wait_for(node, sleepers, "2")
    subprocess.run(switchover, check=True, capture_output=True)
    wait_for(primary(), sleepers, "2")
    admin.expect("INSERT INTO gate DEFAULT VALUES", "INSERT 0 1 I")
    anew.gets("INSERT 0 1 passed SELECT 1 I")
    tool = change_version("--drain-timeout", "0")
    assert tool.wait() == 0, tool.stderr.read()
    anew.expect("SELECT 1", "1 SELECT 1 I")  # it was idle, so the upgrade had nothing to cancel
    assert not answer.done(), answer.result()
    admin.expect("INSERT INTO gate DEFAULT VALUES", "INSERT 0 1 I")
    while not answer.done() and value(primary(), "SELECT last_value FROM behind_gate") != "7":
        time.sleep(0.1)
    subprocess.run(switchover, check=True, capture_output=True)
    assert answer.result().endswith("ERROR 08007 I"), answer.result()
    admin.expect("SELECT count(n) FROM front", "1 SELECT 1 I")


def parts():
    admin = Session(primary(), "CREATE TABLE part (n int); CREATE TABLE slow ()",
                    "CREATE FUNCTION sleep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(600); END'",
                    "CREATE CONSTRAINT TRIGGER sleep AFTER INSERT ON slow INITIALLY DEFERRED "
                    "FOR EACH ROW EXECUTE FUNCTION sleep()")
    adds = "DO 'BEGIN INSERT INTO part VALUES (1); COMMIT; INSERT INTO part VALUES (2); END'"
    firsts = [Session(node).begin("DO 'BEGIN INSERT INTO slow DEFAULT VALUES; COMMIT; END'") for node in PORTS]
    unsynced = [Session(node).begin(f"|P {adds}|R|H") for node in PORTS]
    add = "|P INSERT INTO part VALUES (10)|R"
    answered = [Session(node).begin(f"|P BEGIN|R{add}|P COMMIT|R{add}|H") for node in PORTS]
    for session in firsts + unsynced + answered:
        wait_for(session.node, f"SELECT count(*) FROM v$upgrade_waits WHERE pid = {session.pid}", "1")
    tool = change_version("--drain-timeout", "0")
    assert tool.wait() == 0, tool.stderr.read()
    for session in firsts:
        session.gets("ERROR 57014 I")
    for session in unsynced:
        session.begin("|S").gets("DO ERROR 08007 I").expect("SELECT 1", "1 SELECT 1 I")
    for session in answered:
        session.begin("|S").gets("BEGIN INSERT 0 1 COMMIT INSERT 0 1 ERROR 57014 I")
    admin.expect("SELECT sum(n) FROM part", "33 SELECT 1 I")


def idles():
    """libpq sends the rest of its data and CopyDone also behind the error of a COPY."""
    Session(primary(), "CREATE TABLE copied (n int)")
    sessions = []
    for node in PORTS:
        sessions += [Session(node).expect("COPY copied FROM STDIN", "copy").expect("|d x|d 1|c", "ERROR 22P02 I"),
                     Session(node).expect("|Q SELECT 1|c", "1 SELECT 1 I"),
                     Session(node).expect("|P SELECT 1|R|S|H", "1 SELECT 1 I"),
                     Session(node, "BEGIN").expect("|Q INSERT INTO copied VALUES (1)|H", "INSERT 0 1 T")]
    tool = change_version("--drain-timeout", "0")
    assert tool.wait() == 0, tool.stderr.read()
    for session in sessions:
        session.expect("COMMIT", "COMMIT I")


def stops():
    readers = {node: Session(node, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT 1") for node in PORTS}
    tool = change_version("--timeout", "5")
    node = next(found[1] for line in tool.stderr if (found := re.search(r" on (\w+) for ", line)))
    subprocess.run([CLUSTER, "local", "stop", node], check=True, stdout=subprocess.DEVNULL)
    readers[node].gets("FATAL 57P01 end")
    assert tool.wait() == 1


{"waits": waits, "overlaps": overlaps, "interrupts": interrupts, "fronts": fronts, "parts": parts, "idles": idles,
 "stops": stops}[CASE]()
