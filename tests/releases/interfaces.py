"""interfaces.py BIN DIR: prints the interfaces of the programs in BIN, sorted, one a line.

DIR is a new local cluster of three nodes that runs these programs, with n1 as its primary.
README.md explains the lines.
"""
import json
import re
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

PROGRAMS = ["backup", "cli", "cluster", "diag", "export", "restore", "server", "upgrade"]
VERBS_WITH_HELP = ["init", "local", "resync"]

# Calls with a body. Every GET that needs no field is called, too.
CALLS_WITH_BODY = [
    ("POST", "/api/v1/auth/login", {}),
    ("POST", "/api/v1/query", {"sql": "SELECT 1 AS n"}),
    ("POST", "/api/v1/admin/config/reload", {}),
    ("PUT", "/api/v1/admin/config", {"settings": {"max_connections": None}}),
    ("POST", "/api/v1/admin/maintenance", {"operation": "analyze", "tables": ["sample"]}),
    ("POST", "/api/v1/cluster/switchover", {"from": "n1", "to": "n2", "dry_run": True}),
    ("POST", "/api/v1/cluster/failover", {"target_node": "n2", "dry_run": True}),
    ("POST", "/api/v1/cluster/add-node", {"name": "n4", "address": "127.0.0.1:1", "dry_run": True}),
    ("POST", "/api/v1/cluster/remove-node", {"name": "n3", "dry_run": True}),
    ("POST", "/api/v1/cluster/finalize", {"dry_run": True}),
]

# The arguments name the places of a run by these words: DIR, HOME (of n1), FILE (a backup) and MISSING.
JSON_COMMANDS = [
    "cluster status -o json --dir DIR",
    "cluster history -o json --dir DIR",
    "cluster local status -o json --dir DIR",
    "cluster finalize --dry-run -o json --dir DIR",
    "backup --info FILE",
]
EXIT_COMMANDS = [
    "backup --verify MISSING",
    "backup --type full --output MISSING --port 1",
    "cli --dir DIR -c VALUES(1)",
    "cli --dir DIR -c VALUES(1/0)",
    "cli --port 1 -c VALUES(1)",
    "cluster status --dir DIR",
    "cluster status --port 1",
    "cluster switchover --from n1 --to nobody --dir DIR",
    "cluster verify-audit MISSING",
    "export --table nothing --dir DIR",
    "export --port 1",
    "restore --input MISSING --data-dir MISSING",
    "server --home HOME",
    "server --home HOME --check-config",
    "server --home HOME --check-config MISSING",
    "upgrade --from 0.6 --to 0.6 --data-dir MISSING --config MISSING",
] + [f"{program} {flag}" for program in PROGRAMS for flag in ("--help", "--version", "--no-such-flag")]

SQL_LINES = """
SELECT concat_ws(' ', 'setting', name, vartype, unit) FROM pg_settings;
SELECT concat_ws(' ', 'column', relname, attnum, attname, atttypid::regtype)
    FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE attnum > 0 AND relname LIKE 'v$%';
SELECT concat_ws(' ', 'column', nspname || '.' || relname, attname)
    FROM pg_class c JOIN pg_attribute ON attrelid = c.oid JOIN pg_namespace n ON n.oid = relnamespace
    WHERE attnum > 0 AND relkind IN ('r', 'v') AND nspname IN ('pg_catalog', 'information_schema')
        AND relname !~ '^v[$_]';
SELECT 'view ' || relname FROM pg_class WHERE relname ~ '^v_';
SELECT 'measurement ' || name FROM v$metrics;
"""


@dataclass
class Cluster:
    bin: Path
    places: dict[str, str]
    sql_port: int
    rest_port: int

    def run(self, command: str) -> subprocess.CompletedProcess[str]:
        program, *words = command.split()
        arguments = [str(self.bin / f"rusty-db-{program}"), *(self.places.get(word, word) for word in words)]
        return subprocess.run(arguments, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)

    def output(self, command: str) -> str:
        result = self.run(command)
        if result.returncode != 0:
            sys.exit(f"{command}: {result.stderr}")
        return result.stdout

    def sql(self, text: str) -> list[str]:
        psql = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-p", str(self.sql_port)]
        return subprocess.run(psql, input=text, stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()

    def call(self, method: str, path: str, body: dict[str, Any] | None = None) -> tuple[int, str, str]:
        """Returns the status, the content type and the text of the answer."""
        data = None if body is None else json.dumps(body).encode()
        url = f"http://127.0.0.1:{self.rest_port}{path}"
        request = urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method)
        try:
            answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=120)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            return answer.status, answer.headers.get_content_type(), answer.read().decode()


def json_paths(value: Any, path: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for name, member in value.items():
            yield f"{path}.{name}"
            yield from json_paths(member, f"{path}.{name}")
    elif isinstance(value, list):
        for element in value:
            yield from json_paths(element, f"{path}[]")


def program_lines(cluster: Cluster) -> Iterator[str]:
    for command in PROGRAMS + [f"cluster {verb}" for verb in VERBS_WITH_HELP]:
        result = cluster.run(f"{command} --help")
        usage = result.stdout + result.stderr
        for flag in re.findall(r"(?<![\w-])(--[a-z][a-z-]*|-[A-Za-z]\b)", usage):
            yield f"flag {command} {flag}"
    for verb in re.findall(r"rusty-db-cluster ([a-z-]+)", cluster.output("cluster --help")):
        yield f"verb cluster {verb}"
    for command in EXIT_COMMANDS:
        yield f"exit {command}: {cluster.run(command).returncode}"
    for command in JSON_COMMANDS:
        for path in json_paths(json.loads(cluster.output(command))):
            yield f"json {command}: {path}"
    for line in cluster.output("server --home HOME --show-config").splitlines():
        yield f"key {line.partition('=')[0]}"


def request_fields(operation: dict[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """Returns the schema of each field of an OpenAPI operation, and the names of the required fields."""
    if "requestBody" in operation:
        schema = operation["requestBody"]["content"]["application/json"]["schema"]
        return schema["properties"], schema.get("required", [])
    parameters = operation.get("parameters", [])
    return {p["name"]: p["schema"] for p in parameters}, [p["name"] for p in parameters if p["required"]]


def rest_lines(cluster: Cluster) -> Iterator[str]:
    calls: list[tuple[str, str, dict[str, Any] | None]] = [*CALLS_WITH_BODY, ("GET", "/no-such-route", None)]
    for path, operations in json.loads(cluster.call("GET", "/api/v1/openapi.json")[2])["paths"].items():
        for method, operation in operations.items():
            fields, required = request_fields(operation)
            yield f"route {method.upper()} {path} requires {','.join(sorted(required)) or 'nothing'}"
            for name, schema in fields.items():
                yield f"field {method.upper()} {path} {name} {schema['type']}"
            if method == "get" and not required and not path.endswith("openapi.json"):
                calls.append(("GET", path, None))
    for method, path, body in calls:
        status, content_type, text = cluster.call(method, path, body)
        yield f"answer {method} {path}: {status} {content_type}"
        if content_type == "application/json":
            yield from (f"json {method} {path}: {field}" for field in json_paths(json.loads(text)))


def metric_lines(cluster: Cluster) -> Iterator[str]:
    text = cluster.call("GET", "/api/v1/metrics")[2]
    for name, kind in re.findall(r"^# TYPE (\S+) (\S+)", text, re.MULTILINE):
        yield f"metric {name} {kind}"
    for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.MULTILINE):
        yield from (f"label {name} {label}" for label in re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', labels))


def main() -> None:
    programs, folder = Path(sys.argv[1]), Path(sys.argv[2])
    node = json.loads((folder / "cluster.json").read_text())["nodes"][0]
    with tempfile.TemporaryDirectory() as scratch:
        places = {"DIR": str(folder), "HOME": str(folder / node["name"]), "FILE": f"{scratch}/full.backup",
                  "MISSING": f"{scratch}/missing"}
        cluster = Cluster(programs, places, node["sql_port"], node["rest_port"])
        # An empty list shows no fields, so there must be a table, a statement and a backup.
        cluster.sql("CREATE TABLE sample AS SELECT 1 AS n")
        cluster.output("backup --type full --output FILE --dir DIR")
        lines = {*program_lines(cluster), *cluster.sql(SQL_LINES), *rest_lines(cluster), *metric_lines(cluster)}
    print("\n".join(sorted(lines)))


if __name__ == "__main__":
    main()
