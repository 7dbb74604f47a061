"""impostor_client.py PEER_PORT LOG OWN CERTIFICATE...: listens in the place of n1 with its certificate OWN and records the
hello of n2. Then says that hello to n3 without a certificate, and with each of the others, until its LOG has the refusal."""
import pathlib
import re
import socket
import ssl
import sys

PORT, LOG, OWN = int(sys.argv[1]), pathlib.Path(sys.argv[2]), sys.argv[3]
socket.setdefaulttimeout(60)


def context(side, folder):
    made = ssl.SSLContext(side)
    made.check_hostname = False
    made.verify_mode = ssl.CERT_REQUIRED
    made.load_verify_locations(f"{OWN}/ca.crt")
    if folder:
        made.load_cert_chain(f"{folder}/server.crt", f"{folder}/server.key")
    return made


hello = b""
with socket.create_server(("127.0.0.1", PORT)) as listener:
    while not hello:
        try:
            with context(ssl.PROTOCOL_TLS_SERVER, OWN).wrap_socket(listener.accept()[0], server_side=True) as link:
                if (("commonName", "n2"),) in link.getpeercert()["subject"]:
                    link.sendall(bytes(32))
                    hello = link.recv(4096)
        except (ssl.SSLError, ConnectionError):
            pass  # the caller gave up, and calls again


def refusals():
    return len(re.findall("has not shown the certificate|TLS with .*(issuer|self-signed|signature)", LOG.read_text()))


def is_refused(folder):
    before, caller = refusals(), context(ssl.PROTOCOL_TLS_CLIENT, folder)
    try:
        link = caller.wrap_socket(socket.create_connection(("127.0.0.1", PORT + 2)))
        link.sendall(hello)
        assert len(link.makefile("rb").read()) <= 32
    except (ssl.SSLError, ConnectionError):
        pass  # the log says why
    return refusals() > before


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


for certificate in [None] + sys.argv[4:]:
    assert any(is_refused(certificate) for _ in range(10)), certificate  # a slow attempt only times out

# A name of the stranger's choice reaches the log as one word of ASCII.
body = hello[12:].replace(b"\x22\x02n2", b"\x22\x02 \xff")
hello = hello[:8] + crc32c(body).to_bytes(4, "little") + body
assert any(is_refused(None) for _ in range(10)) and "turned away node=?? cluster" in LOG.read_text()
