"""message_orders_client.py SECONDS SEED PORT..: well-formed messages in any order, for message_orders_test.sh."""
import random
import socket
import struct
import sys
import time

from protocol_client import Client

TEXTS = [b"SELECT 1", b"SELECT 1 / 0", b"INSERT INTO t VALUES (1)", b"COPY t FROM STDIN", b"BEGIN", b"BEGIN READ ONLY",
         b"COMMIT", b"ROLLBACK", b"SET lock_timeout = 900", b"", b"no sql", b"ROLLBACK; INSERT INTO t VALUES (2)",
         b"COPY t FROM STDIN; COPY t FROM STDIN", b"SET rustydb.read_consistency = strong", b"VALUES (1), (2)"]


def message(kind, body=b""):
    return kind + struct.pack("!I", len(body) + 4) + body


def step(chance):
    """One message, or a few that belong together."""
    text, name = chance.choice(TEXTS), chance.choice([b"\0", b"\0", b"a\0", b"b\0"])
    parse = message(b"P", name + text + bytes(3))
    execute = message(b"E", b"\0" + struct.pack("!I", chance.randrange(2)))
    run = message(b"B", b"\0" + name + bytes(6)) + execute
    sync, flush, query = message(b"S"), message(b"H"), message(b"Q", text + b"\0")
    data = message(b"d", chance.choice([b"1\n", b"x\n"])) + chance.choice([b"", message(b"c"), message(b"c"), message(b"f", b"\0")])
    whole = chance.choice([query, query, parse + run, parse + run + flush, parse + run + sync])
    return chance.choice([whole + data * text.count(b"COPY")] * 12 + [
        parse, run, execute, sync, sync, flush, data, message(b"C", b"S" + name), message(b"D", b"S" + name), message(b"F", bytes(10))])


def converse(port, chance):
    """The pauses let the primary change between two messages."""
    with Client(port).socket as sock:
        sock.settimeout(1)
        for _ in range(40):
            sock.sendall(step(chance))
            time.sleep(chance.choice([0, 0, 0, 0.02]))
        sock.sendall(message(b"X"))
        while sock.recv(65536):
            pass


def main(seconds, seed, *ports):
    chance, end, count = random.Random(seed), time.monotonic() + seconds, 0
    while time.monotonic() < end:
        count += 1
        try:
            converse(chance.choice(ports), chance)
        except (ConnectionError, EOFError, socket.timeout):
            pass  # a stray message in a COPY ends the connection, and a switchover holds it
    print(count)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
