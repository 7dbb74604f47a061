#!/usr/bin/env python3
"""Calls every function, aggregate, operator and cast of RustyDB and its extensions with all types that could bind.

An argument is a column of each such type, a constant, a typed NULL, a NULL of each pseudo-type, or a literal without a
type. Every combination is tried for up to two arguments; for more, every pair of positions. Any answer is right but
the loss of the node and an internal error (class XX). The exit status is 1 if one of those happens.
With --sqlsmith, the statements are that program's instead, over the same tables.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import collections
import itertools
import random
import re
import subprocess
import sys

import values
import wire

BATCH = 200
SAMPLED_CATALOG = re.compile(r"((?:pg_catalog|information_schema)\.\S+ as \w+)\s+tablesample \w+ \([\d.]+\)")
UNTYPED = ["NULL", "''", "'1'", "'{1}'", "'{}'", "'(1,a)'", "'[1,2)'"]
TYPE_NAMES = """(SELECT string_agg(typname, ' ' ORDER BY no)
                 FROM unnest({}) WITH ORDINALITY u (id, no) JOIN pg_type t ON t.oid = id)"""
FUNCTIONS = f"""SELECT quote_ident(proname), prokind, provariadic <> 0, {TYPE_NAMES.format('proargtypes::oid[]')}
                FROM pg_proc ORDER BY oid"""
OPERATORS = f"SELECT oprname, {TYPE_NAMES.format('ARRAY[oprleft, oprright]')} FROM pg_operator ORDER BY oid"
TYPES = """SELECT typname FROM pg_type t WHERE typtype <> 'c'
           AND NOT EXISTS (SELECT FROM pg_type e WHERE e.oid = t.typelem AND e.typtype = 'c') ORDER BY oid"""
IMPLICIT = """SELECT t.typname, s.typname FROM pg_cast JOIN pg_type s ON s.oid = castsource
              JOIN pg_type t ON t.oid = casttarget WHERE castcontext = 'i' ORDER BY 1, 2"""
EXTENSIONS = "SELECT quote_ident(name) FROM pg_available_extensions WHERE installed_version IS NULL ORDER BY name"
EXTENSION_VALUES = {
    "citext": ";Abc;ß(a|B)*", "hstore": ";a=>1,b=>NULL;id=>x", "ltree": ";a;a.b.c", "lquery": "*;a.*{1,2}.!c@",
    "ltxtquery": "a;a* & !(b | c%)", "query_int": "1;1&(2|!3)",
    "_citext": "{};{a,NULL}", "_hstore": "{};{a=>1,NULL}", "_ltree": "{};{a.b,NULL};{{a},{b}}",
    "_lquery": "{};{*,NULL}", "cube": "();1,2;(3,-inf),(nan,0)", "_cube": "{};{1,NULL}",
    "earth": "6378168;0,0,-6378168", "_earth": "{};{6378168,NULL}",
}
# The arguments of these are sorted ones, which come behind WITHIN GROUP.
ORDERED_SETS = {"mode": 0, "percentile_cont": 1, "percentile_disc": 1}
HYPOTHETICAL = {"rank", "dense_rank", "percent_rank", "cume_dist"}


class Arguments:
    def __init__(self, connection, rng):
        self.rng = rng
        self.types = [name for name, in connection.run(TYPES)]
        self.pseudo = [name for name, in connection.run("SELECT typname FROM pg_type WHERE typtype = 'p' ORDER BY oid")]
        self.sources = collections.defaultdict(list)
        for target, source in connection.run(IMPLICIT):
            self.sources[target].append(source)

    def of_type(self, name):
        """One way to write a value of the type."""
        if name == "record":
            return self.rng.choice(["ROW(1, 'a')", "ROW()", "NULL::record", "plain"])
        if name in EXTENSION_VALUES:
            return values.literal(name, self.rng.choice([*EXTENSION_VALUES[name].split(";"), None]))
        if name not in values.VALUES:
            return f'NULL::"{name}"'
        return f"c_{name}" if self.rng.random() < 0.7 else values.constant(self.rng, name)

    def types_for(self, declared):
        """The types that may bind; None stands for a literal without a type."""
        if not declared.startswith("any") and declared != "record":
            extra = ["positive"] if declared == "int4" else []
            return [declared, *self.sources[declared], *extra]
        kinds = {"array": "_", "range": "range", "enum": "mood", "record": "pair"}
        mark = next((mark for word, mark in kinds.items() if declared.endswith(word) and "non" not in declared), "")
        known = [name for name in values.VALUES if mark in name]
        odd = [name for name in ("int2vector", "oidvector", "_record", "regclass") if mark in ("", "_")]
        return known + odd + [name for name in self.pseudo if name.startswith("any") or name in ("record", "void")]

    def combinations(self, declared):
        choices = [[*self.types_for(name), *(("untyped", text) for text in UNTYPED)] for name in declared]
        for places in itertools.combinations(range(len(declared)), min(len(declared), 2)):
            for chosen in itertools.product(*(choices[place] for place in places)):
                picks = [choice[0] for choice in choices]
                for place, pick in zip(places, chosen):
                    picks[place] = pick
                yield picks

    def texts(self, picks):
        return [pick[1] if isinstance(pick, tuple) else self.of_type(pick) for pick in picks]


def function_forms(name, kind, is_variadic, count):
    """Templates with a {} for each argument."""
    slots = ["{}"] * count
    if kind == "a" and (name in ORDERED_SETS or name in HYPOTHETICAL):
        direct = ORDERED_SETS.get(name, count // 2)
        return [f"{name}({', '.join(slots[:direct])}) WITHIN GROUP (ORDER BY {', '.join(slots[direct:])})"]
    call = f"{name}({', '.join(slots) or ('*' if kind == 'a' else '')})"
    forms = [] if kind == "w" else [call]
    forms += [call + " OVER (ORDER BY id ROWS 1 PRECEDING)"] if kind in "aw" else []
    forms += [f"{name}({', '.join([*slots[1:], 'VARIADIC {}'])})"] if is_variadic else []
    return forms


def calls(connection, arguments):
    """Pairs of a template and the types of its arguments."""
    for name, kind, is_variadic, types in connection.run(FUNCTIONS):
        declared = (types or "").split()
        declared += ["any"] if name in HYPOTHETICAL and kind == "a" else []
        forms = function_forms(name, kind, is_variadic == "t", len(declared))
        for picks in arguments.combinations(declared):
            yield from ((form, picks) for form in forms)
    for name, types in connection.run(OPERATORS):
        declared = types.split()
        for picks in arguments.combinations(declared):
            if len(declared) == 1:
                yield f"{name} ({{}})", picks
                continue
            yield f"({{}}) {name} ({{}})", picks
            array = picks[1] if isinstance(picks[1], tuple) or picks[1][0] in "_a" else "_" + picks[1]
            yield f"({{}}) {name} ANY ({{}})", [picks[0], array]
    for source in [*arguments.types, *(("untyped", text) for text in UNTYPED)]:
        yield from ((f'({{}})::"{target}"', [source]) for target in arguments.types)


def smith_statements(port, seed, count):
    """Each is rolled back. sqlsmith ends a statement with a semicolon at the end of a line.

    Most system relations are views here, which cannot be sampled. So they lose their TABLESAMPLE clause.
    """
    command = ["sqlsmith", "--dry-run", f"--seed={seed}", f"--max-queries={count}",
               f"--target=host=127.0.0.1 port={port} user=postgres dbname=postgres"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as smith:
        text = ""
        for line in smith.stdout:
            text += line
            if line.endswith(";\n"):
                yield "ROLLBACK; BEGIN; " + SAMPLED_CATALOG.sub(r"\1", text)
                text = ""
    if smith.returncode != 0:
        sys.exit("sqlsmith has failed")


def open_session(port):
    return wire.Connection(port, {"statement_timeout": "300ms", "rustydb.statement_memory": "16MB",
                                  "client_min_messages": "error"})


def run_batch(connection, batch, outcomes):
    """Returns the statements that were not sent or answered because pg_terminate_backend() ended the session."""
    connection.send(*map(wire.query, batch))
    for no, text in enumerate(batch):
        state = "ok"
        try:
            while (answer := connection.read()).kind != "Z":
                state = answer.fields()["C"] if answer.kind == "E" else state
                if answer.kind == "E" and state.startswith("XX"):
                    print(f"{text}\n  {state} {answer.fields()['M']}", flush=True)
        except (ConnectionError, TimeoutError):
            if state != "57P01":
                sys.exit(f"the node is lost at or soon after: {text}")
            return batch[no + 1:]
        outcomes[state[:2]] += 1
    return None


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--seed", type=int, default=1, help="chooses the values, and the sample")
    parser.add_argument("--share", type=float, default=1, help="of the calls that are made")
    parser.add_argument("--sqlsmith", type=int, metavar="COUNT")
    options = parser.parse_args()
    rng = random.Random(options.seed)
    setup = wire.Connection(options.port)
    setup.run(values.schema())
    for name, in setup.run(EXTENSIONS):
        setup.run(f"CREATE EXTENSION {name}")
    arguments = Arguments(setup, rng)
    statements = ("SELECT " + form.format(*arguments.texts(picks)) + " FROM plain"
                  for form, picks in calls(setup, arguments) if rng.random() < options.share)
    if options.sqlsmith:
        statements = smith_statements(options.port, options.seed, options.sqlsmith)
    outcomes = collections.Counter()
    connection = open_session(options.port)
    while batch := list(itertools.islice(statements, 1 if options.sqlsmith else BATCH)):
        while (batch := run_batch(connection, batch, outcomes)) is not None:
            connection = open_session(options.port)
    print(f"{outcomes.total()} statements; by class of SQLSTATE: {dict(sorted(outcomes.items()))}")
    return outcomes["XX"] > 0 or outcomes["ok"] == 0


if __name__ == "__main__":
    sys.exit(main())
