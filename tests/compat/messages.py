"""Sends random sequences of protocol messages to RustyDB and to PostgreSQL 15, and compares the answers and the tables.

A sequence that differs is shrunk and printed. The exit status is 0 only if none differs.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import argparse
import collections
import contextlib
import pathlib
import re
import struct
import sys
import time
from typing import NamedTuple

import message_sequences
import wire
from message_sequences import Step

SESSION = {"search_path": "messages"}
LAST_QUERY = "end_of_sequence"  # Its syntax error shows that the session has lived to the end.


class Answer(NamedTuple):
    text: str  # what is compared: the type of the message and its content
    error: str = ""  # the wording of an error, or what a RowDescription describes; it is not compared


def columns(body: bytes) -> str:
    """The name, type and format of each column of a RowDescription."""
    shown, rest = [], body[2:]
    while rest:
        name, rest = rest.split(b"\0", 1)
        _, _, type_id, _, _, format_code = struct.unpack_from("!IhIhih", rest)
        shown.append(f"{name.decode()}:{type_id}:{format_code}")
        rest = rest[18:]
    return " ".join(shown)


def answer_of(message: wire.Message) -> Answer:
    if message.kind in "EN":
        return Answer(f"{message.kind}[{message.fields()['C']}]", message.fields()["M"])
    if message.kind == "T":
        content = columns(message.body)
    elif message.kind == "D":
        content = repr(message.values())[1:-1]
    else:
        content = repr(message.body.rstrip(b"\0"))[2:-1]
    return Answer(f"{message.kind}[{content}]" if content else message.kind)


def is_description_before_error(answers: list[Answer], index: int) -> bool:
    """RustyDB describes the rows of a Query once it has computed the first of them, PostgreSQL before.

    In a failed block only Describe gives a RowDescription, and that one is compared.
    """
    if answers[index].text[0] != "T":
        return False
    earlier = next((answer for answer in reversed(answers[:index]) if answer.text[0] in "ZC"), Answer("Z"))
    following = next((answer for answer in answers[index + 1:] if answer.text[0] not in "NT"), Answer("Z"))
    return earlier.text != "Z[E]" and following.text[0] == "E"


def normalized(answers: list[Answer]) -> list[Answer]:
    """Puts notices before the rows that they are mixed with. Leaves out a RowDescription before an error, and
    PostgreSQL's warning about its own cleanup of portals."""
    result: list[Answer] = []
    for index, answer in enumerate(answers):
        place = len(result)
        while answer.text[0] == "N" and place > 0 and result[place - 1].text[0] in "TD":
            place -= 1
        if not is_description_before_error(answers, index) and not answer.error.startswith("skipping cleanup"):
            result.insert(place, answer)
    return result


class Crash(Exception):
    """The server at this port closed a session without a last answer."""


class Server:
    def __init__(self, port: int) -> None:
        self.port = port
        self.control = wire.Connection(port, SESSION)
        self.control.run(message_sequences.SETUP)

    def await_restart(self) -> None:
        """PostgreSQL ends all sessions after one has crashed, and then starts again."""
        time.sleep(1)
        self.control.close()
        for _ in range(wire.SILENCE_SECONDS * 10):
            with contextlib.suppress(ConnectionError, wire.ServerError):
                self.control = wire.Connection(self.port, SESSION)
                return
            time.sleep(0.1)

    def play(self, steps: list[Step]) -> list[Answer]:
        """The answers of a new session to the steps, and as a last answer the rows of all tables."""
        self.control.run(message_sequences.RESET)
        session, answers = wire.Connection(self.port, SESSION), []
        try:
            messages = [step.message for step in message_sequences.playable(steps)]
            session.send(*messages, wire.copy_fail("end"), wire.SYNC, wire.query(LAST_QUERY), wire.TERMINATE)
            while True:
                message = session.read()
                if message.kind == "T" and answers and answers[-1].text[0] == "t":
                    answers.append(answer_of(message)._replace(error="of a statement"))
                elif message.kind == "C" and message.body.startswith(b"FETCH") and answers[-1].text[0] != "D":
                    answers.append(answer_of(message)._replace(error="without rows"))
                elif message.kind != "S":
                    answers.append(answer_of(message))
        except ConnectionError:
            pass
        finally:
            session.close()
        if not any(LAST_QUERY in answer.error or answer.error.startswith("terminating") for answer in answers[-2:]):
            raise Crash(self.port)
        return normalized(answers) + [Answer(f"tables{self.control.run(message_sequences.TABLES)}")]


class Accepted(NamedTuple):
    """A line of messages_accepted.txt."""
    only_replica: bool
    theirs: re.Pattern[str]
    ours: re.Pattern[str]
    reason: str


def read_accepted() -> list[Accepted]:
    lines = pathlib.Path(__file__).with_name("messages_accepted.txt").read_text().splitlines()
    rows = [line.split(" | ") for line in lines if line and not line.startswith("#")]
    return [Accepted(where == "replica", re.compile(theirs), re.compile(ours), reason)
            for where, theirs, ours, reason in rows]


class Comparison:
    def __init__(self, our_port: int, their_port: int) -> None:
        self.ours, self.theirs = Server(our_port), Server(their_port)
        is_replica = self.ours.control.run("SHOW in_hot_standby") == [("on",)]
        self.accepted = [line for line in read_accepted() if is_replica or not line.only_replica]

    def first_difference(self, steps: list[Step]) -> tuple[Answer, Answer] | None:
        """PostgreSQL's answer and RustyDB's. The two lists end with the tables, so neither is a prefix of the other."""
        pairs = zip(self.theirs.play(steps), self.ours.play(steps))
        return next(((theirs, ours) for theirs, ours in pairs if theirs.text != ours.text), None)

    def verdict(self, steps: list[Step]) -> str:
        """"equal", "different", or the reason of an accepted difference. What follows that one is not compared."""
        try:
            difference = self.first_difference(steps)
        except Crash as crash:
            if crash.args != (self.theirs.port,):
                raise
            self.theirs.await_restart()
            return "PostgreSQL ended the session without an answer"
        if difference is None:
            return "equal"
        theirs, ours = (f"{answer.text} {answer.error}" for answer in difference)
        reasons = (line.reason for line in self.accepted if line.theirs.match(theirs) and line.ours.match(ours))
        return next(reasons, "different")

    def shrink(self, steps: list[Step]) -> list[Step]:
        """Leaves out runs of steps, long ones first, for as long as the sequence differs."""
        for size in (16, 8, 4, 3, 2, 1, 2, 1):
            for start in range(len(steps) - size, -1, -max(1, size // 4)):
                shorter = steps[:start] + steps[start + size:]
                if start + size <= len(steps) and self.verdict(shorter) == "different":
                    steps = shorter
        return steps

    def report(self, seed: int, steps: list[Step]) -> None:
        print(f"seed {seed} differs:")
        for step in message_sequences.playable(steps):
            print(f"    {step.text}")
        theirs, ours = self.theirs.play(steps), self.ours.play(steps)
        while theirs and ours and theirs[-1].text == ours[-1].text:  # The end that both share says nothing.
            del theirs[-1], ours[-1]
        for name, answers in (("PostgreSQL", theirs), ("RustyDB   ", ours)):
            words = (answer.text + (f"({answer.error})" if answer.error else "") for answer in answers)
            print(f"  {name}", *words, flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True, help="of RustyDB: the primary or a replica")
    parser.add_argument("--postgres-port", type=int, required=True)
    parser.add_argument("--seed", type=int, default=1, help="of the first sequence; the next ones count up")
    parser.add_argument("--count", type=int, default=1000)
    parser.add_argument("--reports", type=int, default=5, help="stop after so many sequences that differ")
    arguments = parser.parse_args()
    comparison = Comparison(arguments.port, arguments.postgres_port)
    verdicts: collections.Counter[str] = collections.Counter()
    for seed in range(arguments.seed, arguments.seed + arguments.count):
        steps = message_sequences.sequence(seed)
        verdict = comparison.verdict(steps)
        verdicts[verdict] += 1
        if verdict == "different":
            comparison.report(seed, comparison.shrink(steps))
            if verdicts[verdict] == arguments.reports:
                break
    for verdict, count in verdicts.most_common():
        print(f"{count:6} {verdict}")
    return 1 if verdicts["different"] else 0


if __name__ == "__main__":
    sys.exit(main())
