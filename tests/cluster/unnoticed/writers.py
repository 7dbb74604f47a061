"""The psycopg clients of trial.py, which describes their input and output."""
import logging
import sys
import threading

import psycopg

ADD = "INSERT INTO entry (owner) VALUES (%s)"
TELL = " RETURNING id || '/' || token"
logging.disable()  # an error is told once, by work()
stops, printing = threading.Event(), threading.Lock()


def say(*words):
    with printing:
        print(*words, flush=True)


def one(db, text, *values, **options):
    return db.execute(text, values or None, **options).fetchone()[0]


def add(db, owner, **options):
    return [one(db, ADD + TELL, owner, **options)]


def auto(db, owner, count):
    db.execute(ADD, [owner])
    return ["-"]


def pipeline(db, owner, count):
    with db.transaction(), db.cursor() as cursor:
        cursor.executemany(ADD, [[owner]] * 3)
    return ["-"] * 3


def tenant(db, owner, count):
    with db.transaction():
        db.execute("SET LOCAL ROLE tenant")
        db.execute("SELECT set_config('app.owner', %s, true)", [owner])
        told = add(db, owner)
        assert one(db, "SELECT count(*) FROM entry") == count + 1
        assert one(db, "SELECT at = now() FROM entry WHERE id = lastval()")
    assert one(db, "SELECT current_user") == "postgres"
    return told


def get_or_create(db, owner, count):
    with db.transaction():
        told = add(db, owner)
        try:
            with db.transaction():
                db.execute("INSERT INTO tally VALUES (%s, 0)", [owner])
        except psycopg.errors.UniqueViolation:
            with db.cursor("tally") as cursor:
                assert cursor.execute("SELECT n FROM tally WHERE owner = %s", [owner]).fetchone() == (count + 1,)
    return told


def nested(db, owner, count):
    """psycopg sends DEALLOCATE ALL behind each rollback, and then prepares its texts again."""
    db.prepare_threshold = 0
    with db.transaction():
        told = add(db, owner)
        with db.transaction(force_rollback=True):
            add(db, owner)
        return told + add(db, owner)


def chained(db, owner, count):
    db.prepare_threshold = 0
    with db.transaction():
        add(db, owner)
        db.execute("ROLLBACK AND CHAIN")
        return add(db, owner)


def evicting(db, owner, count):
    """Each text pushes another one out of the cache, also one that the block has found there and used."""
    db.prepare_threshold, db.prepared_max = 0, 2
    with db.transaction():
        return [one(db, f"{ADD}{TELL} -- {(count + i) % 5}", owner) for i in (-1, 0, 1)]


def notify(db, owner, count):
    """Each notification comes once. The entries are not in its transaction, which writes nothing else."""
    if count == 0:
        db.heard = []
        db.add_notify_handler(lambda news: db.heard.append(int(news.payload)))
        db.execute(f'LISTEN "{owner}"')
    with db.transaction():
        db.execute("SELECT pg_notify(%s, %s)", [owner, str(count)])
    told = auto(db, owner, count)
    assert db.heard == list(range(len(db.heard))), f"heard {db.heard}"
    return told


def read(db, owner, count):
    db.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
    with db.transaction():
        db.execute("UPDATE counter SET n = %s WHERE name = 'read'",
                   [one(db, "SELECT n + 1 FROM counter WHERE name = 'read'")])
        return add(db, owner)


def blind(db, owner, count):
    with db.transaction():
        db.execute("UPDATE counter SET n = n + 1 WHERE name = 'blind'")
        return add(db, owner)


def locked(db, owner, count):
    with db.transaction():
        db.execute("SELECT pg_advisory_xact_lock(1)")
        db.execute("UPDATE counter SET n = %s WHERE name = 'locked'",
                   [one(db, "SELECT n + 1 FROM counter WHERE name = 'locked'")])
        return add(db, owner)


def held(db, owner, count):
    db.execute("SELECT pg_advisory_lock(2)")
    db.execute("UPDATE counter SET n = %s WHERE name = 'held'",
               [one(db, "SELECT n + 1 FROM counter WHERE name = 'held'")])
    told = auto(db, owner, count)
    assert one(db, "SELECT pg_advisory_unlock(2)")
    return told


def skew(db, owner, count):
    db.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
    with db.transaction():
        db.execute("SELECT change_duty(%s)", [int(owner[-1]) % 2])
        return add(db, owner)


OWN = {step.__name__: step for step in (auto, pipeline, tenant, get_or_create, nested, chained, evicting, notify, held)}
COMPETING = {step.__name__: step for step in (read, blind, locked, skew)}


def work(kind, owner, port):
    try:
        with psycopg.connect(port=port, autocommit=True) as db:
            count = 0
            while not stops.is_set():
                try:
                    told = {**OWN, **COMPETING}[kind](db, owner, count)
                    count += len(told)
                    say("ok", owner, *told)
                except psycopg.errors.SerializationFailure:
                    if kind in OWN:
                        raise
                    say("conflict", owner)
    except Exception as error:
        say("error", owner, getattr(error, "sqlstate", None), repr(error))
    say("end", owner)


for line in sys.stdin:
    if line == "stop\n":
        stops.set()
    else:
        stops.clear()
        threading.Thread(target=work, args=line.split(), daemon=True).start()
