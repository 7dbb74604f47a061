"""The clients of a schedule at one server: sends their statements, and learns from the server which of them wait.

SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import contextlib
import hashlib
import os
import select
import signal
import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

import wire

# These only pace the questions to the server. They never decide that a client waits.
FIRST_PAUSE_SECONDS = 0.0007
LONGEST_PAUSE_SECONDS = 0.05

SHOWN_VALUE_MAX = 40

Blockers = dict[str, frozenset[str]]  # For each waiting client, the clients that it waits for.


class Outcome(NamedTuple):
    """What a statement gave. The order of rows does not count, nor do rows before an error."""

    tag: str = ""
    rows: tuple[str, ...] = ()
    sqlstate: str = ""

    def __str__(self) -> str:
        return f"ERROR {self.sqlstate}" if self.sqlstate else " ".join((self.tag, *self.rows))


def _show_value(value: str | None) -> str:
    if value is None:
        return "NULL"
    if len(value) <= SHOWN_VALUE_MAX:
        return value
    return f"{value[:8]}..{len(value)}:{hashlib.sha1(value.encode()).hexdigest()[:8]}"


def show_rows(messages: Iterable[wire.Message]) -> tuple[str, ...]:
    return tuple(sorted(f"({', '.join(map(_show_value, each.row()))})" for each in messages if each.kind == "D"))


def _outcome_of(messages: Sequence[wire.Message]) -> Outcome:
    for each in messages:
        if each.kind == "E":
            return Outcome(sqlstate=each.fields()["C"])
    return Outcome("; ".join(each.tag() for each in messages if each.kind == "C"), show_rows(messages))


def find_deadlocked(blockers: Blockers) -> str | None:
    """A client that waits for itself through other clients."""
    for client, direct in blockers.items():
        reached = set(direct)
        for _ in blockers:
            reached.update(*(blockers.get(other, ()) for other in tuple(reached)))
        if client in reached:
            return client
    return None


@contextlib.contextmanager
def _in_order_of_priority(pids: Sequence[int]) -> Iterator[None]:
    """Lets a process run only while those before it sleep, if this user may set real-time priorities.

    The first waiter for a row gives up its place in PostgreSQL's queue before it locks the new version of the row. The
    second waiter can overtake it in that moment, which is rare by chance and certain with a higher priority.
    """
    processors = os.sched_getaffinity(0)
    raised = []
    try:
        with contextlib.suppress(PermissionError):
            for priority, pid in enumerate(reversed(pids), 1):
                os.sched_setscheduler(pid, os.SCHED_FIFO, os.sched_param(priority))
                raised.append(pid)
                os.sched_setaffinity(pid, {min(processors)})
        yield
    finally:
        for pid in raised:
            os.sched_setscheduler(pid, os.SCHED_OTHER, os.sched_param(0))
            os.sched_setaffinity(pid, processors)


class Clients:
    """Connections by name. The monitor is one more connection, to the node that keeps the locks."""

    def __init__(self, monitor: wire.Connection, port: int, parameters: Mapping[str, str], *,
                 has_session_locks: bool = False) -> None:
        """With has_session_locks, a client can block others while it has no transaction, as by pg_advisory_lock()."""
        self._monitor = monitor
        # Release 0.6.0, in which the generator must find the known faults, lacks the second function.
        self._blocker_functions = ["pg_blocking_pids"]
        if monitor.run("SELECT 1 WHERE to_regproc('pg_safe_snapshot_blocking_pids') IS NOT NULL"):
            self._blocker_functions.append("pg_safe_snapshot_blocking_pids")
        self._has_session_locks = has_session_locks
        self._port = port
        self._parameters = parameters
        self._connections: dict[str, wire.Connection] = {}
        self._running: dict[str, list[wire.Message]] = {}  # The answer so far.
        self._finished: dict[str, Outcome] = {}

    def connection(self, client: str) -> wire.Connection:
        if client not in self._connections:
            self._connections[client] = wire.Connection(self._port, self._parameters)
        return self._connections[client]

    def close(self) -> None:
        for connection in self._connections.values():
            connection.close()
        self._connections.clear()

    def idle_in_transaction(self) -> list[str]:
        return sorted(client for client, connection in self._connections.items()
                      if connection.status != "I" and client not in self._running)

    def send(self, client: str, sql: str) -> None:
        self.connection(client).send(wire.query(sql))
        self._running[client] = []

    def take_finished(self) -> dict[str, Outcome]:
        finished, self._finished = self._finished, {}
        return finished

    def _receive(self, client: str) -> None:
        while (answer := self._connections[client].poll()) is not None:
            if answer.kind == "Z":
                self._finished[client] = _outcome_of(self._running.pop(client))
                return
            self._running[client].append(answer)

    def _ask_blockers(self, clients: Sequence[str]) -> Blockers | None:
        """Whom each client waits for, or None if one of them may still move.

        The server answers for one client at a time, so a running client can free one that was just seen waiting. A
        client that waits for an idle one stays, and each further round of equal answers proves the same of the next
        client in the chain.
        """
        calls = [" || ".join(f"{name}({pid})" for name in self._blocker_functions)
                 for pid in (self._connections[client].pid for client in clients)]
        (answers,) = self._monitor.run("SELECT " + ", ".join(calls * len(clients)))
        if "{}" in answers or answers != answers[:len(clients)] * len(clients):
            return None
        holders = {str(connection.pid): client for client, connection in self._connections.items()
                   if self._has_session_locks or connection.status != "I" or client in self._running}
        pids = [str(answer).strip("{}").split(",") for answer in answers]
        if any(pid not in holders for some in pids for pid in some):
            return None  # A background job holds the lock, and will release it.
        return {client: frozenset(holders[pid] for pid in some) for client, some in zip(clients, pids)}

    def settle(self, paused: Collection[str] = ()) -> Blockers:
        """Returns when every statement has finished or waits for a lock, leaving out those of paused clients."""
        pause = FIRST_PAUSE_SECONDS
        deadline = time.monotonic() + wire.SILENCE_SECONDS
        while active := [client for client in self._running if client not in paused]:
            readable = select.select([self._connections[client] for client in active], [], [], pause)[0]
            if readable:
                for client in active:
                    if self._connections[client] in readable:
                        self._receive(client)
                pause = 0
            elif (blockers := self._ask_blockers(active)) is not None:
                return blockers
            elif time.monotonic() > deadline:
                raise TimeoutError(f"clients {active} at port {self._port} neither finish nor wait for each other")
            else:
                pause = min(max(2 * pause, FIRST_PAUSE_SECONDS), LONGEST_PAUSE_SECONDS)
        return {}

    def _backend(self, client: str) -> int:
        """The process that serves the client in a PostgreSQL on this machine."""
        connection = self._connections[client]
        title = Path(f"/proc/{connection.pid}/cmdline").read_text()
        if not title.startswith("postgres: ") or f"({connection.local_port()})" not in title:
            raise ProcessLookupError(f"process {connection.pid} is not the PostgreSQL backend of client {client}")
        return connection.pid

    def send_and_wake_in_order(self, client: str, sql: str, waiters: Sequence[str]) -> None:
        """Decides which waiter wakes first, by pausing PostgreSQL's backends."""
        pids = [self._backend(waiter) for waiter in waiters]
        with _in_order_of_priority(pids):
            try:
                for pid in pids:
                    os.kill(pid, signal.SIGSTOP)
                self.send(client, sql)
                for index, pid in enumerate(pids):
                    self.settle(paused=waiters[index:])
                    os.kill(pid, signal.SIGCONT)
            finally:
                for pid in pids:
                    os.kill(pid, signal.SIGCONT)
            self.settle()

    def roll_back(self) -> None:
        """Ends all statements and transactions."""
        while self._running or self.idle_in_transaction():
            for client in self.idle_in_transaction():
                self.send(client, "ROLLBACK")
            if (victim := find_deadlocked(self.settle())) is not None:
                self._monitor.run(f"SELECT pg_cancel_backend({self._connections[victim].pid})")
                while victim in self._running:
                    self.settle()
        self._finished.clear()
