# odbc.sh: psqlODBC, through pyodbc, writes in batches, reads through a cursor, and asks for metadata.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(odbc-postgresql python3-pyodbc)

work() {
    /usr/bin/python3 - "t$ROUND" <<'END'
import os
import sys
import pyodbc

table = sys.argv[1]
db = pyodbc.connect("Driver=PostgreSQL Unicode;Server={PGHOST};Port={PGPORT};Database={PGDATABASE};Uid={PGUSER};"
                    "Pwd={PGPASSWORD};UseDeclareFetch=1;Fetch=2".format(**os.environ))
cursor = db.cursor()
cursor.execute(f"CREATE TABLE {table} (id int PRIMARY KEY, name varchar(20), parent int REFERENCES {table})")
db.commit()
cursor.fast_executemany = True
cursor.executemany(f"INSERT INTO {table} VALUES (?, ?, 0)", [(i, f"é{i}") for i in range(7)])
db.commit()
rows = cursor.execute(f"SELECT {{fn ucase(name)}} FROM {table} WHERE id > ? ORDER BY id", 3)
assert [row[0] for row in rows] == ["É4", "É5", "É6"]
assert [row.column_name for row in cursor.columns(table)] == ["id", "name", "parent"]
assert [row.column_name for row in cursor.primaryKeys(table)] == ["id"]
assert [row.fkcolumn_name for row in cursor.foreignKeys(table)] == ["parent"]
db.commit()
END
}
