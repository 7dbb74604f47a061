"""protocol_client.py CASE PORT ...: PostgreSQL's protocol byte by byte, as drivers do not speak it.

Each case prints what it saw, one line a step, for protocol_test.sh.
"""
import select
import socket
import struct
import sys
import time
import urllib.request

SSL, GSSENC, CANCEL, PROTOCOL = 80877103, 80877104, 80877102, 196608


def fields(body):
    return {f[:1].decode(): f[1:].decode("utf-8", "replace") for f in body.split(b"\0") if f}


class Client:
    """One connection; what it was told at its start is in `parameters`, `pid`, `secret`."""

    def __init__(self, port, start=True, **options):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.bytes, self.parameters, self.pid = b"", {}, None
        if start:
            self.start(**options)

    def start(self, **options):
        options = {"user": "postgres", "database": "postgres", **options}
        pairs = b"".join(k.encode() + b"\0" + v.encode() + b"\0" for k, v in options.items() if v is not None)
        self.packet(struct.pack("!i", PROTOCOL) + pairs + b"\0")
        self.said = self.until_ready()

    def packet(self, body):
        self.socket.sendall(struct.pack("!i", len(body) + 4) + body)

    def send(self, kind, body=b""):
        self.socket.sendall(kind.encode() + struct.pack("!i", len(body) + 4) + body)

    def need(self, size):
        while len(self.bytes) < size:
            got = self.socket.recv(65536)
            if not got:
                raise EOFError
            self.bytes += got

    def message(self):
        self.need(5)
        size = 1 + struct.unpack("!i", self.bytes[1:5])[0]
        self.need(size)
        one, self.bytes = self.bytes[:size], self.bytes[size:]
        return chr(one[0]), one[5:]

    def speaks(self, seconds):
        return len(self.bytes) > 0 or len(select.select([self.socket], [], [], seconds)[0]) > 0

    def until_ready(self):
        """What was said up to ReadyForQuery, or the end of the connection, in words."""
        said = []
        while True:
            try:
                kind, body = self.message()
            except (EOFError, ConnectionError):
                return " ".join(said + ["end"])
            if kind == "S":
                name, value = body.split(b"\0")[:2]
                self.parameters[name.decode()] = value.decode()
            elif kind == "K":
                self.pid, self.secret = struct.unpack("!ii", body)
            elif kind == "E":
                error = fields(body)
                self.error = error["M"]
                said.append(error["S"] + " " + error["C"])
            elif kind == "D":
                size = struct.unpack("!i", body[2:6])[0] if len(body) > 2 else 0
                said.append(body[6:6 + size].decode("utf-8", "replace") if size >= 0 else "NULL")
            elif kind == "C":
                said.append(body[:-1].decode())
            elif kind == "G":
                said.append("copy")
                return " ".join(said)
            elif kind == "Z":
                return " ".join(said + [body.decode()])

    def cancel(self):
        with socket.create_connection(self.socket.getpeername(), timeout=60) as other:
            other.sendall(struct.pack("!iiii", 16, CANCEL, self.pid, self.secret))
            other.recv(1)

    def query(self, text):
        self.send("Q", text.encode() + b"\0")
        return self.until_ready()


def parameters(port):
    client = Client(port)
    for name in sorted(client.parameters, key=str.lower):
        value = client.parameters[name]
        print(name + "=" + ("15.*" if name == "server_version" and value.startswith("15.") else value))


def reports(port):
    """Prints each statement after which the client believes another value than SHOW gives."""
    client = Client(port, TimeZone="Europe/Oslo")
    client.query("CREATE ROLE reported")
    names = ("TimeZone", "DateStyle", "IntervalStyle", "application_name", "is_superuser", "session_authorization")
    texts = ("SELECT set_config('TimeZone', 'Asia/Tokyo', false)", "RESET ALL", "SET DateStyle = German", "DISCARD ALL",
             "BEGIN", "SET IntervalStyle = iso_8601", "SAVEPOINT s", "SET application_name = inner_part", "ROLLBACK TO s",
             "ROLLBACK", "BEGIN", "SET LOCAL TimeZone = 'Asia/Tokyo'", "SET LOCAL ROLE reported", "COMMIT",
             "BEGIN READ ONLY", "SET LOCAL DateStyle = SQL", "ROLLBACK; BEGIN", "COMMIT",
             "SET TimeZone = 'America/Lima'; SELECT 1 / 0", "DO 'BEGIN SET application_name = routine; END'",
             "BEGIN", "SET SESSION AUTHORIZATION reported", "ROLLBACK", "SET TimeZone = 'UTC'", "DROP ROLE reported")
    for text in texts:
        client.query(text)
        believed = dict(client.parameters)
        for name in names:
            if client.query("SHOW " + name)[:-len(" SHOW I")] != believed[name]:
                print(text, name, believed[name])
    client.query("BEGIN; SET TimeZone = 'Asia/Tokyo'")
    print(client.query("SELECT 1 / 0"), client.parameters["TimeZone"])


def literal_field(port):
    """The type of the second field of a row in binary form."""
    client = Client(port)
    client.send("P", b"\0SELECT ROW(1, 'a')" + bytes(3))
    client.send("B", bytes(6) + struct.pack("!hh", 1, 1))
    client.send("E", bytes(5))
    client.send("S")
    while (message := client.message())[0] != "D":
        pass
    print(*struct.unpack("!i", message[1][22:26]))


def protocol_options(port):
    client = Client(port, start=False)
    client.packet(struct.pack("!i", PROTOCOL) + b"user\0postgres\0_pq_.one\0x\0_pq_.two\0\0\0")
    kind, body = client.message()
    print(kind, *struct.unpack("!ii", body[:8]), *body[8:-1].decode().split("\0"), client.until_ready())


def requests(port):
    """SSLRequest and GSSENCRequest are answered N, and the connection goes on."""
    client = Client(port, start=False)
    for code in GSSENC, SSL:
        client.packet(struct.pack("!i", code))
        client.need(1)
        print(client.bytes.decode())
        client.bytes = b""
    client.start()
    print(client.said)


def logins(port):
    for options in ({"user": "nobody"}, {"database": "nowhere"}, {"replication": "database"}, {"replication": "off"},
                    {"no_such_setting": "1"}, {"TimeZone": "Nosuch/Zone"}, {"user": None}):
        print(*options.items(), Client(port, **options).said)


def packets(port):
    """Start-up packets that are none."""
    for body in (b"", struct.pack("!i", 131072), struct.pack("!i", PROTOCOL) + b"user\0postgres\0",
                 struct.pack("!i", PROTOCOL) + b"user\0postgres\0extra\0"):
        client = Client(port, start=False)
        client.packet(body)
        print(len(body), client.until_ready())


def messages(port):
    """What is no statement is an ERROR, and the connection goes on."""
    client = Client(port)
    for name, kind, body in (("no zero", "Q", b"SELECT 1"), ("two texts", "Q", b"SELECT 1\0SELECT 2\0"),
                             ("function", "F", struct.pack("!ihhh", 1, 0, 0, 0)),
                             ("not UTF-8", "Q", b"SELECT '\xff\xfe'\0"), ("too short", "Q", b"SELECT '\xe2\x82'\0")):
        client.send(kind, body)
        print(name, client.until_ready(), client.error)
    print(client.query("BEGIN"))
    client.send("Q", b"SELECT 1")
    print(client.until_ready(), client.query("ROLLBACK"))
    print(client.query("COPY (SELECT 1) TO STDOUT"))
    print(client.query("CREATE TABLE stray (a int)"), client.query("COPY stray FROM STDIN"))
    client.send("Q", b"SELECT 1\0")
    print(client.until_ready(), client.error)
    client = Client(port)
    print(client.query("DROP TABLE stray"))
    client.send("y")
    print(client.until_ready())


def sleep(client, seconds):
    client.send("Q", b"SELECT pg_sleep(%d)\0" % seconds)


def until_it_speaks(client, interrupt):
    """What the last interrupt said: one that comes before its statement hits nothing."""
    while True:
        said = interrupt()
        if client.speaks(0.1):
            return said


def bind(client, parameters, formats, result_formats):
    """Parse, Bind with these values and format codes, Execute, Sync."""
    client.send("P", b"\0SELECT a, a + $1 FROM (VALUES (1)) v (a)\0" + struct.pack("!h", 0))
    values = b"".join(struct.pack("!i", len(value)) + value for value in parameters)
    codes = [struct.pack("!h%dh" % len(some), len(some), *some) for some in (formats, result_formats)]
    client.send("B", b"\0\0" + codes[0] + struct.pack("!h", len(parameters)) + values + codes[1])
    client.send("E", b"\0\0\0\0\0")
    client.send("S")
    return client.until_ready(), client.error


def extended(port):
    """Format codes that do not fit are errors."""
    client = Client(port)
    client.error = ""
    for formats, result_formats in (((), ()), ((0,), (0, 0)), ((0, 0), ()), ((), (0, 0, 0)), ((7,), ())):
        print(*bind(client, [b"1"], formats, result_formats))


def described(port):
    """The types of parameters, and the rows of RETURNING through a rule."""
    client = Client(port)
    client.query("CREATE DOMAIN small AS int CHECK (VALUE < 10); CREATE TABLE kept (s small);"
                 "CREATE RULE keep AS ON DELETE TO kept DO INSTEAD UPDATE kept SET s = 0 RETURNING s")
    client.send("P", b"\0INSERT INTO kept VALUES ($1)\0\0\0")
    client.send("D", b"S\0")
    client.send("S")
    kind, body = client.message()
    while kind != "t":
        kind, body = client.message()
    client.until_ready()
    for value in (5, 50):
        client.send("B", b"\0\0" + struct.pack("!hhhiih", 1, 1, 1, 4, value, 0))
        client.send("E", b"\0\0\0\0\0")
        client.send("S")
        print(client.until_ready())
    print(client.query("SELECT %d::regtype" % struct.unpack("!I", body[2:])))
    client.send("P", b"\0DELETE FROM kept RETURNING s\0\0\0")
    client.send("B", b"\0\0" + struct.pack("!hhh", 0, 0, 0))
    client.send("E", b"\0\0\0\0\0")
    client.send("S")
    print(client.until_ready())
    print(client.query("DELETE FROM kept RETURNING s"))
    client.query("DROP TABLE kept; DROP DOMAIN small")


def unread_domains(port):
    """A parameter that is declared with a domain is checked, although no plan reads it."""
    client = Client(port)
    client.query("CREATE FUNCTION is_small(int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN $1 < 10; END';"
                 "CREATE DOMAIN small AS int NOT NULL CHECK (is_small(VALUE)); CREATE TYPE pair AS (s small, n int);"
                 "CREATE DOMAIN smalls AS small[]")
    for name, value in (("small", b"5"), ("small", b"50"), ("small", None), ("smalls", b"{50}"), ("pair", b"(50,1)")):
        oid = int(client.query("SELECT '%s'::regtype::oid" % name).split()[0])
        client.send("P", b"\0SELECT 1 WHERE false AND $1 IS NULL\0" + struct.pack("!hI", 1, oid))
        sent = struct.pack("!i", -1) if value is None else struct.pack("!i", len(value)) + value
        client.send("B", b"\0\0" + struct.pack("!hh", 0, 1) + sent + struct.pack("!h", 0))
        client.send("E", b"\0\0\0\0\0")
        client.send("S")
        print(client.until_ready())
    client.query("DROP TYPE pair; DROP DOMAIN smalls, small; DROP FUNCTION is_small")


def binary_acl(port):
    """Release 0.6.0 sends ACLs in binary, which PostgreSQL refuses."""
    client = Client(port)
    client.send("P", b"\0SELECT (acldefault('n', 10))[1], acldefault('n', 10)\0\0\0")
    client.send("B", b"\0\0" + struct.pack("!hhhh", 0, 0, 1, 1))
    client.send("E", b"\0\0\0\0\0")
    client.send("S")
    print(client.until_ready())
    query = "SELECT acldefault('n', 10), ARRAY[ROW(acldefault('n', 10))]"
    for text in (f"COPY ({query}) TO STDOUT (FORMAT binary)", f"DECLARE c BINARY CURSOR WITH HOLD FOR {query}; FETCH c"):
        client.send("Q", text.encode() + b"\0")
        said = b"".join(body for _, body in iter(client.message, ("Z", b"I")))
        print(said.count(b"postgres=UC/postgres"))


def binary_params(port):
    """A binary value may have the described type, or the one that release 0.6.0 inferred."""
    client = Client(port)

    def run(text, value):
        client.send("P", b"\0" + text + b"\0\0\0")
        client.send("B", b"\0\0" + struct.pack("!hhhi", 1, 1, 1, len(value)) + value + b"\0\0")
        client.send("E", b"\0\0\0\0\0")
        client.send("S")
        print(client.until_ready())

    client.query("CREATE DOMAIN digit AS int CHECK (VALUE < 10); CREATE TABLE digits (a digit[], i int, b bigint)")
    digit = int(client.query("SELECT 'digit'::regtype::oid").split()[0])
    for element in (digit, 23):
        run(b"INSERT INTO digits VALUES ($1, 1) RETURNING a", struct.pack("!7i", 1, 0, element, 1, 1, 4, 5))
    run(b"SELECT coalesce(NULL::digit[], $1)", struct.pack("!7i", 1, 0, digit, 1, 1, 4, 50))
    run(b"UPDATE digits SET b = $1 WHERE i = $1", struct.pack("!q", 1))
    run(b"UPDATE digits SET i = $1 WHERE b = $1", struct.pack("!i", 1))
    run(b"SELECT $1 = ANY (acldefault('n', 10))", b"postgres=UC/postgres")
    client.query("DROP TABLE digits; DROP DOMAIN digit")


def skips(port):
    """After an error of the extended protocol all is skipped up to Sync, a Query as well."""
    client = Client(port)
    client.send("P", b"\0SELECT nothing\0\0\0")
    client.send("Q", b"SELECT 'not asked'\0")
    client.send("F", struct.pack("!ihhh", 1598, 0, 0, 0))
    client.send("S")
    print(client.until_ready(), "/", client.query("SELECT 2"))
    # Without an error a Query is run, after what came before it.
    for text in b"SELECT 3", b"CREATE TABLE skipped (a int)", b"DROP TABLE skipped":
        client.send("P", b"\0" + text + b"\0\0\0")
        client.send("B", b"\0\0" + struct.pack("!hhh", 0, 0, 0))
        client.send("E", b"\0\0\0\0\0")
        client.send("Q", b"SELECT 4\0")
        client.send("S")
        print(client.until_ready(), "/", client.until_ready())


def calls(port):
    """A FunctionCall that writes, outside a block: lo_create(77)."""
    client = Client(port)
    client.send("F", struct.pack("!ihhi2sh", 715, 0, 1, 2, b"77", 0))
    print(client.until_ready(), "/", client.query("SELECT lo_unlink(77)"))


def moves(port, rest_port, source, target):
    """A unit in parts whose node becomes the primary meanwhile: what it wrote waits for its Sync.
    A block on the former primary moves with its unnamed statement."""
    client, other = Client(port), Client(port)
    client.query("CREATE TABLE moved (a int)")

    def part(text):
        client.send("P", b"\0" + text + b"\0\0\0")
        client.send("B", b"\0\0" + struct.pack("!hhh", 0, 0, 0))
        client.send("E", b"\0\0\0\0\0")
        client.send("H")
        while (message := client.message())[0] not in "CE":
            pass
        return message[1].rstrip(b"\0").decode() if message[0] == "C" else fields(message[1])["C"]

    former = Client(rest_port - 1000)
    former.query("BEGIN")
    former.send("P", b"\0INSERT INTO moved VALUES (3)\0\0\0")
    former.send("S")
    former.until_ready()
    print(part(b"SELECT 1"))
    body = b'{"from":"n%d","to":"n%d"}' % (source, target)
    urllib.request.urlopen(urllib.request.Request("http://127.0.0.1:%d/api/v1/cluster/switchover" % rest_port, body,
                                                  {"Content-Type": "application/json"})).read()
    former.send("B", b"\0\0" + struct.pack("!hhh", 0, 0, 0))
    former.send("E", b"\0\0\0\0\0")
    former.send("S")
    print(former.until_ready(), former.query("ROLLBACK"))
    print(part(b"INSERT INTO moved VALUES (1)"), part(b"INSERT INTO moved VALUES (2)"))
    print(other.query("SELECT count(*) FROM moved"), part(b"SELECT 3"))
    client.send("S")
    print(client.until_ready(), "/", other.query("SELECT count(*) FROM moved"), client.query("DROP TABLE moved"))


def copies(port):
    """Ends of lines in COPY data, as one message and byte by byte."""
    client = Client(port)
    client.error = ""
    client.query("CREATE TABLE lines (a int, b text)")
    for data in (b"1\ta\r\n2\tb\r\n", b"1\ta\r\n2\tb\n", b"1\ta\n2\tb\r\n", b"1\ta\\\r\n", b"1\ta\\", b"1\ta\r\n\\.\r\n2\n",
                 b"\\.", b"1\t\xff\n", b"1\ta\r2\tb\r", b"1\ta\r2\tb\n"):
        said = []
        for pieces in ([data], [data[i:i + 1] for i in range(len(data))]):
            client.query("COPY lines FROM STDIN")
            for piece in pieces:
                client.send("d", piece)
            client.send("c")
            said.append(client.until_ready())
        print(said[0], "twice" if said[0] == said[1] else said[1], client.error)
        client.error = ""
    print(client.query("SELECT count(*) || ' ' || sum(length(b)) FROM lines"), client.query("DROP TABLE lines"))


def cancels(port):
    """CancelRequest hits the statement of that connection; with a wrong secret, nothing."""
    client, witness = Client(port), Client(port)

    def request(secret):
        one = Client(port, start=False)
        one.packet(struct.pack("!iii", CANCEL, client.pid, secret))
        return one.until_ready()

    for secret, seconds in (client.secret ^ 1, 1), (client.secret, 60):
        sleep(client, seconds)
        sleep(witness, 1)
        print(until_it_speaks(client, lambda: request(secret)), "/", client.until_ready(), "/", witness.until_ready())
    print(client.query("SELECT 1"))


def cancelled_texts(port, primary):
    """A text that began a block leaves it failed, also where it ran elsewhere."""
    client, holder = Client(port), Client(primary)
    print(holder.query("CREATE TABLE held (a int); INSERT INTO held VALUES (1)"), holder.query("BEGIN; DELETE FROM held"))

    def cancel():
        one = Client(port, start=False)
        one.packet(struct.pack("!iii", CANCEL, client.pid, client.secret))
        one.until_ready()

    for text in "DELETE FROM held", "BEGIN; DELETE FROM held":
        client.send("Q", text.encode() + b"\0")
        # A cancel that comes before BEGIN has run leaves no block.
        while "SELECT 1" not in holder.query(f"SELECT WHERE pg_blocking_pids({client.pid}) <> '{{}}'"):
            time.sleep(0.01)
        until_it_speaks(client, cancel)
        print(client.until_ready().split()[-1], client.query("ROLLBACK"))
    print(holder.query("ROLLBACK"), holder.query("DROP TABLE held"))


def portals(port):
    """Portals end with their transaction, and nothing is left of them."""
    client = Client(port)
    for start in range(0, 20000, 1000):
        for number in range(start, start + 1000):
            client.send("P", b"\0SELECT 1\0\0\0")
            client.send("B", b"portal %d\0\0\0\0\0\0\0\0" % number)
            client.send("S")
        for _ in range(1000):
            assert client.until_ready() == "I"
    print(client.query("SELECT 1"))


def pipeline(port, size):
    """Many statements before one Sync are one transaction, however many bytes they have."""
    client = Client(port)
    print(client.query("CREATE TABLE piped (a int PRIMARY KEY)"))
    for last in 600, 1:
        for number in *range(2, 600), last:
            client.send("P", b"\0INSERT INTO piped SELECT length($1::text)\0\0\0")
            client.send("B", b"\0\0\0\0\0\1" + struct.pack("!i", size + number) + b"x" * (size + number) + b"\0\0")
            client.send("E", b"\0\0\0\0\0")
        client.send("S")
        said = client.until_ready()
        print(said.count("INSERT 0 1"), *[word for word in said.split() if word not in ("INSERT", "0", "1")])
        print(client.query("SELECT count(*) FROM piped"))
    print(client.query("DROP TABLE piped"))


def alone(port):
    """What cannot be undone is refused behind other statements of a pipeline; a COMMIT ends that, and frees names."""
    client = Client(port)
    print(client.query("CREATE TABLE alone (a int)"))
    for texts in (("VACUUM alone", "VACUUM alone"), ("SELECT 1", "DISCARD ALL"), ("DISCARD ALL", "VACUUM alone"),
                  ("INSERT INTO alone VALUES (1)", "COMMIT", "VACUUM alone"), ("SELECT 1", "SELECT 2"),
                  ("INSERT INTO alone VALUES (2)", "COMMIT", "SELECT 2")):
        for text in texts:
            name = b"one" if text.startswith(("SELECT", "INSERT")) else b""
            client.send("P", b"\0" + text.encode() + b"\0\0\0")
            client.send("B", name + b"\0\0\0\0\0\0\0\0")
            client.send("E", name + b"\0\0\0\0\0")
        client.send("S")
        print(client.until_ready())
    print(client.query("DROP TABLE alone"))


def interrupts(port):
    """pg_cancel_backend() and pg_terminate_backend() of one session leave the others alone."""
    client, victim, witness = Client(port), Client(port), Client(port)
    sleep(victim, 60)
    sleep(witness, 1)
    said = until_it_speaks(victim, lambda: client.query("SELECT pg_cancel_backend(%d)" % victim.pid))
    print(said, victim.until_ready(), witness.until_ready())
    print(client.query("SELECT pg_terminate_backend(%d)" % victim.pid), victim.until_ready())
    print(client.query("SELECT pg_terminate_backend(%d)" % victim.pid), client.query("SELECT pg_cancel_backend(0)"))
    print(client.query("SELECT pg_terminate_backend(pg_backend_pid())"), witness.query("SELECT 1"))


def pids(*ports):
    """No two sessions of the cluster have one pid, and it is the one that the server shows."""
    clients = [Client(port) for port in ports for _ in range(20)]
    print(len(clients), len({client.pid for client in clients}))
    print(all(client.query("SELECT pg_backend_pid()") == "%d SELECT 1 I" % client.pid for client in clients))


def crowd(port, limit):
    def admitted():
        """The place of a client that has left is free a moment later."""
        end = time.monotonic() + 30
        while (client := Client(port)).said != "I" and time.monotonic() < end:
            time.sleep(0.01)
        return client

    clients = [admitted() for _ in range(limit)]
    print(clients[-1].said, "/", Client(port).said)
    clients.pop().send("X")
    print(admitted().said)


def silent_copy(port):
    """A COPY into t whose client says nothing for longer than the statement may take."""
    client = Client(port, statement_timeout="100")
    while (said := client.query("COPY t FROM STDIN")) == "ERROR 57014 I":
        pass  # the time was over before it asked for rows
    time.sleep(0.3)
    client.send("d", b"900000\tx\n")
    client.send("c")
    print(said, client.until_ready())


def settings(standby):
    """Settings of the start-up packet are in force on the primary, too."""
    client = Client(standby, application_name="along", options="-c default_transaction_isolation=repeatable\\ read")
    print(client.said, client.parameters["in_hot_standby"], client.query("BEGIN"))
    print(client.query("SHOW application_name"), "/", client.query("SHOW transaction_isolation"))


def named_portals(port):
    """Statements in a named portal that end that portal, name themselves, or are held cursors."""
    client = Client(port)

    def execute(portal):
        client.send("E", portal + bytes(5))
        client.send("S")
        print(client.until_ready())

    def run(name, text):
        client.send("P", name + b"\0" + text + bytes(3))
        client.send("B", b"named\0" + name + bytes(7))
        execute(b"named")

    client.query("CREATE TEMP TABLE brief (a int) ON COMMIT DELETE ROWS; PREPARE fails AS SELECT 1 / count(*) FROM brief")
    run(b"", b"ALTER TABLE brief ADD UNIQUE (a)")
    run(b"", b"EXECUTE fails")
    run(b"itself", b"EXECUTE itself")
    client.query("DECLARE held CURSOR WITH HOLD FOR SELECT 'brief'::regclass")
    execute(b"held")


if __name__ == "__main__":
    globals()[sys.argv[1]](*[int(argument) for argument in sys.argv[2:]])
