#!/usr/bin/env bash
# watchdog_test.sh: a server that systemd watches pings it within the time, and still takes its signals. The test is the
# service manager. The server is bound to one processor, and so opens one lane.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
up 1
cluster local down >/dev/null || fail "stopping"
python3 - "$BIN/rusty-db-server" "$DIR/n1" "$WORK/notify" <<'PYTHON' || fail "the watched server"
import os, socket, subprocess, sys

program, home, path = sys.argv[1:]
manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
manager.bind(path)
manager.settimeout(60)


def start(processors, *options):
    os.sched_setaffinity(0, processors)
    watched = {"NOTIFY_SOCKET": path, "WATCHDOG_USEC": "400000"}
    return subprocess.Popen([program, "--home", home], env={**os.environ, **watched, **dict(options)})


def event_loops(server):
    try:
        while manager.recv(100) != b"READY=1":
            pass
        assert [manager.recv(100) for _ in range(3)] == [b"WATCHDOG=1"] * 3
        folder = f"/proc/{server.pid}/fd"
        return sum("eventpoll" in os.path.realpath(f"{folder}/{name}") for name in os.listdir(folder))
    finally:
        server.terminate()
        assert server.wait(60) == 0


all_processors = os.sched_getaffinity(0)
bound = event_loops(start({min(all_processors)}))
assert bound == event_loops(start(all_processors, ("RUSTYDB_SERVER_LANES", "1")))
PYTHON
