"""routine_session_client.py PORT: the sessions of routine_session_test.sh."""
import sys

from protocol_client import Client

NAMES = "SELECT coalesce(string_agg(name, ',' ORDER BY name), '-') FROM pg_prepared_statements"
OPENINGS = "BEGIN READ ONLY", "BEGIN READ WRITE"  # through a replica: here, and on the primary


def in_routine(*commands):
    return "SELECT " + " + ".join(f"run($${command}$$)" for command in commands)


def expect(client, text, start):
    said = client.query(text)
    assert said.startswith(start), (text, said)


def expect_everywhere(client, text, start):
    for opening in OPENINGS:
        expect(client, opening, "BEGIN")
        expect(client, text, start)
        expect(client, "ROLLBACK", "ROLLBACK")


def session_in(opening):
    client = Client(int(sys.argv[1]))
    expect(client, "PREPARE old AS SELECT 1; SET work_mem = '9MB'", "PREPARE")
    expect(client, "SELECT nextval('s') * 0", "0")
    client.send("P", b"parsed\0SELECT $1::int + 1\0\0\0")
    client.send("S")
    assert client.until_ready().endswith("I")
    expect(client, opening, "BEGIN")
    return client


def statements_outlast_the_block(opening, end):
    client = session_in(opening)
    expect(client, in_routine("PREPARE new (int) AS SELECT $1 * 2", "DEALLOCATE old", "PREPARE old AS SELECT 3"), "0")
    expect(client, in_routine("PREPARE brief AS SELECT 4") + "; DEALLOCATE brief", "0")
    expect(client, end, end)
    expect_everywhere(client, NAMES, "new,old,parsed ")
    expect_everywhere(client, "EXECUTE new(4)", "8 ")
    expect_everywhere(client, "EXECUTE old", "3 ")


def routines_know_what_parse_has_made(opening):
    client = session_in(opening)
    expect(client, "SELECT first('EXECUTE parsed(6)')", "7 ")
    expect(client, in_routine("PREPARE parsed AS SELECT 1"), "ERROR 42P05")
    expect(client, "ROLLBACK", "ROLLBACK")
    expect_everywhere(client, "EXECUTE parsed(1)", "2 ")
    for command, left in ("DEALLOCATE parsed", "old "), ("DEALLOCATE ALL", "- "):
        client = session_in(opening)
        expect(client, in_routine(command) + "; COMMIT", "0")
        expect_everywhere(client, NAMES, left)
        expect_everywhere(client, "EXECUTE parsed(1)", "ERROR 26000")


def resets_reach_both_sessions(opening):
    client = session_in(opening)
    expect(client, in_routine("RESET ALL", "DISCARD SEQUENCES", "DISCARD PLANS"), "0")
    expect(client, "COMMIT", "COMMIT")
    expect_everywhere(client, "SELECT current_setting('work_mem') = '9MB'", "f ")
    expect_everywhere(client, "SELECT currval('s')", "ERROR 55000")


def cursors_are_fetched_by_the_client():
    client = Client(int(sys.argv[1]))
    expect(client, in_routine("DECLARE held CURSOR WITH HOLD FOR SELECT 5"), "0")
    expect(client, "FETCH held; CLOSE held", "5 ")
    expect(client, "BEGIN; SELECT add(7, 'c')", "BEGIN")
    client.send("E", b"c\0\0\0\0\1")
    client.send("S")
    assert client.until_ready().startswith("7 ")
    expect(client, "SELECT count(*) FROM added; ROLLBACK", "2 ")


for each_opening in OPENINGS:
    statements_outlast_the_block(each_opening, "COMMIT")
    statements_outlast_the_block(each_opening, "ROLLBACK")
    routines_know_what_parse_has_made(each_opening)
    resets_reach_both_sessions(each_opening)
cursors_are_fetched_by_the_client()
