#!/usr/bin/env python3
"""Prints base/unicode.def from the locale C.UTF-8 of this machine's C library.

Indexes hold results that depend on these tables. A release that changes them must therefore add the functions that use
them to sql/func/key_basis.def, and keep the earlier tables for existing indexes.
"""
import ctypes
import locale
from collections.abc import Callable

CODE_END = 0x110000
HEAD = """/* unicode.def: the character classes and simple case mappings of Unicode 14, as the locale C.UTF-8 of
 * glibc {} has them. Made by tools/unicode_tables.py. A row is {{first, last, step, distance to the other case}}.
 * The facts are those of the Unicode Character Database (Unicode, Inc.).
 * SPDX-License-Identifier: Apache-2.0 */"""


def runs(value_of: Callable[[int], int | None]) -> list[list[int]]:
    """Code points with equal values, at a step of one or two, as rows. None leaves a code point out."""
    rows: list[list[int]] = []
    for code in range(CODE_END):
        value = value_of(code)
        if value is None:
            continue
        if rows and rows[-1][3] == value:
            first, last, step, _ = rows[-1]
            if code - last == step or (first == last and code - last == 2):
                rows[-1] = [first, code, code - last, value]
                continue
        rows.append([code, code, 1, value])
    return rows


def print_table(name: str, rows: list[list[int]]) -> None:
    print(f"static const struct run {name}[] = {{")
    line = "   "
    for first, last, step, value in rows:
        text = f" {{{first:#x},{last:#x},{step},{value}}},"
        if len(line + text) > 140:
            print(line)
            line = "   "
        line += text
    print(line + "\n};")


def main() -> None:
    locale.setlocale(locale.LC_CTYPE, "C.UTF-8")
    libc = ctypes.CDLL(None)
    libc.gnu_get_libc_version.restype = ctypes.c_char_p
    print(HEAD.format(libc.gnu_get_libc_version().decode()))
    for name in "lower", "upper":
        convert = libc["tow" + name]
        print_table("to_" + name, runs(lambda code: convert(code) - code or None))
    for name in "alpha", "lower", "print", "punct", "space", "upper":
        has = libc["isw" + name]
        print_table(name + "_runs", runs(lambda code: 0 if has(code) else None))


if __name__ == "__main__":
    main()
