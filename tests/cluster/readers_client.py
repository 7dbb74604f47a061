"""readers_client.py CASES|SEQUELS|KEEPERS PRIMARY PORTS SHELL: blocks that have only read, for readers_test.sh.

Opens those blocks at each port, runs the shell command, changes the row of each block from 0 to 1, and goes on.
"""
import subprocess
import sys

from conversations_client import encode
from protocol_client import Client

REPEATABLE = "BEGIN ISOLATION LEVEL REPEATABLE READ"
READ = "SELECT n FROM t WHERE k = {k}"
OLD, NEW = (READ, "0 SELECT 1 T"), (READ, "1 SELECT 1 T")
OTHER = "SELECT count(*) FROM t WHERE k = {k}"
WRITE = "INSERT INTO written VALUES ({k})"
WRITTEN = "SELECT count(*) FROM written WHERE k = {k}"
COMMIT = ("COMMIT", "COMMIT I")
LOST = [(WRITE, "ERROR 40001 E"), ("ROLLBACK", "ROLLBACK I"), (WRITTEN, "0 SELECT 1 I")]
ONCE = (WRITTEN, "1 SELECT 1 I")
ROWS = "SELECT n + i FROM t, generate_series(1, 3) i WHERE k = {k}"

# A unit is a Query, or steps of conversations_client.py with "|" between them.
# The second list has units with their answers. One that begins with "@" comes from a client of another node.
CASES = {
    "snapshot": ([REPEATABLE, READ], [OLD, (f"P {READ}|R|S", OLD[1]), COMMIT, (WRITE, "INSERT 0 1 I")]),
    "local setting": (["BEGIN", "SET LOCAL rustydb.read_consistency = session", READ], [NEW, COMMIT]),
    "tenant": (["BEGIN", "SELECT set_config('app.t', 'a', true)", READ],
               [NEW, ("SHOW app.t", "a SHOW T"), ("P COMMIT|R|S", "COMMIT I"), ("SHOW app.t", " SHOW I")]),
    "savepoint": (["BEGIN", "SAVEPOINT a", READ, "SELECT 1 / 0"],
                  [("ROLLBACK TO a", "ROLLBACK T"), NEW, ("RELEASE a; COMMIT", "RELEASE COMMIT I")]),
    "cursor": (["BEGIN", f"DECLARE c CURSOR FOR {ROWS}", "FETCH c"], [("FETCH c", "2 FETCH 1 T"), NEW, COMMIT]),
    "moves later": (["BEGIN", "SAVEPOINT a", READ],
                    [("RELEASE a", "RELEASE T"), (WRITE, "INSERT 0 1 T"), COMMIT, ONCE]),
    "session": (["BEGIN", "SET work_mem = 777", "SELECT set_config('app.u', 'b', false)", READ],
                [("PREPARE p AS SELECT 5", "PREPARE T"), COMMIT, ("EXECUTE p", "5 SELECT 1 I"),
                 ("SELECT current_setting('work_mem') || current_setting('app.u') FROM t WHERE k = {k} FOR UPDATE",
                  "777kBb SELECT 1 I")]),
    "writes": ([REPEATABLE, OTHER], [(OTHER, "1 SELECT 1 T"), (WRITE, "INSERT 0 1 T"), COMMIT, ONCE]),
    "writes behind its end": ([REPEATABLE, OTHER], [(f"COMMIT; {WRITE}", "COMMIT INSERT 0 1 I"), ONCE]),
    "the same in a pipeline": ([REPEATABLE, OTHER], [(f"P COMMIT|R|P {WRITE}|R|S", "COMMIT INSERT 0 1 I"), ONCE]),
    "writes too late": ([REPEATABLE, READ], [OLD, *LOST]),
    "locks too late": ([REPEATABLE, READ], [(READ + " FOR SHARE", "ERROR 40001 E")]),
    "becomes serializable": (["BEGIN", "SET LOCAL work_mem = 777"],
                             [("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "SET T"),
                              ("SELECT pg_is_in_recovery() FROM t WHERE k = {k}", "f SELECT 1 T"), COMMIT]),
}
SERIALIZABLE = "BEGIN ISOLATION LEVEL SERIALIZABLE"
TEMPORARY = "CREATE TEMP TABLE own AS SELECT 7 AS i; CREATE TEMP TABLE emptied (i int) ON COMMIT DELETE ROWS"
OWN = ("SELECT sum(i) FROM own", "7 SELECT 1 T")
ADD, SUM = "INSERT INTO own VALUES (1)", ("SELECT sum(i) FROM own", "8 SELECT 1 I")
LOCK = "SELECT pg_advisory_lock({k})"
LOCKED = ("@SELECT pg_try_advisory_lock({k})", "f SELECT 1 I")
UNLOCK = ("SELECT pg_advisory_unlock({k})", "t SELECT 1 I")
KEEPERS = {
    "serializable": ([SERIALIZABLE, READ], [OLD, (OTHER, "1 SELECT 1 T"), COMMIT]),
    "serializable and read only": ([SERIALIZABLE + " READ ONLY", READ], [OLD, COMMIT]),
    "serializable writes": ([SERIALIZABLE, OTHER], [(WRITE, "INSERT 0 1 T"), COMMIT, ONCE]),
    "serializable writes too late": ([SERIALIZABLE, READ], [OLD, *LOST]),
    "serializable has not read": ([SERIALIZABLE, "SET LOCAL work_mem = 777"], [NEW, COMMIT]),
    "temporary": ([TEMPORARY, REPEATABLE, READ], [OLD, OWN, COMMIT, (ADD, "INSERT 0 1 I"), SUM]),
    "temporary write": ([TEMPORARY, REPEATABLE, "SAVEPOINT a", OTHER], [OWN, (ADD, "INSERT 0 1 T"), COMMIT, SUM]),
    "temporary write behind its end": ([TEMPORARY, REPEATABLE, OTHER],
                                       [(f"COMMIT; {ADD}", "COMMIT INSERT 0 1 I"), SUM]),
    "temporary write in a pipeline": ([TEMPORARY, REPEATABLE, OTHER],
                                      [(f"P COMMIT|R|P {ADD}|R|S", "COMMIT INSERT 0 1 I"), SUM]),
    "temporary writes too late": ([TEMPORARY, REPEATABLE, READ], [*LOST, (ADD, "INSERT 0 1 I"), SUM]),
    "temporary discarded": ([TEMPORARY, REPEATABLE, READ], [("ROLLBACK; DISCARD TEMP", "ROLLBACK DISCARD TEMP I")]),
    "a pool's reset": ([TEMPORARY, REPEATABLE, READ], [("P ROLLBACK|R|P DISCARD ALL|R|S", "ROLLBACK DISCARD ALL I")]),
    "temporary chain": ([TEMPORARY, REPEATABLE, READ],
                        [("COMMIT AND CHAIN", "COMMIT T"), NEW, (ADD, "INSERT 0 1 T"), COMMIT, SUM]),
    "held cursor": ([f"DECLARE c CURSOR WITH HOLD FOR {ROWS}", "FETCH c", REPEATABLE, READ],
                    [OLD, ("FETCH c", "2 FETCH 1 T"), COMMIT, ("FETCH c", "3 FETCH 1 I")]),
    "held cursor and a write": ([f"DECLARE c CURSOR WITH HOLD FOR {ROWS}", REPEATABLE, OTHER],
                                [("FETCH c", "1 FETCH 1 T"), (WRITE, "INSERT 0 1 T"), COMMIT,
                                 ("FETCH c", "2 FETCH 1 I")]),
    "new held cursor": (["BEGIN", f"DECLARE c CURSOR WITH HOLD FOR {ROWS}", "FETCH c"],
                        [("FETCH c", "2 FETCH 1 T"), COMMIT, ("FETCH c", "3 FETCH 1 I")]),
    "lock": ([LOCK, REPEATABLE, READ], [LOCKED, OLD, COMMIT, LOCKED, UNLOCK]),
    "lock and a write": ([LOCK, REPEATABLE, OTHER], [(WRITE, "INSERT 0 1 T"), COMMIT, ONCE, LOCKED, UNLOCK]),
    "unlock": ([LOCK, REPEATABLE, OTHER],
               [(UNLOCK[0], "t SELECT 1 T"), COMMIT, (LOCKED[0], "t SELECT 1 I")]),
    "everything": ([LOCK, TEMPORARY, SERIALIZABLE, READ],
                   [OLD, OWN, LOCKED, COMMIT, (ADD, "INSERT 0 1 I"), SUM, UNLOCK]),
}
REVOKED = [step for read in (READ, "DO 'BEGIN PERFORM FROM t; END'") for step in (
    ("@REVOKE SELECT ON t FROM reader", "REVOKE I"), (read, "ERROR 42501 E"), ("ROLLBACK TO a", "ROLLBACK T"),
    ("@GRANT SELECT ON t TO reader", "GRANT I"), OLD)]
SEQUELS = {
    "privileges": ([REPEATABLE, "SET LOCAL ROLE reader", READ, "SAVEPOINT a"], REVOKED * 5),
    "held cursor": ([REPEATABLE, READ],
                    [(f"DECLARE c CURSOR WITH HOLD FOR {ROWS}", "DECLARE CURSOR T"), COMMIT,
                     ("FETCH c", "1 FETCH 1 I")]),
    "chain": ([REPEATABLE, READ], [("COMMIT AND CHAIN", "COMMIT T"), NEW, (WRITE, "INSERT 0 1 T"), COMMIT, ONCE]),
    "write behind its end": ([REPEATABLE, READ],
                             [(f"COMMIT; {WRITE}; {READ}", "COMMIT INSERT 0 1 1 SELECT 1 I"), ONCE]),
    "write in its pipeline": ([REPEATABLE, READ], [(f"P COMMIT|R|P {WRITE}|R|S", "COMMIT INSERT 0 1 I"), ONCE]),
    "write behind a rollback": ([REPEATABLE, READ], [(f"P ROLLBACK|R|P {WRITE}|R|S", "ROLLBACK INSERT 0 1 I"), ONCE]),
    "error behind its end": ([REPEATABLE, READ], [(f"COMMIT; {WRITE}; SELECT 1 / 0", "COMMIT INSERT 0 1 ERROR 22012 I"),
                                                  (WRITTEN, "0 SELECT 1 I")]),
    "role": ([REPEATABLE, READ], [("SET ROLE reader", "SET T"), OLD, COMMIT,
                                  ("SELECT current_user", "reader SELECT 1 I"), (WRITE, "ERROR 42501 I")]),
    "discarded sequences": (["CREATE SEQUENCE q{k}", "SELECT nextval('q{k}')", "BEGIN", "DISCARD SEQUENCES"],
                            [COMMIT, ("SELECT lastval()", "ERROR 55000 I")]),
    "earlier role": ([REPEATABLE, "SET ROLE reader", READ], [OLD, COMMIT, (WRITE, "ERROR 42501 I")]),
    "revoked role": (["CREATE ROLE r{k} IN ROLE reader", "SET SESSION AUTHORIZATION r{k}", "BEGIN", "SAVEPOINT a"],
                     [("@REVOKE reader FROM r{k}", "REVOKE ROLE I"), ("SET ROLE reader", "ERROR 42501 E")]),
    "write behind a chain": ([REPEATABLE, READ],
                             [(f"COMMIT AND CHAIN; {WRITE}", "COMMIT INSERT 0 1 T"), COMMIT, ONCE]),
    "next block": ([REPEATABLE, READ],
                   [("P COMMIT|R|P BEGIN|R|S", "COMMIT BEGIN T"), (WRITE, "INSERT 0 1 T"), COMMIT, ONCE]),
}


def send(client, unit):
    client.socket.sendall(b"".join(map(encode, unit.split("|") if "|S" in unit or "|H" in unit else ["Q " + unit])))


def run(client, unit):
    send(client, unit)
    return client.until_ready()


def suspend(port, k):
    """A driver that fetches rows in portions, and waits behind a Flush."""
    client = Client(port)
    run(client, "BEGIN")
    send(client, f"P {ROWS.format(k=k)}|B|H")
    client.send("E", b"\0\0\0\0\1")
    client.send("H")
    while client.message()[0] != "s":
        pass
    return client


def main(cases, primary, ports, shell):
    admin = Client(primary)
    admin.query("TRUNCATE written; UPDATE t SET n = 0")
    blocks = [(name, port, Client(port), after) for port in ports for name, (_, after) in cases.items()]
    for k, (name, _, client, _) in enumerate(blocks):
        for unit in cases[name][0]:
            run(client, unit.format(k=k))
    suspended = [suspend(port, 0) for port in ports]
    said = subprocess.check_output(shell, shell=True, stderr=subprocess.STDOUT, text=True)
    assert "40001" not in said, "the switchover has waited in vain: " + said
    assert admin.query("UPDATE t SET n = 1") == "UPDATE 100 I"
    wrong, other = [], Client(ports[-1])
    for k, (name, port, client, after) in enumerate(blocks):
        for unit, wanted in after:
            got = run(other if unit[0] == "@" else client, unit.lstrip("@").format(k=k))
            if got != wanted:
                wrong.append(f"{name} at port {port}: {unit}: {got}, not {wanted}")
    for client in suspended:
        client.send("E", bytes(5))
        client.send("S")
        got = client.until_ready(), client.query("COMMIT")
        if got != ("2 3 SELECT 2 T", "COMMIT I"):
            wrong.append(f"the suspended portal: {got}")
    sys.exit("\n".join(wrong) or None)


main(globals()[sys.argv[1]], int(sys.argv[2]), [int(port) for port in sys.argv[3].split()], sys.argv[4])
