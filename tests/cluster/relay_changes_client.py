"""relay_changes_client.py STANDBY_PORT PRIMARY_PORT: a session at a standby, while another one commits."""
import sys

from conversations_client import Client, encode, word

standby_port, primary_port = map(int, sys.argv[1:])


def talk(client, *steps, until="Z"):
    """Returns the answers up to the first one of the kind `until`, or up to an error behind a Flush."""
    client.socket.sendall(b"".join(map(encode, steps)))
    said = []
    for kind, body in iter(client.message, None):
        said += [] if kind in "SN" else [word(kind, body)]
        if kind == until or (kind == "E" and steps[-1] == "H"):
            return " ".join(said)


def must(client, sql):
    said = talk(client, "Q " + sql)
    assert " E[" not in " " + said, (sql, said)
    return said


def at_level(level):
    client = Client(standby_port)
    must(client, "SET rustydb.read_consistency = " + level)
    return client


def equal(what, want, got):
    if want != got:
        print("%s: expected %r, got %r" % (what, want, got))
        failures.append(what)


failures = []
other, strong = Client(primary_port), at_level("strong")
must(other, """CREATE TABLE retyped (a int); CREATE TABLE bound AS SELECT 1 AS a; CREATE TABLE written (a int);
    CREATE ROLE binder; GRANT ALL ON bound, written TO binder; INSERT INTO retyped VALUES (0);
    CREATE FUNCTION put(v numeric) RETURNS numeric LANGUAGE sql AS 'DELETE FROM written; SELECT v'""")

# A PREPARE has the parameter types of the primary. The standby is behind in about every second round.
for level in "session", "local":
    client = at_level(level)
    for statement in ("UPDATE retyped SET a = $1 RETURNING a", "SELECT coalesce($1, a) FROM retyped",
                      "SELECT put(coalesce($1, a)) FROM retyped"):
        right = 0
        for _ in range(10):
            must(other, "ALTER TABLE retyped ALTER a TYPE int")
            must(strong, "TABLE retyped")
            must(other, "ALTER TABLE retyped ALTER a TYPE numeric")
            must(client, "PREPARE s AS " + statement)
            right += "D[1.75]" in must(client, "BEGIN; EXECUTE s(1.75); DEALLOCATE s; ROLLBACK")
        equal("%s at %s" % (statement, level), 10, right)

# These types stay when the table changes later.
client = at_level("session")
must(other, "ALTER TABLE retyped ALTER a TYPE int")
must(client, "PREPARE s AS UPDATE retyped SET a = $1 RETURNING a")
must(other, "ALTER TABLE retyped ALTER a TYPE numeric")
equal("a change behind PREPARE", "T D[2] C[UPDATE 1] Z[I]", must(client, "EXECUTE s(1.75)"))

# The portal p cannot be the same on the primary. It is closed, and the write and the portal q go on.
must(strong, "SET ROLE binder")
for change in "INSERT INTO bound VALUES (2)", "REVOKE ALL ON bound FROM binder":
    for use, end in ("E@q", "C[SET] Z[I]"), ("E@p", "E[34000] Z[I]"):
        must(other, "GRANT ALL ON bound TO binder")
        talk(strong, "P SET lock_timeout = 700", "B@q", "P TABLE bound", "B@p", "D@p", "H", until="T")
        must(other, change)
        equal("%s behind %s" % (use, change), "1 2 C[INSERT 0 1] " + end,
              talk(strong, "P INSERT INTO written VALUES (1)", "R", use, "S"))

# The primary checks the right to a role that the unit has taken at the standby.
must(other, "CREATE ROLE member; GRANT binder TO member")
client = at_level("strong")
must(client, "SET SESSION AUTHORIZATION member")
talk(client, "P SET LOCAL ROLE binder", "R", "H", until="C")
must(other, "REVOKE binder FROM member")
equal("a revoked role", "E[42501] Z[I]", talk(client, "P DELETE FROM written", "R", "S"))

# A session keeps its role when another one takes the name, between two units or within one.
for no, (end, until) in enumerate((("S", "Z"), ("H", "C"))):
    must(other, "CREATE ROLE renamed")
    client = at_level("strong")
    talk(client, "P SET ROLE renamed", "R", end, until=until)
    must(other, "ALTER ROLE renamed RENAME TO former%d; CREATE ROLE renamed SUPERUSER" % no)
    equal("a renamed role", "1 2 D[former%d] C[SELECT 1] Z[I]" % no,
          talk(client, "P SELECT current_user FOR UPDATE", "R", "S"))
    must(other, "DROP ROLE renamed")

# A role that is dropped within a unit costs only its rights.
for reset, end in ((("P RESET ROLE", "R", "H"), "1 2 C[DELETE 0] Z[I]"), ((), "1 E[42501] Z[I]")):
    must(other, "CREATE ROLE dropped SUPERUSER")
    client = at_level("strong")
    talk(client, "P SET ROLE dropped", "R", "H", until="C")
    if reset:
        talk(client, *reset, until="C")
    must(other, "DROP ROLE dropped")
    equal("a dropped role", end, talk(client, "P DELETE FROM written WHERE false", "R", "S").replace("2 E", "E"))

# The router foresees a read under REPEATABLE READ that leaves its transaction open.
for part in (("P SELECT set_config('default_transaction_isolation', 'repeatable read', false)", "R", "P COMMIT", "R"),
             ("P SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "R", "P BEGIN READ ONLY", "B@unrun")):
    must(other, "INSERT INTO written VALUES (1)")
    client = at_level("strong")
    talk(client, *part, "P TABLE retyped", "B@p", "D@p", "H", until="T")
    must(other, "DELETE FROM written")
    equal("REPEATABLE READ behind " + part[-2], "1 2 C[SELECT 1] Z[I]",
          talk(client, "P SELECT FROM retyped FOR UPDATE", "R", "S").replace("D[] ", ""))

# REPEATABLE READ has one snapshot for a unit. Only a session that has asked to stay here fails for any commit.
for begin, settings, change, end in (
        ((), "", "UPDATE retyped SET a = a", "1 2 E[40001] Z[I]"),
        ((), "", "DELETE FROM written", "1 2 C[SELECT 1] Z[I]"),
        (("P SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "R"), "RESET ALL",
         "DELETE FROM written", "1 2 C[SELECT 1] Z[I]"),
        ((), "SET default_transaction_read_only = on", "DELETE FROM written", "E[40001] Z[I]")):
    must(other, "INSERT INTO written VALUES (1)")
    client = at_level("local")
    must(client, "SET default_transaction_isolation = 'repeatable read'; " + settings)
    talk(client, *begin, "P TABLE retyped", "B@p", "D@p", "H", until="T")
    must(other, change)
    equal("REPEATABLE READ, %s, %s" % (settings, change), end,
          talk(client, "P SELECT FROM retyped FOR UPDATE", "R", "S").replace("D[] ", ""))

# A REPEATABLE READ block at the standby keeps a table whose schema is dropped. At the primary, a Parse holds the table.
must(other, "CREATE SCHEMA gone; CREATE TABLE gone.kept AS SELECT 1 AS a; SET lock_timeout = 50")
parser, client = Client(primary_port), at_level("strong")
must(parser, "SET default_transaction_isolation = 'repeatable read'")
talk(parser, "P TABLE gone.kept", "H", until="1")
equal("DROP behind a Parse", "E[55P03] Z[I]", talk(other, "Q DROP TABLE gone.kept"))
talk(parser, "S")
must(client, "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; TABLE gone.kept")
for change in "DROP SCHEMA gone CASCADE", "CREATE SCHEMA gone; CREATE TABLE gone.kept (a int)":
    must(other, "RESET lock_timeout; " + change)
    must(strong, "TABLE written")
    equal(change, "T D[1] C[SELECT 1] Z[T]", talk(client, "Q TABLE gone.kept"))
sys.exit(bool(failures))
