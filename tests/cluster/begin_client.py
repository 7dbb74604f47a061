"""begin_client.py PORT PID...: BEGIN through the replica at PORT while the other nodes are paused, for begin_test.sh.

The exit status is 3 if the replica had given its primary up before a BEGIN came, as on a machine that stalls.
"""
import os
import signal
import sys
import time

from conversations_client import encode
from protocol_client import Client

PORT, OTHERS = int(sys.argv[1]), [int(pid) for pid in sys.argv[2:]]
INSERT = "INSERT INTO t VALUES (0)"
# The steps of conversations_client.py, and the answers of each unit. A majority is back after the first.
PIPELINES = {
    f"Q BEGIN|Q {INSERT}|Q COMMIT": ["ERROR 57P03 E", "ERROR 25P02 E", "ROLLBACK I"],
    f"P BEGIN|R|S|P {INSERT}|R|S|Q COMMIT": ["ERROR 57P03 E", "ERROR 25P02 E", "ROLLBACK I"],
    f"P BEGIN|R|P {INSERT}|R|S|Q {INSERT}|Q COMMIT": ["ERROR 57P03 E", "ERROR 25P02 E", "ROLLBACK I"],
    "Q BEGIN": ["ERROR 57P03 I"],
}
# The answer to each, and the isolation level of its block.
BEGINS = {
    "Q BEGIN": ("BEGIN T", "read committed"),
    "Q start transaction isolation level serializable, read write": ("START TRANSACTION T", "serializable"),
    "P BEGIN ISOLATION LEVEL REPEATABLE READ|R|S": ("BEGIN T", "repeatable read"),
    "R:named|S": ("BEGIN T", "read committed"),
}


def expect(said, wanted):
    assert said == wanted, f"{said} instead of {wanted}"


def pause_others():
    for pid in OTHERS:
        os.kill(pid, signal.SIGSTOP)
    for pid in OTHERS:
        for task in os.listdir(f"/proc/{pid}/task"):
            while "State:\tT" not in open(f"/proc/{pid}/task/{task}/status").read():
                time.sleep(0.001)


def linked():
    client = Client(PORT)
    expect(client.query("DELETE FROM t"), "DELETE 0 I")
    client.socket.sendall(encode("P:named BEGIN") + encode("S"))
    expect(client.until_ready(), "I")
    return client


# What a router sends before the unit behind an unanswered BEGIN.
router = Client(PORT, **{"rustydb.relay": "1", "_pq_.rustydb.repeats": "on"})
router.send("C", b"P\0" + bytes(8) + b"B")
router.socket.sendall(encode("Q " + INSERT) + encode("S"))
expect(router.until_ready(), "ERROR 25P01 I")

early = {text: linked() for text in BEGINS}
pipelined = {steps: Client(PORT) for steps in PIPELINES}
late = Client(PORT)
pause_others()
try:
    for text, client in early.items():
        client.socket.sendall(b"".join(map(encode, text.split("|"))))
        if client.until_ready() != BEGINS[text][0]:
            sys.exit(3)
    for steps, client in pipelined.items():
        client.socket.sendall(b"".join(map(encode, steps.split("|"))))
    late.send("Q", b"BEGIN\0")
    time.sleep(1)
    late.send("Q", INSERT.encode() + b"\0")
    for steps, client in pipelined.items():
        expect(client.until_ready(), PIPELINES[steps][0])
    expect(late.until_ready(), "ERROR 57P03 E")
finally:
    for pid in OTHERS:
        os.kill(pid, signal.SIGCONT)

expect(late.until_ready(), "ERROR 25P02 E")
for steps, client in pipelined.items():
    expect([client.until_ready() for _ in PIPELINES[steps][1:]], PIPELINES[steps][1:])
while (said := Client(PORT).query("DELETE FROM t WHERE n = 0")).startswith(("ERROR", "end")):
    time.sleep(0.1)
expect(said, "DELETE 0 I")

# Whatever has become of their primary, these are blocks with their modes.
for text, client in early.items():
    expect(client.query("INSERT INTO t VALUES (1)"), "INSERT 0 1 T")
    expect(client.query("SHOW transaction_isolation"), BEGINS[text][1] + " SHOW T")
    expect(client.query("ROLLBACK"), "ROLLBACK I")
    expect(client.query("DELETE FROM t"), "DELETE 0 I")
