"""Makes a schedule from a seed: transactions of two to four clients in one theme, and their interleaving.

SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import random
import re

from schedule_file import Schedule, Step
from schedule_themes import COMMON_RULES, THEMES, Theme

IDS = (1, 2, 3, 4)


class Generator:
    def __init__(self, chance: random.Random, theme: Theme) -> None:
        self._chance = chance
        self._theme = theme
        self._rules = COMMON_RULES | theme.rules
        # Most statements aim at one row, so that clients meet.
        self._rules["id"] = tuple(map(str, IDS + (chance.choice(IDS),) * 6))

    def _expand(self, template: str) -> str:
        """Replaces each {rule} by one of its alternatives."""
        return re.sub(r"\{(\w+)\}", lambda match: self._expand(self._chance.choice(self._rules[match[1]])), template)

    def _statement(self, simple_share: float) -> str:
        return self._expand("{simple}" if self._chance.random() < simple_share else "{statement}")

    def _transaction(self, simple_share: float) -> list[str]:
        chance = self._chance
        body = [self._statement(simple_share) for _ in range(chance.choice((1, 1, 2, 2, 3)))]
        if chance.random() < 0.15:
            start = chance.randrange(len(body))
            body.insert(chance.randint(start + 1, len(body)), chance.choice(("ROLLBACK TO s",) * 2 + ("RELEASE s",)))
            body.insert(start, "SAVEPOINT s")
        begin = ["BEGIN"]
        if chance.random() < 0.1:
            begin = ["BEGIN ISOLATION LEVEL REPEATABLE READ", *(["SELECT 1"] if chance.random() < 0.6 else [])]
        return [*begin, *body, "COMMIT" if chance.random() < 0.85 else "ROLLBACK"]

    def _script(self, is_first: bool) -> list[str]:
        """The first client holds locks, mostly by simple statements, which the others then meet."""
        if is_first:
            return self._transaction(0.7)
        script = []
        for _ in range(self._chance.choice((1, 1, 2))):
            script += [self._statement(0.2)] if self._chance.random() < 0.4 else self._transaction(0.3)
        return script

    def schedule(self) -> Schedule:
        chance = self._chance
        rows = tuple(self._expand(template.replace("#", str(key))) for template in self._theme.rows for key in IDS)
        scripts = {client: self._script(client == "a") for client in "abcd"[:chance.choice((2, 2, 3, 3, 4))]}
        steps = [Step("a", scripts["a"].pop(0)) for _ in range(chance.randint(2, len(scripts["a"]) - 1))]
        while clients := [client for client, script in scripts.items() if script]:
            # The end of a transaction is held back, so that others come to wait for it.
            weights = [1 if scripts[client][0].startswith(("COMMIT", "ROLLBACK")) else 5 for client in clients]
            (client,) = chance.choices(clients, weights)
            steps.append(Step(client, scripts[client].pop(0)))
        return Schedule(self._theme.schema, rows, tuple(steps))


def generate(seed: int, theme_name: str | None) -> Schedule:
    chance = random.Random(seed)
    (drawn,) = chance.choices(list(THEMES), [theme.share for theme in THEMES.values()])
    return Generator(chance, THEMES[theme_name or drawn]).schedule()
