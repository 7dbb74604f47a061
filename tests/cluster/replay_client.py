"""replay_client.py COMMAND ...: blocks of clients that never retry, for replay_test.sh.

cases ROUND PRIMARY PORTS SHELL   opens the blocks of CASES at each port, runs the shell command, and goes on
silent 0 PRIMARY PORT SHELL       a pipeline at that port outlasts the shell command, and opens a block
copy 0 PRIMARY PORT SHELL         a COPY at that port meets the shell command twice, with data in between
long 0 PRIMARY PORT SHELL         a pipeline at that port meets the shell command behind a long answer
failed 0 PID PORT                 pipelines at that port fail at a Flush, and the primary PID dies with their Sync
writers ROUND PID PORTS [OWN]     prints what it wrote while the primary PID was killed, or hung with its OWN port
"""
import fnmatch
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait

from conversations_client import encode
from protocol_client import Client

LOST = "ERROR 40001 E"
ADD = "UPDATE account SET n = n + 1 WHERE k = {k}"
READ = "SELECT n FROM account WHERE k = {k}"
CHANGE = "UPDATE account SET n = 10 WHERE k = {k}"
COMMIT = ("COMMIT", "COMMIT I")
ROLLBACK = ("ROLLBACK", "ROLLBACK I")
CHANGED = (READ, "10 SELECT 1 I")
NEW_ITEM = "INSERT INTO item (k) VALUES ({k}) RETURNING item::text"
ITEMS = "SELECT item::text FROM item WHERE k = {k}"
WAIT = "INSERT INTO locked VALUES (0)"
PREPARE_AND_WAIT = f"DO $$BEGIN EXECUTE 'PREPARE n AS SELECT 3'; {WAIT}; END$$"
RENEW = "DO $$BEGIN EXECUTE 'DEALLOCATE e'; EXECUTE 'PREPARE e AS SELECT 3'; END$$"
DROP = "DO $$BEGIN EXECUTE 'DEALLOCATE e'; END$$"
COPY = "COPY item (k) FROM STDIN"
COUNT = "SELECT count(*) FROM item WHERE k = {k}"
NONE_PREPARED = ("SELECT count(*) FROM pg_prepared_statements", "0 SELECT 1 I")
NAMES = "SELECT string_agg(name, ',' ORDER BY name) FROM pg_prepared_statements"
EXPECTED = " /* fails */"
TWICE = "INSERT INTO account VALUES ({k}, 0)" + EXPECTED
BACK = ("ROLLBACK TO a", "ROLLBACK T")
SETVAL = "DO $$BEGIN PERFORM setval('s{k}', 7); LOCK locked; END$$"
TAKE = "SELECT pg_advisory_xact_lock({k})"
SHARE = "SELECT pg_advisory_xact_lock_shared({k})"
NEXT_JOB = "SELECT i FROM unnest(ARRAY[0, {k}]) i WHERE pg_try_advisory_xact_lock(i) LIMIT 1"
SPIN = "DO $$BEGIN WHILE NOT pg_try_advisory_xact_lock({k}, (" + READ + ")) LOOP END LOOP; END$$"
TAKE_AND_WAIT = "DO $$BEGIN PERFORM pg_advisory_xact_lock({k}); INSERT INTO locked VALUES (0); END$$"
RECALL_AND_WAIT = "DO $$BEGIN UPDATE account SET n = lastval() WHERE k = {k}; INSERT INTO locked VALUES (0); END$$"
RECALL_DRAW_AND_WAIT = RECALL_AND_WAIT.replace("INSERT", "PERFORM nextval('s{k}'); INSERT")
DRAW = "SELECT nextval('s{k}')"
DRAWN = ["CREATE SEQUENCE s{k}", DRAW]
SECOND = ("SELECT lastval() WHERE currval('s{k}') = 2", "2 SELECT 1 I")
NO_RECORD = "SET rustydb.replay_limit = 0"
KEEP = "SELECT pg_advisory_lock({k})"
UNLOCK = "SELECT pg_advisory_unlock({k})"
HOLDS = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objid = {k} AND pid = pg_backend_pid()"
HELD = (HOLDS, "1 SELECT 1 T")
KEPT_ONCE = [(UNLOCK, "t SELECT 1 I"), (UNLOCK, "*f SELECT 1 I")]
STILL_FAILED = [(ADD, "ERROR 25P02 E"), ROLLBACK]
REPEATABLE = ("SHOW transaction_isolation", "repeatable read SHOW T")
CHAINED = ["BEGIN ISOLATION LEVEL REPEATABLE READ", "COMMIT AND CHAIN"]
STAYS_REPEATABLE = [("ROLLBACK AND CHAIN", "ROLLBACK T"), REPEATABLE]
STRICT = "BEGIN ISOLATION LEVEL SERIALIZABLE"
STAYS_STRICT = [("ROLLBACK AND CHAIN", "ROLLBACK T"), ("SHOW transaction_isolation", "serializable SHOW T")]
UNREPEATABLE = "SELECT pg_export_snapshot()"
TOO_LATE = ("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "ERROR 25001 E")
ROLE = "CREATE ROLE r{k} SUPERUSER"
BECOME = "SELECT set_config('role', concat('r', {k}), false), set_config('app.t', lower('A'), false)"
WHO = "SELECT concat(current_user, current_setting('app.t'))"
HAS_BECOME = [(WHO, "r{k}a SELECT 1 I"), (WHO + " FROM account WHERE k = {k} FOR UPDATE", "r{k}a SELECT 1 I")]
TENANT = "SELECT current_setting('app.t', true) IS NULL"
CONFIGURE = "SELECT set_config('app.t', lower('A'), false), set_config('work_mem', concat(7, 'MB'), false)"
ADDED_ONCE = [ROLLBACK, (READ, "1 SELECT 1 I")]
FAILS = [(ADD, LOST), (ADD, "ERROR 25P02 E"), ROLLBACK, (READ, "0 SELECT 1 I")]


def case(before, after, meanwhile=None, waits=None, deposed=None):
    """A unit is a Query, or steps of conversations_client.py with "|" between them. `after` has units and their
    answers, in which * is anything and {told} is the row that the last INSERT of `before` has returned. With `waits`,
    the first of them is sent before the primary changes. Another session runs `meanwhile` after that change.
    `deposed` stands for `after` in round 2, in which the former primary lives."""
    return before, {1: after, 2: deposed or after}, meanwhile, waits


CASES = {
    "plain": case(["BEGIN", ADD, READ], [(ADD, "UPDATE 1 T"), COMMIT, (READ, "2 SELECT 1 I")]),
    "commit": case(["BEGIN", ADD], [COMMIT, (READ, "1 SELECT 1 I")]),
    "differs": case(["BEGIN", READ, ADD], FAILS[:3] + [CHANGED], CHANGE),
    "differs at commit": case(["BEGIN", READ, ADD], [("COMMIT", "ERROR 40001 I"), CHANGED], CHANGE),
    "differs when bound": case(["BEGIN", READ, ADD], [(f"P {ADD}|R|S", LOST), ROLLBACK, CHANGED], CHANGE),
    "unseen change": case(["BEGIN", ADD], [COMMIT, (READ, "11 SELECT 1 I")], CHANGE),
    "snapshot": case(["BEGIN ISOLATION LEVEL REPEATABLE READ", READ], [(ADD, LOST), ROLLBACK], CHANGE),
    "snapshot beside another commit": case(["BEGIN ISOLATION LEVEL REPEATABLE READ", READ],
                                           [(ADD, "UPDATE 1 T"), COMMIT, (READ, "1 SELECT 1 I")],
                                           "INSERT INTO item (k) VALUES (0)"),
    "serializable": case(["BEGIN ISOLATION LEVEL SERIALIZABLE", READ],
                         [(ADD, "UPDATE 1 T"), ("SHOW transaction_isolation", "serializable SHOW T"), COMMIT]),
    "drawn": case(["BEGIN", NEW_ITEM], [COMMIT, (ITEMS, "{told} SELECT 1 I"),
                                        ("SELECT lastval() = id FROM item WHERE k = {k}", "t SELECT 1 I")],
                  "INSERT INTO item (k) SELECT 0 FROM generate_series(1, 100)"),
    "currval": case(["CREATE SEQUENCE s{k}", "SELECT nextval('s{k}')", "BEGIN",
                     "UPDATE account SET n = currval('s{k}') WHERE k = {k}", "SELECT nextval('s{k}')"],
                    [COMMIT, (READ, "1 SELECT 1 I")]),
    "currval for each row": case(["CREATE TABLE r{k} (id serial)", "BEGIN", "INSERT INTO r{k} DEFAULT VALUES",
                                  "SELECT id FROM r{k} WHERE id = lastval() OR id = currval('r{k}_id_seq')"],
                                 [COMMIT], "INSERT INTO r{k} SELECT FROM generate_series(1, 3)"),
    "lastval at hand": case(["CREATE SEQUENCE s{k}", "BEGIN", "SELECT nextval('s{k}')"],
                            [(RECALL_AND_WAIT, "DO T"), COMMIT, (READ, "1 SELECT 1 I")], waits=True),
    # lastval() must not return the 2 that the lost run has drawn.
    "lastval before nextval at hand": case(["CREATE SEQUENCE s{k}", "SELECT nextval('s{k}')", "BEGIN", ADD],
                                           [(RECALL_DRAW_AND_WAIT, "DO T"), COMMIT, (READ, "1 SELECT 1 I")],
                                           waits=True),
    "lastval before nextval alone": case(["CREATE SEQUENCE s{k}", "SELECT nextval('s{k}')"],
                                         [(RECALL_DRAW_AND_WAIT, "DO I"), (READ, "1 SELECT 1 I")], waits=True),
    "lastval behind a replay that differs": case(DRAWN[:1] + ["BEGIN", DRAW + ", clock_timestamp()", DRAW],
                                                 [(ADD, LOST), ROLLBACK, SECOND]),
    "lastval behind a lost part": case(DRAWN + [NO_RECORD, "BEGIN", ADD, f"P {DRAW}|R|H"],
                                       [(f"P {ADD}|R|S", LOST), ROLLBACK, SECOND]),
    "lastval behind a lost Close": case(DRAWN + [NO_RECORD, "BEGIN", ADD, f"P {DRAW}|R|C:x|H"],
                                        [(f"P {ADD}|R|S", LOST), ROLLBACK, SECOND]),
    "lastval behind a routine and an error": case(
        DRAWN + [f"P DO $$BEGIN {ADD}; COMMIT; END$$|R|P {DRAW} / 0|R|H"], [("H|S", "ERROR 22012 I"), SECOND]),
    "lastval discarded in its unit": case(DRAWN + [f"P {DRAW}|R|C:x|P DISCARD SEQUENCES|R|S"],
                                          [("SELECT lastval()", "ERROR 55000 I")]),
    "lastval before a discard": case(["CREATE SEQUENCE s{k}", "SELECT nextval('s{k}')"],
                                     [("UPDATE account SET n = lastval() WHERE k = {k}; DISCARD SEQUENCES; " + WAIT,
                                       "UPDATE 1 DISCARD SEQUENCES INSERT 0 1 I"), (READ, "1 SELECT 1 I"),
                                      ("SELECT lastval()", "ERROR 55000 I")], waits=True),
    "work behind a rollback": case(["BEGIN", ADD, "SET work_mem = '7MB'"],
                                   [(f"ROLLBACK; {ADD}; {WAIT}", "ROLLBACK UPDATE 1 INSERT 0 1 I"),
                                    (READ, "1 SELECT 1 I"), ("SHOW work_mem", "64MB SHOW I")], waits=True),
    "work behind a failed block": case(["BEGIN", ADD, TWICE],
                                       [(f"ROLLBACK; {ADD}; {WAIT}", "ROLLBACK UPDATE 1 INSERT 0 1 I"),
                                        (READ, "1 SELECT 1 I")], waits=True),
    "setval behind a rollback": case(["CREATE SEQUENCE s{k}", "BEGIN", ADD],
                                     [("ROLLBACK; " + SETVAL, "*ERROR 40001 I"),
                                      (READ, "0 SELECT 1 I")], waits=True),
    "one statement behind a rollback": case(["BEGIN", ADD],
                                            [(f"ROLLBACK; DO $$BEGIN {WAIT}; COMMIT; END$$", "ROLLBACK ERROR 2D000 I"),
                                             ("DO $$BEGIN COMMIT; END$$", "DO I")], waits=True),
    "one statement behind a reader": case(["CREATE TABLE v{k} ()", "BEGIN READ ONLY", READ],
                                          [("COMMIT; VACUUM v{k}", "COMMIT ERROR 25001 I"),
                                           ("VACUUM v{k}", "VACUUM I")]),
    "failed pipeline under a lock": case([KEEP, "PREPARE p AS SELECT 1"],
                                         [(f"P DEALLOCATE p|R|P {WAIT}|R|S", "* I"), (ADD, "UPDATE 1 I")], waits=True),
    "bound under a lock": case([KEEP, "P:c SELECT count(*) >= 0 FROM locked|S"],
                               [("R:c|S", "t SELECT 1 I"), *KEPT_ONCE], waits=True),
    "bound before a write": case(["P:c SELECT count(*) >= 0 FROM locked|S"],
                                 [(f"R:c|P {ADD}|R|S", "t SELECT 1 UPDATE 1 I"), (READ, "1 SELECT 1 I")], waits=True),
    "two portals": case(["P:c SELECT count(*) >= 0 FROM locked|S", f"P:a {ADD}|S"],
                        [("B:c@c|B:a@a|E@c|E@a|S", "t SELECT 1 UPDATE 1 I"), (READ, "1 SELECT 1 I")], waits=True),
    "closed behind its bind": case([KEEP, "P:c SELECT count(*) >= 0 FROM locked|S"],
                                   [("B:c|C:c|E|S", "t SELECT 1 I"), *KEPT_ONCE], waits=True),
    "written before a sync under a lock": case([KEEP, f"P {ADD}|R|H"],
                                               [(f"P {ADD}|R|S", "UPDATE 1 I"), (READ, "2 SELECT 1 I"), *KEPT_ONCE]),
    "sync under a lock": case([KEEP, f"P {ADD}|R|H"], [("H|S", "I"), (READ, "1 SELECT 1 I"), *KEPT_ONCE]),
    "bound begin under a lock": case([KEEP, "P BEGIN|B|H"], [("E|S", "BEGIN T"), (ADD, "UPDATE 1 T"), COMMIT]),
    "stray data under a lock": case([KEEP], [("d 1|c|S", "I"), *KEPT_ONCE]),
    "query behind a lost part": case(["BEGIN", ADD], [(f"P ROLLBACK|R|Q BEGIN; {ADD}", "ROLLBACK BEGIN UPDATE 1 T"),
                                                      ("H|S", "T"), COMMIT, (READ, "1 SELECT 1 I")]),
    "prepared in a routine": case([], [(PREPARE_AND_WAIT, "DO I"), ("EXECUTE n", "3 SELECT 1 I")], waits=True),
    "prepared in a bound routine": case([], [(f"P {PREPARE_AND_WAIT}|R|S", "DO I"), ("EXECUTE n", "3 SELECT 1 I")],
                                        waits=True),
    "all deallocated at hand": case(["P:x SELECT 9|S"],
                                    [(f"EXECUTE x; DEALLOCATE ALL; {WAIT}", "9 SELECT 1 DEALLOCATE ALL INSERT 0 1 I"),
                                     NONE_PREPARED, ("R:x|S", "ERROR 26000 I")], waits=True),
    "reset behind a lost block": case(["BEGIN", READ, ADD],
                                      [("ROLLBACK; SELECT pg_advisory_unlock_all(); CLOSE ALL; RESET ALL",
                                        "ROLLBACK * CLOSE CURSOR ALL RESET I"), CHANGED], CHANGE),
    "work behind a lost failed block": case(["BEGIN", ADD, TWICE],
                                            [(f"ROLLBACK; {ADD}", "ROLLBACK UPDATE 1 I"), (READ, "1 SELECT 1 I")]),
    "two writes behind a lost block": case(["BEGIN", ADD], [ROLLBACK, (f"{ADD}; {ADD}", "UPDATE 1 UPDATE 1 I"),
                                                            (READ, "2 SELECT 1 I")]),
    "restarted": case(["CREATE SEQUENCE s{k}", "BEGIN", "SELECT nextval('s{k}')"], FAILS,
                      "ALTER SEQUENCE s{k} RESTART; SELECT nextval('s{k}'), nextval('s{k}')"),
    "set back": case(["CREATE SEQUENCE s{k}", "BEGIN", "SELECT nextval('s{k}'), nextval('s{k}')"], FAILS,
                     "SELECT setval('s{k}', 1)"),
    "savepoint": case(["BEGIN", ADD, "SET work_mem = '7MB'", "SAVEPOINT a", ADD],
                      [("ROLLBACK TO a; " + READ, "ROLLBACK 1 SELECT 1 T"), COMMIT, ("SHOW work_mem", "7MB SHOW I")]),
    "undone setting": case(["BEGIN", TENANT, "SAVEPOINT a", "SET LOCAL app.t = a", BACK[0], TENANT, ADD],
                           [COMMIT, (READ, "1 SELECT 1 I"), (TENANT, "f SELECT 1 I")]),
    "undone computed settings": case(["BEGIN", TENANT, ADD, "SAVEPOINT a", CONFIGURE, BACK[0]],
                                     [COMMIT, (READ, "1 SELECT 1 I"), (TENANT, "f SELECT 1 I")]),
    "new setting": case(["BEGIN", TENANT, "SET LOCAL app.t = a", ADD], [COMMIT, (TENANT, "f SELECT 1 I")]),
    "known setting": case(["BEGIN; SET LOCAL app.t = a; COMMIT", "BEGIN", TENANT, "SET LOCAL app.t = b", ADD],
                          [COMMIT]),
    "statements": case(["P:old " + READ + "|S", f"P BEGIN|R|P:new {ADD}|R:new|S",
                        f"P:brief {ADD}|R:brief|C:brief|R:old|S", f"P {ADD}|S"],
                       [(f"P:last {ADD}|R:last|R|R:new|S", "UPDATE 1 UPDATE 1 UPDATE 1 T"), COMMIT,
                        (f"P:brief {READ}|R:brief|S", "5 SELECT 1 I")]),
    "query behind": case([f"P BEGIN|R|P {ADD}|R|Q SAVEPOINT a", ADD], [COMMIT, (READ, "2 SELECT 1 I")]),
    "query is skipped": case(["P BEGIN|R|P SELECT 1 / (n - 10) FROM account WHERE k = {k}|R|Q " + ADD],
                             FAILS[:3] + [CHANGED], CHANGE),
    "query was skipped": case(["BEGIN", "SAVEPOINT a", f"P {TWICE}|R|Q {ADD}|S", BACK[0]], FAILS),
    "name used twice": case([f"P:s {ADD}|S", "BEGIN", f"R:s|C:s|P:s {CHANGE}|S"],
                            [(READ, "1 SELECT 1 T"), ("R:s|S", "UPDATE 1 T"), COMMIT, CHANGED]),
    "evicted": case([f"P:a {ADD}|P:b {ADD}|S", "BEGIN", "R:a|R:b|S", f"C:a|P:c {ADD}|R:c|S", "DEALLOCATE b"],
                    [("R:c|S", "UPDATE 1 T"), COMMIT, (READ, "4 SELECT 1 I"), (NAMES, "c SELECT 1 I")]),
    "evicted in a part": case([f"P:a {ADD}|S", "BEGIN", f"R:a|C:a|P:a {READ}|H|R:a|S", "R:a|C:a|H"],
                              [(f"P:a {ADD}|R:a|S", "UPDATE 1 T"), COMMIT, (READ, "2 SELECT 1 I")]),
    "evicted at hand": case([f"P:a {ADD}|S", "BEGIN", "R:a|S"],
                            [("R:a|C:a|P:a INSERT INTO locked VALUES (0)|R:a|S", "UPDATE 1 INSERT 0 1 T"), COMMIT,
                             (READ, "2 SELECT 1 I")], waits=True),
    "evicted at hand and differs": case([f"P:a {READ}|S", "BEGIN", "R:a|S", "SAVEPOINT a"],
                                        [(f"C:a|P:a {ADD}|P:b {ADD}|R:a|S", LOST), ROLLBACK,
                                         ("R:a|S", CHANGED[1]), (NAMES, "a SELECT 1 I")], CHANGE),
    "nested rollback": case([f"P:a {ADD}|S", "BEGIN", "R:a|S", "SAVEPOINT a", f"P:b {TWICE}|R:b|S", BACK[0],
                             "P DEALLOCATE ALL|R|S", f"P:c {ADD}|S", "R:c|S"],
                            [("R:c|S", "UPDATE 1 T"), COMMIT, (READ, "3 SELECT 1 I"), (NAMES, "c SELECT 1 I")]),
    "parsed behind a chain": case([f"P:a {ADD}|S", "BEGIN", "R:a|S", "ROLLBACK AND CHAIN", "DEALLOCATE ALL",
                                   f"P:b {ADD}|R:b|S"], [COMMIT, (READ, "1 SELECT 1 I"), (NAMES, "b SELECT 1 I")]),
    "differs before an eviction": case([f"P:a {ADD}|P:b {ADD}|P:c {READ}|S", "BEGIN", READ, "R:a|R:b|S",
                                        f"C:a|C:b|P:a {READ}|P:d {ADD}|S"],
                                       FAILS[:3] + [(NAMES, "a,c,d SELECT 1 I"), ("R:d|S", "UPDATE 1 I"),
                                                    ("R:a|R:c|S", "11 SELECT 1 11 SELECT 1 I")], CHANGE),
    "differs before deallocate all": case(["PREPARE e AS SELECT", f"P:a {ADD}|S", "BEGIN", READ, "R:a|S",
                                           "DEALLOCATE ALL", f"P:a {READ}|S", "PREPARE f AS " + ADD],
                                          FAILS[:3] + [(NAMES, "a,f SELECT 1 I"), ("EXECUTE f", "UPDATE 1 I"),
                                                       ("R:a|S", "11 SELECT 1 I")], CHANGE),
    "close is not skipped again": case([f"P:a {READ}|S", "BEGIN", "SAVEPOINT a",
                                        f"P {TWICE}|R|C:a|P:a {ADD}|P:b {ADD}|S", BACK[0]],
                                       [(ADD, LOST), ROLLBACK, ("R:a|S", "SELECT 0 I"), (NAMES, "a SELECT 1 I")],
                                       "DELETE FROM account WHERE k = {k}"),
    "deallocate was skipped": case(["PREPARE e AS " + READ, "BEGIN", "SAVEPOINT a", TWICE + "; DEALLOCATE e", BACK[0]],
                                   [(ADD, LOST), ROLLBACK, ("EXECUTE e", "SELECT 0 I")],
                                   "DELETE FROM account WHERE k = {k}"),
    "prepared behind a reader": case([f"P:a {READ}|S", "BEGIN READ ONLY",
                                      "DEALLOCATE a; PREPARE e AS SELECT; COMMIT; BEGIN", ADD],
                                     [(NAMES, "e SELECT 1 T"), COMMIT, (READ, "1 SELECT 1 I")]),
    "large drop": case(["SET rustydb.replay_limit = '8kB'", f"P:a {READ} /* {'x' * 9000} */|S", "BEGIN", ADD, "C:a|S"],
                       FAILS),
    "portal": case(["BEGIN", ADD, "P SELECT generate_series(1, 3)|B@p|E@p 2|S"],
                   [(f"P {ADD}|R|E@p|S", "UPDATE 1 3 SELECT 1 T"), COMMIT]),
    "long answer": case(["BEGIN", ADD, "SELECT repeat('x', 100000) FROM generate_series(1, 20)"], [COMMIT]),
    "long answer in a part": case(["BEGIN", ADD, "P SELECT repeat('x', 100000) FROM generate_series(1, 20)|R|H"],
                                  [(f"P {ADD}|R|S", "UPDATE 1 T"), COMMIT, (READ, "2 SELECT 1 I")]),
    "waiting": case(["BEGIN", ADD],
                    [("INSERT INTO locked VALUES ({k})", "INSERT 0 1 T"), COMMIT, (READ, "1 SELECT 1 I")], waits=True),
    "waiting at first": case([], [(f"P BEGIN|R|P {ADD}|R|P INSERT INTO locked VALUES ({{k}})|R|S",
                                   "BEGIN UPDATE 1 INSERT 0 1 T"), COMMIT, (READ, "1 SELECT 1 I")], waits=True),
    "begun in a part": case(["P BEGIN|R|H"], [("SAVEPOINT a", "SAVEPOINT T"), COMMIT]),
    "ended in a part": case(["BEGIN", ADD, "P COMMIT|R|H"],
                            [(f"P {ADD}|R|S", "UPDATE 1 I"), (READ, "2 SELECT 1 I")]),
    "only the sync is left": case(["BEGIN", ADD, "P COMMIT|R|H"], [("H|S", "I"), (READ, "1 SELECT 1 I")]),
    "part behind a commit": case(["BEGIN", ADD, "P COMMIT|R|H", f"P {ADD}|R|H"],
                                 [("H|S", "I"), (READ, "2 SELECT 1 I")]),
    "parts": case([f"P:s {ADD}|R:s|H", "R:s|H"], [("R:s|S", "UPDATE 1 I"), (READ, "3 SELECT 1 I")]),
    "parts in a block": case(["BEGIN", ADD, f"P {ADD}|R|H"], [("R|S", "UPDATE 1 T"), COMMIT, (READ, "3 SELECT 1 I")]),
    "query behind a part": case([f"P {ADD}|R|H"], [(ADD, "UPDATE 1 I"), (READ, "2 SELECT 1 I")]),
    "part differs": case([f"P {ADD} RETURNING n|R|H"], [("R|S", "ERROR 40001 I"), CHANGED], CHANGE),
    "call in a part": case([f"P DO $$BEGIN {ADD}; END$$|R|H"],
                           [(f"P {ADD}|R|S", "UPDATE 1 I"), (READ, "2 SELECT 1 I")]),
    "call in a part would commit": case([f"P DO $$BEGIN {ADD}; IF ({READ}) > 9 THEN COMMIT; END IF; END$$|R|H"],
                                        [(f"P {ADD}|R|S", "ERROR 40001 I"), CHANGED], CHANGE),
    "drawn in a part": case([f"P {NEW_ITEM}|R|H", f"P {NEW_ITEM}|R|H"],
                            [(f"P {ITEMS} ORDER BY id DESC LIMIT 1|R|S", "* SELECT 1 I"), (COUNT, "2 SELECT 1 I")],
                            "INSERT INTO item (k) VALUES (0)"),
    "drawn in a part of a block": case(["BEGIN", ADD, f"P {NEW_ITEM}|R|H"],
                                       [(f"P {NEW_ITEM}|R|P COMMIT|R|S", "* COMMIT I"), (COUNT, "2 SELECT 1 I")]),
    "drawn before a write": case(["P SELECT now(), random()|R|H", f"P {NEW_ITEM}|R|H"],
                                 [(f"P {ADD}|R|S", "UPDATE 1 I"), (COUNT, "1 SELECT 1 I")]),
    "drawn before a copy": case(["BEGIN", f"Q {NEW_ITEM}; {COPY}|d {{k}}"],
                                [("d {k}|c", "COPY 2 T"), COMMIT, (COUNT, "3 SELECT 1 I")]),
    "drawn before its block": case([f"{NEW_ITEM}; BEGIN", ADD], [COMMIT, (COUNT, "1 SELECT 1 I")]),
    "setval in a part": case(["CREATE SEQUENCE s{k}", "P SELECT setval('s{k}', 7)|R|H"],
                             [(f"P {ADD}|R|S", "UPDATE 1 I"), ("SELECT nextval('s{k}') > 8", "t SELECT 1 I")],
                             "SELECT nextval('s{k}')"),
    "setval behind a part": case(["CREATE SEQUENCE s{k}", f"P {ADD}|R|H"],
                                 [("P SELECT setval('s{k}', 7)|R|S", "7 SELECT 1 I"), (READ, "1 SELECT 1 I")]),
    "part beyond the limit": case(["SET rustydb.replay_limit = '8kB'",
                                   "P INSERT INTO item (k) SELECT {k} FROM generate_series(1, 500)|R|H"],
                                  [(f"P {ADD}|R|S", "UPDATE 1 I"), (COUNT, "500 SELECT 1 I")]),
    "work behind a chained rollback": case(["BEGIN", ADD, f"ROLLBACK AND CHAIN; {ADD}; {NEW_ITEM}"],
                                           [COMMIT, (READ, "1 SELECT 1 I"), (COUNT, "1 SELECT 1 I")]),
    "block behind a failed one": case([*CHAINED, ADD, TWICE, f"ROLLBACK AND CHAIN; {ADD}"],
                                      [REPEATABLE, COMMIT, (READ, "1 SELECT 1 I")]),
    "pipeline behind a failed block": case(["BEGIN", ADD, TWICE],
                                           [(f"P ROLLBACK|R|P {ADD}|R|S", "ROLLBACK UPDATE 1 I"),
                                            (READ, "1 SELECT 1 I")]),
    "failure is gone": case(["BEGIN", TWICE], [(ADD, "ERROR * E"), ROLLBACK, (READ, "SELECT 0 I")],
                            "DELETE FROM account WHERE k = {k}"),
    "now between rollbacks": case([f"BEGIN; SELECT now(); ROLLBACK AND CHAIN; SELECT now(); ROLLBACK AND CHAIN; {ADD}"],
                                  [COMMIT, (READ, "1 SELECT 1 I")]),
    "names of a routine in a part": case(["PREPARE e AS " + CHANGE, f"P {ADD}|R|H", f"P {RENEW}|R|H", "P COMMIT|R|H"],
                                         [("H|S", "I"), ("EXECUTE e", "3 SELECT 1 I")]),
    "nothing unlocked in a part": case([f"P {UNLOCK}|R|H", f"P {ADD}|R|H"], [("H|S", "I"), (READ, "1 SELECT 1 I")]),
    "locks change in a part": case(["P SELECT pg_advisory_unlock_all()|R|H", f"P {KEEP}|R|H", f"P {ADD}|R|H"],
                                   [("H|S", "I"), (READ, "1 SELECT 1 I"), *KEPT_ONCE]),
    "prepared before a rollback": case(["BEGIN", "PREPARE e AS " + ADD, "ROLLBACK AND CHAIN; EXECUTE e"],
                                       [COMMIT, (READ, "1 SELECT 1 I")]),
    "part behind a rollback": case(["BEGIN", ADD, "P ROLLBACK|R|H", f"P {ADD}|R|H"],
                                   [(f"P {ADD}|R|S", "UPDATE 1 I"), (READ, "2 SELECT 1 I")]),
    "rollback at hand": case(["BEGIN", ADD], [(f"P ROLLBACK|R|P BEGIN|R|P {WAIT}|R|S", "ROLLBACK BEGIN INSERT 0 1 T"),
                                              COMMIT, (READ, "0 SELECT 1 I")], waits=True),
    "copy": case([f"Q {COPY}|d {{k}}"], [("d {k}|c", "COPY 2 I"), (COUNT, "2 SELECT 1 I")]),
    "bound copy": case([f"P {COPY}|R|S|d {{k}}"], [("d {k}|c|S", "COPY 2 I"), (COUNT, "2 SELECT 1 I")]),
    "copy data without a flush": case(["BEGIN", ADD], [(f"P {COPY}|R|d {{k}}|c|S", "copy"), ("H|H", "COPY 1 T"), COMMIT,
                                                       (COUNT, "1 SELECT 1 I")]),
    "copy differs": case([f"Q {READ}; {COPY}|d {{k}}"], [("d {k}|c", "ERROR 40001 I"), (COUNT, "0 SELECT 1 I")],
                         CHANGE),
    "copy behind a commit": case([f"Q BEGIN; {ADD}; COMMIT; {COPY}|d {{k}}"],
                                 [("d {k}|c", "ERROR 08007 I"), (READ, "1 SELECT 1 I")]),
    "copies in a block": case(["BEGIN", f"Q {COPY}|d {{k}}|c", "COPY (SELECT 1) TO STDOUT", f"Q {COPY}|d {{k}}"],
                              [("d {k}|c", "COPY 2 T"), COMMIT, (COUNT, "3 SELECT 1 I")]),
    "copy fails now": case(["CREATE TABLE t{k} (k int UNIQUE)", "BEGIN", "P COPY t{k} FROM STDIN|R|S|d 1|d 2|c|S"],
                           FAILS, "INSERT INTO t{k} VALUES (1)"),
    "copy begins now": case(["BEGIN", ADD, "SAVEPOINT a", "COPY t{k} FROM STDIN" + EXPECTED, BACK[0]], FAILS,
                            "CREATE TABLE t{k} (k int)"),
    "chained": case(["BEGIN; INSERT INTO item (k) VALUES ({k}); COMMIT AND CHAIN", ADD],
                    [COMMIT, (READ, "1 SELECT 1 I"), (COUNT, "1 SELECT 1 I")]),
    "chained differs": case(["BEGIN", "COMMIT AND CHAIN", READ, ADD], FAILS[:3] + [CHANGED], CHANGE),
    "chained modes": case(["BEGIN ISOLATION LEVEL REPEATABLE READ", ADD, "COMMIT AND CHAIN", NEW_ITEM],
                          [(ITEMS, "{told} SELECT 1 T"), REPEATABLE, ("SELECT 1 / 0", "ERROR 22012 E"),
                           ("ROLLBACK AND CHAIN", "ROLLBACK T"), REPEATABLE, (READ, "1 SELECT 1 T")]),
    "chained modes of a block that moves": case(["BEGIN ISOLATION LEVEL REPEATABLE READ", ADD, "COMMIT AND CHAIN"],
                                                [REPEATABLE, ("SELECT 1 / 0", "ERROR 22012 E"),
                                                 ("ROLLBACK AND CHAIN", "ROLLBACK T"), REPEATABLE]),
    "chained modes of a lost block": case([*CHAINED, ADD, "SELECT clock_timestamp()"],
                                          [(ADD, "ERROR 40001 E"), *STAYS_REPEATABLE,
                                           ("SELECT 1 / 0", "ERROR 22012 E"), *STAYS_REPEATABLE]),
    "chained modes of a failed block": case([*CHAINED, ADD, "SELECT 1 / 0" + EXPECTED],
                                            [(ADD, "ERROR 25P02 E"), *STAYS_REPEATABLE]),
    "chain meets a failed block": case([*CHAINED, ADD, "SELECT 1 / 0" + EXPECTED],
                                       [*STAYS_REPEATABLE, (ADD, "UPDATE 1 T"), COMMIT, (READ, "1 SELECT 1 I")]),
    "level of a lost block": case([STRICT, ADD, UNREPEATABLE], [(ADD, LOST), *STAYS_STRICT]),
    "level of a block that differs": case([STRICT, READ, ADD], [(ADD, LOST), *STAYS_STRICT], CHANGE),
    "level in a lost query": case(["SET rustydb.replay_limit = 0", "BEGIN", ADD],
                                  [(f"COMMIT; {STRICT}; INSERT INTO locked VALUES (0)", "*ERROR * E"), *STAYS_STRICT],
                                  waits=True),
    "level in a lost pipeline": case(["SET rustydb.replay_limit = 0"],
                                     [("P BEGIN|R|P SET transaction_isolation = serializable|R|"
                                       "P SELECT setval('s', 1)|R|P INSERT INTO locked VALUES (0)|R|S", "*ERROR * E"),
                                      *STAYS_STRICT], waits=True),
    "level after a read": case(["BEGIN", READ], [TOO_LATE]),
    "level after a write": case(["BEGIN", ADD], [TOO_LATE]),
    "level before a read": case(["BEGIN"], [(TOO_LATE[0], "SET T"), STAYS_STRICT[1]]),
    "chained with a role": case([f"BEGIN; {ROLE}; {BECOME}; COMMIT AND CHAIN", WHO, ADD], [COMMIT, *HAS_BECOME]),
    "chained with a statement": case(["BEGIN", f"P:c COMMIT AND CHAIN|P {ADD}|R:c|S", "R|S"],
                                     [("R|S", "UPDATE 1 T"), COMMIT, (READ, "2 SELECT 1 I"),
                                      ("SELECT name FROM pg_prepared_statements", "c SELECT 1 I")]),
    "begun behind a commit": case(["BEGIN", UNREPEATABLE, f"P {ADD}|R|P COMMIT|R|P BEGIN|R|S", ADD],
                                  [COMMIT, (READ, "2 SELECT 1 I")]),
    "begun behind a rollback": case(["BEGIN", ADD, "ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", READ],
                                    [(READ, "0 SELECT 1 T"), REPEATABLE, (ADD, "ERROR 25006 E")]),
    "begun behind a reader": case(["BEGIN READ ONLY", READ, "COMMIT; BEGIN", ADD], [COMMIT, (READ, "1 SELECT 1 I")]),
    "bound behind a reader": case(["BEGIN READ ONLY", READ, "P COMMIT|R|P BEGIN|R|S", ADD],
                                  [COMMIT, (READ, "1 SELECT 1 I")]),
    "chained behind a reader": case(["BEGIN READ ONLY", "SELECT 1 / 0" + EXPECTED, "ROLLBACK AND CHAIN", ADD],
                                    [COMMIT, (READ, "1 SELECT 1 I")]),
    "used in its opening": case(["BEGIN", "COMMIT; BEGIN; SET CONSTRAINTS ALL DEFERRED", ADD],
                                [(ADD, "UPDATE 1 T"), COMMIT, (READ, "2 SELECT 1 I")]),
    "block behind a commit": case(["BEGIN", ADD], [("COMMIT; BEGIN; INSERT INTO locked VALUES (0)", "*ERROR * E"),
                                                   *STILL_FAILED, (READ, "1 SELECT 1 I")], waits=True,
                                  deposed=[(f"COMMIT; BEGIN; {WAIT}", "COMMIT BEGIN INSERT 0 1 T"), *ADDED_ONCE]),
    "bound behind a commit": case(["BEGIN", ADD],
                                  [("P COMMIT AND CHAIN|R|P INSERT INTO locked VALUES (0)|R|S", "*ERROR * E"),
                                   *STILL_FAILED, (READ, "1 SELECT 1 I")], waits=True,
                                  deposed=[(f"P COMMIT AND CHAIN|R|P {WAIT}|R|S", "COMMIT INSERT 0 1 T"), *ADDED_ONCE]),
    "chained in a part": case(["BEGIN", ADD, "P COMMIT AND CHAIN|R|H", f"P {ADD}|R|H"],
                              [(f"P {ADD}|R|S", "UPDATE 1 T"), COMMIT, (READ, "3 SELECT 1 I")]),
    "role before a block": case([f"BEGIN; {ROLE}; {BECOME}; COMMIT; BEGIN; RESET ROLE; SET app.t = b; {ADD}"],
                                [(ADD, "UPDATE 1 T"), ROLLBACK, *HAS_BECOME]),
    "role before a block that moves": case([f"BEGIN; {ROLE}; {BECOME}; COMMIT AND CHAIN"],
                                           [(ADD, "UPDATE 1 T"), (WHO, "r{k}a SELECT 1 T"), COMMIT, *HAS_BECOME]),
    "role before a lost statement": case([ROLE],
                                         [(f"BEGIN; {BECOME}; COMMIT; INSERT INTO locked VALUES (0)", "*COMMIT *"),
                                          *HAS_BECOME], waits=True),
    "role at a flush": case(["BEGIN", ROLE, BECOME, "LISTEN c{k}", "P COMMIT|R|H"],
                            [("H|S", "I"), *HAS_BECOME, ("SELECT pg_listening_channels()", "c{k} SELECT 1 I")]),
    "role chained at a flush": case(["BEGIN", ROLE, BECOME, "P COMMIT AND CHAIN|R|H", f"P {ADD}|R|H"],
                                    [(f"P {ADD}|R|S", "UPDATE 1 T"), ROLLBACK, *HAS_BECOME]),
    "set behind a computed value": case([f"BEGIN; {ROLE}; {BECOME}; COMMIT; SET app.t = b; COMMIT; BEGIN; {ADD}"],
                                        [(ADD, "UPDATE 1 T"), ROLLBACK, (WHO, "r{k}b SELECT 1 I")]),
    "savepoint is lost": case(["BEGIN", READ, ADD, "SAVEPOINT a"],
                              [(ADD, LOST), (BACK[0], LOST), ROLLBACK, ("BEGIN; " + BACK[0], "BEGIN ERROR 3B001 E")],
                              CHANGE),
    "advisory": case(["BEGIN", ADD, TAKE, TAKE], [HELD, COMMIT, (READ, "1 SELECT 1 I")]),
    "advisory at commit": case([f"P BEGIN|R|P {TAKE}|R|S", ADD], [COMMIT, (READ, "1 SELECT 1 I")]),
    "advisory overtaken": case(["BEGIN", ADD, TAKE], FAILS, SHARE),
    "advisory reader": case(["BEGIN", TAKE], [("COMMIT", "ERROR 40001 I")], TAKE),
    "advisory shared": case(["BEGIN", "SELECT pg_try_advisory_xact_lock_shared({k})"], [HELD, COMMIT], SHARE),
    "advisory shared overtaken": case(["BEGIN", ADD, SHARE], FAILS, TAKE),
    "advisory queue": case(["BEGIN", NEXT_JOB], [HELD, COMMIT]),
    "advisory other key": case(["BEGIN", SPIN], FAILS[:3], CHANGE),
    "advisory at hand": case(["BEGIN", ADD], [(TAKE_AND_WAIT, "DO T"), HELD, COMMIT], waits=True),
    "advisory in a part": case(["BEGIN", ADD, f"P {TAKE}|R|H"], [("R|S", " SELECT 1 T"), HELD, COMMIT]),
    "advisory in a part overtaken": case([f"P {TAKE}|R|H", f"P {ADD}|R|H"],
                                         [("R|S", "ERROR 40001 I"), (READ, "0 SELECT 1 I")], TAKE),
    "session lock": case(["BEGIN", KEEP, ADD, TAKE], [COMMIT, (READ, "1 SELECT 1 I"), *KEPT_ONCE]),
    "session lock differs": case(["BEGIN", KEEP, READ, ADD], FAILS[:3] + KEPT_ONCE, CHANGE),
    "unlocked": case(["BEGIN", KEEP, ADD, UNLOCK, UNLOCK], [(HOLDS, "0 SELECT 1 T"), COMMIT, (READ, "1 SELECT 1 I")]),
    "unlocked once": case([KEEP, KEEP, "BEGIN", ADD, UNLOCK], [COMMIT, *KEPT_ONCE]),
    "unlocked and overtaken": case([KEEP, "BEGIN", ADD, UNLOCK], FAILS, TAKE),
    "reindex": case(["CREATE TABLE t{k} (k int PRIMARY KEY)", "BEGIN", "INSERT INTO t{k} VALUES (2), (1)",
                     "REINDEX TABLE t{k}", "CLUSTER t{k} USING t{k}_pkey"], [COMMIT, ("TABLE t{k}", "1 2 SELECT 2 I")]),
    "setval": case(["CREATE SEQUENCE s{k}", "BEGIN", ADD, "SELECT setval('s{k}', 7)"],
                   [COMMIT, ("SELECT currval('s{k}') = 7 AND nextval('s{k}') > 8", "t SELECT 1 I")],
                   "SELECT nextval('s{k}')"),
    "setval differs": case(["CREATE SEQUENCE s{k}", "BEGIN",
                            f"DO $$BEGIN PERFORM setval('s{{k}}', 1 + ({READ})); END$$"],
                           FAILS[:3] + [("SELECT nextval('s{k}')", "2 SELECT 1 I")], CHANGE),
    "setval of its own": case(["BEGIN", "CREATE SEQUENCE s{k}", "SELECT setval('s{k}', 7)"],
                              [COMMIT, ("SELECT nextval('s{k}')", "8 SELECT 1 I")]),
    "setval at hand": case(["CREATE SEQUENCE s{k}", "BEGIN", ADD], [(SETVAL, LOST), ROLLBACK], waits=True),
    "setval alone": case(["CREATE SEQUENCE s{k}"],
                         [(SETVAL, "ERROR 40001 I"), ("SELECT setval('s{k}', 8)", "8 SELECT 1 I")], waits=True),
    "error": case(["BEGIN", ADD, "SAVEPOINT a", TWICE, BACK[0], READ], [COMMIT, (READ, "1 SELECT 1 I")]),
    "still failed": case(["BEGIN", ADD, "SAVEPOINT a", f"P {ADD}|R|P {TWICE}|R|P {ADD}|R|S"],
                         [BACK, COMMIT, (READ, "1 SELECT 1 I")]),
    "error is gone": case(["BEGIN", "SAVEPOINT a", TWICE, BACK[0]], [(ADD, LOST), ROLLBACK],
                          "DELETE FROM account WHERE k = {k}"),
    "timeout": case(["BEGIN", ADD, "SAVEPOINT a", "SET lock_timeout = 1; SELECT pg_advisory_xact_lock(0)" + EXPECTED,
                     BACK[0]], FAILS),
    "execute": case(["PREPARE e AS " + ADD, "BEGIN", "EXECUTE e"], [COMMIT, (READ, "1 SELECT 1 I")]),
    "execute none": case(["BEGIN", ADD, "SAVEPOINT a", "EXECUTE e" + EXPECTED, BACK[0]],
                         [COMMIT, (READ, "1 SELECT 1 I")]),
    "execute one of two": case([f"PREPARE f AS SELECT; PREPARE e AS {ADD}; SELECT", "BEGIN", "EXECUTE e"],
                               [COMMIT, (READ, "1 SELECT 1 I")]),
    "dropped twice by routines": case(["P:e SELECT 1|S", f"{DROP}; PREPARE e AS SELECT 2; {DROP}"],
                                      [NONE_PREPARED, (f"{ADD}; EXECUTE e", "UPDATE 1 ERROR 26000 I")]),
    "execute another": case([f"P:e {ADD}|S", "BEGIN", "EXECUTE e", f"C:e|P:e {CHANGE}|S"],
                            [(READ, "1 SELECT 1 T"), ("EXECUTE e", "UPDATE 1 T"), COMMIT, CHANGED]),
    "migration": case(["CREATE TABLE r{k} AS SELECT 1", "BEGIN", "CREATE TABLE t{k} (id serial PRIMARY KEY)",
                       "INSERT INTO t{k} DEFAULT VALUES", "ALTER TABLE t{k} ADD n int DEFAULT 7",
                       "CREATE INDEX ON t{k} (n)", "TRUNCATE r{k}", "EXPLAIN (COSTS OFF) SELECT 1"],
                      [COMMIT, ("SELECT id + n + (SELECT count(*) FROM r{k}) FROM t{k}", "8 SELECT 1 I")]),
    "object id": case(["BEGIN", "CREATE TABLE t{k} ()", "SELECT 't{k}'::regclass::oid"], FAILS, "CREATE TABLE r{k} ()"),
    "listen": case(["BEGIN", ADD, "LISTEN c{k}"], [COMMIT, ("SELECT pg_listening_channels()", "c{k} SELECT 1 I")]),
    "prepare": case(["BEGIN", "PREPARE e AS " + ADD, "EXECUTE e"],
                    [("EXECUTE e", "UPDATE 1 T"), COMMIT, ("EXECUTE e", "UPDATE 1 I"), (READ, "3 SELECT 1 I")]),
    "deallocate": case([f"P:old {READ}|S", "PREPARE e AS SELECT", "BEGIN", f"P:s {ADD}|R:s|S", "DEALLOCATE old",
                        "P DEALLOCATE e|R|S", "DEALLOCATE s"], [COMMIT, (READ, "1 SELECT 1 I"), NONE_PREPARED]),
    "deallocate all": case([f"P:old {READ}|S", "BEGIN", f"P:s {ADD}|R:s|S", "DEALLOCATE ALL"],
                           [COMMIT, (READ, "1 SELECT 1 I"), NONE_PREPARED]),
    "differs before deallocate": case(["BEGIN", "PREPARE e AS SELECT", f"P:s {ADD}|S", READ, ADD,
                                       "DEALLOCATE s; DEALLOCATE e"], FAILS[:3] + [NONE_PREPARED], CHANGE),
    "prepared anew": case([f"P:s {ADD}|S", "BEGIN", "R:s|S", "DEALLOCATE s", "PREPARE s AS " + CHANGE],
                          [(READ, "1 SELECT 1 T"), ("EXECUTE s", "UPDATE 1 T"), COMMIT, CHANGED]),
    "prepared twice": case(["PREPARE s AS " + ADD, "BEGIN", "R:s|S", "DEALLOCATE s", "PREPARE s AS " + CHANGE],
                           [COMMIT, (READ, "1 SELECT 1 I"), ("EXECUTE s", "UPDATE 1 I"), CHANGED]),
    "prepared in a lost block": case(["PREPARE e AS " + CHANGE, "PREPARE f AS SELECT", "BEGIN", UNREPEATABLE, ADD,
                                      "DEALLOCATE e; DEALLOCATE f", "PREPARE e AS " + ADD, "PREPARE g AS " + READ],
                                     FAILS + [(NAMES, "e,g SELECT 1 I"), ("EXECUTE e", "UPDATE 1 I"),
                                              ("EXECUTE g", "1 SELECT 1 I")]),
    "parsed behind deallocate": case(["PREPARE e AS SELECT", "BEGIN", ADD, "DEALLOCATE e", f"P:e {READ}|S", "COMMIT"],
                                     [(NAMES, "e SELECT 1 I")]),
    "earlier prepare": case(["PREPARE e AS " + ADD, "PREPARE f AS " + ADD, "BEGIN", "EXECUTE e", "DEALLOCATE e",
                             "R:f|C:f|S"],
                            [COMMIT, (READ, "2 SELECT 1 I"), NONE_PREPARED]),
    "earlier prepare at hand": case(["PREPARE e AS " + ADD, "BEGIN", "EXECUTE e"],
                                    [(f"EXECUTE e; DEALLOCATE ALL; {WAIT}", "UPDATE 1 DEALLOCATE ALL INSERT 0 1 T"),
                                     COMMIT,
                                     (READ, "2 SELECT 1 I"), NONE_PREPARED], waits=True),
    "earlier prepare is in the way": case(["PREPARE e AS " + ADD, "BEGIN", "SAVEPOINT a",
                                           "PREPARE e AS " + CHANGE + EXPECTED, BACK[0]],
                                          [("EXECUTE e", "UPDATE 1 T"), COMMIT, (READ, "1 SELECT 1 I")]),
    "names of a routine": case(["PREPARE e AS " + ADD, "BEGIN", "EXECUTE e",
                                "DO $$BEGIN EXECUTE 'DEALLOCATE e'; EXECUTE 'PREPARE n AS SELECT 3'; END$$"],
                               [("EXECUTE n", "3 SELECT 1 T"), COMMIT, (READ, "1 SELECT 1 I"),
                                (NAMES, "n SELECT 1 I")]),
    "routine takes another path": case(["PREPARE e AS " + READ, "BEGIN",
                                        f"DO $$BEGIN IF ({READ}) > 0 THEN EXECUTE 'DEALLOCATE e'; "
                                        "EXECUTE 'PREPARE n AS SELECT'; END IF; END$$", READ, ADD],
                                       FAILS[:3] + [(NAMES, "e SELECT 1 I"), ("EXECUTE e", CHANGED[1])], CHANGE),
    "earlier unnamed": case(["P:b BEGIN|S", f"P {ADD}|S", "R:b|R|S", f"P {READ}|R|S"],
                            [(f"R|P {ADD}|R|S", "1 SELECT 1 UPDATE 1 T"), COMMIT, (READ, "2 SELECT 1 I")]),
    "discard": case(["SELECT nextval('s')", "BEGIN", ADD, "SELECT lastval()", "DISCARD SEQUENCES", "DISCARD PLANS",
                     "DISCARD TEMP"],
                    [COMMIT, (READ, "1 SELECT 1 I"), ("SELECT lastval()", "ERROR 55000 I")]),
    "exported snapshot": case(["BEGIN", ADD, UNREPEATABLE], FAILS),
    "large object": case(["BEGIN", "UPDATE account SET n = lo_creat(-1) WHERE k = {k} RETURNING n",
                          f"SELECT lo_open(({READ}), 131072)",
                          "SELECT lowrite(0, 'ab')"],
                         [("SELECT lowrite(0, 'c')", "1 SELECT 1 T"), COMMIT,
                          (f"SELECT encode(lo_get(({READ})), 'escape')", "abc SELECT 1 I")]),
    "large object differs": case(["SELECT lo_from_bytea(900000 + {k}, 'a')", "BEGIN", ADD,
                                  "SELECT lo_get(900000 + {k})"], FAILS,
                                 "SELECT lo_put(900000 + {k}, 0, 'b')"),
    "questions": case(["BEGIN", ADD, "SELECT pg_relation_size('account') > 0, rustydb_current_gtid() > ''",
                       "SELECT setseed(0.5)",
                       "SELECT random()"], [("SELECT round(random()::numeric, 4)", "0.8253 SELECT 1 T"), COMMIT,
                                            (READ, "1 SELECT 1 I")]),
    "all unlocked": case([KEEP, "SELECT pg_advisory_lock_shared({k}, 1)", "BEGIN", ADD,
                          "SELECT pg_advisory_unlock_all()"],
                         [(HOLDS, "0 SELECT 1 T"), COMMIT, (READ, "1 SELECT 1 I")]),
    "all unlocked and overtaken": case([KEEP, "BEGIN", ADD, "SELECT pg_advisory_unlock_all()"], FAILS, TAKE),
    "other errors": case(["BEGIN", ADD, "SAVEPOINT a", "DO $$BEGIN RAISE SQLSTATE 'U0001'; END$$" + EXPECTED, BACK[0],
                          "VACUUM" + EXPECTED,
                          BACK[0], "SET LOCAL statement_timeout = 20; SELECT pg_sleep(60)" + EXPECTED, BACK[0]],
                         [COMMIT, (READ, "1 SELECT 1 I")]),
    "cancelled": case(["BEGIN", ADD, "SAVEPOINT a", "DO $$BEGIN RAISE query_canceled; END$$" + EXPECTED, BACK[0]],
                      FAILS),
    "off": case(["SET rustydb.replay_limit = 0", "BEGIN", ADD], FAILS),
    "off in the block": case(["BEGIN", ADD, "SET LOCAL rustydb.replay_limit = 0"], FAILS),
    "large": case(["SET rustydb.replay_limit = '8kB'", "BEGIN", ADD + " /* " + "x" * 9000 + " */"], FAILS),
}


def send(client, unit, k=0):
    steps = unit.split("|") if "|" in unit else ["Q " + unit]
    client.socket.sendall(b"".join(encode(step.format(k=k)) for step in steps))


def must(client, unit, k=0):
    send(client, unit, k)
    if unit.endswith(("|H", "|d {k}")):
        while client.message()[0] != ("2" if unit.endswith("|B|H") else "C" if unit.endswith("|H") else "G"):
            pass
        return ""
    said = client.until_ready()
    if "|c" in unit:  # That has ended at CopyInResponse.
        said = client.until_ready()
    assert ("ERROR" in said) == (EXPECTED in unit) and "FATAL" not in said, f"{unit}: {said}"
    return said


def cases(round_no, primary, ports, shell):
    places = [(name, port) for name in CASES for port in ports]
    sessions = [(round_no * 1000 + i, name, port, Client(port)) for i, (name, port) in enumerate(places)]
    holder, watcher, told = Client(primary), Client(primary), {}
    must(holder, "INSERT INTO account SELECT {k} + i, 0 FROM generate_series(0, 999) i", round_no * 1000)
    must(holder, "BEGIN; LOCK locked; SELECT pg_advisory_xact_lock(0)")
    for k, name, _, client in sessions:
        before, after, _, waits = CASES[name]
        must(client, "SET rustydb.read_consistency = strong")
        for unit in before:
            told[k] = must(client, unit, k).rpartition(" INSERT")[0]
        if waits:
            send(client, after[round_no][0][0], k)
    waiting = sum(bool(CASES[name][3]) for _, name, _, _ in sessions)
    end = time.monotonic() + 60
    question = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
    while must(watcher, question) != f"{waiting} SELECT 1 I":
        assert time.monotonic() < end, "the statements do not wait for their lock"
        time.sleep(0.05)
    subprocess.run(shell, shell=True, check=True, stdout=subprocess.DEVNULL)
    other, wrong = Client(ports[0]), []
    for k, name, port, client in sessions:
        _, after, meanwhile, waits = CASES[name]
        if meanwhile:
            must(other, meanwhile, k)
        for i, (unit, wanted) in enumerate(after[round_no]):
            if i > 0 or not waits:
                send(client, unit, k)
            said = client.until_ready()
            if not fnmatch.fnmatchcase(said, wanted.format(told=told.get(k), k=k)):
                wrong.append(f"{name} at port {port}: {unit}: expected {wanted}, got {said}")
                break
    sys.exit("\n".join(wrong) or 0)


def silent(port, shell):
    client = Client(port)
    must(client, "CREATE TEMP TABLE kept ()")
    must(client, f"P {WAIT}|B|H")
    subprocess.run(shell, shell=True, check=True, stdout=subprocess.DEVNULL, timeout=120)
    send(client, "E|Q BEGIN|S")
    said = client.until_ready()
    if "ERROR" not in said:
        said += " " + client.until_ready()
    assert said.endswith("T T") or "ERROR 40001" in said, said


def copy(port, shell):
    client, rows = Client(port), 10000
    client.send("Q", b"COPY locked FROM STDIN\0")
    assert client.until_ready() == "copy"
    for _ in range(2):
        client.send("d", b"-2\n")
        subprocess.run(shell, shell=True, check=True, stdout=subprocess.DEVNULL, timeout=120)
        for _ in range(10):
            client.send("d", b"-2\n" * (rows // 10))
        time.sleep(1)
    client.send("c", b"")
    said = client.until_ready()
    assert said != "copy", "the COPY has begun anew"
    stored = must(client, "SELECT count(*) FROM locked WHERE k = -2").split()[0]
    assert stored == ("0" if "ERROR 40001" in said else str(2 * rows + 2)), (said, stored)


def long_answer(port, shell):
    client = Client(port)
    must(client, "BEGIN")
    send(client, f"P {WAIT}|R|P SELECT repeat('x', 100000) FROM generate_series(1, 4)|R|P SELECT pg_sleep(4)|R|"
                 f"P {WAIT}|R|S")
    while client.message()[0] != "D":
        pass
    subprocess.run(shell, shell=True, check=True, stdout=subprocess.DEVNULL, timeout=120)
    said = client.until_ready()
    assert said.endswith("SELECT 4  SELECT 1 INSERT 0 1 T"), said[-100:]
    must(client, "COMMIT")


def failed_parts(pid, port):
    twice = "P INSERT INTO late VALUES (1), (1)|R"
    runs = [(Client(port), *case) for case in [
        ("P SELECT 1 / 0|R", "H|S", "I"),
        ("P BEGIN|R|P SELECT 1 / 0|R", "P COMMIT|R|S", "E"),
        ("P BEGIN|R|P ROLLBACK AND CHAIN|R|P SELECT 1 / 0|R", "H|S", "E"),
        ("P BEGIN|R|P ROLLBACK|R|P SELECT 1 / 0|R|P BEGIN|R", "H|S", "I"),
        (f"P BEGIN|R|{twice}|P COMMIT|R", "H|S", "I"),
        (f"P BEGIN|R|{twice}|P COMMIT AND CHAIN|R", "H|S", "I")]]
    must(runs[0][0], "CREATE TABLE late (k int UNIQUE DEFERRABLE INITIALLY DEFERRED); CREATE SEQUENCE late_s")
    for k, (client, part, _, _) in enumerate(runs):
        must(client, f"{KEEP}, nextval('s')", -1 - k)
        send(client, f"P {WAIT}|R|P SELECT nextval('late_s')|R|{part}|H")
        while client.message()[0] != "E":
            pass
    os.kill(pid, signal.SIGSTOP)
    while any(") T " not in path.read_text() for path in pathlib.Path(f"/proc/{pid}/task").glob("*/stat")):
        time.sleep(0.01)
    for client, _, rest, _ in runs:
        send(client, rest)
    time.sleep(0.1)
    os.kill(pid, signal.SIGKILL)
    for k, (client, part, _, status) in enumerate(runs):
        kept = f"currval('s') > 0 AND lastval() = {k + 1} AND pg_advisory_unlock({-1 - k})"
        said = client.until_ready(), client.query(f"ROLLBACK; SELECT {kept}")
        assert said == (status, "ROLLBACK t SELECT 1 I"), (part, said)


def write(k, port, warm, lost):
    """Returns the rows that it was told, as the ledger must have them."""
    client, rows, left = Client(port), [], 5
    must(client, "INSERT INTO account VALUES ({k}, 0)", k)
    while left > 0:
        units = ["BEGIN", ADD, READ, NEW_ITEM, "COMMIT"]
        if k % 4 >= 2:
            units = [f"P BEGIN|R|P {ADD}|R|S"] + [f"P {unit}|R|S" for unit in units[2:]]
        *_, count, item, end = (must(client, unit, k) for unit in units)
        rows.append(item.rpartition(" INSERT")[0])
        assert (count, end) == (f"{len(rows)} SELECT 1 T", "COMMIT I"), (len(rows), count, end)
        left -= lost.is_set()
        if len(rows) == 10:
            warm.release()
    return "\n".join(rows)


def writers(round_no, pid, ports, own_ports):
    warm, lost = threading.Semaphore(0), threading.Event()
    places = ports * 4 + own_ports * 4
    with ThreadPoolExecutor(len(places)) as pool:
        running = [pool.submit(write, round_no * 1000 + i, port, warm, lost) for i, port in enumerate(places)]
        are_warm = all(warm.acquire(timeout=60) for _ in running)
        os.kill(pid, signal.SIGSTOP if own_ports else signal.SIGKILL)
        lost.set()
        if own_ports:
            wait(running[:len(ports) * 4])
            os.kill(pid, signal.SIGCONT)
        print("\n".join(writer.result() for writer in running))
    assert are_warm


arguments = int(sys.argv[2]), int(sys.argv[3]), list(map(int, sys.argv[4].split()))
if sys.argv[1] == "cases":
    cases(*arguments, sys.argv[5])
elif sys.argv[1] == "silent":
    silent(arguments[2][0], sys.argv[5])
elif sys.argv[1] == "long":
    long_answer(arguments[2][0], sys.argv[5])
elif sys.argv[1] == "failed":
    failed_parts(arguments[1], arguments[2][0])
elif sys.argv[1] == "copy":
    copy(arguments[2][0], sys.argv[5])
else:
    writers(*arguments, list(map(int, sys.argv[5:])))
