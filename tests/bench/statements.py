"""Puts the statements of statements.sql to RustyDB and PostgreSQL in turn, and compares the servers' processor time.

A ratio is PostgreSQL's median time divided by RustyDB's. The exit status is 1 if an answer differs.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import json
import pathlib
import re
import statistics
import sys
from typing import NamedTuple

import cliffs
import wire


class Row(NamedTuple):
    name: str
    text: str
    values: list[bytes]
    before: list[list[str]]  # pairs of a session's name and a text
    is_made: bool  # `text` is a query that gives the text to measure


def read_file() -> tuple[list[str], list[Row]]:
    """The statements that make the tables, and the rows to measure. The file's first paragraph describes both."""
    setup, rows = [], []
    for paragraph in pathlib.Path(__file__).with_suffix(".sql").read_text().split("\n\n")[1:]:
        notes = dict(re.findall(r"^-- (\w+): (.*)$", paragraph, re.MULTILINE))
        text = re.sub(r"^--.*\n", "", paragraph, flags=re.MULTILINE).strip()
        if notes:
            values = [value.encode() for value in json.loads(notes.get("values", "[]"))]
            rows.append(Row(notes["row"], text, values, json.loads(notes.get("before", "[]")), "made" in notes))
        else:
            setup.append(text)
    return setup, rows


def run_once(server: cliffs.Server, row: Row) -> tuple[float, object]:
    """The milliseconds of processor time, and the answer."""
    others = {name: wire.Connection(server.connection.port, {}) for name in {name for name, _ in row.before}}
    for name, step in row.before:
        others[name].run(step)
    text = str(server.connection.run(row.text)[0][0]) if row.is_made else row.text
    begun = server.nanoseconds()
    answer = server.ask(text, row.values) if row.values else server.connection.run(text)
    milliseconds = max(server.nanoseconds() - begun, 1) / 1e6
    for other in others.values():
        other.close()
    return milliseconds, answer


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ours", type=int, required=True)
    parser.add_argument("--theirs", type=int, required=True)
    # PostgreSQL plans the first five runs of a prepared statement anew. They must not decide the median.
    parser.add_argument("--rounds", type=int, default=21)
    parser.add_argument("--only", default="", help="the rows whose names have this pattern")
    options = parser.parse_args()
    servers = cliffs.Server(options.ours, True), cliffs.Server(options.theirs, False)
    setup, rows = read_file()
    for server in servers:
        for text in setup:
            server.connection.run(text)
    ratios, differing = [], 0
    for row in (row for row in rows if re.search(options.only, row.name)):
        rounds = [[run_once(server, row) for server in servers] for _ in range(options.rounds)]
        ours, theirs = (statistics.median(each[side][0] for each in rounds) for side in (0, 1))
        differs = any(each[0][1] != each[1][1] or isinstance(each[0][1], str) for each in rounds)
        differing += differs
        ratios.append(theirs / ours)
        remark = " DIFFERS" if differs else ""
        print(f"{ours:9.2f} ms {theirs:9.2f} ms {ratios[-1]:7.2f}  {row.name}{remark}", flush=True)
    print(f"{len(ratios)} rows, {differing} differ; geometric mean {statistics.geometric_mean(ratios):.2f}, "
          f"{sum(ratio < 0.8 for ratio in ratios)} below 0.8")
    return 1 if differing else 0


if __name__ == "__main__":
    sys.exit(main())
