#!/usr/bin/env python3
"""Prints sql/extensions/unaccent/replacements.def from the answers of a PostgreSQL 15 that psql reaches.

The database needs the encoding UTF8 and the extension unaccent.
"""
import subprocess
import textwrap

QUERY = """SELECT code, encode(convert_to(unaccent(chr(code)), 'UTF8'), 'hex') FROM generate_series(1, 1114111) code
    WHERE CASE WHEN code BETWEEN 55296 AND 57343 THEN false ELSE unaccent(chr(code)) <> chr(code) END ORDER BY code"""
HEAD = """/* replacements.def: {code point, what unaccent() puts in its place}, sorted. Made by tools/unaccent_table.py.
 * The facts are those of the Unicode Character Database and of CLDR's Latin-ASCII transform (Unicode, Inc.).
 * SPDX-License-Identifier: Apache-2.0 */"""


def literal(text: bytes) -> str:
    """The bytes as a C string without spaces, so that no line is broken inside it."""
    return '"' + "".join(chr(b) if chr(b).isalnum() and b < 128 else f"\\{b:03o}" for b in text) + '"'


def main() -> None:
    answer = subprocess.run(["psql", "-XAt", "-c", QUERY], check=True, capture_output=True, text=True).stdout
    rows = (line.split("|") for line in answer.splitlines())
    print(HEAD)
    print(textwrap.fill(" ".join(f"{{{int(code):#x},{literal(bytes.fromhex(text))}}}," for code, text in rows), 140))


if __name__ == "__main__":
    main()
