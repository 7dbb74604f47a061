"""queue_client.py SEED PORTS STOP_FILE: 16 workers take jobs off a queue with SKIP LOCKED, until STOP_FILE exists and
the queue is empty. A producer keeps the queue short, so that the workers meet at its head. All of them reconnect and go
on when a node dies. At the end the committed rows must show each job done exactly once.

A job has one to three steps, and goes back into the queue after each but the last. So a worker also meets jobs that
have changed since its snapshot and are still open. A step adds a row to `result`, which has no key that could hide a
second one.
"""
import random
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "compat"))
import wire  # noqa: E402

WORKERS = 16
BATCH = 40
STRONG = {"rustydb.read_consistency": "strong"}

NEXT = "SELECT id FROM job WHERE state = 'open' ORDER BY id LIMIT {limit} FOR UPDATE SKIP LOCKED"
TAKE = "UPDATE job SET step = step + 1, state = CASE WHEN step + 1 = steps THEN 'done' ELSE 'open' END"
FORMS = {
    "scalar sub-query": f"{TAKE} WHERE id = ({NEXT.format(limit=1)}) RETURNING id, step",
    "sub-query": f"{TAKE} WHERE id IN ({NEXT}) RETURNING id, step",
    "with": f"WITH next AS ({NEXT}) {TAKE} FROM next WHERE job.id = next.id RETURNING job.id, step",
    "join": f"{TAKE} FROM ({NEXT}) next WHERE job.id = next.id RETURNING job.id, step",
    "locked join": f"{TAKE} FROM (SELECT j.id FROM job j JOIN kind k ON k.id = j.kind WHERE state = 'open'"
                   " AND k.is_active ORDER BY j.id LIMIT {limit} FOR UPDATE OF j SKIP LOCKED) next"
                   " WHERE job.id = next.id RETURNING job.id, step",
}

# Each query counts rows that must not exist.
VIOLATIONS = {
    "unfinished jobs": "SELECT count(*) FROM job WHERE state <> 'done' OR step <> steps",
    "steps without a result": "SELECT count(*) FROM (SELECT id, generate_series(1, steps) FROM job"
                              " EXCEPT SELECT job, step FROM result) missing",
    "results too many": "SELECT count(*) FROM (SELECT job, step FROM result"
                        " EXCEPT ALL SELECT id, generate_series(1, steps) FROM job) extra",
}


def is_failover(error):
    """A lost connection, a transaction that a new primary has ended, or a commit whose outcome is unknown."""
    if isinstance(error, wire.ServerError):
        return error.sqlstate[:2] in ("08", "57") or error.sqlstate in ("40001", "40003")
    return isinstance(error, ConnectionError)


def repeat(step, ports, chance):
    """Calls step(connection) until it returns False. After a failover it goes on at any node."""
    connection = None
    while True:
        try:
            connection = connection or wire.Connection(chance.choice(ports), STRONG)
            if not step(connection):
                return
        except (wire.ServerError, ConnectionError) as error:
            if connection is not None:
                connection.close()
            connection = None
            if not is_failover(error):
                print(f"a client ends: {error}", file=sys.stderr)
                raise
            time.sleep(0.05)


def count_open(connection):
    return int(connection.run("SELECT count(*) FROM job WHERE state = 'open'")[0][0])


def produce(ports, chance, stop_file):
    """Returns the number of jobs, whose ids begin at 1. A batch with an unknown outcome is simply sent again."""
    added = 0
    is_unsure = False

    def step(connection):
        nonlocal added, is_unsure
        if not is_unsure and stop_file.exists():
            return False
        if not is_unsure and count_open(connection) > BATCH:
            time.sleep(0.005)
            return True
        is_unsure = True
        connection.run(f"INSERT INTO job (id, kind, steps) SELECT g, g % 2, 1 + g % 3"
                       f" FROM generate_series({added + 1}, {added + BATCH}) g ON CONFLICT DO NOTHING")
        added, is_unsure = added + BATCH, False
        return True

    repeat(step, ports, chance)
    return added


def take_jobs(connection, worker, chance):
    """One transaction. Returns the rows of `result` that it has committed."""
    form = chance.choice(list(FORMS))
    take = FORMS[form].format(limit=chance.randint(1, 3))
    if chance.random() < 0.5:
        return connection.run(f"WITH taken AS ({take}) INSERT INTO result SELECT id, step, {worker}, '{form}'"
                              " FROM taken RETURNING *")
    results = []
    for job, step in connection.run(f"BEGIN; {take}"):
        results += connection.run(f"INSERT INTO result VALUES ({job}, {step}, {worker}, '{form}') RETURNING *")
    if chance.random() < 0.1:
        connection.run("ROLLBACK")
        return []
    connection.run("COMMIT")
    return results


def work(ports, chance, worker, producer):
    """Returns the results whose commits were acknowledged."""
    acknowledged = []

    def step(connection):
        results = take_jobs(connection, worker, chance)
        acknowledged.extend(results)
        if not results:
            time.sleep(0.005)
        return bool(results) or not producer.done() or count_open(connection) > 0

    repeat(step, ports, chance)
    return acknowledged


def check(port, job_count, acknowledged):
    connection = wire.Connection(port, STRONG)
    counts = {name: int(connection.run(sql)[0][0]) for name, sql in VIOLATIONS.items()}
    counts["lost jobs"] = job_count - int(connection.run("SELECT count(*) FROM job")[0][0])
    results = Counter(connection.run("SELECT * FROM result"))
    counts["acknowledged results that are lost"] = (acknowledged - results).total()
    forms = dict(connection.run("SELECT form, count(*) FROM result GROUP BY form ORDER BY form"))
    counts["forms that took no job"] = len(FORMS) - len(forms)
    print(f"port {port}: {job_count} jobs, {acknowledged.total()} acknowledged steps; by form: {forms}")
    if any(counts.values()):
        sys.exit(f"port {port}: " + "; ".join(f"{name}: {count}" for name, count in counts.items() if count))


def main():
    seed, ports, stop_file = sys.argv[1], [int(port) for port in sys.argv[2].split(",")], Path(sys.argv[3])
    with ThreadPoolExecutor(WORKERS + 1) as pool:
        producer = pool.submit(produce, ports, random.Random(seed), stop_file)
        workers = [pool.submit(work, ports, random.Random(f"{seed} {worker}"), worker, producer)
                   for worker in range(WORKERS)]
    acknowledged = Counter(result for future in workers for result in future.result())
    for port in ports:
        check(port, producer.result(), acknowledged)


main()
