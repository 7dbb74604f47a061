#!/usr/bin/env python3
"""Puts seeded regular expressions to RustyDB and to PostgreSQL, and compares matches, groups and errors.

A seed makes one pattern and a few texts. The exit status is 1 if an answer differs.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import random
import re
import sys

import psycopg2

LETTERS = "aaaabbbcAB1 _\n-éÉ中"
SETS = [".", "[ab]", "[^a]", "[a-c]", r"\w", r"\W", r"\d", r"\s", r"\S", "[[:alpha:]]", "[[:upper:]]",
        r"[^\W1]", "[à-ÿ]"]
CONSTRAINTS = ["^", "$", r"\m", r"\M", r"\y", r"\Y", r"\A", r"\Z"]
QUANTIFIERS = ["*", "*", "+", "+", "?", "?", "{2}", "{1}", "{0}", "{1,1}", "{0,2}", "{1,3}", "{2,}", "{2,3}"]
PIECES = [*"ab()|*+?{}[]^$.-,12 #\\\n", "(?:", "(?=", "(?<!", "{1,2}", "[^", "[:alpha:]", "[.a.]", "[=a=]",
          r"\(", r"\)", r"\{", r"\}", r"\<", r"\1", r"\d", r"\x61", r"\141", r"\m", "(?#", "[[:<:]]",
          "***", "***=", "***:"]
PREFIXES = ["(?b)", "(?e)", "(?x)", "(?q)", "(?ix)", "(?bx)", "", "", ""]
QUERY = """SELECT regexp_like(t, %(p)s, %(f)s), regexp_match(t, %(p)s, %(f)s),
                  regexp_replace(t, %(p)s, '<\\&|\\1|\\2>', 'g' || %(f)s)
           FROM unnest(%(t)s) WITH ORDINALITY u (t, n) ORDER BY n"""
CLASSES = "alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit".split()


class Maker:
    def __init__(self, rng):
        self.rng = rng
        self.group_count = 0
        self.closed = []
        self.refers = rng.random() < 0.25
        self.shy = rng.choice([0, 0, 0.2, 0.5])

    def choice(self, depth, looks=False):
        return "|".join(self.sequence(depth, looks) for _ in range(self.rng.choice([1, 1, 1, 2, 2, 3])))

    def sequence(self, depth, looks):
        return "".join(self.item(depth, looks) for _ in range(self.rng.choice([0, 1, 1, 1, 2, 2, 2, 3, 3, 4])))

    def item(self, depth, looks):
        rng = self.rng
        roll = rng.random()
        if roll < 0.05:
            return rng.choice(CONSTRAINTS)
        if roll < 0.08 and depth > 0:
            return rng.choice(["(?=", "(?!", "(?<=", "(?<!"]) + self.choice(depth - 1, True) + ")"
        atom = self.atom(depth, looks)
        if rng.random() < 0.5:
            return atom
        return atom + rng.choice(QUANTIFIERS) + ("?" if rng.random() < self.shy else "")

    def atom(self, depth, looks):
        rng = self.rng
        roll = rng.random()
        if roll < 0.08 and depth > 0:
            return "(?:" + self.choice(depth - 1, looks) + ")"
        if roll < 0.45 and depth > 0:
            self.group_count += not looks
            number = self.group_count
            text = "(" + self.choice(depth - 1, looks) + ")"
            self.closed += [] if looks or number > 9 else [number]
            return text
        if self.refers and self.closed and not looks and rng.random() < 0.3:
            return f"\\{rng.choice(self.closed)}"
        return rng.choice(SETS) if rng.random() < 0.35 else rng.choice("aaabbbcé ")


def make(seed):
    """Most patterns are well formed. One in five is any run of pieces, in any syntax."""
    rng = random.Random(seed)
    if rng.random() < 0.2:
        pattern = rng.choice(PREFIXES) + "".join(rng.choices(PIECES, k=rng.randint(1, 7)))
        letters = "ab()*{}[]^$-1 "
    else:
        pattern = Maker(rng).choice(rng.randint(1, 3))
        letters = rng.choice([LETTERS, "ab", "aabc"])
    texts = ["".join(rng.choices(letters, k=rng.randint(0, 9))) for _ in range(4)]
    return {"p": pattern, "f": rng.choice(["", "", "", "", "", "i", "n", "w", "p"]), "t": texts}


def ask(cursor, query, parameters=None):
    try:
        cursor.execute(query, parameters)
        return cursor.fetchall()
    except psycopg2.Error as error:
        if error.pgcode is None:
            raise
        return error.pgcode, error.diag.message_primary


def is_left_open(case, ours, theirs):
    """A limit of PostgreSQL, what only RustyDB takes, what it refuses by name, or two mistakes in one pattern."""
    if isinstance(theirs, list):
        return False
    takes_hyphen = "invalid character range" in theirs[1] and re.search(r"\[.*-.*-", case["p"], re.S)
    return theirs[0] == "57014" or "too complex" in theirs[1] or takes_hyphen or ours[0] in (theirs[0], "0A000")


def compare_characters(cursors, last):
    """The classes and cases of all characters up to `last`."""
    columns = [f"md5(string_agg((c ~ '[[:{name}:]]')::int::text, '' ORDER BY n))" for name in CLASSES]
    columns += [f"md5(string_agg({name}(c || 'a'), '' ORDER BY n))" for name in ("lower", "upper", "initcap")]
    query = f"""SELECT {', '.join(columns)}
                FROM generate_series(1, {last}) n, chr(CASE WHEN n >> 11 = 27 THEN 1 ELSE n END) c"""
    ours, theirs = (ask(cursor, query) for cursor in cursors)
    if ours != theirs or not isinstance(ours, list):
        print(f"classes or cases differ:\n  RustyDB    {ours}\n  PostgreSQL {theirs}")
        return 1
    return 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ours", type=int, required=True)
    parser.add_argument("--theirs", type=int, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=1000)
    options = parser.parse_args()
    cursors = []
    for port in options.ours, options.theirs:
        connection = psycopg2.connect(host="127.0.0.1", port=port, user="postgres", client_encoding="UTF8")
        connection.autocommit = True
        cursors.append(connection.cursor())
    differing = compare_characters(cursors, 0x1FFFF)
    for cursor, timeout in zip(cursors, ("60s", "1s")):
        cursor.execute(f"SET statement_timeout = '{timeout}'")
    left_open = 0
    for seed in range(options.seed, options.seed + options.count):
        case = make(seed)
        theirs = ask(cursors[1], QUERY, case)
        ours = theirs if theirs[0] == "57014" else ask(cursors[0], QUERY, case)
        if ours == theirs:
            left_open += theirs[0] == "57014"
        elif is_left_open(case, ours, theirs):
            left_open += 1
        else:
            differing += 1
            print(f"seed {seed}: {case['p']!r}, flags {case['f']!r}")
            have_rows = isinstance(ours, list) and isinstance(theirs, list)
            rows = zip(case["t"], ours, theirs) if have_rows else [("", ours, theirs)]
            for text, one, other in [row for row in rows if row[1] != row[2]][:1]:
                print(f"  {text!r}\n  RustyDB    {one}\n  PostgreSQL {other}", flush=True)
    print(f"{options.count} patterns: {differing} differ, {left_open} left open")
    return differing > 0


if __name__ == "__main__":
    sys.exit(main())
