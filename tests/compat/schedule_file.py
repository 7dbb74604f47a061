"""A schedule of several clients, and its text form.

    # A comment.
    schema: CREATE TABLE seat (id int PRIMARY KEY, n int)
    rows: INSERT INTO seat VALUES (1, 0)
    a: BEGIN
    a: UPDATE seat SET n = n + 1
    b: UPDATE seat
         SET n = n + 10

A client is one small letter. An indented line continues the statement before it.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import re
from typing import NamedTuple


class Step(NamedTuple):
    client: str
    sql: str


class Schedule(NamedTuple):
    schema: tuple[str, ...]  # Definitions, without names of schemas.
    rows: tuple[str, ...]  # Statements that fill the tables.
    steps: tuple[Step, ...]

    def clients(self) -> list[str]:
        return sorted({step.client for step in self.steps})

    def text(self) -> str:
        lines = [f"schema: {sql}" for sql in self.schema] + [f"rows: {sql}" for sql in self.rows]
        return "\n".join(lines + [f"{step.client}: {step.sql}" for step in self.steps]) + "\n"


def parse(text: str) -> Schedule:
    """Raises ValueError for a line that is not understood."""
    entries: list[list[str]] = []
    for number, line in enumerate(text.splitlines(), 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        if line[0].isspace() and entries:
            entries[-1][1] += " " + line.strip()
        elif match := re.fullmatch(r"(schema|rows|[a-z]): *(.*)", line):
            entries.append([match[1], match[2].strip()])
        else:
            raise ValueError(f'line {number} does not begin with "schema:", "rows:" or a client such as "a:"')
    return Schedule(tuple(sql for label, sql in entries if label == "schema"),
                    tuple(sql for label, sql in entries if label == "rows"),
                    tuple(Step(label, sql) for label, sql in entries if len(label) == 1))
