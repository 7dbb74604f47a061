"""troubles_client.py BIN DIR PORT: the walk of troubles_test.sh. PORT is the SQL port of n1. It leaves n3 stopped."""
import hmac
import json
import pathlib
import re
import socket
import struct
import subprocess
import sys
import threading
import time
import urllib.request

from web_browser import Browser

BIN, DIR, PORT = pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]), int(sys.argv[3])
ROOT = pathlib.Path(__file__).resolve().parents[2]
OBSERVERS = {"n1": PORT, "n2": PORT + 1}
REST, PEER = 1000, 2000  # from a node's SQL port to its other ports
PING, APPLIED_INDEX, TROUBLE = 7, 17, 22  # a kind and two fields of proto/peer.proto
TABLE = (ROOT / "cluster/health/troubles.def").read_text()
ROWS = [(int(bit, 0), name, advice) for bit, name, advice in
        re.findall(r'^TROUBLE\(\w+, (\w+), [^,]+, "([^"]+)",\s+(?:NULL|"[^"]+"),\s+"([^"]+)"\)', TABLE, re.M)]
assert len(ROWS) == TABLE.count("\nTROUBLE("), "a row has no name or no advice"
assert len({row[0] for row in ROWS}) == len({row[1] for row in ROWS}) == len(ROWS), "two rows share a bit or a name"
socket.setdefaulttimeout(60)
told = 0


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=120).stdout


def local(*words):
    run(BIN / "rusty-db-cluster", "local", *words, "--dir", DIR)


# ---- the stand-in ----

def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def frame(header, payload=b""):
    crc = 0xFFFFFFFF
    for byte in header + payload:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return struct.pack("<III", len(header), len(payload), crc ^ 0xFFFFFFFF) + header + payload


def hello_of_n3():
    """Listens in the place of n2, which is stopped."""
    with socket.create_server(("127.0.0.1", OBSERVERS["n2"] + PEER)) as listener:
        while True:
            with listener.accept()[0] as link:
                link.sendall(bytes(32))
                said = link.recv(65536)
                if b"\x22\x02n3" in said:
                    return said[12:-64]


def stand_in(hello, name):
    secret = (DIR / "cluster.secret").read_bytes().strip()
    while True:
        try:
            with socket.create_connection(("127.0.0.1", OBSERVERS[name] + PEER)) as link:
                talk = b"c" + link.recv(32) + bytes(32) + f"n3\0{name}\0".encode()
                link.sendall(frame(hello, bytes(32) + hmac.digest(secret, talk, "sha256")))
                while True:
                    fields = {1: PING, APPLIED_INDEX: 1 << 30, TROUBLE: told}
                    link.sendall(frame(b"".join(varint(field << 3) + varint(value) for field, value in fields.items())))
                    time.sleep(0.02)
        except OSError:
            time.sleep(0.1)


# ---- the places ----

def get(port, path):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{port + REST}/{path}") as answer:
        return answer.read().decode()


def lacking_place(port, name, advice):
    """The first place of that node that does not show the trouble; None if all do."""
    status = run(BIN / "rusty-db-cluster", "status", "--host", "127.0.0.1", "--port", str(port))
    if f"\nn3: {name}: {advice.split('{detail}')[0].replace('{}', 'n3')}" not in status or "nothing needs" in status:
        return status
    health = run("psql", "-XAtq", "-p", str(port), "-c",
                 "SELECT message FROM v_database_health WHERE status <> 'healthy'")
    if f" n3: {name}." not in health:
        return health
    metrics = get(port, "api/v1/metrics")
    series = f'rustydb_member_trouble{{member="n3",trouble="{name}"}} 1'
    if series not in metrics or "\nrustydb_cluster_troubles 0" in metrics:
        return metrics
    return None


def check_places(name, advice):
    for port in OBSERVERS.values():
        end = time.monotonic() + 30
        while (shown := lacking_place(port, name, advice)) is not None:
            assert time.monotonic() < end, f'port {port} does not show "{name}" in:\n{shown}'
            time.sleep(0.05)


def check_console(page, port):
    page.driver.get(f"http://127.0.0.1:{port + REST}/")
    page.wait("the troubles", lambda: len(page.rows("Troubles")) > 10, refresh=True)
    page.js("""document.querySelector('[data-key="more Troubles"]')?.click()""")
    for _, name, _ in ROWS:
        page.wait(name, lambda wanted=("n3", name): wanted in [
            (row["Node"], row["Trouble"]) for row in page.rows("Troubles")])


def check_alert(port):
    series = re.findall(r"^(rustydb_member_trouble\S* ?.*) 1$", get(port, "api/v1/metrics"), re.M)
    fires = 'count(ALERTS{{alertname="RustyDBTrouble",alertstate="firing",member="n3",trouble="{}"}})'
    samples = [{"labels": "{}", "value": 1}]
    case = {"interval": "1m", "input_series": [{"series": one, "values": "1x5"} for one in series],
            "promql_expr_test": [{"expr": fires.format(name), "eval_time": "5m", "exp_samples": samples}
                                 for _, name, _ in ROWS]}
    rules = str(ROOT / "deploy/monitoring/alerts.yml")
    (DIR / "cases.yml").write_text(json.dumps({"rule_files": [rules], "tests": [case]}))
    subprocess.run(["promtool", "test", "rules", DIR / "cases.yml"], check=True, timeout=120)


local("stop", "n2")
recorded = hello_of_n3()
local("start", "n2")
local("stop", "n3")
for observer in OBSERVERS:
    threading.Thread(target=stand_in, args=(recorded, observer), daemon=True).start()
for row in ROWS:
    told = row[0]
    check_places(*row[1:])
told = sum(bit for bit, _, _ in ROWS)
check_places(*ROWS[0][1:])
browser = Browser()
try:
    for observer_port in OBSERVERS.values():
        check_console(browser, observer_port)
        check_alert(observer_port)
finally:
    browser.driver.quit()
