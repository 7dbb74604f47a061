"""long_values_client.py WAY PORT READ_PORT SIZE ...: writes a value of each size, reads it back.

WAY: parameter, literal or copy. The table is long_values (id int8 PRIMARY KEY, n int, body text);
the id is the size. Prints "ok COUNT", or what differs. For long_values_test.sh.
"""
import hashlib
import random
import socket
import struct
import sys

PROTOCOL = 196608


class Client:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=120)
        options = b"user\0postgres\0database\0postgres\0\0"
        self.socket.sendall(struct.pack("!ii", len(options) + 8, PROTOCOL) + options)
        self.until_ready()

    def read(self, size):
        data, at = bytearray(size), 0
        while at < size:
            got = self.socket.recv_into(memoryview(data)[at:])
            if got == 0:
                raise EOFError
            at += got
        return data

    def message(self):
        head = self.read(5)
        return chr(head[0]), self.read(struct.unpack("!i", head[1:])[0] - 4)

    def until_ready(self, stop="Z"):
        """Rows, each a list of values; an error ends the program."""
        rows = []
        while True:
            kind, body = self.message()
            if kind == "E":
                sys.exit("error: " + body.replace(b"\0", b" ").decode())
            if kind == "D":
                at, row = 2, []
                for _ in range(struct.unpack("!h", body[:2])[0]):
                    size = struct.unpack("!i", body[at:at + 4])[0]
                    row.append(None if size < 0 else bytes(body[at + 4:at + 4 + size]))
                    at += 4 + max(size, 0)
                rows.append(row)
            if kind == stop:
                return rows

    def send(self, kind, *parts):
        self.socket.sendall(kind + struct.pack("!i", 4 + sum(len(p) for p in parts)))
        for part in parts:
            self.socket.sendall(part)

    def query(self, *parts):
        self.send(b"Q", *parts, b"\0")
        return self.until_ready()

    def execute(self, text, *values):
        self.send(b"P", b"\0" + text + b"\0\0\0")
        head = b"\0\0\0\0" + struct.pack("!h", len(values))
        parts = [head]
        for value in values:
            parts += [struct.pack("!i", len(value)), value]
        self.send(b"B", *parts, b"\0\0")
        self.send(b"E", b"\0\0\0\0\0")
        self.send(b"S")
        return self.until_ready()


def write(client, way, size, body):
    number = str(size).encode()
    if way == "parameter":
        client.execute(b"INSERT INTO long_values VALUES ($1, 0, $2)", number, body)
    elif way == "literal":
        client.query(b"INSERT INTO long_values VALUES (" + number + b", 0, '", body, b"')")
    else:
        client.send(b"Q", b"COPY long_values FROM STDIN\0")
        client.until_ready("G")
        line = number + b"\t0\t" + body + b"\n"
        for at in range(0, len(line), 1000000):
            client.send(b"d", line[at:at + 1000000])
        client.send(b"c")
        client.until_ready()


def main():
    way, port, read_port, sizes = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), sys.argv[4:]
    writer, reader = Client(port), Client(read_port)
    reader.query(b"SET rustydb.read_consistency = strong")
    for size in map(int, sizes):
        # half of it can be compressed
        half = random.Random(size).randbytes(size // 4 + 1).hex().encode()[:(size + 1) // 2]
        body = half + b"long " * (size // 10 + 1)
        body = body[:size]
        write(writer, way, size, body)
        rows = reader.execute(b"SELECT length(body), md5(body), body FROM long_values WHERE id = $1", str(size).encode())
        wanted = hashlib.md5(body).hexdigest().encode()
        if len(rows) != 1 or rows[0][0] != str(size).encode() or rows[0][1] != wanted or rows[0][2] != body:
            sys.exit(f"{way} of {size} bytes: got {[r[:2] for r in rows]}, wanted {wanted}")
    print("ok", len(sizes))


main()
