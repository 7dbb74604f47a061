"""Puts the statements of cliff_statements.py to RustyDB and PostgreSQL, at two sizes of the tables.

It compares their answers, the pages that they touch and the processor time of the servers, and lists the worst
statements. A ratio is PostgreSQL's time divided by RustyDB's. The exit status is 1 if an answer differs.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import glob
import json
import os
import random
import statistics
import sys
from typing import NamedTuple

import cliff_statements
import wire

GROWTH = 10  # of the large tables
ROUNDS = 3
LISTED = 12


class Cost(NamedTuple):
    microseconds: float
    pages: int


def pid_at(port):
    """The process that has the server's end of our connection, or else listens at the port."""
    with open("/proc/net/tcp") as table:
        sockets = {f"socket:[{row[9]}]" for row in map(str.split, table) if row[1].endswith(f":{port:04X}")}
    for link in glob.glob("/proc/[0-9]*/fd/*"):
        try:
            if os.readlink(link) in sockets:
                return int(link.split("/")[2])
        except OSError:
            continue
    raise LookupError(f"no process has the port {port}")


class Server:
    def __init__(self, port, is_ours):
        self.connection = wire.Connection(port, {"work_mem": "64MB", "statement_timeout": "60s"})
        self.pid = pid_at(port) if is_ours else self.connection.pid

    def load(self, schema, rows):
        self.connection.run(f"CREATE SCHEMA {schema}; SET search_path = {schema};" + cliff_statements.schema(rows))
        self.connection.run(f"VACUUM ANALYZE {cliff_statements.TABLES}")

    def nanoseconds(self):
        total = 0
        for path in glob.glob(f"/proc/{self.pid}/task/*/schedstat"):
            try:
                with open(path) as file:
                    total += int(file.read().split()[0])
            except OSError:
                continue
        return total

    def ask(self, text, values):
        """The rows, or the SQLSTATE. The statement is unnamed, as most drivers send it."""
        self.connection.send(wire.parse("", text), wire.bind("", "", values), wire.execute(""), wire.SYNC)
        messages = self.connection.read_until_ready()
        errors = [each.fields()["C"] for each in messages if each.kind == "E"]
        return errors[0] if errors else [each.row() for each in messages if each.kind == "D"]

    def cost(self, text, values):
        times = []
        for _ in range(ROUNDS):
            before = self.nanoseconds()
            self.ask(text, values)
            times.append(max(self.nanoseconds() - before, 1) / 1000)
        shown = self.ask(f"EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) {text}", values)
        assert isinstance(shown, list), f"EXPLAIN fails with {shown} at port {self.connection.port}: {text} {values}"
        plan = json.loads(shown[0][0])[0]["Plan"]
        return Cost(statistics.median(times), plan["Shared Hit Blocks"] + plan["Shared Read Blocks"])


class Result(NamedTuple):
    seed: int
    statement: cliff_statements.Statement
    ours: list  # a Cost for each size
    theirs: list

    def ratio(self):
        return self.theirs[-1].microseconds / self.ours[-1].microseconds

    def grows_only_here(self):
        def grows(costs):
            return costs[-1].pages > max(costs[0].pages, 50) * GROWTH / 2
        return grows(self.ours) and not grows(self.theirs)

    def __str__(self):
        return (f"seed {self.seed}: {self.ratio():.2f}, {self.ours[-1].microseconds:.0f} us, pages "
                f"{[cost.pages for cost in self.ours]} against {[cost.pages for cost in self.theirs]}\n"
                f"    {self.statement.text}  {self.statement.values or ''}")


def compare(seed, ours, theirs, schemas, measures):
    """None if an answer differs."""
    result = Result(seed, cliff_statements.generate(random.Random(seed)), [], [])
    for schema in schemas:
        answers = []
        for server, costs in ((ours, result.ours), (theirs, result.theirs)):
            server.connection.run(f"SET search_path = {schema}")
            answers.append(server.ask(*result.statement))
            if measures and isinstance(answers[-1], list):
                costs.append(server.cost(*result.statement))
        if answers[0] != answers[1] or not isinstance(answers[0], list):
            print(f"seed {seed} differs in {schema}: {result.statement}\n"
                  f"  RustyDB:    {answers[0][:8]}\n  PostgreSQL: {answers[1][:8]}", flush=True)
            return None
    return result


def report(results):
    ratios = [each.ratio() for each in results]
    growing = [each for each in results if each.grows_only_here()]
    for title, listed in (("The slowest", results), ("Pages grow with the tables only in RustyDB", growing)):
        print(f"{title}:", *sorted(listed, key=Result.ratio)[:LISTED], sep="\n")
    print(f"geometric mean {statistics.geometric_mean(ratios):.2f}; {sum(ratio < 0.8 for ratio in ratios)} below 0.8, "
          f"{sum(ratio < 0.33 for ratio in ratios)} below 0.33; {len(growing)} grow only here")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ours", type=int, required=True)
    parser.add_argument("--theirs", type=int, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=500)
    parser.add_argument("--rows", type=int, default=6000, help="of the largest table, at the small size")
    parser.add_argument("--answers-only", action="store_true", help="at the small size")
    options = parser.parse_args()
    ours, theirs = Server(options.ours, True), Server(options.theirs, False)
    sizes = {"small": options.rows} | ({} if options.answers_only else {"large": options.rows * GROWTH})
    for schema, rows in sizes.items():
        ours.load(schema, rows)
        theirs.load(schema, rows)
    results = [compare(seed, ours, theirs, sizes, not options.answers_only)
               for seed in range(options.seed, options.seed + options.count)]
    alike = [each for each in results if each is not None]
    if alike and not options.answers_only:
        report(alike)
    print(f"{len(results)} statements, {len(results) - len(alike)} differ")
    sys.exit(len(alike) < len(results))


if __name__ == "__main__":
    main()
