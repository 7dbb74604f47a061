"""trial.py CLUSTER_PROGRAM DIR CLASSES KILLS HANGS STOPS SWITCHOVERS: the rounds of unnoticed.sh.

Each driver has a process. The line "KIND OWNER PORT" starts a client in it, and "stop" ends all. A client answers
"ok OWNER" with "id/token" or "-" for each new entry, "conflict OWNER", "error OWNER TEXT", and at last "end OWNER".
"""
import collections
import json
import os
import queue
import random
import signal
import statistics
import subprocess
import sys
import threading
import time
from pathlib import Path

import psycopg

HERE = Path(__file__).parent
PROGRAM, DIR, CLASSES = sys.argv[1:4]
PORTS = {node["name"]: node["sql_port"] for node in json.loads(Path(DIR, "cluster.json").read_text())["nodes"]}
DRIVERS = {
    "psycopg": ([sys.executable, "-B", HERE / "writers.py"],
                "auto pipeline tenant get_or_create nested chained evicting notify "
                "read read blind blind locked locked skew skew"),
    "jdbc": (["java", "-XX:TieredStopAtLevel=1", "-cp", f"{CLASSES}:/usr/share/java/postgresql.jar", "Writers"],
             "auto batch autosave"),
    "node": (["node", HERE / "writers.js"], "auto block"),
}
ROUND_SECONDS_MAX = 120
lines, totals, faults = queue.Queue(), collections.Counter(), []


def start(command):
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
    threading.Thread(target=lambda: [lines.put(line.split()) for line in process.stdout], daemon=True).start()
    return process


def cluster(*arguments):
    subprocess.run([PROGRAM, *arguments, "--dir", DIR], check=True, capture_output=True)


def connect(name):
    return psycopg.connect(port=PORTS[name], autocommit=True, options="-c rustydb.read_consistency=strong")


class Round:
    def __init__(self, title, ports, other_ports):
        self.title, self.told, self.ended = title, {}, set()
        self.ports, self.heard_at = {}, {}
        signal.signal(signal.SIGALRM, self.give_up)
        signal.alarm(ROUND_SECONDS_MAX)
        for driver, (_, kinds) in DRIVERS.items():
            keeps_locks = driver == "psycopg" and title.startswith(("stop", "switchover"))
            for kind in kinds.split() + ["held"] * 3 * keeps_locks:
                owner = f"{driver}-{kind}-{title}-{len(self.told)}"
                self.told[owner] = []
                # A deposed primary ends the sessions that hold an advisory lock.
                self.ports[owner] = random.choice(other_ports if kind == "locked" else ports)
                self.heard_at[owner] = time.monotonic()
                print(kind, owner, self.ports[owner], file=processes[driver].stdin)

    def give_up(self, *_):
        """Shows what the sessions wait for, while the cluster is still there. The traceback shows the round's step."""
        for owner in sorted(self.told.keys() - self.ended, key=self.heard_at.get):
            print(f"{owner} at port {self.ports[owner]}: silent for {time.monotonic() - self.heard_at[owner]:.0f} s")
        for name, port in PORTS.items():
            print(f"{name} at port {port}:", flush=True)
            subprocess.run(["timeout", "10", "psql", "-X", "-p", str(port),
                            "-c", "SELECT pid, state, wait_event, now() - state_change, query FROM pg_stat_activity",
                            "-c", "SELECT * FROM pg_locks WHERE locktype = 'advisory' OR NOT granted"])
        raise TimeoutError("\n".join([f"{self.title} has not ended after {ROUND_SECONDS_MAX} s", *faults]))

    def hear(self):
        verb, owner, *rest = lines.get(timeout=60)
        totals[verb] += 1
        self.heard_at[owner] = time.monotonic()
        if verb == "ok":
            self.told[owner] += rest
        elif verb == "end":
            self.ended.add(owner)
        elif verb == "error":
            faults.append(f"{owner}: {' '.join(rest)}")
        return owner

    def await_steps(self, count):
        while not lines.empty():
            self.hear()
        steps = collections.Counter()
        while any(steps[owner] < count for owner in self.told.keys() - self.ended):
            steps[self.hear()] += 1

    def end(self):
        for process in processes.values():
            print("stop", file=process.stdin)
        while len(self.ended) < len(self.told):
            self.hear()

    def check(self, db):
        for owner, told in self.told.items():
            rows = [row for row, in db.execute("SELECT id || '/' || token FROM entry WHERE owner = %s", [owner])]
            tally, = db.execute("SELECT coalesce(sum(n), 0) FROM tally WHERE owner = %s", [owner]).fetchone()
            if not len(rows) == len(told) == tally or set(told) - {"-"} - set(rows):
                faults.append(f"{owner}: {len(told)} acknowledged, {len(rows)} entries, a tally of {tally}")
        for name, n in db.execute("SELECT name, n FROM counter").fetchall():
            if n != sum(len(told) for owner, told in self.told.items() if f"-{name}-" in owner):
                faults.append(f"{self.title}: the counter '{name}' is {n}")
        db.execute("SELECT change_duty(0); UPDATE counter SET n = 0; TRUNCATE entry, tally")


def run(fault, number):
    """Returns for how long writes have paused."""
    cluster("wait", "--timeout", "60")
    with connect("n1") as db:
        primary, = db.execute("SELECT node_name FROM v_cluster_nodes WHERE role = 'primary'").fetchone()
    pid = int(Path(DIR, primary, "run/rustydb.pid").read_text().split()[0])
    names = [name for name in PORTS if name != primary]
    others = [PORTS[name] for name in names]
    one = Round(f"{fault}{number}", others if fault in ("kill", "stop") else list(PORTS.values()), others)
    with connect(names[0]) as db:
        one.await_steps(random.randint(2, 7))
        began = time.monotonic()
        if fault == "switchover":
            cluster("switchover", "--drain-timeout", random.choice(["0", "5"]))
        elif fault == "stop":
            cluster("local", "stop", primary)
        else:
            os.kill(pid, signal.SIGKILL if fault == "kill" else signal.SIGSTOP)
            time.sleep(0.02)
        db.execute("INSERT INTO entry (owner) VALUES ('probe')")
        pause = time.monotonic() - began
        if fault == "hang":
            os.kill(pid, signal.SIGCONT)
        one.await_steps(3)
        one.end()
        one.check(db)
    if fault in ("kill", "stop"):
        Path(DIR, primary, "run/crashes").unlink(missing_ok=True)
        cluster("local", "start", primary)
    return pause


processes = {driver: start(command) for driver, (command, _) in DRIVERS.items()}
for fault, count in zip(["kill", "hang", "stop", "switchover"], map(int, sys.argv[4:])):
    totals.clear()
    pauses = [run(fault, number) for number in range(count)]
    if pauses:
        print(f"{fault}: {count} rounds, {totals['ok']} commits, {totals['conflict']} conflicts, "
              f"{totals['error']} errors; the next write after a median of {statistics.median(pauses):.2f} s",
              flush=True)
sys.exit("\n".join(faults) or 0)
