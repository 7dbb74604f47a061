"""varied_literals.py: texts that differ from a query only in literals, so that they share its plan.

SPDX-License-Identifier: Apache-2.0
"""
import itertools
import random
import re

TEXT_COUNT = 10
TOKEN = re.compile(r"""("[^"]*"|[A-Za-z_$][\w$]*(?:'(?:[^']|'')*')?|'(?:[^']|'')*'|\d+(?:\.\d*)?(?:e[-+]?\d+)?)""")
# These literals stay, because others would leave the answer undefined: a total order, and the counter of calls.
FIXED = re.compile(r"ORDER BY (?:[\w.]+, )*\d+|setval\('calls', 1|'calls'|'next'")


def other(rng, literal, all_literals):
    """A literal of the same kind, which is often equal to another one of the query."""
    is_string = literal[0] == "'"
    kin = [one for one in all_literals if (one[0] == "'", one.isdigit()) == (is_string, literal.isdigit())]
    if rng.random() < 0.3:
        return rng.choice(kin)
    places = [at for at, char in enumerate(literal) if char.isdigit()]
    places = places or [at for at, char in enumerate(literal) if char.islower()]
    if not places:
        return literal
    at = places[-1]
    return literal[:at] + rng.choice("01234" if literal[at].isdigit() else "abc") + literal[at + 1:]


def texts(query, seed):
    """A few literals change from text to text. In most texts, those that were equal stay equal."""
    rng = random.Random(seed)
    parts = TOKEN.split(query)
    starts = [0, *itertools.accumulate(map(len, parts))]
    fixed = {offset for found in FIXED.finditer(query) for offset in range(*found.span())}
    places = [at for at in range(1, len(parts), 2) if re.match(r"['\d]", parts[at]) and starts[at] not in fixed]
    literals = [parts[at] for at in places]
    varying = rng.sample(literals, min(len(literals), rng.choice([1, 2, 4])))
    result = []
    for number in range(TEXT_COUNT):
        new = {literal: other(rng, literal, literals) for literal in varying}
        splits = number >= TEXT_COUNT / 2 and rng.random() < 0.5
        text = list(parts)
        for at in places:
            if parts[at] in new:
                text[at] = other(rng, parts[at], literals) if splits else new[parts[at]]
        result.append("".join(text))
    return result
