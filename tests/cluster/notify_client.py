"""notify_client.py PART ARGUMENT...: the sessions of notify_test.sh."""
import os
import signal
import struct
import sys
import time

from protocol_client import Client


class Listener(Client):
    """Keeps the notifications that come between other messages."""

    def __init__(self, port, **options):
        self.heard = []
        super().__init__(int(port), options="-c rustydb.read_consistency=strong", **options)

    def message(self):
        kind, body = super().message()
        if kind == "A":
            channel, payload = body[4:].decode().split("\0")[:2]
            self.heard.append((struct.unpack("!i", body[:4])[0], channel, payload))
        return kind, body

    def must(self, text):
        said = self.query(text)
        assert "ERROR" not in said and "FATAL" not in said, (text, said)
        return said

    def await_payload(self, payload):
        while not self.heard or self.heard[-1][2] != payload:
            kind, body = self.message()
            assert kind == "A", (kind, body)


DIALOGUE = """
b NOTIFY a, 'before'
a LISTEN a
b NOTIFY a; NOTIFY a; NOTIFY a, 'x'; NOTIFY other; SELECT pg_notify('a', NULL), pg_notify('a', 'x')
c NOTIFY a, 'in another database'
a BEGIN; LISTEN "B b:1"; NOTIFY "B b:1", 'own'; SELECT pg_listening_channels()
b NOTIFY a, 'held back'
a COMMIT
a SELECT pg_listening_channels()
a BEGIN; SELECT * FROM pg_listening_channels(); UNLISTEN a; ROLLBACK
b BEGIN; NOTIFY a, '1'; SAVEPOINT s; NOTIFY a, '2'; NOTIFY a, '1'; ROLLBACK TO s; NOTIFY a, '3'; NOTIFY a, '2'; COMMIT
b BEGIN; NOTIFY a, 'undone'; ROLLBACK
b NOTIFY a, 'failed'; SELECT 1 / 0
b DO $$BEGIN NOTIFY a, 'kept'; BEGIN NOTIFY a, 'caught'; RAISE 'x'; EXCEPTION WHEN others THEN NULL; END; END$$
b BEGIN; SET TRANSACTION READ ONLY; NOTIFY a, 'read only'; COMMIT
b CREATE TABLE job (id int)
b CREATE FUNCTION say() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_notify(''a'', NEW::text); RETURN NEW; END'
b CREATE TRIGGER t AFTER INSERT ON job FOR EACH ROW EXECUTE FUNCTION say()
a INSERT INTO job VALUES (1), (2), (1)
b DROP TABLE job; DROP FUNCTION say
a BEGIN
b NOTIFY a, 'dropped'; NOTIFY "B b:1", 'stays'
a UNLISTEN a; UNLISTEN "B b:1"; LISTEN "B b:1"; COMMIT
a DO $$BEGIN EXECUTE 'LISTEN dynamic'; END$$
a BEGIN READ ONLY
a LISTEN local
a COMMIT
a BEGIN; SELECT pg_listening_channels(); COMMIT
b NOTIFY dynamic; NOTIFY local; NOTIFY a
a DISCARD ALL
b NOTIFY dynamic
a BEGIN; SELECT pg_listening_channels(); LISTEN a; COMMIT
a NOTIFY a; NOTIFY local
a UNLISTEN *
a NOTIFY a
b SELECT pg_notify('', 'x')
b SELECT pg_notify(NULL, 'x')
b SELECT pg_notify(repeat('c', 64), 'x')
b SELECT pg_notify('a', repeat('p', 8000))
b SELECT pg_notify(repeat('c', 63), repeat('p', 7999)), pg_notification_queue_usage()
"""


def dialogue(port, other_port):
    """Prints what each statement answers, and what the listener has heard after it."""
    sessions = {"a": Listener(port), "b": Listener(other_port), "c": Listener(other_port, database="template1")}
    names = {session.pid: name for name, session in sessions.items()}
    listener = sessions["a"]
    for line in DIALOGUE.strip().split("\n"):
        print(line, "->", sessions[line[0]].query(line[2:]))
        if line[0] != "a":
            listener.must("SELECT FROM pg_class LIMIT 1")  # on a replica, this waits for the commit
        print("  ", [(names[pid], channel, payload) for pid, channel, payload in listener.heard])
        listener.heard.clear()


def large(port, other_port):
    """A transaction of several log entries, which also is more than a client's buffer holds."""
    listener = Listener(port)
    listener.must("LISTEN a")
    Listener(other_port).must("SELECT count(pg_notify('a', lpad(n::text, 500))) FROM generate_series(1, 10000) n")
    listener.await_payload("10000".rjust(500))
    assert [int(one[2]) for one in listener.heard] == list(range(1, 10001))
    # A read that waits for a commit also waits until all of its notifications are published, however long that takes.
    sender = Listener(other_port)
    for _ in range(3):
        listener.heard.clear()
        sender.must("SELECT count(pg_notify('other', n::text)) FROM generate_series(1, 200000) n; NOTIFY a, 'last'")
        listener.must("SELECT FROM pg_class LIMIT 1")
        assert [one[2] for one in listener.heard] == ["last"], listener.heard


def overflow(port):
    """The listener that stays in a transaction loses its connection, and no other one does."""
    slow, fast, sender = Listener(port), Listener(port), Listener(port)
    slow.must("LISTEN a")
    slow.must("BEGIN")
    fast.must("LISTEN b")
    for _ in range(9):
        sender.must("SELECT count(pg_notify('a', lpad(n::text, 7999))) FROM generate_series(1, 4000) n; NOTIFY b")
    assert slow.query("COMMIT") == "COMMIT I"
    assert slow.until_ready() == "FATAL 54000 end" and not slow.heard
    fast.must("SELECT 1")
    assert len(fast.heard) == 9


def limits(port):
    """A transaction with too many notifications fails, and so does a listener whose LISTEN is reported too late."""
    listener, sender = Listener(port), Listener(port)
    flood = "SELECT count(pg_notify('a', lpad(n::text, 7999))) FROM generate_series(1, %d) n"
    assert sender.query(flood % 17000) == "ERROR 54000 I"
    for text in (b"BEGIN", b"LISTEN a", b"COMMIT"):
        listener.send("P", b"\0" + text + b"\0\0\0")
        listener.send("B", bytes(8))
        listener.send("E", bytes(5))
    listener.send("H")
    while listener.message() != ("C", b"COMMIT\0"):
        pass
    late, witness = Listener(port), Listener(port)
    sender.must("SELECT pg_advisory_lock(1)")
    late.send("Q", b"BEGIN; LISTEN a; COMMIT; SELECT pg_advisory_xact_lock(1)\0")
    while sender.query("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted") != "1 SELECT 1 I":
        time.sleep(0.05)
    witness.must("LISTEN b")
    sender.must(flood % 2200 + "; NOTIFY b, 'last'")
    witness.await_payload("last")
    listener.send("S")
    assert listener.until_ready() == "I"
    listener.await_payload("2200".rjust(7999))
    assert len(listener.heard) == 2200
    sender.must("SELECT pg_advisory_unlock(1)")
    assert late.until_ready().endswith("SELECT 1 I")
    assert late.until_ready() == "FATAL 54000 end" and not late.heard


def left_behind(port, pid, primary_port):
    """A listener whose node skips a part of the log loses its connection."""
    listener = Listener(port)
    listener.must("LISTEN b")
    os.kill(int(pid), signal.SIGSTOP)
    try:
        overflow(primary_port)
    finally:
        os.kill(int(pid), signal.SIGCONT)
    assert listener.until_ready() == "FATAL 57P01 end" and len(listener.heard) < 9


def stream(work, *ports):
    """Sends numbered rows until the file `stop` is there. Each listener hears of exactly the committed ones."""
    listeners = [Listener(port) for port in ports]
    for listener in listeners:
        listener.must("LISTEN rows")
    sender, number = Listener(ports[0]), 0
    while not os.path.exists(work + "/stop"):
        number += 1
        sender.query(f"INSERT INTO sent VALUES ({number}); NOTIFY rows, '{number}'")
        time.sleep(0.002)
    committed = sender.must("SELECT n FROM sent ORDER BY n").split()[:-3]
    for listener in listeners:
        assert listener.must("BEGIN; SELECT pg_listening_channels(); COMMIT") == "BEGIN rows SELECT 1 COMMIT I"
    sender.must("NOTIFY rows, 'end'")
    for listener in listeners:
        listener.await_payload("end")
        assert [one[2] for one in listener.heard] == committed + ["end"]


if __name__ == "__main__":
    {part.__name__: part for part in (dialogue, large, limits, left_behind, stream)}[sys.argv[1]](*sys.argv[2:])
