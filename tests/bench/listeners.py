"""listeners.py PORT LISTENERS COUNT: sends COUNT notifications, each when all listeners have the one before."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "compat"))
import wire  # noqa: E402

port, listener_count, count = map(int, sys.argv[1:])
listeners = [wire.Connection(port) for _ in range(listener_count)]
for listener in listeners:
    listener.run("LISTEN jobs")
sender = wire.Connection(port)
for number in range(count):
    sender.run(f"NOTIFY jobs, '{number}'")
    for listener in listeners:
        assert listener.read().body.endswith(b"jobs\0%d\0" % number)
