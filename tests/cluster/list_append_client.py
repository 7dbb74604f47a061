"""list_append_client.py LEVEL SEED STOP_FILE PORT...: one round of serializable_test.sh.

Concurrent transactions read lists and append unique numbers to them, by many access paths, until STOP_FILE exists.
The final lists give the order of all appends, and so every dependency among the committed transactions.
The last line is "cycle" or "no cycle". A lost or phantom append ends the program with an error.
"""
import itertools
import os
import random
import sys
import threading
import time
from collections import defaultdict
from dataclasses import dataclass, field

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "compat"))
import wire  # noqa: E402

CLIENTS = 6
LIVE_KEYS = 8  # The window of keys moves on, so that lists stay short and rows are often missing.
APPENDS_PER_KEY = 12
SETUP = """DROP TABLE IF EXISTS lists, progress;
    CREATE TABLE progress (n int);
    CREATE TABLE lists (id int PRIMARY KEY, name text, tags int[], items int[]) {partitions};
    CREATE INDEX ON lists (name DESC); CREATE INDEX ON lists USING gin (tags); CREATE INDEX ON lists ((-id));
    CREATE OR REPLACE FUNCTION list_of(int) RETURNS TABLE (k int, l int[]) LANGUAGE plpgsql STABLE
        AS 'BEGIN RETURN QUERY SELECT id, items FROM lists WHERE id = $1; END'"""
PARTITIONS = "PARTITION BY HASH (id)" + "".join(
    f"; CREATE TABLE lists_{n} PARTITION OF lists FOR VALUES WITH (MODULUS 2, REMAINDER {n})" for n in range(2))
SELECT = "SELECT id, items FROM lists "
READS = [  # A statement, and the number of keys from {k} on that it reads.
    (SELECT + "WHERE id = {k}", 1),
    (SELECT + "WHERE name = 'n{k}'", 1),
    (SELECT + "WHERE -id = -{k}", 1),
    (SELECT + "WHERE tags @> ARRAY[{k}]", 1),
    (SELECT + "WHERE id + 0 = {k}", 1),
    (SELECT + "WHERE id IN ({k}, {k} + 1)", 2),
    (SELECT + "WHERE id >= {k} AND id < {k} + 3 ORDER BY id DESC", 3),
    (SELECT + "WHERE id > {k} - 1 AND id <= {k} + 1 ORDER BY id LIMIT 2", 2),
    (SELECT + "JOIN generate_series({k}, {k} + 1) g ON id = g", 2),
    ("SELECT * FROM list_of({k})", 1),
    ("DECLARE c CURSOR FOR " + SELECT + "WHERE id = {k}; FETCH ALL c; CLOSE c", 1),
]
ROW = "({k}, 'n{k}', ARRAY[{k}], ARRAY[{n}])"
APPENDS = [
    "INSERT INTO lists VALUES " + ROW + " ON CONFLICT (id) DO UPDATE SET items = lists.items || {n}",
    "MERGE INTO lists USING (SELECT {k} AS k) s ON id = k WHEN MATCHED THEN UPDATE SET items = items || {n}"
    " WHEN NOT MATCHED THEN INSERT VALUES " + ROW,
    "WITH gone AS (DELETE FROM lists WHERE name = 'n{k}' RETURNING items)"
    " INSERT INTO lists SELECT {k}, 'n{k}', ARRAY[{k}], (SELECT items FROM gone) || {n}",
]
RETRIED = ("40001", "40P01", "23505")


@dataclass(eq=False)
class Transaction:
    reads: list = field(default_factory=list)  # (key, list)
    appends: list = field(default_factory=list)  # (key, number)
    outcome: str = "aborted"


def lists_in(rows):
    return {int(key): tuple(map(int, items.strip("{}").split(","))) for key, items in rows}


class Round:
    def __init__(self, level, stop_file, ports):
        self.level, self.stop_file, self.ports = level, stop_file, ports
        self.history, self.errors = [], []
        self.numbers = itertools.count(1)
        self.first_key = 1

    def connect(self, rng):
        while True:
            try:
                return wire.Connection(rng.choice(self.ports), {
                    "default_transaction_isolation": self.level, "enable_seqscan": "off",
                    "rustydb.read_consistency": "strong"})
            except (OSError, wire.ServerError):
                time.sleep(0.05)

    def read(self, connection, rng, txn):
        key = self.first_key + rng.randrange(LIVE_KEYS)
        text, count = rng.choice(READS)
        found = lists_in(connection.run(text.format(k=key)))
        txn.reads += [(each, found.get(each, ())) for each in range(key, key + count)]

    def append(self, connection, rng, txn):
        key, number = self.first_key + rng.randrange(LIVE_KEYS), next(self.numbers)
        self.first_key = 1 + number // APPENDS_PER_KEY
        txn.appends.append((key, number))
        connection.run(rng.choice(APPENDS).format(k=key, n=number))

    def transact(self, connection, rng, txn):
        mode = rng.choice(["", "", "", "", "READ ONLY", "READ ONLY DEFERRABLE"])
        connection.run(f"BEGIN {mode}")
        for _ in range(rng.randint(2, 4)):
            (self.read if mode or rng.random() < 0.6 else self.append)(connection, rng, txn)
        txn.outcome = "unknown"
        connection.run("COMMIT")
        txn.outcome = "committed"

    def client(self, rng):
        connection = self.connect(rng)
        while not os.path.exists(self.stop_file):
            txn = Transaction()
            self.history.append(txn)
            try:
                try:
                    self.transact(connection, rng, txn)
                    if rng.random() < 0.05:
                        connection.run("INSERT INTO progress VALUES (1)")
                except wire.ServerError as error:
                    if error.sqlstate in RETRIED:
                        txn.outcome = "committed" if txn.outcome == "committed" else "aborted"
                    elif error.sqlstate[:2] not in ("08", "57") and error.sqlstate != "25006":
                        self.errors.append(error)
                    connection.run("ROLLBACK")
            except (OSError, wire.ServerError):
                connection.close()
                connection = self.connect(rng)


def dependencies(history, final):
    """For each committed transaction, those that must come after it."""
    present = {number for items in final.values() for number in items}
    assert len(present) == sum(map(len, final.values())), "a number was appended twice"
    committed = []
    for txn in history:
        there = [number in present for _, number in txn.appends]
        if txn.outcome == "committed" or (txn.outcome == "unknown" and any(there)):
            assert all(there), f"appends were lost: {txn}"
            committed.append(txn)
        else:
            assert not any(there), f"appends of an aborted transaction are there: {txn}"
    writer = {number: txn for txn in committed for _, number in txn.appends}
    edges = [(writer[a], writer[b]) for items in final.values() for a, b in zip(items, items[1:])]
    for txn in committed:
        for key, seen in txn.reads:
            items = final.get(key, ())
            assert items[:len(seen)] == seen, f"list {key} was read as {seen}, but became {items}"
            edges += [(writer[number], txn) for number in seen[-1:]]
            edges += [(txn, writer[number]) for number in items[len(seen):len(seen) + 1]]
    later = {txn: set() for txn in committed}
    for first, second in edges:
        if first is not second:
            later[first].add(second)
    return later


def has_cycle(later):
    waits_for = defaultdict(int)
    for txn in itertools.chain.from_iterable(later.values()):
        waits_for[txn] += 1
    ordered = [txn for txn in later if waits_for[txn] == 0]
    for txn in ordered:
        for other in later[txn]:
            waits_for[other] -= 1
            if waits_for[other] == 0:
                ordered.append(other)
    return len(ordered) < len(later)


def main(level, seed, stop_file, *ports):
    play = Round(level, stop_file, [int(port) for port in ports])
    rng = random.Random(int(seed))
    play.connect(rng).run(SETUP.format(partitions=PARTITIONS if int(seed) % 2 else ""))
    print("ready", flush=True)
    clients = [threading.Thread(target=play.client, args=(random.Random(rng.random()),)) for _ in range(CLIENTS)]
    for client in clients:
        client.start()
    for client in clients:
        client.join()
    assert not play.errors, play.errors[:3]
    later = dependencies(play.history, lists_in(play.connect(rng).run(SELECT)))
    print(f"{len(later)} of {len(play.history)} transactions committed")
    print("cycle" if has_cycle(later) else "no cycle")


main(*sys.argv[1:])
