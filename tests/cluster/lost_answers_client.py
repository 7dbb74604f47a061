"""lost_answers_client.py ROUND PID PORTS [OWN_PORT]: writers that never retry, while the primary PID is killed.

With its OWN_PORT it has writers, too, and only hangs until those of the other nodes have ended.
It prints "writer|rows|rows" for each, as lost_answers_test.sh expects them in the ledger. Any error ends it.
"""
import os
import signal
import sys
import threading
from concurrent.futures import ThreadPoolExecutor, wait

from conversations_client import encode
from protocol_client import Client

WRITERS, ROWS_BEFORE, ROWS_AFTER = 8, 30, 10


def write(number, port, warm, lost):
    client, count, left = Client(port), 0, ROWS_AFTER
    while left > 0:
        text = f"INSERT INTO ledger VALUES ({number}, {count})"
        client.socket.sendall(b"".join(map(encode, ["Q " + text] if number % 4 < 2 else ["P " + text, "R", "S"])))
        said = client.until_ready()
        assert said == "INSERT 0 1 I", f"{text}: {said}"
        count += 1
        left -= lost.is_set()
        if count == ROWS_BEFORE:
            warm.release()
    return f"{number}|{count}|{count}"


def main(round_no, pid, ports, own_ports):
    warm, lost = threading.Semaphore(0), threading.Event()
    places = [ports[i % len(ports)] for i in range(WRITERS)] + own_ports * WRITERS
    with ThreadPoolExecutor(len(places)) as pool:
        writers = [pool.submit(write, round_no * 100 + i, port, warm, lost) for i, port in enumerate(places)]
        are_warm = all(warm.acquire(timeout=60) for _ in writers)
        os.kill(pid, signal.SIGSTOP if own_ports else signal.SIGKILL)
        lost.set()
        if own_ports:
            wait(writers[:WRITERS])
            os.kill(pid, signal.SIGCONT)
        print("\n".join(writer.result() for writer in writers))
    assert are_warm


main(int(sys.argv[1]), int(sys.argv[2]), list(map(int, sys.argv[3].split())), list(map(int, sys.argv[4:])))
