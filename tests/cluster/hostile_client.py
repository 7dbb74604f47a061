"""hostile_client.py CASE PORT ...: clients that break off, keep silent or do not read.

Each case prints what it saw, one line a step, for the *_test.sh that names it.
"""
import pathlib
import random
import re
import select
import socket
import struct
import sys
import threading
import time

from protocol_client import Client


def message(kind, body=b""):
    return kind.encode() + struct.pack("!i", len(body) + 4) + body


def reset(client):
    """Closes with RST, as a killed client behind a proxy does."""
    client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    client.socket.close()


def breaks_off(port, count):
    """Leaves in a block: in the middle of COPY data, or of a message with an answer unread."""
    for number in range(int(count)):
        client = Client(port)
        client.query("BEGIN")
        if number % 2 == 0:
            client.query("COPY held FROM STDIN")
            for _ in range(20):
                client.send("d", b"1\n" * 5000)
            reset(client)
        else:
            client.query("LOCK held IN SHARE MODE")
            client.send("Q", b"SELECT 1\0")
            select.select([client.socket], [], [], 20)
            client.send("Q", b"SELECT count(*) FROM generate_series(1, 100000)\0")
            client.socket.sendall(b"Q\0\0\1\0SELECT ")
            client.socket.close()


def sessions(port, count, seconds):
    """Sessions that do nothing."""
    open_ones = [Client(port) for _ in range(int(count))]
    print(*[client.said for client in open_ones], flush=True)
    time.sleep(float(seconds))


def silent(port, count, seconds):
    """Connections that say nothing; prints how many are open, waits."""
    open_ones = []
    for _ in range(int(count)):
        try:
            open_ones.append(socket.create_connection(("127.0.0.1", port), timeout=5))
        except OSError:
            break
    print(len(open_ones), flush=True)
    time.sleep(float(seconds))


def crowd(port, count):
    """Start-up packets with more behind them, on more connections than there are places for: who is refused
    reads why, and then the end, not a reset. Prints how many were."""
    open_ones, refused_count = [], 0
    for _ in range(int(count)):
        open_ones.append(socket.create_connection(("127.0.0.1", port), timeout=60))
        open_ones[-1].sendall(struct.pack("!ii", 23, 196608) + b"user\0postgres\0\0" + message("S") * 100000)
    for one in open_ones:
        said = one.recv(1000)
        if b"C53300\0" in said:
            refused_count += one.recv(1000) == b""
    print(refused_count)


def floods(port, kind):
    """Sends and reads nothing until the server takes no more, then reads: every unit has its answer."""
    client = Client(port)
    unit = {"wrong": message("Q", b"x\0"), "script": message("Q", b"SHOW port;" * 1000 + b"\0"),
            "parts": message("P", b"\0SELECT 1\0\0\0") + message("D", b"S\0") + message("S")}[kind]
    units, sent = unit * 1000, 0
    client.socket.setblocking(False)
    while sent < 300 << 20 and select.select([], [client.socket], [], 5)[1]:
        sent += client.socket.send(units[sent % len(unit):])
    print("takes no more" if sent < 300 << 20 else "takes all")
    client.socket.settimeout(60)
    rest = units[sent % len(unit):len(unit)] if sent % len(unit) else b""
    threading.Thread(target=client.socket.sendall, args=(rest,), daemon=True).start()
    ready, answered, tail = b"Z\0\0\0\5I", 0, b""
    while answered < (sent + len(rest)) // len(unit):
        tail = tail[-len(ready) + 1:] + client.socket.recv(1 << 20)
        answered += tail.count(ready)
    print(client.query("SELECT 'all answered'"))


def in_turns(port, seconds, seed, attack):
    """Four threads that attack again and again; how often in all."""
    end, counts = time.monotonic() + float(seconds), [0] * 4

    def attacker(number):
        chance = random.Random(int(seed) * 4 + number)
        while time.monotonic() < end:
            try:
                attack(port, chance)
            except ConnectionRefusedError:
                print("no answer: the node is gone")
                return
            except (EOFError, OSError):
                pass  # the server may hang up first
            counts[number] += 1

    threads = [threading.Thread(target=attacker, args=(number,)) for number in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    print(sum(counts), "connections")


def cut(port, chance):
    """Transactions of pgbench, in two protocols; the connection is reset somewhere."""
    client = Client(port)
    account, teller = chance.randint(1, 100000), chance.randint(1, 10)
    texts = ["BEGIN", "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = %d" % account,
             "SELECT abalance FROM pgbench_accounts WHERE aid = %d" % account,
             "UPDATE pgbench_tellers SET tbalance = tbalance + 1 WHERE tid = %d" % teller,
             "UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1",
             "INSERT INTO pgbench_history VALUES (%d, 1, %d, 1, CURRENT_TIMESTAMP)" % (teller, account), "END"]
    for _ in range(chance.randint(0, 3)):
        for text in texts:
            client.query(text)
    rest = b"".join(message("Q", text.encode() + b"\0") if chance.random() < 0.5 else
                    message("P", b"\0" + text.encode() + b"\0\0\0") + message("B", bytes(8)) +
                    message("E", bytes(5)) + message("S") for text in texts)
    client.socket.sendall(rest[:chance.randint(0, len(rest))])
    time.sleep(chance.choice((0, 0, 0.001, 0.01)))
    reset(client) if chance.random() < 0.7 else client.socket.close()


def cuts(port, seconds, seed):
    in_turns(port, seconds, seed, cut)


def mutate(port, chance):
    """A conversation of whole messages, some of them changed, doubled, left out or cut short."""
    client = Client(port)
    good = [message("Q", b"BEGIN; LOCK pgbench_tellers\0"), message("Q", b"SELECT 1, 'x'; SELECT 2\0"),
            message("P", b"s\0SELECT $1::int + 1, $2::text\0\0\2\0\0\0\x17\0\0\0\x19"),
            message("B", b"p\0s\0\0\1\0\0\0\2\0\0\0\1" + b"7\0\0\0\3abc\0\1\0\0"), message("D", b"Pp\0"),
            message("E", b"p\0\0\0\0\1"), message("H"), message("C", b"Ss\0"), message("S"),
            message("Q", b"COPY pgbench_history FROM STDIN\0"), message("d", b"1\t1\t1\t1\t\\N\t\\N\n"), message("c"),
            message("f", b"no\0"), message("F", bytes(8)), message("Q", b"COPY pgbench_branches TO STDOUT\0")]
    sent = bytearray()
    for one in chance.choices(good, k=chance.randint(1, 12)):
        one = bytearray(one)
        for _ in range(chance.choice((0, 0, 1, 1, 3))):
            one[chance.randrange(len(one))] = chance.randrange(256)
        sent += one if chance.random() < 0.95 else one[:chance.randrange(len(one))]
    client.socket.sendall(sent)
    client.socket.settimeout(chance.choice((0.001, 0.05)))
    while client.socket.recv(65536):
        pass


def refused(port, pid):
    """Parse messages of 2 MB that fail, each with a name of its own; prints by how many MB the process grows."""
    def resident_mb():
        with open("/proc/%s/status" % pid) as status:
            return next(int(line.split()[1]) for line in status if line.startswith("VmRSS")) >> 10
    client = Client(port)
    for number in range(100):
        client.send("P", b"%d\0SELEC " % number + b"z" * 2000000 + b"\0\0\0")
        client.send("S")
        said = client.until_ready()
        if number == 19:
            before = resident_mb()
    print(said, resident_mb() - before)


def fuzz(port, seconds, seed):
    in_turns(port, seconds, seed, mutate)


TOKEN = re.compile(r"""[BEX]?'(?:[^']|'')*'|"[^"]*"|\d+\.\w+|[$\w]+|[-+*/<>=~!@#%^&|?:]+|.""", re.S)


EDGES = ("NULL", "''", "0", "-1", "2147483647", "-9223372036854775808", "1e300", "'infinity'", "ROW(1, NULL)", "ARRAY[NULL]",
         "(SELECT NULL)", "count(*)", "rank() OVER ()", "generate_series(1, 2)")
# Other ways for a statement to reach binder, planner and deparser.
WRAPPERS = ("%s", "%s", "EXPLAIN (VERBOSE) %s", "EXPLAIN (ANALYZE, BUFFERS, FORMAT json) %s", "COPY (%s) TO STDOUT (FORMAT binary)",
            "DEALLOCATE ALL; PREPARE wrapped AS %s; EXECUTE wrapped; EXPLAIN EXECUTE wrapped",
            "CREATE VIEW wrapped (a) AS %s; UPDATE wrapped SET a = a RETURNING *; DELETE FROM wrapped",
            "CREATE MATERIALIZED VIEW wrapped (a) AS %s; CREATE INDEX ON wrapped (a); REFRESH MATERIALIZED VIEW wrapped",
            "CREATE VIEW wrapped AS %s; SELECT pg_get_viewdef('wrapped'); TABLE wrapped",
            "CREATE TABLE wrapped AS %s; ANALYZE wrapped; SELECT DISTINCT w FROM wrapped w ORDER BY 1",
            "WITH w AS (%s) SELECT to_jsonb(w), * FROM w NATURAL FULL JOIN w v",
            "DECLARE wrapped SCROLL CURSOR FOR %s; FETCH 2 wrapped; FETCH BACKWARD ALL wrapped")


def read_cases():
    """The statements of each file of tests/sql/cases, as tokens without blanks."""
    folder = pathlib.Path(__file__).resolve().parent.parent / "sql" / "cases"
    texts = [path.read_text() for path in sorted(folder.glob("*.sql"))]
    texts = [re.sub(r"(?m)^\\.*$|--.*$", "", text) for text in texts]
    cases = [[tokens for part in text.split(";") if (tokens := [token for token in TOKEN.findall(part) if not token.isspace()])]
             for text in texts]
    return [case for case in cases if case]


def kind_of(token):
    return "value" if token[0] == "'" or token[0].isdigit() else "name" if token.islower() else token.isupper()


def swap_tokens(tokens, statements, chance):
    """A name gives way to a name, a value to a value: the text mostly still parses."""
    tokens = list(tokens)
    for at in chance.choices(range(len(tokens)), k=chance.choice((1, 2, 4))):
        kind = kind_of(tokens[at])
        alike = [token for token in chance.choice(statements) if kind_of(token) == kind]
        if alike and kind in ("value", "name"):
            tokens[at] = chance.choice(alike + [chance.choice(EDGES)])
    return " ".join(tokens)


def change_statement(tokens, statements, chance):
    """Some tokens are left out, doubled, or come from another statement, also whole brackets."""
    tokens = list(tokens)
    for _ in range(chance.choice((0, 1, 1, 2, 4))):
        other, at = chance.choice(statements), chance.randrange(len(tokens) + 1)
        begin = chance.randrange(len(other))
        if other[begin] == "(" and ")" in other[begin:]:
            piece = other[begin:other.index(")", begin) + 1]
        else:
            piece = other[begin:begin + 1]
        tokens[at:at + chance.choice((0, 1, 1, 1))] = chance.choice((piece, piece, piece, [], tokens[at:at + 2] * 2))
    return " ".join(tokens)


def run_statement(client, text, chance):
    """By either protocol. EOFError: the connection is over."""
    text = text.encode("utf-8", "replace")
    if b"statement_timeout" in text or b"pg_terminate_backend" in text or b"pg_cancel_backend" in text:
        return
    simple = b";" in text or chance.random() < 0.5
    if simple:
        client.send("Q", text + b"\0")
    else:
        client.socket.sendall(message("P", b"\0" + text + b"\0\0\0") + message("B", bytes(8)) +
                              message("D", b"P\0") + message("E", bytes(5)) + message("S"))
    try:
        said = client.until_ready()
        if said.endswith("copy"):
            client.socket.sendall(message("f", b"\0") + (b"" if simple else message("S")))
            said = client.until_ready()
    except TimeoutError:
        said = "end"
    if said.endswith("end"):
        if "FATAL" not in said:
            print("no answer to:", text, flush=True)
        raise EOFError


def statements(port, seconds, seed):
    """A case of the tests runs in a schema of its own. Before each of its statements some changed ones run, and are rolled back."""
    cases = read_cases()

    def attack(port, chance):
        schema = "own%d" % threading.get_native_id()
        client = Client(port, options="-c statement_timeout=300 -c search_path=" + schema)
        client.socket.settimeout(60)
        run_statement(client, f"DROP SCHEMA IF EXISTS {schema} CASCADE; CREATE SCHEMA {schema}", chance)
        case = chance.choice(cases)
        for tokens in case:
            for change in chance.choices((swap_tokens, swap_tokens, change_statement), k=chance.choice((0, 4, 8))):
                text = change(tokens, chance.choice((case, case, chance.choice(cases))), chance)
                wrappers = WRAPPERS[:{"SELECT": None, "WITH": None, "CREATE": 1, "ALTER": 1}.get(tokens[0], 6)]
                for step in ("BEGIN", chance.choice(wrappers) % text, "ROLLBACK"):
                    run_statement(client, step, chance)
            run_statement(client, " ".join(tokens), chance)

    in_turns(port, seconds, seed, attack)


DEFINITIONS = """CREATE TABLE IF NOT EXISTS {s}{t} (a int PRIMARY KEY, b text, c {y})
CREATE TABLE IF NOT EXISTS {s}{t} (a int, b text DEFAULT 'x', c int CHECK (c > 0))
CREATE TABLE {s}{t} AS SELECT a, b FROM {s}{u}
CREATE TABLE {s}{t} (LIKE {s}{u} INCLUDING ALL)
ALTER TABLE {s}{t} ADD COLUMN d {y}
ALTER TABLE {s}{t} ADD COLUMN e int DEFAULT 5 NOT NULL
ALTER TABLE {s}{t} DROP COLUMN IF EXISTS d CASCADE
ALTER TABLE {s}{t} DROP COLUMN b
ALTER TABLE {s}{t} ALTER COLUMN b TYPE varchar(40)
ALTER TABLE {s}{t} ALTER COLUMN a TYPE bigint
ALTER TABLE {s}{t} RENAME COLUMN b TO d
ALTER TABLE {s}{t} RENAME TO {u}
ALTER TABLE {s}{t} SET SCHEMA s1
ALTER TABLE {s}{t} ADD CONSTRAINT f FOREIGN KEY (a) REFERENCES {s}{u} ON DELETE CASCADE
ALTER TABLE {s}{t} DROP CONSTRAINT f
ALTER TABLE {s}{t} ADD CONSTRAINT k UNIQUE (a)
ALTER TABLE {s}{t} ADD PRIMARY KEY (a)
ALTER TABLE {s}{t} DROP CONSTRAINT k CASCADE
DROP TABLE {s}{t} CASCADE
DROP TABLE {s}{t}
TRUNCATE {s}{t} CASCADE
CREATE INDEX i1 ON {s}{t} (b)
CREATE UNIQUE INDEX i2 ON {s}{t} (a)
DROP INDEX {s}i1
DROP INDEX {s}i2
CREATE TYPE y1 AS ENUM ('p', 'q')
ALTER TYPE y1 ADD VALUE 'r'
CREATE DOMAIN y2 AS int CHECK (value < 1000000)
DROP TYPE y1 CASCADE
DROP DOMAIN y2
CREATE OR REPLACE VIEW {s}v AS SELECT a FROM {s}{t}
CREATE VIEW {s}v AS SELECT t.*, u.a AS z FROM {s}{t} t JOIN {s}{u} u ON t.a = u.a
DROP VIEW {s}v
SELECT count(*) FROM {s}v
CREATE SCHEMA IF NOT EXISTS s1
DROP SCHEMA s1 CASCADE
CREATE SEQUENCE {s}q
ALTER TABLE {s}{t} ALTER COLUMN a SET DEFAULT nextval('{s}q')
DROP SEQUENCE {s}q CASCADE
COMMENT ON TABLE {s}{t} IS 'one'""".split("\n")
USES = """INSERT INTO {s}{t} SELECT g FROM generate_series({n}, {n} + 20) g
INSERT INTO {s}{t} VALUES ({n}, 'text')
INSERT INTO {s}{t} (a, c) VALUES ({n}, 'p')
INSERT INTO {s}{t} VALUES ({n}) ON CONFLICT DO NOTHING
UPDATE {s}{t} SET a = a + 1000 WHERE a = {n}
UPDATE {s}{t} SET b = b || 'y'
DELETE FROM {s}{t} WHERE a < {n}
SELECT count(*) FROM {s}{t} t JOIN {s}{u} u USING (a)
SELECT * FROM {s}{t} ORDER BY b LIMIT 3
SELECT a FROM {s}{t} FOR UPDATE""".split("\n")


def define(port, chance):
    """Definitions of few objects beside uses of them, in blocks and without; port + 1 and port + 2 are other nodes."""
    client = Client(port + chance.randrange(3), options="-c statement_timeout=3000")
    for _ in range(50):
        texts = [chance.choice(DEFINITIONS if chance.random() < 0.6 else USES) for _ in range(chance.choice((1, 1, 2, 4)))]
        names = {"y": chance.choice(("int", "y1", "y2")), "n": chance.randrange(2000)}
        if len(texts) > 1:
            texts = ["BEGIN", *texts, chance.choice(("COMMIT", "COMMIT", "ROLLBACK"))]
            if chance.random() < 0.3:
                texts[2:2] = ["SAVEPOINT p"]
                texts[-1:-1] = ["ROLLBACK TO p"]
        for text in texts:
            t, u = chance.choices(("t1", "t2", "t3"), k=2)
            client.query(text.format(s=chance.choice(("", "", "", "s1.")), t=t, u=u, **names))


def definitions(port, seconds, seed):
    in_turns(port, seconds, seed, define)


if __name__ == "__main__":
    globals()[sys.argv[1]](int(sys.argv[2]), *sys.argv[3:])
