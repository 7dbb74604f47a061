"""Random sessions that a change of the primary cuts at any message. failovers.py plays and judges them.

A session writes only rows of its own, each with a number that it uses once. So the table `entry` shows afterwards
which of its transactions have committed, and how often.

Half of the sessions are plain, as those of drivers are, and must not notice the change at all. In these a COMMIT or
ROLLBACK is a unit by itself, a BEGIN is the first statement of its unit, and Flush follows an Execute. Only a block
reads a portal in pieces, and no held cursor is read.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import itertools
import random
from typing import NamedTuple

import wire
from message_sequences import FLUSH, SYNC, Step

SETUP = """
CREATE TABLE IF NOT EXISTS entry (owner bigint, n int);
CREATE INDEX IF NOT EXISTS entry_owner ON entry (owner);
CREATE TABLE IF NOT EXISTS gate ();
GRANT ALL ON entry, gate TO pg_monitor;
"""
CLOSE_GATE = "BEGIN; LOCK gate"
PASS_GATE = "INSERT INTO gate DEFAULT VALUES"  # It is still running when the primary changes.
BEGINS = ["BEGIN", "BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN DEFERRABLE"]
ERROR = "INSERT INTO entry SELECT 0, 1 / g FROM generate_series(0, 0) g"
UNREPEATABLE = "SELECT 'varies', clock_timestamp()"  # The replay of its block fails.
COPY = "COPY entry FROM STDIN"
FETCH = "FETCH held"


class Possession(NamedTuple):
    """Something that a session has made before the change, and must still have after it."""
    make: str
    probe: str


POSSESSIONS = {
    "lock": Possession("SELECT pg_advisory_lock({owner})", "SELECT pg_advisory_unlock({owner})"),
    "role": Possession("SET ROLE pg_monitor", "SELECT current_user"),
    "table": Possession("CREATE TEMP TABLE scratch AS SELECT 0 AS n", "SELECT min(n) FROM scratch"),
    "cursor": Possession("DECLARE held CURSOR WITH HOLD FOR SELECT generate_series(1, 50)", "MOVE ABSOLUTE 50 IN held"),
    "channel": Possession("LISTEN news", "SELECT pg_listening_channels()"),
    "setting": Possession("SET work_mem = '7MB'", "SHOW work_mem"),
}


class Session(NamedTuple):
    seed: int  # also the owner of its rows
    is_plain: bool
    possessions: list[str]
    units: list[list[Step]]  # Each gets one ReadyForQuery.
    cut: int  # The primary changes after so many steps were sent.
    aftermath: list[list[Step]]  # These units run at the end, outside a block, whatever became of the others.


class _Writer:
    """Follows the statements, portals and block of a session, so that nearly all of its messages succeed."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.owner = seed
        self.numbers = itertools.count(1)
        self.possessions = [name for name in POSSESSIONS if self.random.random() < 0.25]
        self.is_plain = self.random.random() < 0.5
        self.in_block = False
        self.has_failed = False  # The block has.
        self.may_wait = False
        self.reads: list[str] = []  # named statements that can run any number of times
        self.portals: dict[str, bool] = {}  # those that can be executed, and whether they can be so again

    def insert(self) -> str:
        rows = ", ".join(f"({self.owner}, {next(self.numbers)})" for _ in range(2))
        return f"INSERT INTO entry VALUES {rows}"

    def work(self) -> str:
        if self.may_wait and self.random.random() < 0.2:
            return PASS_GATE
        if self.in_block and not self.is_plain and self.random.random() < 0.15:
            return UNREPEATABLE
        if "cursor" in self.possessions and not self.is_plain and self.random.random() < 0.2:
            return FETCH
        if "table" in self.possessions and self.random.random() < 0.3:
            return self.random.choice(["INSERT INTO scratch VALUES (1)", "SELECT count(*) FROM scratch"])
        if self.random.random() < 0.55:
            return self.insert() + self.random.choice(["", " RETURNING n"])
        return self.random.choice([f"SELECT n FROM entry WHERE owner = {self.owner} ORDER BY n",
                                   "SELECT generate_series(1, 3)"])

    def statement(self) -> str:
        return self.work() if self.is_plain or self.random.random() < 0.72 else self.control(["BEGIN"])

    def control(self, begins: list[str]) -> str:
        if not self.in_block and self.random.random() < 0.9:
            self.in_block = True
            return "BEGIN" if self.is_plain else self.random.choice(begins)
        self.in_block = self.in_block and not self.is_plain and self.random.random() < 0.2
        self.has_failed = False
        self.portals.clear()
        return self.random.choice(["COMMIT", "COMMIT", "ROLLBACK"]) + " AND CHAIN" * self.in_block

    def copy_data(self) -> list[Step]:
        numbers = [next(self.numbers) for _ in range(2)]
        data = [Step(f"CopyData {n}", wire.copy_data(f"{self.owner}\t{n}\n".encode())) for n in numbers]
        return [*data, Step("CopyDone", wire.COPY_DONE)]

    def name(self, prefix: str) -> str:
        return self.random.choice(["", f"{prefix}{next(self.numbers)}"])

    def bind(self, portal: str, statement: str) -> Step:
        self.portals.pop(portal, None)
        return Step(f"Bind '{portal}' '{statement}'", wire.bind(portal, statement))

    def execute(self, portal: str, row_limit: int = 0) -> Step:
        if not self.portals.get(portal, True) or (self.is_plain and not (row_limit and self.in_block)):
            self.portals.pop(portal, None)
        return Step(f"Execute '{portal}' {row_limit}", wire.execute(portal, row_limit))

    def new_portal(self, sql: str) -> list[Step]:
        statement, portal = self.name("s"), self.name("p")
        steps = [Step(f"Parse '{statement}' {sql}", wire.parse(statement, sql)), self.bind(portal, statement)]
        if self.random.random() < 0.2:
            steps.append(Step(f"Describe portal '{portal}'", wire.describe("P", portal)))
        is_read = sql.startswith("SELECT")
        if is_read and statement and sql != UNREPEATABLE:
            self.reads.append(statement)
        if is_read or sql.startswith("INSERT"):
            self.portals[portal] = is_read
            if self.random.random() < 0.3:
                return steps
        steps.append(self.execute(portal, self.random.choice([0, 0, 1]) if is_read else 0))
        return steps + self.copy_data() if sql == COPY else steps

    def failing_portal(self) -> list[Step]:
        return [Step(f"Parse '' {ERROR}", wire.parse("", ERROR)), self.bind("", ""), self.execute("")]

    def old_portal(self) -> Step:
        portal = self.random.choice(sorted(self.portals))
        if self.random.random() < 0.8:
            return self.execute(portal)
        del self.portals[portal]
        return Step(f"Close portal '{portal}'", wire.close("P", portal))

    def old_statement(self) -> list[Step]:
        statement = self.random.choice(self.reads)
        if self.random.random() < 0.7:
            return [self.bind("", statement), self.execute("")]
        self.reads.remove(statement)
        return [Step(f"Close statement '{statement}'", wire.close("S", statement))]

    def pipeline(self, first: list[str]) -> list[Step]:
        steps = [step for sql in first for step in self.new_portal(sql)]
        for _ in range(self.random.randint(1, 5)):
            chance = self.random.random()
            if chance < 0.15 and self.portals:
                more = [self.old_portal()]
            elif chance < 0.25 and self.reads:
                more = self.old_statement()
            else:
                more = self.new_portal(COPY if chance > 0.94 else self.statement())
            if not self.is_plain and self.random.random() < 0.2:
                more.insert(self.random.randrange(len(more)), FLUSH)
            steps += more
            if self.random.random() < 0.35 and (not self.is_plain or more[-1].text.startswith("Execute")):
                steps.append(FLUSH)
        if not self.in_block:
            self.portals.clear()
        return [*steps, SYNC]

    def unit(self) -> list[Step]:
        if self.in_block and self.random.random() < 0.25:
            self.has_failed = True
            return [query(ERROR)] if self.random.random() < 0.5 else [*self.failing_portal(), FLUSH, SYNC]
        first = [self.control(BEGINS)] if self.has_failed or self.random.random() < 0.35 else []
        is_extended = self.random.random() < 0.7
        self.portals.pop("", None)  # A Query would close it.
        if first and self.random.random() < (0.5 if self.in_block or not self.is_plain else 1):
            return [*self.new_portal(first[0]), SYNC] if is_extended else [query(first[0])]
        if is_extended:
            return self.pipeline(first)
        if not first and self.random.random() < 0.3:
            return [query(COPY), *self.copy_data()]
        return [query("; ".join(first + [self.statement() for _ in range(self.random.randint(1, 3))]))]

    def aftermath(self) -> list[list[Step]]:
        """Writes of each form, for another owner. They show what the change has left behind in a session."""
        self.owner = -1 - self.owner
        texts = [self.insert(), f"{self.insert()}; {self.insert()}", f"BEGIN; {self.insert()}; COMMIT; {self.insert()}"]
        units = [[query(text)] for text in texts] + [[query(COPY), *self.copy_data()]]
        units.append([*self.new_portal(self.insert()), *self.new_portal(self.insert()), SYNC])
        self.random.shuffle(units)
        return [*units, [query(f"SELECT n FROM entry WHERE owner = {self.owner} ORDER BY n")]]

    def cut_in(self, unit: list[Step]) -> int:
        return self.random.randrange(1, len(unit)) if len(unit) > 1 and self.random.random() < 0.7 else len(unit)


def query(sql: str) -> Step:
    return Step(f"Query {sql}", wire.query(sql))


def commits_beside_work(unit: list[Step]) -> bool:
    texts = [step.text for step in unit]
    has_several = any(";" in text for text in texts) or sum(text.startswith(("Parse", "Bind")) for text in texts) > 2
    return any("COMMIT" in text for text in texts) and (has_several or FLUSH in unit or " CHAIN" in " ".join(texts))


def possible_errors(units: list[list[Step]]) -> set[str]:
    """What docs/limits.md allows at one change of the primary. The units begin outside a block, and the last fails."""
    errors = set()
    if any(UNREPEATABLE in step.text for unit in units for step in unit):
        errors.add("ERROR 40001")
    if any(map(commits_beside_work, units)):
        errors |= {"ERROR 40001", "ERROR 08007"}
    if any(FETCH in step.text for step in units[-1]):
        errors.add("ERROR 40001")
    if FLUSH in units[-1]:
        errors.add("ERROR 34000")
    return errors


def generate(seed: int) -> Session:
    writer = _Writer(seed)
    units = [writer.unit() for _ in range(writer.random.randint(0, 3))]
    writer.may_wait = True
    units.append(writer.unit())
    writer.may_wait = False
    cut = sum(map(len, units[:-1])) + writer.cut_in(units[-1])
    units += [writer.unit() for _ in range(writer.random.randint(0, 2))]
    units.append([query("COMMIT" if writer.in_block else "SELECT 1")])
    return Session(seed, writer.is_plain, writer.possessions, units, cut, writer.aftermath())
