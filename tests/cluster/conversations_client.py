"""conversations_client.py PORT: holds the conversations of conversations.txt and prints that file with the answers it got.

Run against PostgreSQL 15, it records the file anew.
"""
import pathlib
import socket
import subprocess
import sys

from message_orders_client import message
from protocol_client import Client, fields

LO_CREATE = 715


def encode(step):
    """KIND[:STATEMENT][@PORTAL] [TEXT]. KIND is a message type, or R for Bind and Execute. The TEXT of E and R is the row limit,
    that of B is a parameter, and that of C is sent behind the name. The KIND b is a Bind whose parameter is binary.
    An F with a TEXT is a FunctionCall of lo_create(TEXT)."""
    head, _, text = step.encode().partition(b" ")
    head, _, portal = head.partition(b"@")
    kind, name = head[:1], head[2:] + b"\0"
    formats, kind = (b"\0\1\0\1", b"B") if kind == b"b" else (bytes(2), kind)
    limit = int(text or 0) if kind in b"ER" else 0
    values = b"\0\1" + len(text).to_bytes(4, "big") + text if kind == b"B" and text else bytes(2)
    call = LO_CREATE.to_bytes(4, "big") + b"\0\0\0\1" + len(text).to_bytes(4, "big") + text + bytes(2)
    bodies = {b"P": name + text + bytes(3), b"B": portal + b"\0" + name + formats + values + bytes(2),
              b"E": portal + b"\0" + limit.to_bytes(4, "big"),
              b"C": b"S" + name + (text and text + b"\0"), b"D": b"P" + portal + b"\0" if portal else b"S" + name,
              b"Q": text + b"\0", b"F": call if text else bytes(10), b"d": text and text + b"\n", b"f": b"\0"}
    return b"".join(message(one, bodies.get(one, b"")) for one in ([b"B", b"E"] if kind == b"R" else [kind]))


def word(kind, body):
    if kind == "E":
        is_stale_plan = fields(body).get("R") == "RevalidateCachedQuery"  # Drivers prepare anew after such an error.
        return "E[%s%s]" % (fields(body)["C"], " stale plan" if is_stale_plan else "")
    shown = {"D": body[6:], "C": body[:-1], "Z": body}.get(kind)
    return kind if shown is None else "%s[%s]" % (kind, shown.decode())


def converse(port, steps):
    client, said = Client(port), []
    with client.socket:
        try:
            unsent = b""
            for step in steps:
                if step.startswith("W "):  # W KIND waits for an answer of that kind.
                    client.socket.sendall(unsent)
                    unsent, kind = b"", None
                    while kind != step[2:]:
                        kind, body = client.message()
                        said += [] if kind in "SN" else [word(kind, body)]
                elif step.startswith("! "):  # The rest is a shell command, which runs now.
                    subprocess.run(step[2:], shell=True, check=True, stdout=subprocess.DEVNULL)
                else:
                    unsent += encode(step)
            client.socket.sendall(unsent + encode("X"))
            while True:
                kind, body = client.message()
                if kind not in "SN":
                    said.append(word(kind, body))
        except socket.timeout:
            said.append("hangs")
        except (EOFError, ConnectionError):
            pass
    return " ".join(said)


if __name__ == "__main__":
    for line in pathlib.Path(__file__).with_name("conversations.txt").read_text().splitlines():
        if not line.startswith("<"):
            print(line)
        if line.startswith(">"):
            print("<", converse(int(sys.argv[1]), line[2:].split(" | ")))
