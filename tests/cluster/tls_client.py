"""tls_client.py PORT CERTIFICATES: what psql cannot send to a server that requires TLS."""
import socket
import ssl
import struct
import sys

PORT, HOME = int(sys.argv[1]), sys.argv[2]
SSL_REQUEST = struct.pack("!II", 8, 80877103)


def startup(more=b""):
    body = b"user\0postgres\0" + more + b"\0"
    return struct.pack("!II", 8 + len(body), 3 << 16) + body


def connect(first):
    link = socket.create_connection(("127.0.0.1", PORT), timeout=60)
    link.sendall(first)
    return link


def secure(first):
    link = connect(SSL_REQUEST)
    assert link.recv(1) == b"S"
    context = ssl.create_default_context(cafile=f"{HOME}/root.crt")
    context.load_cert_chain(f"{HOME}/postgresql.crt", f"{HOME}/postgresql.key")
    link = context.wrap_socket(link, server_hostname="localhost")
    link.sendall(first)
    return link


def rest(link):
    return link.makefile("rb").read()


assert b"unencrypted data after SSL request" in rest(connect(SSL_REQUEST + startup()))
assert b"unsupported frontend protocol" in rest(secure(SSL_REQUEST))
assert rest(connect(3 * struct.pack("!II", 8, 80877104))).startswith(b"NNE")  # GSSENCRequest
assert b"only a member" in rest(secure(startup(b"rustydb.relay\0" b"1\0")))

# Many small records arrive during a statement: those that were read ahead must not be forgotten.
session = secure(startup())
for text in [b"SELECT pg_sleep(0.1)"] + [b"SELECT 'answered'"] * 200:
    session.sendall(b"Q" + struct.pack("!I", 5 + len(text)) + text + b"\0")
session.sendall(b"X\0\0\0\4")
assert rest(session).count(b"answered") == 200
