"""encoding_client.py PORT: a client in other encodings than UTF8, byte by byte. PostgreSQL 15 passes it, too."""
import struct
import sys

from protocol_client import Client, fields

PORT = int(sys.argv[1])


def answers(client):
    """Returns the messages up to ReadyForQuery or CopyInResponse, by their type."""
    said = {}
    while not said.keys() & {"Z", "G"}:
        kind, body = client.message()
        said.setdefault(kind, []).append(body)
    return said


def query(client, text):
    client.send("Q", text + b"\0")
    return answers(client)


def sized(value):
    return struct.pack("!i", len(value)) + value


def extended(client, text, values=(), form=0, name=b""):
    if text is not None:
        client.send("P", name + b"\0" + text + b"\0\0\0")
    client.send("B", name + b"\0" + name + b"\0" + struct.pack("!hhh", 1, form, len(values))
                + b"".join(map(sized, values)) + struct.pack("!hh", 1, form))
    client.send("D", b"P" + name + b"\0")
    client.send("E", name + b"\0\0\0\0\0")
    client.send("S")
    return answers(client)


def copy_in(client, text, data):
    assert "G" in query(client, text)
    for i in range(len(data)):
        client.send("d", data[i:i + 1])
    client.send("c")
    return answers(client)


def equal(got, wanted):
    assert got == wanted, f"expected {wanted!r}, got {got!r}"


def gives(said, *values):
    equal(said.get("E") or said.get("D"), [struct.pack("!h", len(values)) + b"".join(map(sized, values))])


def fails(said, sqlstate, status=b"I"):
    equal(([fields(body)["C"] for body in said.get("E", [])], said["Z"]), ([sqlstate], [status]))


def check_values(client, word, utf8):
    """Each statement runs where the client is, and then in a block, which a replica relays."""
    said = query(client, b"SELECT '%s' AS \"%s\", encode(convert_to('%s', 'UTF8'), 'hex')" % (word, word, word))
    gives(said, word, utf8)
    equal(said["T"][0][2:].split(b"\0")[0], word)
    array = struct.pack("!5i", 1, 0, 25, 1, 1) + sized(word)
    for type_name, text, binary in (
            (b"text", word, word), (b"varchar", word, word), (b"name", word, word),
            (b"json", b'"%s"' % word, b'"%s"' % word), (b"jsonb", b'"%s"' % word, b'\1"%s"' % word),
            (b"text[]", b"{%s}" % word, array),
            (b"pair", b"(200,%s)" % word, struct.pack("!5i", 2, 23, 4, 200, 25) + sized(word)),
            (b"words", b"[%s,)" % word, b"\x12" + sized(word)),
            (b"tsvector", b"'%s':200" % word, b"\0\0\0\1%s\0\0\1\0\xc8" % word),
            (b"tsquery", b"'%s' & 'a'" % word, b"\0\0\0\3\2\2\1\0\0a\0\1\0\0%s\0" % word)):
        select = b"SELECT $1::%s, $1::%s::text" % (type_name, type_name)
        gives(extended(client, select, [text]), text, text)
        gives(extended(client, select, [binary], 1), binary, text)
    gives(extended(client, b"SELECT $1::bytea", [word], 1), word)
    client.send("F", struct.pack("!ihhh", 885, 1, 0, 1) + sized(b" " + word) + b"\0\0")  # btrim()
    equal(answers(client)["V"], [sized(word)])


def check_encoding(name, codec, text):
    word, utf8 = text.encode(codec), text.encode().hex().encode()
    client = Client(PORT, client_encoding=name)
    equal(client.parameters["client_encoding"], name)
    check_values(client, word, utf8)
    gives(extended(client, b"SELECT '%s' || $1" % word, [word], name=word), word * 2)
    query(client, b"BEGIN")
    check_values(client, word, utf8)
    gives(extended(client, None, [word], name=word), word * 2)
    assert "E" not in copy_in(client, b"COPY t FROM STDIN", word + b"\n")
    gives(query(client, b"SELECT encode(convert_to(a, 'UTF8'), 'hex') FROM t"), utf8)
    equal(query(client, b"COPY t TO STDOUT")["d"], [word + b"\n"])
    equal(query(client, b"COPY t TO STDOUT (ENCODING 'UTF8')")["d"], [text.encode() + b"\n"])
    dumped = b"".join(query(client, b"COPY t TO STDOUT (FORMAT binary)")["d"])
    assert sized(word) in dumped and "E" not in copy_in(client, b"COPY t FROM STDIN (FORMAT binary)", dumped)
    gives(query(client, b"SELECT DISTINCT a FROM t"), word)
    said = query(client, b"DO $$ BEGIN RAISE NOTICE '%s'; RAISE '%s'; END $$" % (word, word))
    assert b"M%s\0" % word in said["N"][0] and b"M%s\0" % word in said["E"][0]
    query(client, b"ROLLBACK")
    query(client, b'LISTEN "%s"' % word)
    heard = query(client, b"NOTIFY \"%s\", '%s'" % (word, word)).get("A") or [client.message()[1]]
    equal(heard[0][4:], b"%s\0%s\0" % (word, word))


def check_errors():
    client = Client(PORT, client_encoding="SJIS")
    for bad, sqlstate in ((b"\x81 ", "22021"), (b"\xf0\x40", "22P05")):
        for begin, status in ((b"", b"I"), (b"BEGIN", b"E"), (b"BEGIN READ ONLY", b"E")):
            for attempt in (lambda: query(client, b"SELECT '%s'" % bad),
                            lambda: extended(client, b"INSERT INTO t VALUES ('%s')" % bad),
                            lambda: extended(client, b"SELECT $1::text", [bad]),
                            lambda: extended(client, b"SELECT $1::text", [bad], 1)):
                query(client, begin)
                fails(attempt(), sqlstate, status)
                query(client, b"ROLLBACK")
        fails(copy_in(client, b"COPY t FROM STDIN", bad + b"\n"), sqlstate)
    fails(copy_in(client, b"COPY t FROM STDIN", b"a\n\x95"), "22021")
    for text in (b"SELECT chr(8364)", b"INSERT INTO t VALUES (chr(8364)) RETURNING a", b"SELECT chr(8364)::int",
                 b'SELECT 1 AS U&"\\20ac"', b"COPY (SELECT chr(8364)) TO STDOUT"):
        fails(query(client, text), "22P05")
        fails(extended(client, text, form=1), "22P05")
    fails(query(client, b"SELECT E'\\''"), "22P06")
    gives(query(client, b"SELECT E'\\\\', '\\', E'\x95\\'"), b"\\", b"\\", b"\x95\\")
    gives(query(client, b"SELECT count(*) FROM t"), b"0")


def check_changes():
    client = Client(PORT)
    select = b"SELECT ascii('%s'), chr(228)"
    for text, word in ((b"SET client_encoding = latin1", b"\xe4"), (b"BEGIN", b"\xe4"),
                       (b"SET client_encoding = utf8", b"\xc3\xa4"), (b"ROLLBACK", b"\xe4"),
                       (b"RESET client_encoding", b"\xc3\xa4"), (b"BEGIN", b"\xc3\xa4"),
                       (b"SET client_encoding = win1252", b"\xe4"), (b"COMMIT", b"\xe4")):
        assert "E" not in query(client, text)
        gives(query(client, select % word), b"228", word)
    query(client, b'CREATE ROLE "\xe4"')
    assert b"session_authorization\0\xe4\0" in query(client, b'SET SESSION AUTHORIZATION "\xe4"')["S"]
    query(client, b'RESET SESSION AUTHORIZATION; DROP ROLE "\xe4"')
    # A router cuts this Query in two, and keeps a Query that comes before a Sync for later.
    query(client, b"BEGIN READ ONLY")
    gives(query(client, b"COMMIT; INSERT INTO t VALUES ('\xe4') RETURNING ascii(a)"), b"228")
    client.send("P", b"\0SELECT\0\0\0")
    gives(query(client, b"DELETE FROM t WHERE a = '\xe4' RETURNING a"), b"\xe4")


def check_unsendable():
    client = Client(PORT, client_encoding="LATIN1")
    query(client, b'CREATE ROLE U&"\\20ac"')
    said = query(client, b'SET SESSION AUTHORIZATION U&"\\20ac"')
    assert b"session_authorization\0?\0" in said["S"] and b"C22P05\0" in said["N"][0], said
    query(client, b'RESET SESSION AUTHORIZATION; DROP ROLE U&"\\20ac"')
    # A listener gets what precedes a notification that it cannot read, and is ended.
    text = b"SELECT pg_notify('c', p) FROM unnest(ARRAY['first', chr(8364), 'last']) p"
    for is_own in (False, True):
        client = Client(PORT, client_encoding="LATIN1")
        query(client, b"LISTEN c")
        if is_own:
            client.send("Q", text + b"\0")
        else:
            query(owner, text)
        heard = []
        while (message := client.message())[0] != "E":
            heard += [message[1][4:]] if message[0] == "A" else []
        equal(heard, [b"c\0first\0"])
        assert b"SFATAL\0" in message[1] and b"C22P05\0" in message[1], message


owner = Client(PORT)
owner.query("CREATE TABLE t (a text); CREATE TYPE pair AS (n int, a text); CREATE TYPE words AS RANGE (subtype = text)")
# The second bytes of some of these characters are backslashes.
for case in (("LATIN1", "latin1", "äß"), ("WIN1252", "cp1252", "€ä"), ("KOI8R", "koi8_r", "да"),
             ("SJIS", "cp932", "表ｱ"), ("EUC_JP", "euc_jp", "表ｱ丂"), ("EUC_KR", "euc_kr", "한"),
             ("EUC_CN", "gb2312", "汉"), ("GBK", "gbk", "乗汉"), ("UHC", "cp949", "똠"),
             ("GB18030", "gb18030", "乗😀")):
    check_encoding(*case)
check_errors()
check_changes()
check_unsendable()
owner.query("DROP TABLE t; DROP TYPE pair, words")
