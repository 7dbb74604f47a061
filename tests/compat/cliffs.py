"""Puts the statements of cliff_statements.py to RustyDB and PostgreSQL, at three sizes of the tables.

It compares their answers, the pages that they touch and the processor time of the servers, and lists the worst
statements. A ratio is PostgreSQL's time divided by RustyDB's, at the middle size. The exit status is 1 if an answer
differs. The largest size only shows which work grows: below it, many tables are smaller than a statement's LIMIT.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import glob
import json
import math
import os
import random
import statistics
import sys
from typing import NamedTuple

import cliff_statements
import wire

GROWTH = 10  # from one size of the tables to the next
FEW_PAGES = 50  # up to GROWTH / 2 times as many are no cliff
FEW_ROWS = 1000  # the same for rows
LOOK_UP_PAGES = 10  # what a few look-ups may touch at any size
SIZES = ("small", "large", "huge")
ROUNDS = 7
LISTED = 12
SHOWN_CHARACTERS = 2000


class Work(NamedTuple):
    pages: float
    rows: float  # that scans have read


ENDLESS = Work(math.inf, math.inf)


def rows_read(plan):
    own = plan["Actual Rows"] + plan.get("Rows Removed by Filter", 0)
    below = sum(map(rows_read, plan.get("Plans", [])))
    return below + (max(own, 1) * plan["Actual Loops"] if "Relation Name" in plan else 0)


def has_grown(before, after, least):
    return after == math.inf or after > max(before, least) * GROWTH / 2


def grows(works):
    """Pages also rise once where look-ups replace the scan of a small table, but then fewer rows are read."""
    small, large, huge = works
    return has_grown(large.pages, huge.pages, FEW_PAGES) and (
        huge.rows > large.rows * 2 or has_grown(small.pages, large.pages, FEW_PAGES))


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
    def __init__(self, port, is_ours, database="postgres"):
        self.connection = wire.Connection(port, {"work_mem": "64MB", "statement_timeout": "60s", "database": database})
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

    def microseconds(self, text, values):
        before = self.nanoseconds()
        self.ask(text, values)
        return max(self.nanoseconds() - before, 1) / 1000

    def work(self, schema, text, values):
        self.connection.run(f"SET search_path = {schema}")
        return self.explain(text, values)

    def explain(self, text, values):
        shown = self.ask(f"EXPLAIN (ANALYZE, TIMING OFF, BUFFERS, FORMAT JSON) {text}", values)
        if shown == "57014":
            return ENDLESS
        assert isinstance(shown, list), f"EXPLAIN fails with {shown} at port {self.connection.port}: {text} {values}"
        plan = json.loads(shown[0][0])[0]["Plan"]
        return Work(plan["Shared Hit Blocks"] + plan["Shared Read Blocks"], rows_read(plan))


class Result(NamedTuple):
    name: str
    statement: cliff_statements.Statement
    microseconds: float
    ratio: float
    ours: list  # a Work for each size
    theirs: list  # without the largest one, unless ours grow

    def grows_only_here(self):
        """PostgreSQL counts a page once for a run of its rows, so its growth may show in the rows first."""
        if not grows(self.ours):
            return False
        _, large, huge = self.theirs
        return not has_grown(large.pages, huge.pages, LOOK_UP_PAGES) and not has_grown(large.rows, huge.rows, FEW_ROWS)

    def __str__(self):
        return (f"{self.name}: {self.ratio:.2f}, {self.microseconds:.0f} us, pages "
                f"{[work.pages for work in self.ours]} against {[work.pages for work in self.theirs]}\n"
                f"    {self.statement.text[:SHOWN_CHARACTERS]}  {self.statement.values or ''}")


def is_alike(seed, statements, ours, theirs, schema):
    for server in (ours, theirs):
        server.connection.run(f"SET search_path = {schema}")
    for statement in statements:
        answers = [server.ask(*statement) for server in (ours, theirs)]
        if answers[0] != answers[1] or not isinstance(answers[0], list):
            print(f"seed {seed} differs in {schema}: {statement}\n"
                  f"  RustyDB:    {answers[0][:8]}\n  PostgreSQL: {answers[1][:8]}", flush=True)
            return False
    return True


def median_times(ours, theirs, statement):
    """The servers take turns, so that a slow moment of the machine meets both."""
    rounds = [[server.microseconds(*statement) for server in (ours, theirs)] for _ in range(ROUNDS)]
    return [statistics.median(times) for times in zip(*rounds)]


def measure(seed, statement, ours, theirs):
    """The statement has run at the first two sizes."""
    works = [[server.work(schema, *statement) for schema in SIZES[:2]] for server in (ours, theirs)]
    times = median_times(ours, theirs, statement)
    works[0].append(ours.work(SIZES[2], *statement))
    if grows(works[0]):  # an index-only scan reads the heap in its first run
        works[0][2] = ours.work(SIZES[2], *statement)
    if grows(works[0]):
        works[1].append(theirs.work(SIZES[2], *statement))
    return Result(f"seed {seed}", statement, times[0], times[1] / times[0], *works)


def report(results):
    ratios = [each.ratio for each in results]
    growing = [each for each in results if each.grows_only_here()]
    for title, listed in (("The slowest", results), ("Pages grow with the tables only in RustyDB", growing)):
        print(f"{title}:", *sorted(listed, key=lambda each: each.ratio)[:LISTED], sep="\n")
    early_count = sum(has_grown(each.ours[0].pages, each.ours[1].pages, FEW_PAGES) and
                      not has_grown(each.theirs[0].pages, each.theirs[1].pages, FEW_PAGES) for each in results)
    print(f"{early_count} touch many more pages at the middle size than at the small one, only here")
    print(f"geometric mean {statistics.geometric_mean(ratios):.2f}; {sum(ratio < 0.8 for ratio in ratios)} below 0.8, "
          f"{sum(ratio < 0.33 for ratio in ratios)} below 0.33; {len(growing)} grow only here")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ours", type=int, required=True)
    parser.add_argument("--theirs", type=int, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=500)
    parser.add_argument("--rows", type=int, default=3000, help="of the largest table, at the small size")
    parser.add_argument("--answers-only", action="store_true", help="at the small size")
    parser.add_argument("--turns", type=int, default=0, help="further answers of each statement, with other values")
    options = parser.parse_args()
    ours, theirs = Server(options.ours, True), Server(options.theirs, False)
    sizes = SIZES[:1] if options.answers_only else SIZES
    for step, schema in enumerate(sizes):
        ours.load(schema, options.rows * GROWTH ** step)
        theirs.load(schema, options.rows * GROWTH ** step)
    results, differ_count = [], 0
    for seed in range(options.seed, options.seed + options.count):
        statement = cliff_statements.generate(random.Random(seed))
        turns = [statement] + [cliff_statements.generate(random.Random(seed), 1 + no) for no in range(options.turns)]
        if not all(is_alike(seed, turns, ours, theirs, schema) for schema in sizes[:2]):
            differ_count += 1
        elif not options.answers_only:
            results.append(measure(seed, statement, ours, theirs))
    if results:
        report(results)
    print(f"{options.count} statements, {differ_count} differ")
    sys.exit(differ_count > 0)


if __name__ == "__main__":
    main()
