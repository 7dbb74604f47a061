#!/usr/bin/env python3
"""Prints base/normal_form.def from Python's copy of the Unicode Character Database.

Indexes hold results that depend on these tables; tools/unicode_tables.py says what a change of them requires.
"""
import textwrap
import unicodedata

CODE_END = 0x110000
HEAD = """/* normal_form.def: the combining classes, decompositions and compositions of Unicode {}, without Hangul.
 * Made by tools/normal_form_tables.py. The facts are those of the Unicode Character Database (Unicode, Inc.).
 * SPDX-License-Identifier: Apache-2.0 */"""


def print_table(declaration: str, items: list[str]) -> None:
    print(f"static const {declaration}[] = {{")
    print(textwrap.fill(", ".join(items), 140, initial_indent="    ", subsequent_indent="    "))
    print("};")


def main() -> None:
    marks: list[str] = []
    decompositions: list[str] = []
    parts: list[int] = []
    pairs: list[tuple[int, int, int]] = []
    for code in range(CODE_END):
        character = chr(code)
        if unicodedata.combining(character):
            marks.append(f"{{{code:#x},{unicodedata.combining(character)}}}")
        words = unicodedata.decomposition(character).split()
        if not words:
            continue
        is_compatibility = words[0].startswith("<")
        own = [int(word, 16) for word in words[is_compatibility:]]
        decompositions.append(f"{{{code:#x},{len(parts)},{len(own)},{int(is_compatibility)}}}")
        parts += own
        if not is_compatibility and len(own) == 2 and unicodedata.is_normalized("NFC", character):
            pairs.append((own[0], own[1], code))
    print(HEAD.format(unicodedata.unidata_version))
    print_table("struct mark marks", marks)
    print_table("struct decomposition decompositions", decompositions)
    print_table("uint32_t parts", [f"{part:#x}" for part in parts])
    print_table("struct composition compositions", [f"{{{a:#x},{b:#x},{code:#x}}}" for a, b, code in sorted(pairs)])


if __name__ == "__main__":
    main()
