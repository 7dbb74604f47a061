"""Random sequences of protocol messages, and the tables that they work on. messages.py compares the answers.

A sequence is a list of steps, each one frontend message, or a Query with its COPY data. Most steps name a
statement or portal that exists, so that errors do not cut every sequence short; some do not on purpose.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import random
from typing import NamedTuple

import wire

SETUP = """
DROP SCHEMA IF EXISTS messages CASCADE;
CREATE SCHEMA messages;
CREATE TABLE item (id int PRIMARY KEY, n int);
CREATE TABLE log (what int);
CREATE TABLE child (item int REFERENCES item DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE spare (a int);
CREATE TABLE part (id int) PARTITION BY RANGE (id);
CREATE TABLE part_low PARTITION OF part FOR VALUES FROM (0) TO (4);
CREATE TABLE part_high PARTITION OF part FOR VALUES FROM (4) TO (9);
INSERT INTO part SELECT generate_series(1, 6);
CREATE SEQUENCE counter;
CREATE FUNCTION note(x int) RETURNS int LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES (x); RETURN x; END';
CREATE FUNCTION shout(x int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RAISE NOTICE ''%'', x; RETURN x; END';
"""
RESET = """
DELETE FROM child; DELETE FROM item; DELETE FROM log; DELETE FROM spare; DROP TABLE IF EXISTS made;
INSERT INTO item SELECT g, g * 10 FROM generate_series(1, 5) g;
SELECT setval('counter', 1, false);
"""
TABLES = """
SELECT 'item', id, n FROM item UNION ALL SELECT 'log', what, NULL FROM log
UNION ALL SELECT 'child', item, NULL FROM child UNION ALL SELECT 'spare', a, NULL FROM spare ORDER BY 1, 2, 3
"""

# In a text, {k} is a small number, {name} a prepared statement and {portal} one of CURSORS. $1 is an integer.
# No answer depends on the plan: rows have an ORDER BY, come from a function, or are all equal.
READS = [
    "SELECT id, n FROM item ORDER BY id",
    "SELECT id, n FROM item WHERE id > $1 ORDER BY id",
    "SELECT count(*), sum(n) FROM item",
    "SELECT what FROM log ORDER BY 1",
    "SELECT a FROM spare ORDER BY 1",
    "SELECT FROM generate_series(1, {k})",
    "SELECT g, 'row ' || g, NULLIF(g, 2) FROM generate_series(1, {k}) g",
    "SELECT 12 / (g - {k}) FROM generate_series(1, 5) g",
    "SELECT shout(g) FROM generate_series(1, 3) g",
    "VALUES (1), (2), ($1)",
    "SELECT current_setting('app.mode', true), current_setting('lock_timeout')",
    "SHOW lock_timeout",
    "SHOW app.mode",
    "EXPLAIN (COSTS OFF) SELECT * FROM generate_series(1, 3) g LIMIT 2",
    "COPY (SELECT id FROM item ORDER BY id) TO STDOUT",
    "SELECT currval('counter')",
    "SELECT lastval()",
    "",
]
VOLATILE_READS = [
    "SELECT note(g) FROM generate_series(1, 4) g",
    "SELECT note(id) FROM item ORDER BY id",
    "SELECT note(id) FROM item ORDER BY id LIMIT 4",
    "SELECT 1 FROM item WHERE note(id - id) = 0",
    "SELECT 1 FROM part WHERE note(id - id) = 0",
    "SELECT g, x FROM generate_series(1, 4) g, note(g) x",
    "SELECT g, x FROM generate_series(1, 4) g, LATERAL (SELECT note(g) x) l",
    "SELECT 1 FROM generate_series(1, 2) a JOIN generate_series(1, 2) b ON note(a * b * 0) = 0",
    "SELECT (SELECT note(g)) FROM generate_series(1, 4) g",
    "SELECT generate_series(1, note(g)) FROM generate_series(1, 3) g",
    "WITH w AS (SELECT note(g) FROM generate_series(1, 4) g) SELECT * FROM w",
    "SELECT note(1) UNION ALL SELECT note(g) FROM generate_series(2, 4) g",
    "VALUES (note(1)), (note(2)), (note(3))",
    "SELECT nextval('counter') FROM generate_series(1, 3)",
    "SELECT id FROM item ORDER BY id FOR UPDATE",
]
WRITES = [
    "INSERT INTO item VALUES ({k} + 3, 0)",
    "INSERT INTO item VALUES ($1, 0) ON CONFLICT (id) DO UPDATE SET n = item.n + 1 RETURNING n",
    "INSERT INTO log SELECT generate_series(1, {k}) RETURNING what",
    "INSERT INTO child VALUES ({k} + 2)",
    "INSERT INTO spare VALUES ($1)",
    "UPDATE item SET n = n + 1 WHERE id <= {k}",
    "UPDATE item SET n = n + 1 WHERE id > $1 RETURNING 'changed'",
    "DELETE FROM item WHERE id > {k} RETURNING 0",
    "MERGE INTO item USING (VALUES ({k} + 2)) v (id) ON item.id = v.id "
    "WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (v.id)",
    "WITH a AS (INSERT INTO spare VALUES (1), (2) RETURNING a), b AS (INSERT INTO log VALUES ({k})) SELECT a FROM a",
    "WITH a AS (UPDATE item SET n = 0 WHERE id = {k}) SELECT id, n FROM item ORDER BY id",
    "WITH a AS (DELETE FROM item WHERE id = {k}) INSERT INTO log VALUES (7), (8) RETURNING what",
]
OTHERS = [
    "SET lock_timeout = {k}000",
    "SET LOCAL app.mode = 'local'",
    "SET app.mode = 'm{k}'",
    "RESET ALL",
    "PREPARE {name} AS SELECT id FROM item ORDER BY id",
    "PREPARE {name} AS INSERT INTO log VALUES (5), (6) RETURNING what",
    "EXECUTE {name}",
    "EXECUTE {name}",
    "DEALLOCATE {name}",
    "DECLARE {portal} CURSOR FOR SELECT id FROM item ORDER BY id",
    "DECLARE {portal} NO SCROLL CURSOR FOR SELECT note(g) FROM generate_series(1, 5) g LIMIT 4",
    "DECLARE {portal} BINARY CURSOR WITH HOLD FOR SELECT generate_series(1, 5)",
    "FETCH {k} FROM {portal}",
    "FETCH {k} FROM {portal}",
    "MOVE 1 IN {portal}",
    "CLOSE {portal}",
    "CLOSE ALL",
    "TRUNCATE spare",
    "CREATE TABLE made (a int)",
    "DROP TABLE made",
    "INSERT INTO made VALUES (1)",
    "SELECT * FROM made",
    "DO 'BEGIN PERFORM note(9); END'",
]
ERRORS = ["SELEC 1", "SELECT nothing FROM item", "INSERT INTO item VALUES (1, 1)", "SELECT 1; SELECT 2"]
BEGINS = ["BEGIN", "BEGIN", "BEGIN", "BEGIN READ ONLY", "BEGIN ISOLATION LEVEL REPEATABLE READ"]
IN_BLOCK = ["SAVEPOINT s", "SAVEPOINT s", "ROLLBACK TO s", "ROLLBACK TO s", "RELEASE s",
            "COMMIT", "COMMIT", "ROLLBACK", "COMMIT AND CHAIN"]
COPY_IN = "COPY log FROM STDIN"
STATEMENTS = ["", "", "s1", "s2", "select"]
PORTALS = ["", "", "p1", "p2"]
# Only a DECLARE or the statement "select" opens these, and only these are fetched: RustyDB refuses FETCH from
# other portals.
CURSORS = ["c1", "c2"]
SELECTS = [text for text in READS + VOLATILE_READS if text.startswith(("SELECT", "WITH", "VALUES"))]


class Step(NamedTuple):
    text: str  # for people
    message: bytes


SYNC = Step("Sync", wire.SYNC)
FLUSH = Step("Flush", wire.FLUSH)


class Generator:
    """Makes one sequence. It guesses what exists on the server; a wrong guess only leads to an error there."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.steps: list[Step] = []
        self.statements: dict[str, str] = {}
        self.portals: dict[str, str] = {}
        self.in_block = False

    def chance(self, share: float) -> bool:
        return self.random.random() < share

    def named(self, existing: dict[str, str], names: list[str]) -> str:
        return self.random.choice(sorted(existing) if existing and self.chance(0.95) else names)

    def sql(self) -> str:
        control = IN_BLOCK if self.in_block or self.chance(0.1) else BEGINS
        kinds = [READS, VOLATILE_READS, WRITES, OTHERS, control, ERRORS, [COPY_IN]]
        if any(name in CURSORS for name in self.portals) and self.chance(0.2):
            return self.fill(self.random.choice([text for text in OTHERS if text.startswith(("FETCH", "MOVE"))]))
        return self.fill(self.random.choice(self.random.choices(kinds, [24, 14, 22, 20, 16, 2, 3])[0]))

    def fill(self, text: str) -> str:
        cursors = [name for name in CURSORS if (name in self.portals) != ("DECLARE" in text)]
        return text.format(k=self.random.randint(1, 5), name=self.random.choice(["q1", "q1", "s1"]),
                           portal=self.random.choice(cursors if cursors and self.chance(0.9) else CURSORS))

    def note_run(self, sql: str) -> None:
        if sql in BEGINS:
            self.in_block = True
        elif sql in ("COMMIT", "ROLLBACK"):
            self.in_block = False
            self.portals.clear()
        elif sql.startswith("DECLARE"):
            self.portals[sql.split()[1]] = "SELECT"
        elif sql == COPY_IN:
            self.copy_data()

    def copy_data(self) -> None:
        for _ in range(self.random.randint(0, 3)):
            data = self.random.choices([b"1\n", b"2\n3", b"\n", b"bad\n"], [8, 4, 1, 1])[0]
            self.steps.append(Step(f"CopyData {data!r}", wire.copy_data(data)))
            if self.chance(0.1):
                self.steps.append(FLUSH)
        fails = self.chance(0.15)
        self.steps.append(Step("CopyFail", wire.copy_fail("no")) if fails else Step("CopyDone", wire.COPY_DONE))

    def query(self, sql: str | None = None) -> None:
        count = self.random.choice([1, 1, 1, 2, 3])
        parts = [sql] if sql is not None else [self.sql().replace("$1", "2") for _ in range(count)]
        text = "; ".join(parts)
        self.steps.append(Step(f"Query {text!r}", wire.query(text)))
        self.statements.pop("", None)
        if self.chance(0.9):
            self.portals.pop("", None)
        first = len(self.steps) - 1
        for part in parts:
            self.note_run(part)
        texts, messages = zip(*self.steps[first:])
        self.steps[first:] = [Step(", ".join(texts), b"".join(messages))]

    def parse(self, text: str | None = None) -> str:
        name = self.random.choice(STATEMENTS if text is None else ["", "s1", "s2"])
        if name == "select":
            text = self.random.choice(SELECTS)
        sql = self.sql() if text is None else self.fill(text)
        if name and name in self.statements and self.chance(0.9):
            self.close("S", name)
        self.steps.append(Step(f"Parse {name!r} {sql!r}", wire.parse(name, sql)))
        self.statements[name] = sql
        return name

    def bind(self, statement: str) -> str:
        portal = self.random.choice(CURSORS if statement == "select" else PORTALS)
        sql = self.statements.get(statement, "")
        if portal and portal in self.portals and self.chance(0.9):
            self.close("P", portal)
        value = self.random.choices([b"2", b"4", b"7", None, b"x"], [6, 6, 6, 1, 1])[0]
        values = [value] if ("$1" in sql) != self.chance(0.01) else []
        formats = [1] if self.chance(0.15) else []
        message = wire.bind(portal, statement, values, result_formats=formats)
        self.steps.append(Step(f"Bind {portal!r} {statement!r} {values} {formats}", message))
        self.portals[portal] = sql
        return portal

    def describe(self, target: str, name: str) -> None:
        self.steps.append(Step(f"Describe {target} {name!r}", wire.describe(target, name)))

    def execute(self, portal: str) -> None:
        limit = self.random.choice([0, 0, 1, 1, 2, 3])
        self.steps.append(Step(f"Execute {portal!r} {limit}", wire.execute(portal, limit)))
        sql = self.portals.get(portal, "")
        gives_rows = sql.startswith(("SELECT", "WITH", "VALUES", "EXECUTE", "FETCH", "SHOW", "EXPLAIN"))
        if not gives_rows and "RETURNING" not in sql:
            self.portals.pop(portal, None)
        self.note_run(sql)
        if limit > 0 and (sql.startswith(("WITH a", "EXECUTE")) or "RETURNING" in sql):
            self.end_command(portal)

    def end_command(self, portal: str) -> None:
        """PostgreSQL hides the changes of a suspended portal from its own session until the next Sync or tag."""
        if self.chance(0.4):
            self.sync()
        else:
            self.execute(portal)

    def close(self, target: str, name: str) -> None:
        self.steps.append(Step(f"Close {target} {name!r}", wire.close(target, name)))
        (self.statements if target == "S" else self.portals).pop(name, None)

    def sync(self) -> None:
        self.steps.append(SYNC)
        if not self.in_block:
            self.portals.clear()

    def statement(self) -> None:
        """What a driver sends for one statement, or the beginning of that."""
        name = self.named(self.statements, STATEMENTS) if self.statements and self.chance(0.25) else self.parse()
        if self.chance(0.15):
            self.describe("S", name)
        if self.chance(0.9):
            portal = self.bind(name)
            if self.chance(0.3):
                self.describe("P", portal)
            if self.chance(0.8):
                self.execute(portal)
        if self.chance(0.45):
            self.sync()

    def write_behind_bind(self) -> None:
        """A portal is bound, the session changes the table that it reads, and only then the portal is executed."""
        portal = self.bind(self.parse(self.random.choice([text for text in SELECTS if "FROM item" in text])))
        if self.chance(0.3):
            self.steps.append(SYNC if self.in_block else FLUSH)
        self.execute(self.bind(self.parse(self.random.choice([text for text in WRITES if " item " in text]))))
        self.execute(portal)

    def utility_with_rows(self) -> None:
        """SQL's EXECUTE or FETCH reads what the session has just prepared or declared, in several steps."""
        opening, reading = self.random.choice([("PREPARE q1 AS", "EXECUTE q1"),
                                               ("DECLARE c1 CURSOR WITH HOLD FOR", "FETCH 4 FROM c1")])
        self.sync()
        self.query(f"{opening} SELECT id FROM item ORDER BY id")
        portal = self.bind(self.parse(reading))
        self.execute(portal)
        self.execute(portal)

    def action(self) -> None:
        choice = self.random.random()
        if choice < 0.03:
            self.write_behind_bind()
        elif choice < 0.045:
            self.utility_with_rows()
        elif choice < 0.42 or (choice < 0.67 and not self.portals):
            self.statement()
        elif choice < 0.64:
            self.execute(self.named(self.portals, PORTALS))
        elif choice < 0.67:
            self.describe("P", self.named(self.portals, PORTALS))
        elif choice < 0.85:
            if self.chance(0.8):
                self.sync()
            self.query()
        elif choice < 0.92:
            self.sync()
        elif choice < 0.97:
            self.steps.append(FLUSH)
        elif self.chance(0.5):
            self.close("P", self.named(self.portals, PORTALS))
        else:
            self.close("S", self.named(self.statements, STATEMENTS))


def playable(steps: list[Step]) -> list[Step]:
    """A Query that fails in a block leaves an unnamed portal behind, on whose Execute PostgreSQL 15 may crash.

    This closes the unnamed portal after each Query from which such a use can follow.
    """
    has_block = any("BEGIN" in step.text for step in steps)
    result: list[Step] = []
    is_used = is_exposed = False  # is_exposed: a use follows whose Bind may have been skipped
    for step in reversed(steps):
        if step.text.startswith(("Execute ''", "Describe P ''")):
            is_used = True
        elif step.text.startswith("Bind ''"):
            is_used = False
        elif step.text.startswith(("Sync", "Query")):
            is_exposed = is_exposed or is_used
        if step.text.startswith("Query") and is_exposed and has_block:
            result.append(Step("Close P ''", wire.close("P", "")))
        result.append(step)
    return result[::-1]


def sequence(seed: int) -> list[Step]:
    generator = Generator(seed)
    if generator.chance(0.2):
        prepares = [text for text in OTHERS if text.startswith("PREPARE")]
        generator.query(generator.random.choice(prepares).format(name="q1"))
    if generator.chance(0.1):
        generator.query("SELECT nextval('counter')")
    if generator.chance(0.5):
        generator.query(generator.random.choice(BEGINS))
        if generator.chance(0.4):
            generator.query("SAVEPOINT s")
    for _ in range(generator.random.randint(2, 12)):
        generator.action()
    generator.sync()
    if generator.in_block:
        generator.query("COMMIT")
    return generator.steps
