"""Decides whether RustyDB plays a schedule as PostgreSQL does, and shrinks a schedule that it plays differently.

SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import itertools
import re
from collections.abc import Iterator
from typing import NamedTuple

import wire
from schedule_clients import Outcome
from schedule_file import Schedule, Step
from schedule_play import Server, Trace, Variant, WakeOrders

SAME = "same"
WAITS_LESS = "same with fewer waits"
OPEN = "left open by PostgreSQL"
ACCEPTED = "accepted"
UNREPEATED = "not repeated"
DIFFERENT = "different"

# PostgreSQL's first run prefers indexes, as RustyDB does. Its deadlock check never runs: see schedule_play.py.
POSTGRES_PARAMETERS = {"enable_seqscan": "off", "enable_bitmapscan": "off", "jit": "off", "deadlock_timeout": "1h"}
RUSTYDB_PARAMETERS = {"rustydb.read_consistency": "strong"}

_SCAN = ("enable_seqscan = on", "enable_indexscan = off")
_HASH = ("enable_nestloop = off", "enable_mergejoin = off")
_MERGE = ("enable_nestloop = off", "enable_hashjoin = off")
_LOOP = ("enable_hashjoin = off", "enable_mergejoin = off")
_AS_WRITTEN = ("join_collapse_limit = 1", "from_collapse_limit = 1")
_SORT = ("enable_hashagg = off", "enable_material = off", "enable_memoize = off")
PLAN_VARIANTS = (
    Variant(), Variant(_SCAN, 1), Variant(_SCAN), Variant(_HASH), Variant(_LOOP), Variant(_MERGE), Variant(_SORT),
    Variant(_SCAN + _HASH, 1), Variant(_SCAN + _LOOP, 2), Variant(_SCAN + _LOOP + _SORT, 3), Variant(_SCAN + _HASH, 4),
    Variant(_LOOP + _AS_WRITTEN + _SORT, 1), Variant(_SCAN + _HASH + _AS_WRITTEN, 5),
    Variant(_SCAN + _HASH, has_gaps=True), Variant(_SCAN + _LOOP, has_gaps=True),
)
ONE_CLIENT_VARIANTS = (Variant(_SCAN + _HASH, 1), Variant(_SCAN + _LOOP, 1), Variant(_SCAN + _LOOP, 2))
# PostgreSQL then checks a foreign key only if an UPDATE changes it: the accepted difference of README.md. The trigger
# of each key gets the WHEN condition of a trigger that exists only for this purpose. A deferrable key needs its check,
# because PostgreSQL skips the check of an inserted row that has been updated since.
KEYS_CHECKED_ONCE = Variant(definitions=("""
DO $$DECLARE key record; BEGIN
    FOR key IN
        SELECT t.oid, tgrelid, string_agg(format('OLD.%1$I IS DISTINCT FROM NEW.%1$I', attname), ' OR ') AS changes
        FROM pg_trigger t JOIN pg_constraint c ON c.oid = tgconstraint
        JOIN pg_attribute ON attrelid = tgrelid AND attnum = ANY (conkey)
        WHERE tgfoid = '"RI_FKey_check_upd"'::regproc AND NOT condeferrable
            AND connamespace = current_schema::regnamespace
        GROUP BY 1, 2
    LOOP
        EXECUTE format('CREATE TRIGGER model AFTER UPDATE ON %s FOR EACH ROW WHEN (%s)'
                       ' EXECUTE FUNCTION suppress_redundant_updates_trigger()', key.tgrelid::regclass, key.changes);
        UPDATE pg_trigger SET tgqual = (SELECT tgqual FROM pg_trigger WHERE tgname = 'model' AND tgrelid = key.tgrelid)
        WHERE oid = key.oid;
        EXECUTE format('DROP TRIGGER model ON %s', key.tgrelid::regclass);
    END LOOP;
END$$""",))
WAKE_ORDERS_MAX = 100
RACE_RERUNS = 4
# Two waiters deadlock only if they take their rows in opposite orders and meet in the middle, in about 1 of 100 runs.
FREE_RUNS = (Variant(),) * 100 + (Variant(row_order=1),) * 500
FOREIGN_KEY_VIOLATION = "23503"

# Parts of statements that the shrinker tries to leave out.
OPTIONAL_CLAUSES = (" ISOLATION LEVEL REPEATABLE READ", r" RETURNING [\w*., ]+$", " NOWAIT", " SKIP LOCKED")


class Difference(NamedTuple):
    kind: str
    position: int  # The index of the event; the tables come after the last one.
    sql: str  # The statement whose outcome differs, or the name of the table.


class Verdict(NamedTuple):
    result: str
    difference: Difference | None
    theirs: Trace
    ours: Trace


def _kind_of(theirs: Outcome, ours: Outcome | None) -> str:
    if ours is None:
        return "waits"
    if ours.sqlstate:
        return f"{ours.sqlstate} for {theirs.sqlstate}" if theirs.sqlstate else f"fails with {ours.sqlstate}"
    if theirs.sqlstate:
        return f"misses {theirs.sqlstate}"
    return "count" if ours.tag != theirs.tag else "rows"


def first_difference(theirs: Trace, ours: Trace) -> Difference | None:
    """A statement may finish earlier in RustyDB than in PostgreSQL, if it has the same outcome."""
    statements: dict[str, str] = {}
    outcomes: dict[str, Outcome] = {}
    for position, (their_event, our_event) in enumerate(zip(theirs.events, ours.events)):
        statements[their_event.step.client] = their_event.step.sql
        if ours.is_deadlocked and position == len(ours.events) - 1:
            return Difference("stays in a deadlock", position, their_event.step.sql)
        if theirs.is_deadlocked and position == len(theirs.events) - 1:
            return None
        outcomes |= our_event.finished
        for client, wanted in sorted(their_event.finished.items()):
            if (got := outcomes.pop(client, None)) != wanted:
                return Difference(_kind_of(wanted, got), position, statements[client])
    for table, rows in sorted((theirs.tables or {}).items()):
        if rows != (ours.tables or {}).get(table):
            return Difference("table", len(theirs.events), table)
    return None


def _differs_through(position: int, theirs: Trace, ours: Trace) -> bool:
    difference = first_difference(theirs, ours)
    return difference is not None and difference.position <= position


def _agree_through(position: int, one: Trace, other: Trace) -> bool:
    if one.events[:position + 1] != other.events[:position + 1]:
        return False
    ends_there = position + 1 >= len(one.events)
    return ((not ends_there or one.is_deadlocked == other.is_deadlocked)
            and (position < len(one.events) or one.tables == other.tables))


def _prune_schema(schedule: Schedule) -> Schedule:
    """Leaves out the functions, views and sequences that no statement names."""
    used = " ".join([*schedule.rows, *(step.sql for step in schedule.steps)])
    kept: list[str] = []
    for sql in reversed(schedule.schema):
        match = re.match(r"CREATE (?:FUNCTION|VIEW|SEQUENCE) (\w+)", sql)
        if match is None or re.search(rf"\b{match[1]}\b", used):
            kept.insert(0, sql)
            used += " " + sql
    return schedule._replace(schema=tuple(kept))


def _smaller(schedule: Schedule) -> Iterator[Schedule]:
    steps, rows = schedule.steps, schedule.rows
    for client in schedule.clients():
        yield schedule._replace(steps=tuple(step for step in steps if step.client != client))
    for index in reversed(range(len(steps))):
        yield schedule._replace(steps=steps[:index] + steps[index + 1:])
    for index in reversed(range(len(rows))):
        yield schedule._replace(rows=rows[:index] + rows[index + 1:])
    for index, step in enumerate(steps):
        for clause in OPTIONAL_CLAUSES:
            if (sql := re.sub(clause, "", step.sql)) != step.sql:
                yield schedule._replace(steps=(*steps[:index], Step(step.client, sql), *steps[index + 1:]))


class Judge:
    def __init__(self, theirs: Server, ours: Server) -> None:
        self._theirs = theirs
        self._ours = ours

    def compare(self, schedule: Schedule, *, is_exact: bool) -> Verdict:
        """One run at each server. The result is not OPEN, ACCEPTED or UNREPEATED."""
        theirs = self._theirs.play(schedule, is_exact=is_exact)
        ours = self._ours.play(schedule, is_exact=is_exact, order=theirs.steps())
        if (difference := first_difference(theirs, ours)) is not None:
            return Verdict(DIFFERENT, difference, theirs, ours)
        compared = theirs.events[:-1] if theirs.is_deadlocked else theirs.events
        waits_alike = all(one.waiting == other.waiting for one, other in zip(compared, ours.events))
        return Verdict(SAME if waits_alike else WAITS_LESS, None, theirs, ours)

    def _is_open(self, schedule: Schedule, verdict: Verdict, position: int, has_race: bool) -> bool:
        """Does PostgreSQL give RustyDB's answer if waiters wake in another order, or does the answer depend on plans?

        RustyDB need not have any of PostgreSQL's plans. So it is enough that a plan changes the schedule's course at or
        before the difference, in any of the orders of waking.
        """
        def play(variant: Variant) -> Trace:
            return self._theirs.play(schedule, is_exact=True, order=verdict.theirs.steps(), variant=variant)

        courses: list[tuple[WakeOrders | None, Trace]] = [] if has_race else [(None, verdict.theirs)]
        choices: list[WakeOrders] = [{}] if has_race else []
        for choice in itertools.islice(choices, WAKE_ORDERS_MAX):  # The list grows meanwhile.
            trace = play(Variant(wake_orders=choice))
            if not _differs_through(position, trace, verdict.ours):
                return True
            courses.append((choice, trace))
            for race in trace.races:
                if max(choice, default=-1) < race <= position:
                    _, *other_orders = itertools.permutations(sorted(trace.events[race - 1].waiting))
                    choices += [{**choice, race: order} for order in other_orders]
        variants = [*PLAN_VARIANTS,
                    *(each._replace(client=client) for each in ONE_CLIENT_VARIANTS for client in schedule.clients())]
        if any(not _agree_through(position, trace, play(variant._replace(wake_orders=choice)))
               for choice, trace in courses for variant in variants):
            return True
        # Waiters that wake together run side by side, and can meet in ways that no forced order has.
        free_runs = map(play, FREE_RUNS if has_race else ())
        return any(not _differs_through(position, trace, verdict.ours) for trace in free_runs)

    def confirm(self, schedule: Schedule, verdict: Verdict) -> Verdict:
        """Turns DIFFERENT into OPEN if PostgreSQL has no single answer, or into UNREPEATED if RustyDB has none.

        Waiters that wake together also interleave in ways that no variant forces, and RustyDB's physical order of rows
        depends on earlier schedules.
        """
        if verdict.difference is None:
            return verdict
        position = verdict.difference.position
        has_race = any(race <= position for race in verdict.theirs.races + verdict.ours.races)
        if self._is_open(schedule, verdict, position, has_race):
            return verdict._replace(result=OPEN)
        relaxed = self._theirs.play(schedule, is_exact=True, order=verdict.theirs.steps(), variant=KEYS_CHECKED_ONCE)
        if not _differs_through(position, relaxed, verdict.ours):
            return verdict._replace(result=ACCEPTED)
        for _ in range(RACE_RERUNS if has_race else 1):
            again = self._ours.play(schedule, is_exact=True, order=verdict.theirs.steps())
            if not _differs_through(position, verdict.theirs, again):
                return verdict._replace(result=UNREPEATED)
        return verdict

    def _differs(self, schedule: Schedule, is_careful: bool) -> Verdict | None:
        """The verdict, if the schedule is DIFFERENT. Without is_careful, it may be one that PostgreSQL leaves open."""
        try:
            verdict = self.compare(schedule, is_exact=is_careful)
            if is_careful:
                verdict = self.confirm(schedule, verdict)
        except wire.ServerError as error:
            if error.sqlstate != FOREIGN_KEY_VIOLATION:  # The shrinker has left out a row that another one needs.
                raise
            return None
        return verdict if verdict.result == DIFFERENT else None

    def _reduce(self, schedule: Schedule, is_careful: bool) -> Schedule:
        index = failures = 0
        while failures < len(candidates := list(_smaller(schedule))):
            candidate = candidates[index % len(candidates)]
            if self._differs(candidate, is_careful):
                schedule, failures = candidate, 0
            else:
                index, failures = index + 1, failures + 1
        return schedule

    def shrink(self, schedule: Schedule, verdict: Verdict) -> tuple[Schedule, Verdict]:
        """A schedule that still differs, from which no client, step, row or optional clause can be left out.

        The quick search can end at a schedule that PostgreSQL leaves open. Then the careful search follows.
        """
        in_order = schedule._replace(steps=tuple(verdict.theirs.steps()))
        for is_careful in (False, True):
            small = self._reduce(in_order, is_careful)
            if (found := self._differs(small, True)) is not None:
                return _prune_schema(small), found
        return _prune_schema(schedule), verdict
