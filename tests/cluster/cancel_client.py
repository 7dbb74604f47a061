"""cancel_client.py PORT MS [WORD]: cancels long statements of many kinds, those with WORD in their name,
and prints for each how many ms it took to end, and how. One that took more than MS gets two more
tries, for the machine may have stood still. For cancel_test.sh.
"""
import sys
import threading
import time

from protocol_client import Client

WAITS_S = (0.3, 0.1, 0.03)  # before the cancel; the next one if the statement has ended by then
# Few enough to be parsed by then. A list is hashed, so it takes many rows to keep the comparison busy.
ITEMS = ", ".join(str(-number) for number in range(1, 10000))
# All rows of a batch borrow one long value.
ON_LONG_VALUE = ("SELECT %s FROM (SELECT repeat('é', 15000000) a, repeat('é', 15000000) b OFFSET 0) s,"
                 "generate_series(1, 100000) g")
EACH_ROW = "CASE WHEN g > 0 THEN a END"
STATEMENTS = {
    "IN list": "SELECT count(*) FROM big, generate_series(1, 1000) g WHERE a + g IN (%s)" % ITEMS,
    "array": "SELECT count(*) FROM big, generate_series(1, 1000) g WHERE a + g = ANY (ARRAY[%s])" % ITEMS,
    "ORs": "SELECT count(*) FROM big, generate_series(1, 1000) g WHERE " + " OR ".join("a + g = %d" % n for n in range(4000)),
    "joins": "SELECT count(*) FROM " + ", ".join("big b%d" % n for n in range(14)),
    "scan": "SELECT count(*) FROM big x, big y WHERE x.b < y.b",
    "sort": "SELECT g FROM generate_series(1, 20000000) g ORDER BY md5(g::text) OFFSET 10000000",
    "hash join": "SELECT count(*) FROM generate_series(1, 9000000) x JOIN generate_series(1, 9000000) y ON x = y",
    "groups": "SELECT count(*) FROM (SELECT g FROM generate_series(1, 9000000) g GROUP BY g) s",
    "repeat": "SELECT count(md5(repeat('x', 100000000 + g))) FROM generate_series(1, 100) g",
    "regexp": "SELECT regexp_replace(repeat('ab', 20000000), '(a|b)', 'xyz', 'g')",
    "wide regexp": "SELECT repeat('a', 60000) ~ '(a{1,250}){1,250}[bc]'",
    "replace": "SELECT length(replace(repeat('ab', 50000000), 'b', 'xyz'))",
    "numeric": "SELECT length((7::numeric ^ 100000)::text)",
    "text of a row": "SELECT length((%s'\"'%s)::text)" % ("ROW(" * 40, ")" * 40),
    "text of an array": "SELECT length(array_fill(1e131000, ARRAY[100000])::text)",
    "text of jsonb": "SELECT length(('[' || repeat('1e131000,', 100000) || '1]')::jsonb::text)",
    "jsonb less names": "SELECT jsonb_agg(g::text) - array_agg('x' || g) FROM generate_series(1, 100000) g",
    "jsonb contains": "SELECT jsonb_agg(g) <@ jsonb_agg(g) FROM generate_series(1, 100000) g",
    "jsonb has names": "SELECT jsonb_agg(g::text) ?| array_agg('x' || g) FROM generate_series(1, 100000) g",
    "jsonb contains fields": "SELECT count(*) FROM (SELECT jsonb_object_agg(g, g) j FROM generate_series(1, 40000) g) s,"
                             "generate_series(1, 100000) g WHERE j @> CASE WHEN g > 0 THEN j END",
    "jsonpath field": "SELECT jsonb_object_agg(g, g) @? '$.* ? ($.missing == 1)' FROM generate_series(1, 100000) g",
    "length of a long value": ON_LONG_VALUE % "sum(length(%s))" % EACH_ROW,
    "comparison of long values": ON_LONG_VALUE % "bool_and(%s = b)" % EACH_ROW,
    "max of a long value": ON_LONG_VALUE % "length(max(%s))" % EACH_ROW,
    "groups of long keys": ON_LONG_VALUE % "1" + " GROUP BY " + EACH_ROW,
    "distinct long keys": ON_LONG_VALUE % "count(DISTINCT %s::bpchar)" % EACH_ROW,
    "IN with long keys": ON_LONG_VALUE % "bool_and(%s IN (SELECT b FROM big WHERE a < 9))" % EACH_ROW,
    "join of long keys": ON_LONG_VALUE % "count(*)" + ", big WHERE big.a < 9000 AND big.b = " + EACH_ROW.replace(" a ", " s.a "),
    "sort of long keys": ON_LONG_VALUE % "g" + " ORDER BY " + EACH_ROW,
    "regexp of each row": "SELECT count(*) FROM generate_series(1, 100000) g WHERE 'a' ~* (repeat('[!-\\uffff]', 7) || g)",
    "index expression": "CREATE TABLE slow (a text); CREATE INDEX ON slow ((a LIKE '%' || repeat('a_', 500) || 'b'));"
                        "INSERT INTO slow SELECT repeat('a', 3000) FROM generate_series(1, 100000)",
    "string_agg": "SELECT length(string_agg(g::text, ',')) FROM generate_series(1, 50000000) g",
    "recursion": "WITH RECURSIVE r AS (SELECT 1 n UNION ALL SELECT n + 1 FROM r) SELECT count(*) FROM r",
    "COPY out": "COPY (SELECT g, md5(g::text) FROM generate_series(1, 50000000) g) TO STDOUT",
    "rows": "SELECT g, md5(g::text) FROM generate_series(1, 50000000) g",
    "INSERT": "INSERT INTO big SELECT g, 'x' FROM generate_series(1000000, 20000000) g",
    "UPDATE": "UPDATE big SET b = b || 'x'",
    "DELETE": "DELETE FROM big x WHERE EXISTS (SELECT FROM big y WHERE y.b > x.b AND y.a < 0)",
    "CREATE INDEX": "CREATE INDEX ON big (md5(b), b)",
    "ALTER": "ALTER TABLE big ALTER COLUMN a TYPE text",
    "row lock": "UPDATE held SET a = 2",
    "table lock": "LOCK TABLE held",
    "sleep": "SELECT pg_sleep(20)",
    "long text": "SELECT %s1 IN (%s)%s" % ("abs(" * 10, ", ".join([ITEMS] * 45), ")" * 10),
}


def measure(port, text, wait_s):
    """The client reads all the time; the clock runs from the cancel to ReadyForQuery."""
    client, said, end = Client(port), [], []
    client.socket.settimeout(60)
    client.query("SET rustydb.statement_memory = '4GB'; BEGIN")

    def run():
        client.send("Q", text.encode() + b"\0")
        tail = b""
        while not (tail[-6:-1] == b"Z\0\0\0\5"):
            tail = (tail + client.socket.recv(1 << 20))[-400:]
        end.append(time.monotonic())
        said.append("57014" if b"C57014\0" in tail else "ended")

    runner = threading.Thread(target=run)
    runner.start()
    time.sleep(wait_s)
    begin = time.monotonic()
    while runner.is_alive():
        client.cancel()  # one that comes before its statement hits nothing
        runner.join(1)
    client.socket.close()
    return max(0, round((end[0] - begin) * 1000)), said[0]


def cancel_under_way(port, text):
    for wait_s in WAITS_S:
        ms, how = measure(port, text, wait_s)
        if how != "ended":
            break
    return ms, how


def main():
    port, most_ms, word = int(sys.argv[1]), int(sys.argv[2]), "".join(sys.argv[3:])
    holder = Client(port)
    holder.query("BEGIN")
    holder.query("UPDATE held SET a = 1")
    for name, text in STATEMENTS.items():
        if word in name:
            for _ in range(3):
                ms, how = cancel_under_way(port, text)
                if how != "ended" and ms <= most_ms:
                    break
            print("%6d ms %s %s" % (ms, how, name), flush=True)


main()
