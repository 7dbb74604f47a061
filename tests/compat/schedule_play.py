"""Plays a schedule at one server and records what happens.

The next step is the first one whose client does not wait. After the last step, open transactions commit. A deadlock
that the server does not resolve at once ends the schedule, because PostgreSQL leaves the victim open.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import itertools
import os
import random
from collections.abc import Mapping, Sequence
from typing import NamedTuple

import wire
from schedule_clients import Blockers, Clients, Outcome, find_deadlocked, show_rows
from schedule_file import Schedule, Step

STAGES_MAX = 8  # Each has up to five connections.
TRUNCATE_EVERY = 40  # DELETE empties small tables faster, but dead rows pile up.

WakeOrders = Mapping[int, Sequence[str]]


class Event(NamedTuple):
    """One step, and the state when the server had come to rest after it."""

    step: Step
    finished: dict[str, Outcome]
    waiting: frozenset[str]


class Trace(NamedTuple):
    events: list[Event]
    tables: dict[str, tuple[str, ...]] | None  # None if the schedule did not come to its end.
    is_deadlocked: bool
    races: list[int]  # The events at which a waiter moved while another client was waiting, too.

    def steps(self) -> list[Step]:
        return [event.step for event in self.events]


class Variant(NamedTuple):
    """A way to play a schedule that must not matter to a correct application."""

    settings: tuple[str, ...] = ()
    row_order: int = 0  # 0: as written; 1: reversed; any other number is the seed of a shuffle.
    # For the index of an event, the order in which waiters wake; alphabetical at other events. None: as they come.
    wake_orders: WakeOrders | None = None
    has_gaps: bool = False  # Deleted rows have left room, so that new versions lie before the rows and not behind them.
    definitions: tuple[str, ...] = ()  # They run after those of the schedule.
    client: str | None = None  # The only client that gets the settings.


def _reorder(rows: Sequence[str], row_order: int) -> list[str]:
    """Reorders each run of INSERTs into one table."""
    result = []
    for head, run in itertools.groupby(rows, lambda sql: sql.upper().split()[:3]):
        statements = list(run)
        if head[0] == "INSERT" and row_order == 1:
            statements.reverse()
        elif head[0] == "INSERT" and row_order > 1:
            random.Random(row_order).shuffle(statements)
        result += statements
    return result


class Stage:
    """A schema with the definitions of a schedule, and the connections that work in it."""

    def __init__(self, server: Server, name: str, definitions: Sequence[str]) -> None:
        parameters = {**server.parameters, "search_path": name}
        self._name = name
        self._uses = 0
        self._monitor = wire.Connection(server.primary_port, parameters)
        self.clients = Clients(self._monitor, server.port, parameters)
        self._monitor.run(f"CREATE SCHEMA {name}")
        for sql in definitions:
            self._monitor.run(sql)
        relations = self._monitor.run("SELECT relname, relkind FROM pg_class WHERE relnamespace = "
                                      f"'{name}'::regnamespace AND NOT relispartition ORDER BY oid DESC")
        self._tables = [str(relation) for relation, kind in relations if kind in ("r", "p")]
        self._sequences = [str(relation) for relation, kind in relations if kind == "S"]

    def drop(self) -> None:
        self.clients.close()
        self._monitor.run(f"DROP SCHEMA {self._name} CASCADE")
        self._monitor.close()

    def fill(self, rows: Sequence[str], is_exact: bool) -> None:
        """With is_exact, earlier schedules leave no trace in the physical order of rows or in plans."""
        self._uses += 1
        if self._tables and (is_exact or self._uses % TRUNCATE_EVERY == 0):
            self._monitor.run("TRUNCATE " + ", ".join(self._tables))
            self._monitor.run("; ".join([*self._restarts(), *rows]))
        else:
            self._replace_rows(rows)

    def _restarts(self) -> list[str]:
        return [f"SELECT setval('{sequence}', 1, false)" for sequence in self._sequences]

    def _replace_rows(self, rows: Sequence[str]) -> None:
        self._monitor.run("; ".join([*(f"DELETE FROM {table}" for table in self._tables), *self._restarts(), *rows]))

    def fill_behind_gaps(self, rows: Sequence[str]) -> None:
        """Replaces the rows of a filled stage, and frees the places of the old ones."""
        self._replace_rows(rows)
        self._monitor.run("VACUUM (INDEX_CLEANUP ON) " + ", ".join(self._tables))

    def read_tables(self) -> dict[str, tuple[str, ...]]:
        """The rows of each table, and the next value of each sequence."""
        queries = {table: f"SELECT * FROM {table}" for table in self._tables}
        queries |= {sequence: f"SELECT nextval('{sequence}')" for sequence in self._sequences}
        self._monitor.send(wire.query("; ".join(queries.values())))
        results: list[list[wire.Message]] = [[]]
        for answer in self._monitor.read_until_ready():
            if answer.kind == "E":
                raise wire.ServerError(answer, "reading the tables")
            results[-1].append(answer)
            if answer.kind == "C":
                results.append([])
        return {name: show_rows(result) for name, result in zip(queries, results)}


class Server:
    """Clients connect to `port`. If that is a replica's, `primary_port` is where locks can be seen."""

    def __init__(self, port: int, primary_port: int, parameters: Mapping[str, str]) -> None:
        self.port = port
        self.primary_port = primary_port
        self.parameters = parameters
        self._stages: dict[tuple[str, ...], Stage] = {}  # The one that was used last is the last.
        self._numbers = itertools.count()

    def close(self) -> None:
        while self._stages:
            self._stages.popitem()[1].drop()

    def _stage(self, schema: tuple[str, ...]) -> Stage:
        stage = self._stages.pop(schema, None) or Stage(self, f"schedule_{os.getpid()}_{next(self._numbers)}", schema)
        self._stages[schema] = stage
        if len(self._stages) > STAGES_MAX:
            self._stages.pop(next(iter(self._stages))).drop()
        return stage

    def play(self, schedule: Schedule, *, is_exact: bool, order: Sequence[Step] | None = None,
             variant: Variant = Variant()) -> Trace:
        """With `order`, plays those steps as another run did, until one of them belongs to a client that waits."""
        stage = self._stage(schedule.schema + variant.definitions)
        rows = _reorder(schedule.rows, variant.row_order)
        stage.fill(rows, is_exact)
        if variant.has_gaps:
            stage.fill_behind_gaps(rows)
        changed = [stage.clients.connection(client) for client in schedule.clients()
                   if variant.settings and variant.client in (None, client)]
        for connection in changed:
            connection.run("; ".join(f"SET {setting}" for setting in variant.settings))
        trace, is_complete = play_steps(stage.clients, schedule, order, variant.wake_orders)
        stage.clients.roll_back()
        for connection in changed:
            connection.run("RESET ALL")
        return trace._replace(tables=stage.read_tables()) if is_complete else trace


def _take_next(steps: list[Step], waiting: Blockers, clients: Clients, keeps_order: bool) -> Step | None:
    if keeps_order:
        return steps.pop(0) if steps and steps[0].client not in waiting else None
    for index, step in enumerate(steps):
        if step.client not in waiting:
            return steps.pop(index)
    return next((Step(client, "COMMIT") for client in clients.idle_in_transaction()), None)


def play_steps(clients: Clients, schedule: Schedule, order: Sequence[Step] | None,
               wake_orders: WakeOrders | None) -> tuple[Trace, bool]:
    """The trace without tables, and whether all steps came to their end."""
    steps = list(schedule.steps if order is None else order)
    events: list[Event] = []
    waiting: Blockers = {}
    races = []
    while find_deadlocked(waiting) is None and (step := _take_next(steps, waiting, clients, order is not None)):
        if wake_orders is not None and len(waiting) > 1:
            waiters = [client for client in wake_orders.get(len(events), sorted(waiting)) if client in waiting]
            clients.send_and_wake_in_order(step.client, step.sql, waiters)
        else:
            clients.send(step.client, step.sql)
        before, waiting = waiting, clients.settle()
        if len(before) > 1 and any(waiting.get(each) != before[each] for each in before):
            races.append(len(events))
        events.append(Event(step, clients.take_finished(), frozenset(waiting)))
    return Trace(events, None, find_deadlocked(waiting) is not None, races), not steps and not waiting
