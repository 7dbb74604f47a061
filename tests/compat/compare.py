#!/usr/bin/env python3
"""compare.py [--kind NAME] [--rewrite | --vary] [--seed N] [--count N] [--set "NAME = VALUE"] --ours PORT --theirs PORT

Puts random queries to RustyDB and to PostgreSQL, or with --rewrite two equivalent queries to RustyDB. It prints each
query whose rows or SQLSTATE differ, unless accepted.py has a reason, and has status 1 if there is one.
With --vary each query is sent several times with other literals. No reason is accepted for rows or an error that
RustyDB gives only with shared plans.

`run.sh` beside it starts both servers. The number before a query repeats it: --seed NUMBER --count 1.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import collections
import os
import subprocess
import sys

import accepted
import call_queries
import column_queries
import equivalents
import format_queries
import literal_queries
import queries
import rewriting
import type_queries
import varied_literals
import volatile_queries
import window_queries

KINDS = {"joins": queries, "calls": call_queries, "columns": column_queries, "types": type_queries,
         "volatile": volatile_queries, "windows": window_queries, "formats": format_queries, "literals": literal_queries}
MIX = ["joins"] * 6 + ["calls"] * 5 + ["formats"] + ["columns"] * 4 + ["types"] * 2 + ["volatile", "windows"]
VARIED_MIX = MIX + ["literals"] * 5
SETTINGS = ["statement_timeout = '60s'", "jit = off", "TimeZone = 'Europe/Berlin'", "client_min_messages = error"]
MARK = "---- "
BATCH = 500
CLIENT_BYTES_MAX = 512 << 20  # A few of the joins have hundreds of millions of rows.


def play(port, text):
    """What psql shows, errors in their place."""
    env = dict(os.environ, PGOPTIONS="", PSQLRC="/dev/null", PGHOST="127.0.0.1", PGUSER="postgres", PGDATABASE="postgres")
    done = subprocess.run(["prlimit", f"--data={CLIENT_BYTES_MAX}",
                           "psql", "-X", "-q", "-A", "-t", "-p", str(port), "-v", "VERBOSITY=sqlstate", "-P", "null=~"],
                          input=text, env=env, errors="backslashreplace", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    return done.stdout


def answers(port, texts, settings):
    """The sorted rows of each query."""
    script = "".join(f"SET {setting};\n" for setting in SETTINGS + settings)
    script += "".join(f"\\echo {MARK}\n{text};\n" for text in texts + [""])
    parts = play(port, script).split(MARK.strip() + "\n")[1:]
    if len(parts) <= len(texts):
        sys.exit(f"port {port} does not answer any more: {texts[len(parts) - 1] if parts else ''}")
    return [sorted(part.splitlines()) for part in parts[:-1]]


def is_too_costly(rows):
    """Has the query timed out, or has its answer filled the memory of psql?"""
    return accepted.sqlstate(rows) == "57014" or any(row.startswith("out of memory") for row in rows)


def asker(port, settings):
    """A function that gives the sorted rows of each of some queries."""
    return lambda texts: answers(port, texts, settings)


def show(name, rows, others):
    only = list((collections.Counter(rows) - collections.Counter(others)).elements())
    print(f"{name}: {len(rows)} rows; only here: {'; '.join(only[:3])[:300]}")


def prepare(args):
    for port in (args.ours, args.theirs):
        out = play(port, "".join(dict.fromkeys(kind.schema() for kind in KINDS.values())))
        if "ERROR" in out:
            sys.exit(f"port {port}: {out}")
    if "ERROR" in (out := play(args.theirs, equivalents.SCHEMA)):
        sys.exit(f"port {args.theirs}: {out}")
    call_queries.prepare(lambda query: play(args.ours, query).splitlines(), lambda query: play(args.theirs, query).splitlines())


def compare(args, seeds, outcomes):
    kinds = ["rewritten" if args.rewrite else args.kind or MIX[seed % len(MIX)] for seed in seeds]
    pairs = [rewriting.pair(seed) if args.rewrite else [KINDS[kind].statement(seed)] * 2 for seed, kind in zip(seeds, kinds)]
    ours = answers(args.ours, [pair[0] for pair in pairs], args.set)
    theirs = answers(args.ours if args.rewrite else args.theirs, [pair[1] for pair in pairs], args.set)
    for seed, kind, pair, a, b in zip(seeds, kinds, pairs, ours, theirs):
        if a == b and not is_too_costly(a):
            outcomes["the same error" if accepted.sqlstate(a) else "the same rows" if a else "no rows in both"] += 1
        elif not args.rewrite and is_too_costly(b) and (is_too_costly(a) or not accepted.sqlstate(a)):
            outcome = "too costly on both servers" if is_too_costly(a) else "too costly for PostgreSQL"
            outcomes[outcome] += 1
            print(f"{outcome}: {seed}")
        elif args.rewrite and accepted.sqlstate(b) and answers(args.theirs, [pair[1]], args.set) == [b]:
            outcomes["the added condition fails, as in PostgreSQL"] += 1
        elif reason := accepted.reason(kind, pair[0], a, b, asker(args.ours, args.set), asker(args.theirs, args.set)):
            outcomes[f"accepted: {reason}"] += 1
        else:
            outcomes["different"] += 1
            print(f"{MARK}{seed}: {'; '.join(dict.fromkeys(pair))};")
            show("ours", a, b)
            show("oracle", b, a)
    sys.stdout.flush()


def compare_varied(args, seeds, outcomes):
    """Other literals may make a query far slower. A text may depend on the sequences that earlier ones have set."""
    settings = ["statement_timeout = '2s'"] + args.set
    kinds = [args.kind or VARIED_MIX[seed % len(VARIED_MIX)] for seed in seeds]
    series = [varied_literals.texts(KINDS[kind].statement(seed), seed) for seed, kind in zip(seeds, kinds)]
    ours, theirs = (iter(answers(port, sum(series, []), settings)) for port in (args.ours, args.theirs))
    askers = [asker(port, settings) for port in (args.ours, args.theirs)]
    for seed, kind, texts in zip(seeds, kinds, series):
        pairs = [(next(ours), next(theirs)) for _ in texts]
        alone = [a for a, _ in pairs]
        if any(a != b for a, b in pairs):
            alone = answers(args.ours, texts, settings + ["plan_cache_mode = force_custom_plan"])
        for text, (a, b), own in zip(texts, pairs, alone):
            if is_too_costly(b) or is_too_costly(own):
                outcomes["texts that take too long"] += 1
            elif a == b:
                outcomes["texts with the same error" if accepted.sqlstate(a) else "texts with the same rows"] += 1
            elif (a == own or "" != accepted.sqlstate(a) == accepted.sqlstate(own)) and (reason := accepted.reason(kind, text, a, b, *askers)):
                outcomes[f"accepted: {reason}"] += 1
            else:
                outcomes["different"] += 1
                print(f"{MARK}{seed}, {'also with its own plan' if a == own else 'only with shared plans'}: {text};")
                show("ours", a, b)
                show("oracle", b, a)
    sys.stdout.flush()


def main():
    args = argparse.ArgumentParser()
    args.add_argument("--seed", type=int, default=1)
    args.add_argument("--count", type=int, default=1000)
    args.add_argument("--kind", choices=KINDS, help="default: all of them in turn")
    args.add_argument("--rewrite", action="store_true")
    args.add_argument("--vary", action="store_true")
    args.add_argument("--set", action="append", default=[], help="in both, such as \"work_mem = '64kB'\"")
    args.add_argument("--ours", type=int, required=True)
    args.add_argument("--theirs", type=int, required=True)
    args = args.parse_args()
    prepare(args)
    outcomes = collections.Counter(different=0)
    end = args.seed + args.count
    for first in range(args.seed, end, BATCH):
        (compare_varied if args.vary else compare)(args, range(first, min(first + BATCH, end)), outcomes)
    print(f"{args.count} queries from seed {args.seed}")
    for outcome, count in outcomes.most_common():
        print(f"{count:7} {outcome}")
    sys.exit(outcomes["different"] > 0)


if __name__ == "__main__":
    main()
