"""conditions_client.py BIN DIR SEED [COUNT [KIND...]]: the trial of conditions_test.sh.

Without a count it causes three conditions: a cut, and two that leave the cluster able to fail over.
A condition is a generator: it begins, yields a check of what `status` must name, and ends.
Each node has at most one at a time, and a quorum remains."""
import glob
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import time

BIN, DIR = pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2])
NODES = ["n1", "n2", "n3"]
PATIENCE_S, CRASH_WINDOW_S = 30, 60
chance = random.Random(int(sys.argv[3]))
servers = {}
absent = set()  # the nodes that cannot be asked
os.environ["PGCONNECT_TIMEOUT"] = "3"


def host(node):
    return f"10.77.0.{node[1:]}"


def run(*command):
    subprocess.run(command, check=True, timeout=120)


def attempt(*command):
    """Its output; None if it fails."""
    try:
        return subprocess.run(command, check=True, capture_output=True, text=True, timeout=5).stdout
    except subprocess.SubprocessError:
        return None


def set_clock(node, offset):
    (DIR.parent / "clock.new").write_text(offset)
    (DIR.parent / "clock.new").rename(DIR.parent / f"{node}.clock")


def start(node):
    clock = {"LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketime.so.1")[0],
             "FAKETIME_TIMESTAMP_FILE": DIR.parent / f"{node}.clock", "FAKETIME_CACHE_DURATION": 1,
             "FAKETIME_DONT_FAKE_MONOTONIC": 1, "FAKETIME_FORCE_MONOTONIC_FIX": 0}
    words = ["ip", "netns", "exec", node, "env", *(f"{name}={value}" for name, value in clock.items())]
    with open(DIR / node / "logs/server.out", "a") as out:
        servers[node] = subprocess.Popen([*words, BIN / "rusty-db-server", "--home", DIR / node],
                                         stdout=out, stderr=out)


def kill(node):
    servers[node].kill()
    servers[node].wait()


def restart(node):
    """These ends are the trial's own, and must not add up to a crash loop."""
    kill(node)
    (DIR / node / "run/crashes").unlink(missing_ok=True)
    start(node)


def status(node):
    return json.loads(attempt(BIN / "rusty-db-cluster", "status", "--host", host(node), "-o", "json") or "null")


def write(node, text="INSERT INTO t VALUES (1)"):
    return attempt("psql", "-XAtq", "-h", host(node), "-c", text) is not None


def wait(what, holds, patience_s=PATIENCE_S):
    end = time.monotonic() + patience_s
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"waited in vain for {what}:\n" + "\n".join(f"{node} says {status(node)}" for node in NODES))
        time.sleep(0.2)


def names(said, node, trouble, words=""):
    return said is not None and any(
        (row["node"], row["trouble"]) == (node, trouble) and words in row["advice"] for row in said["troubles"])


def is_calm(node):
    said = status(node)
    return said and said["summary"].endswith("any 1 of its 3 voters; nothing needs to be done.")


# ---- the conditions ----

def cut(node, other):
    """A firewall drops or refuses the calls of one node, or drops all its packets, which ends the calls of both."""
    how = chance.choice([["dport", "7432", "blackhole"], ["dport", "7432", "prohibit"], ["blackhole"]])
    print(f"    {' '.join(how)}", flush=True)
    run("ip", "-n", node, "rule", "add", "to", host(other), *how)
    yield lambda said: names(said, node, "link cut", other) or (len(how) == 1 and names(said, other, "link cut", node))
    run("ip", "-n", node, "rule", "del", "to", host(other), *how)


def hang(node):
    absent.add(node)
    servers[node].send_signal(signal.SIGSTOP)
    yield lambda said: names(said, node, "not reached")
    servers[node].send_signal(signal.SIGCONT)


def crashes(node):
    for _ in range(3):
        kill(node)
        start(node)
        wait(f"the start of {node}", lambda: status(node))
    yield lambda said: names(said, node, "crashes repeatedly")


def removal(node):
    absent.add(node)
    (DIR / node / "data").rename(DIR / node / "removed")
    shutil.rmtree(DIR / node / "removed")
    yield lambda said: names(said, node, "files removed")
    restart(node)


def full(node):
    """What is left is less than the reserve of four segments."""
    with open(DIR / node / "filler", "w") as filler:
        os.posix_fallocate(filler.fileno(), 0, shutil.disk_usage(DIR / node).free - (20 << 20))
    yield lambda said: names(said, node, "disk full")
    (DIR / node / "filler").unlink()


def copy(node):
    servers[node].send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, servers[node].pid, os.WSTOPPED)
    run("cp", "-a", DIR / node, DIR / "n4")
    servers[node].send_signal(signal.SIGCONT)
    start("n4")
    yield lambda said: names(said, node, "copy turned away", f"{host('n4')}:7432")
    kill("n4")
    shutil.rmtree(DIR / "n4")


def archive(node):
    (DIR.parent / f"{node}.archive-fails").touch()
    yield lambda said: names(said, node, "archive fails")
    (DIR.parent / f"{node}.archive-fails").unlink()


def clock(node):
    set_clock(node, chance.choice(["+30", "-30", "+2h", "-2h", "+400d", "-400d"]))
    yield lambda said: names(said, node, "clock differs")
    set_clock(node, "+0")


GRAVE = [cut, cut, cut, hang, hang, removal, removal, full, full, crashes]  # a batch has one of these at most
MILD = [copy, archive, clock]


def draw_batch(size, grave, mild):
    """A list of (condition, nodes)."""
    free = chance.sample(NODES, len(NODES))
    kinds = [chance.choice(grave)] if grave and (not mild or chance.random() < 0.6) else []
    batch = []
    for kind in (kinds + chance.sample(mild, len(mild)))[:size]:
        if free:
            batch.append((kind, [free.pop() for _ in range(2 if kind is cut else 1)]))
    return batch


# ---- the trial ----

def are_named(checks):
    present = [node for node in NODES if node not in absent]
    write(chance_of_writes.choice(present))  # an archive fails only if there is log
    return all(check(said) for said in map(status, present) for check in checks)


def prove_tolerance(victim):
    """Returns whether any node has made the promise."""
    promises = [said for said in map(status, set(NODES) - absent) if said and said["failure_tolerance"] > 0]
    if promises:
        victim = victim or promises[0]["primary"] or NODES[0]
        print(f"    {victim} is killed", flush=True)
        kill(victim)
        for node in sorted(set(NODES) - absent - {victim}):
            wait(f"a write at {node} without {victim}", lambda at=node: write(at))
        restart(victim)
    return bool(promises)


def run_batch(batch):
    print(", ".join(f"{kind.__name__} {' '.join(nodes)}" for kind, nodes in batch), flush=True)
    kinds = [kind for kind, _ in batch]
    began = time.monotonic()
    conditions = [kind(*nodes) for kind, nodes in batch]
    checks = [next(condition) for condition in conditions]
    wait("the names", lambda: are_named(checks), began + PATIENCE_S - time.monotonic())
    named = time.monotonic()
    has_promised = prove_tolerance(chance.choice([None, *NODES]))  # None stands for the primary
    assert not (has_promised and set(kinds) & set(GRAVE)), "status has counted on a node or a link that is in trouble"
    for condition in conditions:
        next(condition, None)
    absent.clear()
    ended = time.monotonic()
    wait("calm", lambda: all(map(is_calm, NODES)), PATIENCE_S + CRASH_WINDOW_S * (crashes in kinds))
    print(f"    named after {named - began:.1f} s, calm after {time.monotonic() - ended:.1f} s", flush=True)
    return len(batch)


def main():
    for node in [*NODES, "n4"]:
        set_clock(node, "+0")
    for node in NODES:
        start(node)
    wait("the cluster", lambda: all(map(is_calm, NODES)), 120)
    wait("the table", lambda: write("n1", "CREATE TABLE IF NOT EXISTS t (n int)"))
    if len(sys.argv) == 4:
        run_batch(draw_batch(1, [cut], []))
        run_batch(draw_batch(2, [], MILD))
        return
    left, wanted = int(sys.argv[4]), sys.argv[5:]
    grave, mild = ([kind for kind in kinds if not wanted or kind.__name__ in wanted] for kinds in (GRAVE, MILD))
    while left > 0:
        left -= run_batch(draw_batch(min(chance.randint(1, 3), left), grave, mild))


chance_of_writes = random.Random()  # how often it is drawn depends on timing, which must not change the conditions
signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
try:
    main()
finally:
    for name in servers:
        kill(name)
