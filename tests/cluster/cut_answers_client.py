"""cut_answers_client.py COMMAND ROUND PRIMARY PORTS SHELL: clients that never retry, for cut_answers_test.sh.

cases           sends the units of CASES to each port, and runs the shell command when all wait behind a long answer
copy            a COPY on the primary has raised notices when the shell command runs
crowd           many clients read long answers at once
kill            the shell command kills the primary while that has sent half a message
crash           the statement crashes the primary at such a moment
unwarned_crash  the same, and the primary cannot complete that message
slow_crash      the same, and another node is elected before the process has ended
crash_in_copy   a row of a COPY crashes the primary while the router sends more
"""
import re
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from conversations_client import encode
from protocol_client import Client

WAIT = "INSERT INTO locked VALUES (0)"
FILLER = "repeat('x', 100000)"
NEW_ITEM = "INSERT INTO item (k) VALUES ({k}) RETURNING id, " + FILLER
NEW_ITEMS = "INSERT INTO item (k) SELECT {k} FROM generate_series(1, 15) RETURNING id, " + FILLER
ITEMS = f"SELECT id, {FILLER} FROM item WHERE k = {{k}} ORDER BY id"
IDS = "SELECT id FROM item WHERE k = {k} ORDER BY id"
OPENED = ["BEGIN", NEW_ITEMS]
PIPELINE = f"P {NEW_ITEM}|" + "R|" * 15 + f"P {WAIT}|R|S"
NOTICES = f"DO $$BEGIN FOR i IN 1..15 LOOP RAISE NOTICE '%', {FILLER}; END LOOP; {WAIT}; END$$"
LATE_CALL = (f"SELECT id, {FILLER}, CASE WHEN place = 15 THEN wait() END "
             f"FROM unnest(ARRAY({IDS})) WITH ORDINALITY u (id, place)")

# The units before the loss, the unit that it meets, and how the answer ends. The rows in it must be the stored ones.
CASES = {
    "rows in a block": (OPENED, f"{ITEMS}; {WAIT}", "SELECT 15 INSERT 0 1 T"),
    "new rows in a block": (["BEGIN"], f"{NEW_ITEMS}; {WAIT}", "INSERT 0 15 INSERT 0 1 T"),
    "new rows with BEGIN": ([], f"BEGIN; {NEW_ITEMS}; {WAIT}", "INSERT 0 15 INSERT 0 1 T"),
    "new rows alone": ([], f"{NEW_ITEMS}; {WAIT}", "INSERT 0 15 INSERT 0 1 I"),
    "pipeline in a block": (["BEGIN"], PIPELINE, "INSERT 0 1 INSERT 0 1 T"),
    "pipeline alone": ([], PIPELINE, "INSERT 0 1 INSERT 0 1 I"),
    "notices": (OPENED, f"{NOTICES}; {ITEMS}", "SELECT 15 T"),
    "a function in the last row": ([NEW_ITEMS], LATE_CALL, "SELECT 15 I"),
    "beyond the limit": (["SET rustydb.replay_limit = '512kB'", "BEGIN"], f"{NEW_ITEMS}; {WAIT}", "ERROR 40001 E"),
}


def ask(client, unit, k=0):
    steps = unit.split("|") if "|" in unit else ["Q " + unit]
    client.socket.sendall(b"".join(encode(step.format(k=k)) for step in steps))
    return client.until_ready()


def must(client, unit, k=0):
    said = ask(client, unit, k)
    assert "ERROR" not in said and "FATAL" not in said, f"{unit}: {said}"
    return said


def ids_in(said):
    """The rows of an answer, without its tags."""
    return re.sub(r"(INSERT 0|SELECT) \d+|[A-Z]+", "", said).split()


def check(client, k, said, end):
    assert said.endswith(end), said
    must(client, "COMMIT")
    stored = must(client, "SELECT string_agg(id::text, ' ' ORDER BY id) FROM item WHERE k = {k}", k).split()[:-3]
    assert stored == (["NULL"] if "ERROR" in end else ids_in(said)), (said, stored)
    assert "ERROR" in end or len(stored) == 15, stored


def run_case(name, port, k):
    before, unit, end = CASES[name]
    client = Client(port)
    for earlier in before:
        must(client, earlier, k)
    try:
        check(client, k, ask(client, unit, k), end)
    except AssertionError as error:
        return f"{name} at port {port}: {error}"
    return None


def cases(first_k, primary, ports, shell):
    places = [(name, port) for name in CASES for port in ports]
    holder, watcher = Client(primary), Client(primary)
    must(holder, "BEGIN; LOCK locked")
    with ThreadPoolExecutor(len(places)) as pool:
        running = [pool.submit(run_case, name, port, first_k + i) for i, (name, port) in enumerate(places)]
        end = time.monotonic() + 60
        question = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
        while must(watcher, question) != f"{len(places)} SELECT 1 I":
            assert time.monotonic() < end, "the statements do not wait for their lock"
            time.sleep(0.05)
        subprocess.run(shell, shell=True, check=True, stdout=subprocess.DEVNULL)
        sys.exit("\n".join(filter(None, (one.result() for one in running))) or 0)


def copy(port, shell):
    client = Client(port)
    assert ask(client, "COPY noisy FROM STDIN") == "copy"
    for _ in range(3):
        client.send("d", b"1\n" * 2000)
        time.sleep(0.2)
    subprocess.run(shell, shell=True, check=True, stdout=subprocess.DEVNULL)
    said = ask(client, "d 1|c")
    assert said == "COPY 6001 I", said


def crowd(port):
    def work(k):
        client = in_block(port)
        rows = must(client, "SELECT i, repeat('x', 3000), CASE WHEN i % 50 = 0 THEN pg_sleep(0.05) END "
                            "FROM generate_series(1, 1000) i", k)
        assert rows.endswith("SELECT 1000 T"), rows
    with ThreadPoolExecutor(20) as pool:
        list(pool.map(work, range(40)))


def in_block(port):
    client = Client(port)
    must(client, "BEGIN")
    return client


def kill(k, port, shell):
    client = in_block(port)
    with subprocess.Popen(shell, shell=True) as fault:
        began = time.monotonic()
        said = ask(client, NEW_ITEMS + ", cbrt(3)", k)
        # A kill that a busy machine delays by a second looks like a crash whose warning is lost.
        looks_like_crash = "ERROR" in said and time.monotonic() - began >= 1
        check(client, k, said, "ERROR 40001 E" if looks_like_crash else "INSERT 0 15 T")
    assert fault.returncode == 0, "no message was half written"


def crash(k, port, mode):
    client = in_block(port)
    unit = f"SELECT cbrt({mode}), {FILLER} FROM generate_series(1, 3); SELECT cbrt(1) AS round{k}_{mode}"
    check(client, k, ask(client, unit), "ERROR 40001 E")


def crash_in_copy(k, port):
    client = in_block(port)
    must(client, f"CREATE TABLE fatal{k} (x float8 CHECK (x = 0 OR cbrt(x) > 0))")
    assert ask(client, f"COPY fatal{k} FROM STDIN") == "copy"
    client.send("d", b"0\n" * 50000 + b"4\n")
    for _ in range(20):
        client.send("d", b"0\n" * 50000)
    check(client, k, ask(client, "d 0|c"), "ERROR 40001 E")


command, round_no, primary_port, port_list, shell_command = sys.argv[1:]
all_ports = list(map(int, port_list.split()))
key, first_port = int(round_no) * 1000, all_ports[0]
{
    "cases": lambda: cases(key, int(primary_port), all_ports, shell_command),
    "copy": lambda: copy(int(primary_port), shell_command),
    "crowd": lambda: crowd(first_port),
    "kill": lambda: kill(key, first_port, shell_command),
    "crash": lambda: crash(key, first_port, 2),
    "unwarned_crash": lambda: crash(key, first_port, 3),
    "slow_crash": lambda: crash(key, first_port, 5),
    "crash_in_copy": lambda: crash_in_copy(key, first_port),
}[command]()
