"""relayed_session_client.py PORT: the sessions of relayed_session_test.sh."""
import sys

from protocol_client import Client


def session(*statements):
    client = Client(int(sys.argv[1]))
    for statement in statements:
        said = client.query(statement)
        assert said.endswith((" I", " T")) and "ERROR" not in said, said
    return client


def start_sleeping(client):
    client.send("Q", b"SELECT pg_sleep(1000)\0")
    assert not client.speaks(1)


def expect_row_free():
    session("SET lock_timeout = '15s'", "UPDATE t SET n = 0")


def cancel_keeps_the_block():
    client = session("BEGIN", "UPDATE t SET n = 7", "SAVEPOINT s")
    start_sleeping(client)
    while not client.speaks(0.5):
        client.cancel()
    assert client.until_ready() == "ERROR 57014 E"
    client.cancel()  # too late: it must not hit the next statement
    assert client.query("ROLLBACK TO s; SELECT n, pg_sleep(0.1) FROM t; COMMIT") == "ROLLBACK 7 SELECT 1 COMMIT I"


def savepoints_undo_settings():
    client = session("BEGIN", "SAVEPOINT a", "SET lock_timeout = 1", "ROLLBACK TO a", "SET work_mem = 100",
                     "SAVEPOINT a", "SET work_mem = 200", "SAVEPOINT a", "RELEASE a", "ROLLBACK TO a", "COMMIT")
    assert client.query("SHOW lock_timeout; SHOW work_mem") == "0 SHOW 100kB SHOW I"


def idle_block_ends():
    client = session("BEGIN", "UPDATE t SET n = 1", "SET LOCAL idle_in_transaction_session_timeout = 100")
    expect_row_free()
    assert client.until_ready() == "FATAL 25P03 end"


def statement_ends_with_its_connection():
    client = session("BEGIN", "UPDATE t SET n = 1")
    start_sleeping(client)
    client.socket.close()
    expect_row_free()


def seed_gives_one_series():
    draw, there = "SELECT random()", "SELECT random() FROM t FOR UPDATE"
    series = session("SELECT setseed(0.5)").query("SELECT random() FROM generate_series(1, 6)").split()[:6]
    for seed in "SELECT setseed(0.5)", "SELECT setseed(0.5) FROM t FOR UPDATE":
        client = session(seed)
        drawn = [client.query(text).split()[0] for text in (there, draw, there, draw)]
        drawn.append(client.query(f"BEGIN; {draw}; SELECT 1 / 0").split()[1])
        drawn.append(client.query(f"ROLLBACK; {draw}").split()[1])
        assert drawn == series, (drawn, series)


def text_has_one_timestamp():
    stamp = "SELECT extract(epoch FROM statement_timestamp())"
    client = session("BEGIN READ ONLY")
    said = client.query(f"{stamp}; COMMIT; {stamp} FROM t FOR UPDATE").split()
    assert said[0] == said[4], said
    assert client.query(f"{stamp} FROM t FOR UPDATE").split()[0] > said[0]
    assert client.query(stamp).split()[0] > said[0]


def router_may_know_more_settings():
    assert Client(int(sys.argv[1]), later="on").said == "FATAL 42704 end"
    assert Client(int(sys.argv[1]), later="on", **{"rustydb.relay": "1"}).said.endswith("I")


router_may_know_more_settings()
cancel_keeps_the_block()
savepoints_undo_settings()
seed_gives_one_series()
text_has_one_timestamp()
idle_block_ends()
statement_ends_with_its_connection()
