# pgcli.sh: pgcli reads the catalogs for its completion, and runs its backslash commands.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(pgcli)

prepare() {
    psql -c "CREATE TYPE state AS ENUM ('draft'); CREATE TABLE authors (id serial PRIMARY KEY);
        CREATE TABLE books (author int REFERENCES authors, state state); CREATE VIEW shelf AS TABLE books;
        CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql AS 'SELECT 2 * n'"
}

work() {
    shows app pgcli --list
    /usr/bin/python3 - <<'END'
from pgcli.pgexecute import PGExecute
from pgspecial.main import PGSpecial

db = PGExecute("app")
for call in "schemata tables views table_columns view_columns databases foreignkeys functions datatypes search_path".split():
    assert list(getattr(db, call)()), call
assert "books" in db.view_definition("shelf") and "2 * n" in db.function_definition("twice")
for command in r"\d books", r"\dt+", r"\di", r"\df", r"\dT", r"\dn", r"\du", r"\dx", "INSERT INTO authors DEFAULT VALUES":
    assert all(result[5] for result in db.run(command, PGSpecial())), command
END
}
