"""http_client.py PORT AUTHORITY crowd|trickle|weak CERTIFICATE: HTTPS callers that curl cannot play."""
import contextlib
import http.client
import select
import socket
import ssl
import sys
import time

PORT, CONTEXT = int(sys.argv[1]), ssl.create_default_context(cafile=sys.argv[2])


def is_answered(caller):
    caller.request("GET", "/liveness")
    return b"role" in caller.getresponse().read()


def crowd():
    """The connections of one machine replace each other, and not the older one of another machine."""
    first = http.client.HTTPSConnection("127.0.0.1", PORT, timeout=60, context=CONTEXT)
    assert is_answered(first)
    many = [socket.create_connection(("127.0.0.1", PORT), 60, ("127.0.0.9", 0)) for _ in range(100)]
    for _ in range(100 - 63):
        many.remove(select.select(many, [], [], 60)[0][0])
    assert is_answered(first)


def trickle():
    """A handshake, a head and a body that never end, and are never silent for long."""
    links, end = [], time.monotonic() + 30
    for start in [b"\x16\x03\x01\x3f\x00", b"GET /liveness HTTP/1.1\r\nX: ",
                  b"POST /api/v1/query HTTP/1.1\r\nContent-Length: 9999\r\n\r\n"]:
        with contextlib.suppress(OSError):  # on a slow machine the deadline comes even earlier
            link = socket.create_connection(("127.0.0.1", PORT), 60)
            link = link if start[0] == 0x16 else CONTEXT.wrap_socket(link, server_hostname="127.0.0.1")
            link.sendall(start)
            links.append(link)
    while links:
        assert time.monotonic() < end, links
        time.sleep(0.05)
        for link in list(links):
            try:
                link.sendall(b"x")
            except OSError:
                links.remove(link)


def weak(certificate):
    """A certificate that the SQL port refuses for its weak signature is no login here, either."""
    CONTEXT.set_ciphers("DEFAULT@SECLEVEL=0")
    CONTEXT.load_cert_chain(f"{certificate}.crt", f"{certificate}.key")
    caller = http.client.HTTPSConnection("127.0.0.1", PORT, timeout=60, context=CONTEXT)
    caller.request("GET", "/api/v1/logs")
    assert caller.getresponse().status == 401


globals()[sys.argv[3]](*sys.argv[4:])
