"""Puts the statements that programs have sent to RustyDB and PostgreSQL, and reports as cliffs.py does.

A record is a folder with PostgreSQL's log of a program's statements and a dump of its database. Both servers load the
dump, and its tables grow by copies of their rows with other keys. Each statement is rolled back, so all find the same
data. Of the statements that differ only in their literals, the last one stands for all.
SPDX-License-Identifier: Apache-2.0
"""
import argparse
import json
import pathlib
import re
import statistics
import subprocess
import sys

import cliffs
import wire
from cliff_statements import Statement

SENT = re.compile(r"(?:statement|execute [^:]*): (.*)", re.DOTALL)
QUERY = re.compile(r"(?:\s|/\*.*?\*/|--.*?\n|\()*(?:select|with|insert|update|delete)\b", re.DOTALL | re.IGNORECASE)
PARAMETER = re.compile(r"\$\d+ = (?:NULL|'((?:[^']|'')*)')")
LITERALS = re.compile(r"(?:(?:'(?:[^']|'')*'|\$?\b\d+\b)[\s,]*)+")
# These show versions, settings or the clock, or leave the choice of the rows to the plan. Their rows are only counted.
OWN_ROWS = re.compile(r"\b(?:version\(|now\(|current_setting|limit\b|fetch\b)", re.IGNORECASE)
CATALOG = re.compile(r"\b(?:pg_|information_schema)", re.IGNORECASE)  # its rows are not compared
SLOW_MS = 1000
KEY_STEP = 100000  # between the integer keys of two copies, which lie below those that sequences give

# For each table: its name, its columns, and their values in the copy with the number `copy`.
COPIED_COLUMNS = f"""
SELECT c.oid::regclass, string_agg(quote_ident(attname), ', ' ORDER BY attnum), string_agg(format(CASE
        WHEN NOT is_key THEN '%I'
        WHEN atttypid IN ('int4'::regtype, 'int8'::regtype) THEN '%I - copy * {KEY_STEP}'
        WHEN atttypid = 'uuid'::regtype THEN 'md5(%I::text || copy)::uuid'
        WHEN atttypid IN ('text'::regtype, 'varchar'::regtype) THEN '(copy || ''~'' || %I)::%s'
        ELSE '%I' END, attname, format_type(atttypid, atttypmod)), ', ' ORDER BY attnum)
FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '',
    LATERAL (SELECT attname ~ '(_id|Id)$'
        OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisunique AND attnum = ANY (indkey))
        OR EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f' AND attnum = ANY (conkey))
    ) k (is_key)
WHERE relkind = 'r' AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
GROUP BY c.oid ORDER BY c.oid"""


def read_statements(path):
    by_shape = {}
    for line in path.read_text().splitlines():
        entry = json.loads(line)
        sent = SENT.match(entry.get("message", ""))
        if sent and entry.get("dbname") == "app" and QUERY.match(sent[1]):
            values = [None if each[1] is None else each[1].replace("''", "'").encode()
                      for each in PARAMETER.finditer(entry.get("detail", ""))]
            by_shape[LITERALS.sub("?", sent[1])] = Statement(sent[1], values)
    return list(by_shape.values())


class Server(cliffs.Server):
    """A session in a new database that has the program's data."""

    def __init__(self, port, is_ours, record):
        subprocess.run(["createdb", "-p", str(port), record.name], check=True)
        subprocess.run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-p", str(port), "-d", record.name, "-o", "/dev/null",
                        "-f", record / "dump.sql"], check=True)
        super().__init__(port, is_ours, record.name)
        self.connection.run("SET client_min_messages = error; CREATE SCHEMA originals")

    def attempt(self, text, values):
        """The answer, and the microseconds of processor time without those of the rollback."""
        self.connection.run("BEGIN")
        before = self.nanoseconds()
        answer = super().ask(text, values)
        spent = max(self.nanoseconds() - before, 1) / 1000
        self.connection.run("ROLLBACK")
        return answer, spent

    def ask(self, text, values):
        return self.attempt(text, values)[0]

    def add_copies(self, no, table, copies):
        """Returns the SQLSTATE, if a constraint refuses the new keys."""
        name, columns, values = table
        try:
            self.connection.run(f"""SET LOCAL session_replication_role = replica;
                INSERT INTO {name} ({columns}) OVERRIDING SYSTEM VALUE SELECT {values}
                FROM generate_series({copies.start}, {copies.stop - 1}) copies (copy), originals.t{no}
                ON CONFLICT DO NOTHING""")
        except wire.ServerError as error:
            return error.sqlstate
        return None


def sizes(servers, row_count):
    """Makes each table grow to about that many rows, and then twice by the factor GROWTH. Yields at each size."""
    tables = servers[1].connection.run(COPIED_COLUMNS)
    originals = []
    for no, (name, _, _) in enumerate(tables):
        for server in servers:
            server.connection.run(f"CREATE TABLE originals.t{no} AS TABLE ONLY {name}")
        originals.append(int(servers[1].connection.run(f"SELECT count(*) FROM originals.t{no}")[0][0]))
    before = 0
    for step in range(len(cliffs.SIZES)):
        wanted = row_count * cliffs.GROWTH ** step
        for no, count in enumerate(originals):
            copies = range(max(before // count, 1), wanted // count) if count > 0 else range(0)
            ours, theirs = (server.add_copies(no, tables[no], copies) for server in servers)
            assert ours == theirs, f"the copies of {tables[no][0]} give {ours}, and on PostgreSQL {theirs}"
        for server in servers:
            server.connection.run("VACUUM ANALYZE")
        before = wanted
        yield step


def is_slow(statement, theirs):
    """A migration may join all rows with all others, which is not worth the wait."""
    theirs.connection.run(f"BEGIN; SET LOCAL statement_timeout = {SLOW_MS}")
    return theirs.ask(*statement) == "57014"


def is_alike(name, statement, ours, theirs):
    """Rows that PostgreSQL itself does not repeat, such as those with a new id, are only counted."""
    expected, answer = theirs.ask(*statement), ours.ask(*statement)
    again = theirs.ask(*statement)
    if isinstance(answer, list) and CATALOG.search(statement.text):
        return True
    if isinstance(answer, list) and isinstance(expected, list):
        if OWN_ROWS.search(statement.text) or again != expected:
            answer, expected = [len(answer)], [len(expected)]
        answer, expected = sorted(answer, key=repr), sorted(expected, key=repr)
    if answer != expected:
        print(f"{name} differs: {statement}\n  RustyDB:    {answer[:8]}\n  PostgreSQL: {expected[:8]}", flush=True)
    return answer == expected


def median_times(statement, servers):
    rounds = [[server.attempt(*statement)[1] for server in servers] for _ in range(2 * cliffs.ROUNDS + 1)]
    return [statistics.median(times) for times in zip(*rounds)]


def compare(record, options):
    """The results of the statements that succeed, the count of all, and the count of those that differ."""
    ours, theirs = servers = Server(options.ours, True, record), Server(options.theirs, False, record)
    statements = dict(enumerate(read_statements(record / "sent.json")))
    count, differ_count = len(statements), 0
    works = {no: ([], []) for no in statements}
    times = {}
    for _ in sizes(servers, options.rows):
        for no, statement in list(statements.items()):
            if is_slow(statement, theirs):
                del statements[no]
                continue
            alike = is_alike(f"{record.name} {no}", statement, ours, theirs)
            differ_count += not alike
            if not alike or not all([isinstance(server.ask(*statement), list) for server in servers]):
                del statements[no]
                continue
            for own, server in zip(works[no], servers):
                own.append(server.explain(*statement))
            if len(works[no][0]) == len(cliffs.SIZES):
                times[no] = median_times(statement, servers)
    for server in servers:
        server.connection.close()
    return [cliffs.Result(f"{record.name} {no}", statement, times[no][0], times[no][1] / times[no][0], *works[no])
            for no, statement in statements.items()], count, differ_count


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ours", type=int, required=True)
    parser.add_argument("--theirs", type=int, required=True)
    parser.add_argument("--rows", type=int, default=100, help="of each table, at the small size")
    parser.add_argument("records", nargs="+", type=pathlib.Path)
    options = parser.parse_args()
    results, count, differ_count = [], 0, 0
    for record in options.records:
        own, own_count, own_differ_count = compare(record, options)
        ratios = [each.ratio for each in own] or [1]
        print(f"{record.name}: {len(own)} of {own_count} statements measured, geometric mean "
              f"{statistics.geometric_mean(ratios):.2f}, least {min(ratios):.2f}", flush=True)
        results += own
        count += own_count
        differ_count += own_differ_count
    cliffs.report(results)
    print(f"{count} statements, {len(results)} measured, {differ_count} differ")
    sys.exit(differ_count > 0)


if __name__ == "__main__":
    main()
