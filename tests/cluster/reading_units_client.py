"""reading_units_client.py CASES PRIMARY PORTS SHELL: units that wait, for reading_units_test.sh.

Sends those units to each port, runs the shell command while they wait, opens the gate, and checks their answers.
"""
import socket
import subprocess
import sys
import time

from conversations_client import encode
from protocol_client import Client

GATE = "SELECT await_gate()"
WRITE = "INSERT INTO written VALUES ({k})"
LOCK = "SELECT 1 FROM pg_advisory_lock({k})"
TEMPORARY = "CREATE TEMP TABLE own AS SELECT 7"
SERIALIZABLE = "SET default_transaction_isolation = serializable"
POLLS = "CALL polls(NULL)"
HELD = "DECLARE c CURSOR WITH HOLD FOR SELECT 1"

# Each case has: units before it, the unit, its answer, and the number of rows that it writes. A unit is a Query, or
# steps of conversations_client.py with "|" between them. Those behind a ">" are sent when the gate is open.
ROUTINES = {
    "commits": ([], POLLS, "t CALL I", 0),
    "extended": ([], f"P {POLLS}|R|S", "t CALL I", 0),
    "flush": ([], f"P {POLLS}|R|H>S", "t CALL I", 0),
    "nested": ([], "DO 'DECLARE b bool; BEGIN CALL polls(b); ASSERT b; END'", "DO I", 0),
    "lock and temporary table": ([LOCK, TEMPORARY], POLLS, "t CALL I", 0),
    "the same with a flush": ([LOCK, TEMPORARY], f"P {POLLS}|R|H>S", "t CALL I", 0),
    "serializable": ([SERIALIZABLE], POLLS, "f CALL I", 0),
    "writes later": ([], "CALL works({k}, NULL)", "f CALL I", 2),
    "writes later, extended": ([LOCK, TEMPORARY], "P CALL works({k}, NULL)|R|S", "f CALL I", 2),
    "writes later, flush": ([], "P CALL works({k}, NULL)|R|H>S", "f CALL I", 2),
    "notices": ([], "DO 'BEGIN FOR i IN 1..3000 LOOP RAISE NOTICE ''%'', repeat(''x'', 100); COMMIT; END LOOP;"
                f"PERFORM await_gate(); {WRITE}; END'", "DO I", 1),
    "new setting": ([], "DO 'BEGIN IF current_setting(''app.done'', true) IS NULL THEN SET app.done = on;"
                    f"PERFORM await_gate(); {WRITE}; END IF; END'", "DO I", 1),
    "closes later": ([HELD], "DO 'DECLARE c refcursor := ''c''; BEGIN IF EXISTS (TABLE pg_cursors) THEN "
                     f"PERFORM await_gate(); CLOSE c; {WRITE}; END IF; END'", "ERROR 40001 I", 0),
    "sets later": ([],
                   "DO 'BEGIN PERFORM await_gate(); SET work_mem = 777; COMMIT; INSERT INTO written VALUES ({k}); END'",
                   "DO I", 1),
}
# These run without a record, so they cannot be replayed.
RESTS = {
    "behind a commit": (["BEGIN", WRITE], f"COMMIT; {GATE}", "COMMIT t SELECT 1 I", 1),
    "whole": ([], f"BEGIN; {WRITE}; COMMIT; {GATE}; SELECT count(*) FROM written WHERE k = {{k}}",
              "BEGIN INSERT 0 1 COMMIT t SELECT 1 1 SELECT 1 I", 1),
    "pipeline": (["BEGIN", WRITE], f"P COMMIT|R|P {GATE}|R|S", "COMMIT t SELECT 1 I", 1),
    "before a commit": ([], f"BEGIN; {GATE}; COMMIT; BEGIN; SELECT 2; ROLLBACK; SHOW bytea_output",
                        "BEGIN t SELECT 1 COMMIT BEGIN 2 SELECT 1 ROLLBACK hex SHOW I", 0),
    "lock": ([], f"{LOCK}; {GATE}", "1 SELECT 1 t SELECT 1 I", 0),
    "lock in a pipeline": ([], f"P {LOCK}|R|P {GATE}|R|S", "1 SELECT 1 t SELECT 1 I", 0),
    "keeps all": ([LOCK, TEMPORARY, "BEGIN", WRITE, "INSERT INTO own VALUES (8)"], f"COMMIT; {GATE}; TABLE own",
                  "COMMIT t SELECT 1 7 8 SELECT 2 I", 1),
    "many short reads": (["BEGIN", WRITE], "COMMIT; " + "SELECT FROM pg_sleep(0.002) WHERE random() < 0;" * 3000 + GATE,
                         "COMMIT " + "SELECT 0 " * 3000 + "t SELECT 1 I", 1),
}
# These go on behind a COMMIT with what may write, so the rest is replayed by itself.
POLL = "SELECT poll_gate() IS NULL"
WROTE = ["BEGIN", WRITE]
COMMITS = {
    "volatile": ([], f"BEGIN; SELECT 1; COMMIT; {POLL}", "BEGIN 1 SELECT 1 COMMIT f SELECT 1 I", 0),
    "writes": (WROTE, f"COMMIT; {POLL}; {WRITE}", "COMMIT f SELECT 1 INSERT 0 1 I", 2),
    "reads first": ([], f"BEGIN; {POLL}; COMMIT; {WRITE}", "BEGIN f SELECT 1 COMMIT INSERT 0 1 I", 1),
    "rolls back": ([], f"BEGIN; {POLL}; ROLLBACK; {WRITE}", "BEGIN f SELECT 1 ROLLBACK INSERT 0 1 I", 1),
    "many": ([], f"BEGIN; {WRITE}; COMMIT; {WRITE}; COMMIT; BEGIN; {POLL}; {WRITE}; COMMIT; {WRITE}",
             "BEGIN INSERT 0 1 COMMIT INSERT 0 1 COMMIT BEGIN f SELECT 1 INSERT 0 1 COMMIT INSERT 0 1 I", 4),
    "long front": ([], f"BEGIN; SELECT repeat('x', 900000); COMMIT; {POLL}; {WRITE}",
                   "BEGIN " + "x" * 900000 + " SELECT 1 COMMIT f SELECT 1 INSERT 0 1 I", 1),
    "chain": (WROTE, f"COMMIT AND CHAIN; {POLL}; {WRITE}; COMMIT", "COMMIT f SELECT 1 INSERT 0 1 COMMIT I", 2),
    "pipeline": (WROTE, f"P COMMIT|R|P {POLL}|R|P {WRITE}|R|S", "COMMIT f SELECT 1 INSERT 0 1 I", 2),
    "chain in a pipeline": (WROTE, f"P COMMIT AND CHAIN|R|P {POLL}|R|P {WRITE}|R|P COMMIT|R|S",
                            "COMMIT f SELECT 1 INSERT 0 1 COMMIT I", 2),
    "session": ([LOCK, TEMPORARY, "CREATE SEQUENCE c{k}", "BEGIN", "SET work_mem = 777"],
                f"PREPARE a AS {WRITE}; SELECT nextval('c{{k}}'), set_config('app.n', '3', false); COMMIT;"
                f"PREPARE b AS SELECT currval('c{{k}}'); {POLL}; EXECUTE a; EXECUTE b; SHOW work_mem; SHOW app.n",
                "PREPARE 1 SELECT 1 COMMIT PREPARE f SELECT 1 INSERT 0 1 1 SELECT 1 777kB SHOW 3 SHOW I", 1),
    "lock": ([], f"BEGIN; {LOCK}; COMMIT; {POLL}; {WRITE}", "BEGIN 1 SELECT 1 COMMIT f SELECT 1 INSERT 0 1 I", 1),
    "routine's statement": ([], f"BEGIN; DO 'BEGIN EXECUTE ''PREPARE a AS {WRITE}''; END'; COMMIT; {POLL}; EXECUTE a",
                            "BEGIN DO COMMIT f SELECT 1 INSERT 0 1 I", 1),
}
ROWS = "SELECT is_open::int + i, draws(false) FROM gate, generate_series(1, 3) i"
READ = "SELECT is_open, draws(false) FROM gate"
REPEATABLE = "SET default_transaction_isolation = 'repeatable read'"
PARTS = {
    "portal": ([], f"P {ROWS}|R 1|H>E 1|H|E|S", "1 2 3 SELECT 1 I", 0),
    "portal and more": ([LOCK, TEMPORARY], f"P {ROWS}|R 1|H>E|S", "1 2 3 SELECT 2 I", 0),
    "statement": ([], f"P {READ}|D|H>R|S", "t SELECT 1 I", 0),
    "statement and snapshot": ([REPEATABLE], f"P {READ}|D|H>R|S", "t SELECT 1 I", 0),
    "snapshot of a Parse": ([REPEATABLE], "P SELECT {k} = {k} FROM gate|H>R|S", "t SELECT 1 I", 0),
    "portal behind a write": ([], f"P {READ}|B@p|H>P {WRITE}|R|E@p|S", "INSERT 0 1 t SELECT 1 I", 1),
    "setting before a Query": ([LOCK], "P SELECT set_config('app.n', '3', false)|R|P VALUES (1), (2)|R 1|H>"
                               f"Q {WRITE}; SHOW app.n|H", "3 SELECT 1 1 INSERT 0 1 3 SHOW I", 1),
    "closed cursor": ([HELD], "P CLOSE c|R|H>S", "CLOSE CURSOR I", 0),
    "large object": (["SELECT lo_from_bytea({k} + 100, 'a')"],
                     f"P SELECT lo_open({{k}} + 100, 262144)|R|H>P {WRITE}|R|P SELECT loread(0, 1)|R|S",
                     "0 SELECT 1 INSERT 0 1 \\x61 SELECT 1 I", 1),
    "known statement": ([f"P {READ}|R|S"], f"P {READ}|H>R|S", "t SELECT 1 I", 0),
    "bound": (["BEGIN"], f"P {READ}|B@p|D@p|H>E@p|P COMMIT|R|S", "f SELECT 1 COMMIT I", 0),
    "answered": ([], f"P {READ}|R|H>R|S", "f SELECT 1 t SELECT 1 I", 0),
    "snapshot": ([REPEATABLE], f"P {READ}|R|H>R|S", "f SELECT 1 f SELECT 1 I", 0),
    "serializable": ([SERIALIZABLE], f"P {READ}|R|H>R|S", "f SELECT 1 f SELECT 1 I", 0),
    "block": (["BEGIN"], f"P {READ}|R|H>R|P COMMIT|R|S", "f SELECT 1 t SELECT 1 COMMIT I", 0),
    "block writes": (["BEGIN"], f"P SELECT 1|R|H>P {WRITE}|R|P COMMIT|R|S", "1 SELECT 1 INSERT 0 1 COMMIT I", 1),
    "writes": ([], f"P SELECT 1, draws(false)|R|H>P {WRITE}|R|S", "1 SELECT 1 INSERT 0 1 I", 1),
    "snapshot writes": ([REPEATABLE], f"P SELECT 1, draws(false)|R|H>P {WRITE}|R|S", "1 SELECT 1 INSERT 0 1 I", 1),
    "writes with all": ([LOCK, TEMPORARY], f"P SELECT 1|R|H>P {WRITE}|R|S", "1 SELECT 1 INSERT 0 1 I", 1),
}
RETURNS = {
    "here": ([], "P SELECT 1|R|H>S", "1 SELECT 1 I", 0),
    "there": ([], "P SELECT 1, draws(false)|R|H>S", "1 SELECT 1 I", 0),
}
DRAWN = ["CREATE SEQUENCE s{k}", "SELECT nextval('s{k}')", "BEGIN"]
DRAW = "P SELECT nextval('s{k}')|R|P COMMIT|R"
CURRVAL = "P SELECT currval('s{k}')|R"
SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ"
# These are idle behind a COMMIT.
COMMITTED = {
    "alone": (WROTE, "P COMMIT|R|H>S", "COMMIT I", 1),
    "second": (WROTE, f"P COMMIT|R|P {WRITE}|R|P COMMIT|R|H>P {WRITE}|R|S", "COMMIT INSERT 0 1 COMMIT INSERT 0 1 I", 3),
    "sequence": (DRAWN, f"{DRAW}|H>{CURRVAL}|S", "2 SELECT 1 COMMIT 2 SELECT 1 I", 0),
    "sequence before a read": (DRAWN, f"{DRAW}|P SELECT 1|R|H>P {WRITE}|R|{CURRVAL}|S",
                               "2 SELECT 1 COMMIT 1 SELECT 1 INSERT 0 1 2 SELECT 1 I", 1),
    "read": (WROTE, f"P COMMIT|R|P {READ}|R|H>R|S", "COMMIT f SELECT 1 t SELECT 1 I", 1),
    "block": (WROTE, f"P COMMIT|R|P {SNAPSHOT}|R|P SELECT 1|R|H>P {WRITE}|R|P COMMIT|R|S",
              "COMMIT BEGIN 1 SELECT 1 INSERT 0 1 COMMIT I", 2),
    "chain": (WROTE, f"P COMMIT AND CHAIN|R|H>P {WRITE}|R|P COMMIT|R|S", "COMMIT INSERT 0 1 COMMIT I", 2),
    "block of a Query": (WROTE + [f"COMMIT; {SNAPSHOT}; SELECT 1"], f"P SELECT 2|R|H>P {WRITE}|R|P COMMIT|R|S",
                         "2 SELECT 1 INSERT 0 1 COMMIT I", 2),
    "dropped table": (["CREATE TEMP TABLE gone ()", "BEGIN"], "P DROP TABLE gone|R|P COMMIT|R|H>S",
                      "DROP TABLE COMMIT I", 0),
    "keeps all": ([LOCK, TEMPORARY] + WROTE, f"P COMMIT|R|P SELECT 1|R|H>P {WRITE}|R|S",
                  "COMMIT 1 SELECT 1 INSERT 0 1 I", 2),
}
# These are idle and have written, so the drain timeout cuts them off.
CUT = {
    "behind a block here": (["P BEGIN READ ONLY|R|P COMMIT|R|H"], f"P {WRITE}|R|H>S", "INSERT 0 1 I", 1),
}


def send(client, unit):
    client.socket.sendall(b"".join(map(encode, unit.split("|") if "|" in unit or unit == "S" else ["Q " + unit])))


def await_answers(client):
    client.socket.recv(1, socket.MSG_PEEK)


def await_commit(client):
    while client.message() != ("C", b"COMMIT\0"):
        pass


def finish(client, unit):
    if ">" in unit:
        await_answers(client)
        send(client, unit.partition(">")[2])
    return client.until_ready()


def main(cases, primary, ports, shell):
    admin, is_idle = Client(primary), cases in (PARTS, RETURNS, COMMITTED, CUT)
    admin.query("TRUNCATE written; UPDATE gate SET is_open = false")
    runs = [(name, port, Client(port), case) for port in ports for name, case in cases.items()]
    for k, (_, _, client, (before, unit, _, _)) in enumerate(runs):
        for text in ["SET rustydb.replay_limit = 0"] * (cases is RESTS) + before:
            send(client, text.format(k=k))
            await_commit(client) if text.endswith("|H") else client.until_ready()
        send(client, unit.format(k=k).partition(">")[0])
        if is_idle:
            await_answers(client)
    sleepers = set()
    while not is_idle and len(sleepers) < len(runs):
        sleepers |= set(admin.query("SELECT -pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'").split()[:-3])
        time.sleep(0.01)
    said = subprocess.check_output(shell, shell=True, stderr=subprocess.STDOUT, text=True)
    assert cases is CUT or "40001" not in said, "the switchover has waited in vain: " + said
    admin.query("UPDATE gate SET is_open = true")
    wrong = []
    for k, (name, port, client, (before, unit, answer, count)) in enumerate(runs):
        checks = [(f"SELECT count(*) FROM written WHERE k = {k}", f"{count} SELECT 1 I")]
        if LOCK in before or LOCK in unit:
            checks.append((f"SELECT pg_advisory_unlock({k})", "t SELECT 1 I"))
        if TEMPORARY in before:
            checks.append(("SELECT min(own::text) FROM own", "(7) SELECT 1 I"))
        results = [(unit, finish(client, unit.format(k=k)), answer)]
        results += [(text, client.query(text), want) for text, want in checks]
        wrong += [f"{name} at port {port}: {text[:80]}: {got[-80:]}" for text, got, want in results if got != want]
    sys.exit("\n".join(wrong) or None)


main(globals()[sys.argv[1]], int(sys.argv[2]), [int(port) for port in sys.argv[3].split()], sys.argv[4])
