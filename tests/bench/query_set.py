"""Loads a folder into the servers that query_set.sh has started, and times its queries. Each figure is a median.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import pathlib
import statistics
import subprocess
import sys

import cliffs
import wire

LIMIT_SECONDS = 10  # a query that takes longer counts with the time at which it is cancelled


def load(folder: pathlib.Path, port: int) -> None:
    commands = [f"\\i {folder}/schema.sql"]
    commands += [f"\\copy {data.stem} FROM '{data}' (DELIMITER '|', NULL '')" for data in sorted(folder.glob("*.dat"))]
    subprocess.run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-p", str(port)], check=True, text=True,
                   input="\n".join([*commands, "VACUUM ANALYZE;", "CHECKPOINT;"]))


def run_once(server: cliffs.Server, text: str) -> tuple[float, object]:
    """The milliseconds of processor time, and the rows or the SQLSTATE."""
    server.connection.run(f"SET max_parallel_workers_per_gather = 0; SET statement_timeout = '{LIMIT_SECONDS}s'")
    begun_ns = server.nanoseconds()
    answer: object
    try:
        answer = server.connection.run(text)
    except wire.ServerError as error:
        answer = error.sqlstate
    return (server.nanoseconds() - begun_ns) / 1e6, answer


def compare(servers: list[cliffs.Server], path: pathlib.Path, round_count: int) -> tuple[float | None, bool]:
    """PostgreSQL's time by ours, or None if PostgreSQL refuses the query, and whether the answers differ."""
    text = path.read_text()
    rounds = [[run_once(server, text) for server in servers]]
    ours, theirs = (answer for _, answer in rounds[0])
    has_failed = isinstance(ours, str) or isinstance(theirs, str)
    rounds += [[run_once(server, text) for server in servers] for _ in range(0 if has_failed else round_count - 1)]
    cpu, rival = (statistics.median(each[no][0] for each in rounds) for no in (0, 1))
    differs = ours != theirs and "57014" not in (ours, theirs)
    errors = [f"{who}: {answer}" for who, answer in (("ours", ours), ("theirs", theirs)) if isinstance(answer, str)]
    print(f"{path.stem:>5} {cpu:8.1f} {rival:10.1f} {rival / cpu:6.2f}", *errors, "DIFFERS" * differs, flush=True)
    return None if isinstance(theirs, str) else rival / cpu, differs


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path)
    for name in ("--ours", "--theirs"):
        parser.add_argument(name, type=int, required=True)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", default="")
    options = parser.parse_args()
    for port in (options.ours, options.theirs):
        load(options.folder, port)
    servers = [cliffs.Server(options.ours, True), cliffs.Server(options.theirs, False)]
    paths = sorted(options.folder.glob("q*.sql"), key=lambda path: (len(path.name), path.name))
    print("query     ours PostgreSQL  ratio")
    results = [compare(servers, path, options.rounds) for path in paths
               if not options.only or path.stem in options.only.split()]
    ratios = [ratio for ratio, _ in results if ratio is not None]
    differing = sum(differs for _, differs in results)
    print(f"{differing} differ; PostgreSQL's time / ours for the {len(ratios)} that it answers: geometric mean "
          f"{statistics.geometric_mean(ratios):.2f}, least {min(ratios):.2f}")
    return 1 if differing else 0


if __name__ == "__main__":
    sys.exit(main())
