"""Loads TPC-H into the servers that tpch.sh has started, and times its queries. Each figure is a median.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import os
import pathlib
import re
import statistics
import subprocess
import sys
import time

import cliffs

SETTLING_SECONDS = 75  # PostgreSQL's autovacuum comes once a minute
KEYS = {"region": "r_regionkey", "nation": "n_nationkey", "part": "p_partkey", "supplier": "s_suppkey",
        "partsupp": "ps_partkey, ps_suppkey", "customer": "c_custkey", "orders": "o_orderkey",
        "lineitem": "l_orderkey, l_linenumber"}
FOREIGN_KEYS = ("supplier (s_nationkey)", "customer (c_nationkey)", "partsupp (ps_suppkey)", "orders (o_custkey)",
                "lineitem (l_partkey, l_suppkey)", "lineitem (l_suppkey)")


def kit_output(options: argparse.Namespace, *command: str) -> str:
    places = {"DSS_PATH": options.work, "DSS_QUERY": "queries"}
    return subprocess.run([*command, "-s", options.scale], cwd=options.kit, env=os.environ | places, check=True,
                          capture_output=True, text=True).stdout


def query_text(options: argparse.Namespace, number: int) -> str:
    """qgen writes the limit as a statement of its own, and a precision that PostgreSQL does not take."""
    text = re.sub(r"--.*", "", kit_output(options, "./qgen", "-d", str(number)))
    return re.sub(r";\s*limit (\d+)", r" limit \1", text.replace("limit -1;", "")).replace("day (3)", "day")


def load(options: argparse.Namespace, servers: tuple[cliffs.Server, ...]) -> None:
    kit_output(options, "./dbgen", "-f")
    tables = pathlib.Path(options.kit, "dss.ddl").read_text()
    for server, port in zip(servers, (options.ours, options.theirs)):
        server.connection.run(tables)
        for table, key in KEYS.items():
            copy = f"\\copy {table} FROM '{options.work}/{table}.tbl' (DELIMITER '|')"
            subprocess.run(["psql", "-Xq", "-p", str(port), "-c", copy], check=True)
            server.connection.run(f"ALTER TABLE {table} ADD PRIMARY KEY ({key})")
        for index in FOREIGN_KEYS:
            server.connection.run(f"CREATE INDEX ON {index}")
        if not options.no_analyze:
            server.connection.run("VACUUM ANALYZE")
        server.connection.run("CHECKPOINT")
    if options.no_analyze:
        time.sleep(SETTLING_SECONDS)
    if options.duckdb:
        duckdb(options, tables + "".join(f"COPY {t} FROM '{options.work}/{t}.tbl' (DELIMITER '|');" for t in KEYS))


def duckdb(options: argparse.Namespace, text: str) -> str:
    return subprocess.run([options.duckdb, "-bail", f"{options.work}/duck.db"], input=text, check=True,
                          capture_output=True, text=True).stdout


def duckdb_ms(options: argparse.Namespace, text: str) -> float:
    """The processor time of the second run."""
    shown = duckdb(options, f"SET threads = 1;\n{text}\n.timer on\n{text}\n")
    return 1000 * sum(float(user) + float(system) for user, system in re.findall(r"user (\S+) sys (\S+)", shown))


def run_once(server: cliffs.Server, text: str, workers: int) -> tuple[float, float, object]:
    """The milliseconds of processor time and of wall time, and the answer."""
    server.connection.run(f"SET max_parallel_workers_per_gather = {workers}")
    server.connection.run(text)  # the other server has just used the processor's caches
    begun_ns, begun = server.nanoseconds(), time.perf_counter()
    answer = server.connection.run(text)
    wall = time.perf_counter() - begun
    return (server.nanoseconds() - begun_ns) / 1e6, wall * 1000, answer


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kit")
    for name in ("--ours", "--theirs", "--work"):
        parser.add_argument(name, required=True)
    parser.add_argument("--scale", default="0.1")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", default=" ".join(str(number) for number in range(1, 23)))
    parser.add_argument("--duckdb")
    parser.add_argument("--no-analyze", action="store_true", help="leave the statistics to the servers")
    options = parser.parse_args()
    ours, theirs = cliffs.Server(int(options.ours), True), cliffs.Server(int(options.theirs), False)
    load(options, (ours, theirs))
    by_postgres, by_duckdb, by_one_core, differing = [], [], [], 0
    print("query   ours PostgreSQL  ratio   wall  with workers")
    for number in options.only.split():
        text = query_text(options, number)
        rounds = [(run_once(ours, text, 0), run_once(theirs, text, 0), run_once(ours, text, 8))
                  for _ in range(options.rounds)]
        (cpu, wall), (rival, _), (_, shared) = (
            [statistics.median(each[run][figure] for each in rounds) for figure in (0, 1)] for run in range(3))
        differs = any(run[2] != each[1][2] for each in rounds for run in each)
        differing += differs
        by_postgres.append(rival / cpu)
        by_one_core.append(shared / wall)
        remark = " DIFFERS" if differs else ""
        if options.duckdb:
            by_duckdb.append(statistics.median(duckdb_ms(options, text) for _ in range(options.rounds)) / cpu)
            remark = f"  DuckDB {by_duckdb[-1]:5.2f}{remark}"
        print(f"{number:>3} {cpu:8.1f} {rival:10.1f} {rival / cpu:6.2f} {wall:6.1f} {shared:8.1f}{remark}", flush=True)
    print(f"{differing} differ; PostgreSQL's time / ours: geometric mean {statistics.geometric_mean(by_postgres):.2f}, "
          f"least {min(by_postgres):.2f}; wall time with workers / without: "
          f"{statistics.geometric_mean(by_one_core):.2f}")
    if by_duckdb:
        print(f"DuckDB's time / ours: geometric mean {statistics.geometric_mean(by_duckdb):.2f}")
    return 1 if differing else 0


if __name__ == "__main__":
    sys.exit(main())
