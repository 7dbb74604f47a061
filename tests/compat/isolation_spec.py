"""Reads a spec of PostgreSQL's isolation tests: setup blocks, sessions with named steps, and permutations of the steps.

SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from schedule_file import Step

# A comment, a block of SQL, the markers of a step in a permutation, a quoted name, or a word.
_TOKEN = re.compile(r'#[^\n]*|\{[^}]*\}|\([^)]*\)|"[^"]*"|\w+')


@dataclass
class Spec:
    setup: list[str] = field(default_factory=list)
    teardown: list[str] = field(default_factory=list)
    session_setup: list[Step] = field(default_factory=list)
    session_teardown: list[Step] = field(default_factory=list)
    steps: dict[str, Step] = field(default_factory=dict)
    listed: list[list[str]] = field(default_factory=list)

    def permutations(self) -> Iterator[list[Step]]:
        """The listed permutations, or all interleavings of the sessions if the spec lists none."""
        if self.listed:
            return ([self.steps[name] for name in names] for names in self.listed)
        return _interleavings(list(self.steps.values()))


def _interleavings(steps: Sequence[Step]) -> Iterator[list[Step]]:
    if not steps:
        yield []
    for index, step in enumerate(steps):
        if all(earlier.client != step.client for earlier in steps[:index]):
            for rest in _interleavings([*steps[:index], *steps[index + 1:]]):
                yield [step, *rest]


def parse(text: str) -> Spec:
    """Markers are left out: they only fix the order of the lines that PostgreSQL's own tester prints."""
    tokens = (token for token in _TOKEN.findall(text) if token[0] not in "#(")
    spec = Spec()
    session = ""

    def block() -> str:
        return str(next(tokens)[1:-1].strip())

    for token in tokens:
        if token == "session":
            session = next(tokens).strip('"')
        elif token == "step":
            name = next(tokens).strip('"')
            spec.steps[name] = Step(session, block())
        elif token in ("setup", "teardown") and session:
            (spec.session_setup if token == "setup" else spec.session_teardown).append(Step(session, block()))
        elif token in ("setup", "teardown"):
            (spec.setup if token == "setup" else spec.teardown).append(block())
        elif token == "permutation":
            spec.listed.append([])
        else:
            spec.listed[-1].append(token.strip('"'))
    return spec
