#!/usr/bin/env python3
"""Plays schedules of concurrent clients at RustyDB and at PostgreSQL 15, and prints those that differ.

Without files, the schedules are generated from seeds. The status is 1 if a schedule differs, and 2 if a server fails.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import argparse
import re
import sys
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import schedule_file
import wire
from schedule_file import Schedule
from schedule_generator import generate
from schedule_judge import (ACCEPTED, DIFFERENT, OPEN, POSTGRES_PARAMETERS, RUSTYDB_PARAMETERS, UNREPEATED, Judge,
                            Verdict)
from schedule_play import Event, Server
from schedule_themes import THEMES


def _show_event(event: Event) -> str:
    parts = [f"{client}: {outcome}" for client, outcome in sorted(event.finished.items())]
    return "; ".join(parts + [f"{client} waits" for client in sorted(event.waiting)])


def _side_by_side(theirs: str, ours: str) -> list[str]:
    if theirs == ours:
        return [f"#      {theirs}"]
    return [f"#   != PostgreSQL  {theirs}", f"#   != RustyDB     {ours}"]


def report(title: str, schedule: Schedule, verdict: Verdict) -> str:
    """The schedule in the order in which it was played, with the answers as comments. It can be replayed."""
    theirs, ours, difference = verdict.theirs, verdict.ours, verdict.difference
    lines = [f"# {title}: {verdict.result}" + (f" ({difference.kind}: {difference.sql})" if difference else "")]
    lines += schedule._replace(steps=()).text().splitlines()
    for position, event in enumerate(theirs.events):
        lines.append(f"{event.step.client}: {event.step.sql}")
        our_answer = _show_event(ours.events[position]) if position < len(ours.events) else "not reached"
        lines += _side_by_side(_show_event(event), our_answer)
    if theirs.is_deadlocked:
        lines.append("# PostgreSQL is in a deadlock: the last step and the tables are not compared.")
    if theirs.tables is not None and ours.tables is not None:
        for table, rows in sorted(theirs.tables.items()):
            if rows or ours.tables[table]:
                lines += _side_by_side(" ".join((f"{table}:", *rows)), " ".join((f"{table}:", *ours.tables[table])))
    return "\n".join(lines) + "\n"


def _features(verdict: Verdict) -> Iterator[str]:
    """What a schedule has exercised in PostgreSQL."""
    most_waiters = max((len(event.waiting) for event in verdict.theirs.events), default=0)
    if most_waiters > 0:
        yield "a wait"
    if most_waiters > 1:
        yield "several waiters"
    if verdict.theirs.is_deadlocked:
        yield "a deadlock"
    yield from {each.sqlstate for event in verdict.theirs.events for each in event.finished.values() if each.sqlstate}


def _show_counts(counts: Counter[str]) -> str:
    return ", ".join(f"{name}: {count}" for name, count in counts.most_common())


def run_seeds(judge: Judge, options: argparse.Namespace) -> bool:
    results: Counter[str] = Counter()
    features: Counter[str] = Counter()
    printed = set()
    began = time.monotonic()
    for seed in range(options.seed, options.seed + options.count):
        schedule = generate(seed, options.theme)
        try:
            verdict = judge.confirm(schedule, judge.compare(schedule, is_exact=options.count == 1))
            results[verdict.result] += 1
            features.update(_features(verdict))
            if verdict.result == DIFFERENT and results[DIFFERENT] <= options.shrink:
                schedule, verdict = judge.shrink(schedule, verdict)
        except (OSError, wire.ServerError):
            print(f"# seed {seed}: a server failed in this schedule or in a part of it\n{schedule.text()}")
            raise
        if verdict.result != DIFFERENT or verdict.difference is None:
            if options.verbose or verdict.result in (ACCEPTED, UNREPEATED):
                print(report(f"seed {seed}", schedule, verdict))
            continue
        text = report(f"seed {seed}", schedule, verdict)
        shape = (verdict.difference.kind, re.sub(r"\d+|'\w*'", "", verdict.difference.sql))
        is_new = results[DIFFERENT] <= options.shrink and (shape not in printed or verdict.difference.kind == "table")
        printed.add(shape)
        print(text if is_new or options.verbose else text.partition("\n")[0], flush=True)
        if is_new and options.save is not None:
            options.save.mkdir(parents=True, exist_ok=True)
            (options.save / f"{seed}.schedule").write_text(text)
    print(f"# In PostgreSQL, schedules with {_show_counts(features)}")
    print(f"# {options.count} schedules in {time.monotonic() - began:.0f} s; {_show_counts(results)}")
    return DIFFERENT not in results


def run_files(judge: Judge, options: argparse.Namespace) -> bool:
    """A file must be answered alike also where PostgreSQL leaves the answer open, unless its name allows that."""
    different = 0
    for path in options.files:
        schedule = schedule_file.parse(path.read_text())
        verdict = judge.confirm(schedule, judge.compare(schedule, is_exact=True))
        is_excused = (path.suffixes[0], verdict.result) in ((".open", OPEN), (".accepted", ACCEPTED))
        differs = verdict.difference is not None and not is_excused
        different += differs
        if differs or options.verbose or len(options.files) == 1:
            print(report(str(path), schedule, verdict), flush=True)
    print(f"# {len(options.files)} files, {different} differ")
    return different == 0


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.partition("SPDX")[0])
    parser.add_argument("files", nargs="*", type=Path, help="schedules to replay")
    parser.add_argument("--ours", type=int, required=True, help="the port of the RustyDB node that the clients use")
    parser.add_argument("--primary", type=int, help="the port of RustyDB's primary, if --ours is a replica's")
    parser.add_argument("--theirs", type=int, required=True, help="the port of a PostgreSQL 15 on this machine")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first schedule")
    parser.add_argument("--count", type=int, default=1000, help="the number of schedules")
    parser.add_argument("--theme", choices=THEMES, help="generate schedules of this theme only")
    parser.add_argument("--shrink", type=int, default=20, metavar="N",
                        help="shrink and print the first N differences; others get one line")
    parser.add_argument("--save", type=Path, metavar="FOLDER", help="write each printed difference into a file")
    parser.add_argument("--verbose", action="store_true", help="print every schedule")
    return parser.parse_args()


def main() -> int:
    options = parse_options()
    theirs = Server(options.theirs, options.theirs, POSTGRES_PARAMETERS)
    ours = Server(options.ours, options.primary or options.ours, RUSTYDB_PARAMETERS)
    try:
        agree = (run_files if options.files else run_seeds)(Judge(theirs, ours), options)
        theirs.close()
        ours.close()
    except (OSError, ValueError, wire.ServerError) as error:
        print(f"schedules.py: {error}", file=sys.stderr)
        return 2
    return 0 if agree else 1


if __name__ == "__main__":
    sys.exit(main())
