#!/usr/bin/env python3
"""regress.py --source DIR --answers DIR --theirs PORT --ours PORT --node COMMAND [FILE ...]: PostgreSQL 15's
regression files put to PostgreSQL and to RustyDB, statement by statement; `regress.sh` beside it starts both.

Each file runs in a fresh database that test_setup has filled. An answer is equal if both succeed and print
the same (rows in any order unless the statement has ORDER BY), or if both fail with one SQLSTATE; an error
0A000 has to have the same text, too. PostgreSQL's answers are kept in --answers for the next run.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import collections
import json
import os
import pathlib
import re
import subprocess
import sys

from regress_split import COPY_IN, split, strip

MARK = "@@regress@@"
NOTICE = re.compile(r"^(psql:\S+: )?(NOTICE|WARNING|INFO|LOG|DEBUG|DETAIL|HINT|CONTEXT|LINE \d+):?")
FROM_FILE = re.compile(r"\s*copy\b(.*)\bfrom\s+:'(\w+)'(.*);\s*$", re.I | re.S)
FILE_SECONDS = 300


class File:
    """One file of the suite: its statements, and the script that psql is given."""

    def __init__(self, path, source, scratch):
        self.name, self.source, self.scratch = path.stem, source, scratch
        self.paths = {}
        self.statements, parts = [], []
        for statement, lines in split(path.read_text(errors="surrogateescape")):
            if "regresslib" in statement:
                continue  # needs PostgreSQL's own library of C functions
            number = len(self.statements)
            self.statements.append(strip(statement).strip())
            parts.append(self.client_copy(number, statement, lines))
            parts.append(f"\n\\echo {MARK} {number} :SQLSTATE :LAST_ERROR_SQLSTATE :LAST_ERROR_MESSAGE\n")
        self.script = "".join(parts)

    def client_copy(self, number, statement, lines):
        """COPY reads what psql sends, from a file of its own: a server that refuses it sees no stray lines."""
        setting = re.match(r"\s*\\set (\w+) :abs_srcdir '(.*)'", strip(statement))
        if setting:
            self.paths[setting[1]] = f"{self.source}{setting[2]}"
        text = strip(statement)
        found = FROM_FILE.match(text)
        if found and found[2] in self.paths:
            return f"\\copy {one_line(found[1])} from '{self.paths[found[2]]}' {one_line(found[3])}"
        if lines is None or not COPY_IN.match(text):
            return statement
        path = self.scratch / f"{self.name}.{number}"
        path.write_text(lines, errors="surrogateescape")
        text = re.sub(r"\bfrom\s+stdin\b", lambda _: f"from '{path}'", text.rstrip().rstrip(";"), count=1, flags=re.I)
        return "\\" + one_line(text)


def one_line(text):
    return " ".join(re.sub(r"--[^\n]*", "", text).split())


def play(port, database, file):
    """What psql shows for each statement: [SQLSTATE, message of an error, lines]."""
    env = dict(os.environ, PSQLRC="/dev/null", PGHOST="127.0.0.1", PGUSER="postgres", PGPORT=str(port), PGDATABASE=database,
               PGTZ="PST8PDT", PGDATESTYLE="Postgres, MDY", PG_ABS_SRCDIR=str(file.source), PG_LIBDIR="/nowhere", PG_DLSUFFIX=".so",
               PG_ABS_BUILDDIR=str(file.scratch), PGOPTIONS="-c intervalstyle=postgres_verbose -c statement_timeout=10s")
    try:
        done = subprocess.run(["psql", "-X", "-q", "-v", "HIDE_TABLEAM=on", "-v", "HIDE_TOAST_COMPRESSION=on"], env=env, input=file.script,
                              text=True, errors="surrogateescape", stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=FILE_SECONDS, check=False)
        shown = done.stdout
    except subprocess.TimeoutExpired as late:
        shown = (late.stdout or b"").decode(errors="surrogateescape") + "\nran out of time"
    answers, lines = [None] * len(file.statements), []
    for line in shown.splitlines():
        before, mark, rest = line.partition(MARK)
        lines.append(before)
        if not mark:
            continue
        number, state, last, message = (rest.split(maxsplit=3) + [""] * 4)[:4]
        answers[int(number)] = [state, message if state == last != "00000" else "", [l for l in lines if l]]
        lines = []
    return answers


def same(statement, ours, theirs):
    if ours is None or theirs is None:
        return ours is theirs
    if ours[0] != theirs[0]:
        return False
    if ours[0] != "00000":
        return ours[0] != "0A000" or ours[1] == theirs[1]
    rows = [[line for line in answer[2] if not NOTICE.match(line)] for answer in (ours, theirs)]
    if not re.search(r"\border\s+by\b", statement, re.I):
        rows = [sorted(lines) for lines in rows]
    return rows[0] == rows[1]


def reason(ours, theirs):
    """A kind of difference, to count them."""
    if ours is None:
        return "no answer"
    if ours[0] == "00000":
        return "other rows" if theirs and theirs[0] == "00000" else "taken, where PostgreSQL refuses"
    return f"{ours[0]} " + re.sub(r'"[^"]*("|$)', '".."', ours[1])[:110]


def show(statement, ours, theirs):
    print(f"---- {statement}")
    for name, answer in (("ours", ours), ("PostgreSQL", theirs)):
        state, message, lines = answer or ["no answer", "", []]
        print(f"{name}: {state} {message}" if state != "00000" else f"{name}:\n" + "\n".join(lines[:30]))


class Suite:
    def __init__(self, args):
        self.args = args
        self.scratch = args.answers / "scratch"
        self.scratch.mkdir(parents=True, exist_ok=True)
        self.setup = self.file("test_setup")
        self.filled = False  # is there a database that test_setup has filled?

    def file(self, name):
        return File(self.args.source / "sql" / f"{name}.sql", self.args.source, self.scratch)

    def theirs(self, name):
        """PostgreSQL's answers, from the last run if there was one."""
        kept = self.args.answers / f"{name}.json"
        file = self.setup if name == "test_setup" else self.file(name)
        if not kept.exists() or len(json.loads(kept.read_text())) != len(file.statements):
            if name != "test_setup" and not self.filled:
                self.play_theirs(self.setup, "template0")
                self.sql("ALTER DATABASE regression RENAME TO filled")
                self.filled = True
            kept.write_text(json.dumps(self.play_theirs(file, "template0" if name == "test_setup" else "filled")))
        return json.loads(kept.read_text())

    def play_theirs(self, file, template):
        self.sql("DROP DATABASE IF EXISTS regression WITH (FORCE)")
        self.sql(f"CREATE DATABASE regression TEMPLATE {template}")
        return play(self.args.theirs, "regression", file)

    def sql(self, text):
        subprocess.run(["psql", "-X", "-q", "-h", "127.0.0.1", "-p", str(self.args.theirs), "-U", "postgres", "-c", text, "postgres"],
                       check=True, stderr=subprocess.DEVNULL)

    def node(self, verb):
        """empty, keep (what it holds now), again (what was kept), alive."""
        return subprocess.run([self.args.node, verb], check=False).returncode == 0


def schedule(source):
    lines = (source / "parallel_schedule").read_text().splitlines()
    names = [name for line in lines if line.startswith("test:") for name in line.split()[1:]]
    return [name for name in names if name != "test_setup"]


def fill(suite, port):
    """test_setup, kept by both servers for each file to begin with."""
    theirs = suite.theirs("test_setup")
    suite.node("empty") or sys.exit("RustyDB does not start")
    ours = play(port, "postgres", suite.setup)
    suite.node("keep") or sys.exit("RustyDB does not stop")
    return ours, theirs


def main():
    args = argparse.ArgumentParser()
    args.add_argument("--source", type=pathlib.Path, required=True)
    args.add_argument("--answers", type=pathlib.Path, required=True)
    args.add_argument("--theirs", type=int, required=True)
    args.add_argument("--ours", type=int, required=True)
    args.add_argument("--node", required=True)
    args.add_argument("--show", action="store_true", help="print each statement that differs")
    args.add_argument("--table", action="store_true", help="print the percentages of all files in one line")
    args.add_argument("files", nargs="*")
    args = args.parse_args()
    suite = Suite(args)
    causes, scores, ended = collections.Counter(), {}, []

    def count(name, statements, ours, theirs):
        good = 0
        for statement, a, b in zip(statements, ours, theirs):
            if same(statement, a, b):
                good += 1
                continue
            causes[reason(a, b)] += 1
            if args.show:
                show(statement, a, b)
        scores[name] = (good, len(statements))
        print(f"{name:28} {good:5} of {len(statements):5}  {100 * good / max(len(statements), 1):5.1f} %", flush=True)

    answers = fill(suite, args.ours)
    if not args.files or "test_setup" in args.files:
        count("test_setup", suite.setup.statements, *answers)
    for name in [name for name in args.files or schedule(args.source) if name != "test_setup"]:
        theirs = suite.theirs(name)
        suite.node("again") or sys.exit("RustyDB does not start")
        file = suite.file(name)
        ours = play(args.ours, "postgres", file)
        if not suite.node("alive"):
            ended.append(name)
            print(f"{name}: THE NODE ENDED")
        count(name, file.statements, ours, theirs)

    print("\nwhat differs most:")
    for cause, times in causes.most_common(60):
        print(f"{times:6}  {cause}")
    good, total = (sum(column) for column in zip(*scores.values()))
    if args.table:
        print("\n" + ", ".join(f"{name} {100 * g // max(t, 1)}" for name, (g, t) in sorted(scores.items())))
    print(f"\n{good} of {total} statements answered alike: {100 * good / total:.1f} %; nodes ended: {' '.join(ended) or 'none'}")
    sys.exit(bool(ended))


if __name__ == "__main__":
    main()
