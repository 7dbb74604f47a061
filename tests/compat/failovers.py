"""Plays random sessions at PostgreSQL 15, and then at RustyDB while its primary changes in the middle of each.

A session must get PostgreSQL's answers and leave its rows, or end in one of the ways that judge() accepts. The other
sessions are printed, and then the exit status is 1.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import argparse
import collections
import dataclasses
import subprocess
import sys
import time
from collections.abc import Iterator

import failover_sessions
import wire
from failover_sessions import POSSESSIONS, Session

STRONG = {"rustydb.read_consistency": "strong"}
SETTLING_SECONDS = 0.5  # The nodes get so long to work on what was sent. Any other order is legal, too.
ENDED = "end of the connection"


@dataclasses.dataclass
class Outcome:
    answers: list[list[str]] = dataclasses.field(default_factory=list)  # by unit, up to the first that has failed
    probes: list[list[str]] = dataclasses.field(default_factory=list)  # the answers about possessions and aftermath
    error: str = ""  # the wording of the last error


def is_failure(answer: str) -> bool:
    """The sessions divide by zero on purpose, also in a block that has failed."""
    return (answer.startswith("ERROR") and answer not in ("ERROR 22012", "ERROR 25P02")) or answer == ENDED


def read_unit(connection: wire.Connection, outcome: Outcome) -> list[str]:
    answers: list[str] = []
    try:
        while (answer := connection.read()).kind != "Z":
            if answer.kind == "E":
                outcome.error = answer.fields()["M"]
                answers.append(f"ERROR {answer.fields()['C']}")
            elif answer.kind == "D":
                answers.append("varies" if answer.row()[0] == "varies" else str(answer.row()))
            elif answer.kind not in "NS":
                answers.append(answer.tag() if answer.kind == "C" else answer.kind)
    except ConnectionError:
        return [*answers, ENDED]
    return [*answers, f"ready {connection.status}"]


def play(session: Session, connection: wire.Connection, outcome: Outcome) -> Iterator[bool]:
    """Yields True at the session's cut, and False behind each unit."""
    for name in session.possessions:
        connection.run(POSSESSIONS[name].make.format(owner=session.seed))

    def ask(*messages: bytes) -> list[str]:
        try:
            connection.send(*messages)
        except ConnectionError:
            pass  # The reason is still to be read.
        return read_unit(connection, outcome)

    left = session.cut
    for unit in session.units:
        messages = [step.message for step in unit]
        if 0 < left <= len(unit):
            connection.send(*messages[:left])
            del messages[:left]
            yield True
        left -= len(unit)
        outcome.answers.append(ask(*messages))
        yield False
        if any(map(is_failure, outcome.answers[-1])):
            break
    if connection.status == "E":
        ask(wire.query(f"INSERT INTO entry VALUES ({session.seed}, 0)"))  # This must fail, or judge() finds its row.
    if connection.status != "I":
        ask(wire.query("ROLLBACK AND CHAIN" if session.seed % 2 else "ROLLBACK"))
    for name in session.possessions:
        answers = ask(wire.query(POSSESSIONS[name].probe.format(owner=session.seed)))
        outcome.probes.append([answer for answer in answers if not answer.startswith("ready")])
    if connection.status != "I":
        ask(wire.query("ROLLBACK"))
    outcome.probes += [ask(*(step.message for step in unit)) for unit in session.aftermath]
    connection.close()


@dataclasses.dataclass
class Reference:
    """What PostgreSQL has answered, and for each unit the transactions that it has committed, in their order."""
    outcome: Outcome = dataclasses.field(default_factory=Outcome)
    commits: list[list[list[int]]] = dataclasses.field(default_factory=list)


def play_reference(session: Session, observer: wire.Connection) -> Reference:
    reference, seen = Reference(), set()
    for is_cut in play(session, wire.Connection(observer.port), reference.outcome):
        if not is_cut:
            groups = observer.run(f"SELECT string_agg(n::text, ' ') FROM entry WHERE owner = {session.seed} "
                                  "GROUP BY xmin::text::bigint ORDER BY xmin::text::bigint")
            commits = [sorted(map(int, str(group).split())) for (group,) in groups]
            reference.commits.append([commit for commit in commits if commit[0] not in seen])
            seen = {commit[0] for commit in commits}
    return reference


def rows_of(commits: list[list[int]]) -> list[int]:
    return sorted(n for commit in commits for n in commit)


def judge(session: Session, reference: Reference, outcome: Outcome, rows: list[int], change: str) -> tuple[str, bool]:
    """Returns what has happened, and whether that is allowed. docs/limits.md has the errors that remain."""
    wanted, unit = reference.outcome, len(outcome.answers) - 1
    earlier, last = sum(reference.commits[:unit], []), outcome.answers[-1]
    if outcome.answers[:unit] != wanted.answers[:unit]:
        return "other answers", False
    if last == wanted.answers[unit]:
        verdict, lengths = "alike", [len(reference.commits[unit])]
    else:
        end = next((i for i, answer in enumerate(last) if is_failure(answer)), len(last) - 1)
        told, verdict = last[:end], last[end]
        if told != wanted.answers[unit][:len(told)]:
            return "other answers", False
        # Each COMMIT that the client has heard is one of the unit's transactions, or has written nothing.
        lengths = list(range(len(reference.commits[unit]) + 1))
        if verdict in ("ERROR 40001", "ERROR 34000"):
            lengths = lengths[:told.count("COMMIT") + 1]
    if all(rows != rows_of(earlier + reference.commits[unit][:length]) for length in lengths):
        return f"other rows ({verdict})", False
    if last[-1] == ENDED or any(ENDED in probe for probe in outcome.probes):
        # Temporary tables and held cursors end with their process, and an 08007 ends a session that has locks.
        return "session ended", change == "kill" and not {"table", "cursor", "lock"}.isdisjoint(session.possessions)
    if outcome.probes != wanted.probes:
        return "other answers afterwards", False
    if change == "return":
        return verdict, verdict in ("alike", "ERROR 40001", "ERROR 08007", "ERROR 34000")
    first = max(i for i in range(unit + 1) if i == 0 or wanted.answers[i - 1][-1] == "ready I")
    errors = set() if session.is_plain else failover_sessions.possible_errors(session.units[first:unit + 1])
    return verdict, verdict == "alike" or verdict in errors


def report(verdict: str, session: Session, port: int, reference: Reference, outcome: Outcome, rows: list[int]) -> None:
    steps = [step.text for unit in session.units for step in unit]
    steps.insert(session.cut, "-- the primary changes --")
    unit = len(outcome.answers)
    kind = "plain, " if session.is_plain else ""
    print(f"seed {session.seed} at port {port}, {kind}with {session.possessions}: {verdict} ({outcome.error})",
          " | ".join(steps), f"RustyDB:    {outcome.answers}, then {outcome.probes}, rows {rows}",
          f"PostgreSQL: {reference.outcome.answers[:unit]}, commits {reference.commits[:unit]}", sep="\n    ")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ports", type=int, nargs="+", required=True, help="of nodes that outlive the change")
    parser.add_argument("--postgres-port", type=int, required=True)
    parser.add_argument("--seed", type=int, required=True, help="of the first session; each may be used once")
    parser.add_argument("--count", type=int, required=True)
    parser.add_argument("--change", choices=["switchover", "return", "kill"], required=True,
                        help="what the command does; a return is a switchover and one back")
    parser.add_argument("--verbose", action="store_true", help="also print the sessions with an accepted error")
    parser.add_argument("command", help="a shell command that changes the primary")
    options = parser.parse_args()

    observer = wire.Connection(options.postgres_port)
    observer.run(failover_sessions.SETUP)
    keeper = wire.Connection(options.ports[0])
    keeper.run(failover_sessions.SETUP)
    keeper.run(failover_sessions.CLOSE_GATE)
    sessions = [failover_sessions.generate(options.seed + i) for i in range(options.count)]
    references = [play_reference(session, observer) for session in sessions]
    ports = [options.ports[session.seed % len(options.ports)] for session in sessions]
    outcomes = [Outcome() for _ in sessions]
    players = [play(session, wire.Connection(port, STRONG), outcome)
               for session, port, outcome in zip(sessions, ports, outcomes, strict=True)]
    for player in players:
        any(player)
    time.sleep(SETTLING_SECONDS)
    subprocess.run(options.command, shell=True, check=True, stdout=subprocess.DEVNULL)
    keeper.close()
    for player in players:
        any(player)

    checker, verdicts, failed = wire.Connection(options.ports[0], STRONG), collections.Counter[str](), False
    for session, port, reference, outcome in zip(sessions, ports, references, outcomes, strict=True):
        rows = [int(str(n)) for (n,) in checker.run(f"SELECT n FROM entry WHERE owner = {session.seed} ORDER BY n")]
        verdict, is_allowed = judge(session, reference, outcome, rows, options.change)
        verdicts[verdict] += 1
        failed |= not is_allowed
        if not is_allowed or (options.verbose and verdict != "alike"):
            report(verdict, session, port, reference, outcome, rows)
    print(", ".join(f"{verdict}: {count}" for verdict, count in verdicts.most_common()))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
