#!/usr/bin/env python3
"""Plays the permutations of PostgreSQL's isolation specs at RustyDB and at PostgreSQL 15, and counts those that agree.

What RustyDB refuses with 0A000, a statement of the setup or a step, is left out at both servers, and the rest is
compared. The status is 1 if a permutation differs, and 2 if a server fails.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import argparse
import contextlib
import itertools
import re
import sys
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import isolation_spec
import regress_split
import wire
from isolation_spec import Spec
from schedule_clients import Clients
from schedule_file import Schedule, Step
from schedule_judge import DIFFERENT, RUSTYDB_PARAMETERS, Verdict, first_difference
from schedule_play import Trace, play_steps
from schedules import report

NOT_SUPPORTED = "0A000"
ENDS_SESSION = "pg_terminate_backend"  # To a schedule, a lost connection means that the server has failed.
SHAPES_TRANSACTION = re.compile(r"\bPREPARE\s+TRANSACTION\b"
                                r"|^\s*(BEGIN|START|COMMIT|ROLLBACK)\b[^;]*;?\s*$", re.I)
SEED = "SELECT setseed(0)"  # So that random() gives both servers the same rows.
PAUSE_SECONDS = 0.002
POSTGRES_PARAMETERS = {"jit": "off", "deadlock_timeout": "1h"}

ALIKE = "alike"
ALIKE_IN_PART = "refused by name, the rest alike"
REFUSED = "refused by name"
DIFFERS = "differs"


class Database:
    """A server in which each permutation gets new sessions and an empty schema public."""

    def __init__(self, port: int, parameters: Mapping[str, str]) -> None:
        self._port = port
        self._parameters = parameters

    @contextlib.contextmanager
    def _control(self, spec: Spec) -> Iterator[wire.Connection]:
        with contextlib.closing(wire.Connection(self._port, self._parameters)) as control:
            try:
                yield control
            finally:
                for sql in ["ROLLBACK", *spec.teardown, "ROLLBACK"]:
                    with contextlib.suppress(wire.ServerError):  # A part of the setup may have been left out.
                        control.run(sql)
                for (name,) in control.run("SELECT quote_ident(nspname) FROM pg_namespace"
                                           " WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'"):
                    control.run(f"DROP SCHEMA {name} CASCADE")
                for (name,) in control.run("SELECT quote_ident(rolname) FROM pg_roles WHERE rolname ~ '^regress_'"):
                    control.run(f"DROP OWNED BY {name}; DROP ROLE {name}")
                control.run("CREATE SCHEMA public; GRANT ALL ON SCHEMA public TO PUBLIC")

    def accepted_setup(self, spec: Spec) -> tuple[list[str], list[wire.ServerError]]:
        """The statements of the setup that succeed, and the errors of the others."""
        accepted, errors = [], []
        with self._control(spec) as control:
            for sql in (str(sql) for block in spec.setup for sql, _ in regress_split.split(block)):
                try:
                    control.run(sql)
                    accepted.append(sql)
                except wire.ServerError as error:
                    errors.append(error)
        return accepted, errors

    def play(self, spec: Spec, schedule: Schedule, order: Sequence[Step] | None = None) -> Trace:
        with self._control(spec) as control:
            for sql in [SEED, *spec.setup]:
                control.run(sql)
            with contextlib.closing(Clients(control, self._port, self._parameters, has_session_locks=True)) as clients:
                trace, is_complete = play_steps(clients, schedule, order, None)
                _end_sessions(control, [clients.connection(client).pid for client in schedule.clients()])
            return trace._replace(tables=_read_tables(control)) if is_complete else trace

    def refuses_session_setup(self, spec: Spec) -> bool:
        trace = self.play(spec, Schedule((), (), tuple(spec.session_setup)))
        return any(each.sqlstate == NOT_SUPPORTED for event in trace.events for each in event.finished.values())


def _end_sessions(control: wire.Connection, pids: Sequence[int]) -> None:
    """Closing the connection would not end a session that waits for a lock."""
    while control.run(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = ANY ('{set(pids) or {}}')"):
        time.sleep(PAUSE_SECONDS)


def _without_explain(step: Step) -> Step:
    """The text of a plan is not compared."""
    statements = [str(regress_split.strip(sql)) for sql, _ in regress_split.split(step.sql)]
    kept = [sql for sql in statements if not sql.upper().startswith("EXPLAIN")]
    return step if kept == statements else step._replace(sql=" ".join(kept))


def _read_tables(control: wire.Connection) -> dict[str, tuple[str, ...]]:
    """Leaves out columns of process ids or OIDs, which differ between any two servers."""
    tables = control.run("SELECT c.oid::regclass, string_agg(quote_ident(attname), ', ' ORDER BY attnum)"
                         " FROM pg_class c JOIN pg_attribute ON attrelid = c.oid"
                         " WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace"
                         " AND attnum > 0 AND NOT attisdropped AND attname NOT IN ('pid', 'oid') GROUP BY c.oid")
    return {str(name): tuple(sorted(map(str, control.run(f"SELECT {columns} FROM {name}"))))
            for name, columns in tables}


def _refused_step(theirs: Trace, ours: Trace) -> Step | None:
    """The step at which the servers first differ, if RustyDB refuses that step by name."""
    difference = first_difference(theirs, ours)
    if difference is None:
        return None
    running: dict[str, Step] = {}
    for event in ours.events[:difference.position + 1]:
        running[event.step.client] = event.step
        for client, outcome in event.finished.items():
            if outcome.sqlstate == NOT_SUPPORTED and running[client].sql == difference.sql:
                return running[client]
    return None


def judge(theirs: Database, ours: Database, spec: Spec, steps: Sequence[Step]) -> tuple[str, str]:
    """The result of one permutation, and a report if the permutation differs."""
    result = ALIKE
    seeds = [step._replace(sql=SEED) for step in steps if "random()" in step.sql]
    steps = [*spec.session_setup, *seeds, *map(_without_explain, steps), *spec.session_teardown]
    while True:
        schedule = Schedule((), (), tuple(steps))
        their_trace = theirs.play(spec, schedule)
        our_trace = ours.play(spec, schedule, their_trace.steps())
        if (refused := _refused_step(their_trace, our_trace)) is None or refused not in steps:
            break
        result = ALIKE_IN_PART
        steps.remove(refused)
        if SHAPES_TRANSACTION.search(refused.sql):  # The remaining steps would run in other transactions than meant.
            return REFUSED, ""
    if (difference := first_difference(their_trace, our_trace)) is None:
        return result, ""
    return DIFFERS, report("permutation", schedule, Verdict(DIFFERENT, difference, their_trace, our_trace))


def run_spec(theirs: Database, ours: Database, path: Path, options: argparse.Namespace) -> Counter[str]:
    spec = isolation_spec.parse(path.read_text())
    playable = (steps for steps in spec.permutations() if not any(ENDS_SESSION in step.sql for step in steps))
    permutations = list(itertools.islice(playable, options.most))
    accepted, errors = ours.accepted_setup(spec)
    spec = replace(spec, setup=accepted)
    if options.show:
        for error in errors:
            print(f"# {path.stem}: left out of the setup: {' '.join(str(error).split())}")
    if errors and errors[0].sqlstate != NOT_SUPPORTED:
        return Counter({DIFFERS: len(permutations)})
    if ours.refuses_session_setup(spec) or (errors and theirs.accepted_setup(spec)[1]):
        return Counter({REFUSED: len(permutations)})
    results: Counter[str] = Counter()
    for steps in permutations:
        result, text = judge(theirs, ours, spec, steps)
        results[ALIKE_IN_PART if errors and result == ALIKE else result] += 1
        if text and options.show:
            print(f"# {path.stem}\n{text}")
    return results


def _show_counts(counts: Counter[str]) -> str:
    return "; ".join(f"{name}: {counts[name]}" for name in (ALIKE, ALIKE_IN_PART, REFUSED, DIFFERS) if counts[name])


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.partition("SPDX")[0])
    parser.add_argument("names", nargs="*", metavar="SPEC", help="names or glob patterns of specs, without .spec")
    parser.add_argument("--specs", type=Path, required=True, help="the folder of the specs")
    parser.add_argument("--ours", type=int, required=True, help="the port of a RustyDB node that may be emptied")
    parser.add_argument("--theirs", type=int, required=True, help="the port of a PostgreSQL 15 that may be emptied")
    parser.add_argument("--most", type=int, metavar="N", help="play only the first N permutations of each spec")
    parser.add_argument("--show", action="store_true", help="print each permutation that differs, with both answers")
    return parser.parse_args()


def main() -> int:
    options = parse_options()
    theirs, ours = Database(options.theirs, POSTGRES_PARAMETERS), Database(options.ours, RUSTYDB_PARAMETERS)
    paths = [path for name in options.names or ["*"] for path in sorted(options.specs.glob(f"{name}.spec"))]
    if not paths:
        print("isolation.py: no spec has such a name", file=sys.stderr)
        return 2
    total: Counter[str] = Counter()
    for path in paths:
        try:
            results = run_spec(theirs, ours, path, options)
        except (OSError, wire.ServerError) as error:
            print(f"isolation.py: {path.stem}: {error}", file=sys.stderr)
            return 2
        print(f"{path.stem:40} {_show_counts(results)}", flush=True)
        total += results
    print(f"{len(paths)} specs, {total.total()} permutations; {_show_counts(total)}")
    return 1 if total[DIFFERS] else 0


if __name__ == "__main__":
    sys.exit(main())
