#!/usr/bin/env python3
"""Writes sql/types/postgres_names.def and keywords.def from the catalogs of a new PostgreSQL 15 database, which psql
reaches by the PG* variables. With --check it says whether both are up to date."""
import pathlib
import subprocess
import sys

FOLDER = pathlib.Path(__file__).resolve().parent.parent / "sql/types"
HEAD = """/* {name}: {what}
 * Made by tools/postgres_names.py; do not edit. SPDX-License-Identifier: Apache-2.0 */
"""
# Row types are listed as their relations, and array types as their elements. The search needs the names sorted.
NAMES = """
WITH schema (oid, prefix) AS (VALUES ('pg_catalog'::regnamespace, ''), ('information_schema', 'INFORMATION_'))
SELECT line FROM (
    SELECT format('SIGNATURE(%sFUNCTION, "%s", "%s", %s, %s)', prefix, proname,
                  array_to_string(CASE provariadic WHEN 0 THEN proargtypes::oid[]
                                  ELSE (proargtypes::oid[])[:pronargs - 2] || provariadic END, ' '),
                  pronargdefaults, (provariadic <> 0)::text)
    FROM pg_proc JOIN schema ON schema.oid = pronamespace
    UNION SELECT format('SIGNATURE(OPERATOR, "%s", "%s", 0, false)', replace(oprname, '?', '\\?'),
                        concat_ws(' ', nullif(oprleft, 0), oprright)) FROM pg_operator
    UNION SELECT format('NAME(%sTYPE, "%s")', prefix, typname) FROM pg_type t JOIN schema ON schema.oid = typnamespace
          WHERE typrelid = 0 AND NOT EXISTS (SELECT FROM pg_type WHERE typarray = t.oid)
    UNION SELECT format('NAME(%sRELATION, "%s")', prefix, relname)
          FROM pg_class JOIN schema ON schema.oid = relnamespace WHERE relkind IN ('r', 'v')
    UNION SELECT format('NAME(SETTING, "%s")', name) FROM pg_settings WHERE name NOT LIKE '%.%'
    UNION VALUES ('NAME(SETTING, "seed")'), ('NAME(SETTING, "ssl_renegotiation_limit")') -- pg_settings hides them
    UNION SELECT format('NAME(COLLATION, "%s")', collname) FROM pg_collation WHERE collprovider = 'i'
) AS lines (line) ORDER BY replace(line, '\\?', '?') COLLATE "C"
"""
KEYWORDS = """
SELECT format('KEYWORD("%s", %L, %s)', word, catcode, barelabel::text) FROM pg_get_keywords() ORDER BY word COLLATE "C"
"""
FILES = {
    "postgres_names.def": (NAMES, """what PostgreSQL 15 has: NAME(kind, "name"), and
 * SIGNATURE(kind, "name", "oids of the argument types", number of defaults, the last type repeats)."""),
    "keywords.def": (KEYWORDS, """the grammar's KEYWORD("word", category, can be a bare label), sorted."""),
}


def ask(query: str) -> str:
    return subprocess.run(["psql", "-XAt", "-c", query], check=True, stdout=subprocess.PIPE, text=True).stdout


def main() -> int:
    if not ask("SHOW server_version_num").startswith("15"):
        sys.exit("the server is not PostgreSQL 15")
    for name, (query, what) in FILES.items():
        text = HEAD.format(name=name, what=what) + ask(query)
        if "--check" not in sys.argv:
            (FOLDER / name).write_text(text)
        elif (FOLDER / name).read_text() != text:
            print(f"sql/types/{name} differs from the server's catalogs")
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
