#!/usr/bin/env python3
"""Reads every #include against tools/layers.txt: arrows point down only."""
import functools
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
FOLDERS = ("base", "proto", "storage", "cluster", "sql", "node", "cli", "backup", "tests")
INCLUDE = re.compile(r'^\s*#\s*include\s+(["<])([^">]+)[">]')


def read_layers():
    may, only = {}, {}
    for line in (ROOT / "tools/layers.txt").read_text().splitlines():
        line = line.split("#")[0].strip()
        if line.startswith("only "):
            names, places = line[5:].split(":")
            only.update(dict.fromkeys(names.split(), places.split()))
        elif line:
            name, below = line.split(":")
            may[name] = {name, *below.split()}
    return may, only


def sub_folder_may(may, place, name):
    """May the file at `place` include `name`, which is of the same top folder?"""
    top, sub, *rest = place.split("/")
    if not rest or top == "tests":
        return True
    allowed = may.get(f"{top}/{sub}", set()) | {sub + "/"}
    within = name.removeprefix(top + "/")
    return within in allowed or within.split("/")[0] + "/" in allowed


def is_foreign_internal(place, name):
    """An _internal.h is for its own folder, without sub-folders, and for tests."""
    is_at_home = name.rpartition("/")[0] == place.rpartition("/")[0]
    return name.endswith("_internal.h") and not is_at_home and not place.startswith("tests/")


@functools.cache
def internals_behind(name):
    """The _internal.h files that the header includes, also through other headers."""
    path = ROOT / name
    lines = path.read_text().splitlines() if name.endswith(".h") and path.is_file() else []
    included = {match.group(2) for match in map(INCLUDE.match, lines) if match and match.group(1) == '"'}
    return {header for header in included if header.endswith("_internal.h")}.union(*map(internals_behind, included))


def main():
    may, only = read_layers()
    broken = 0
    for folder in FOLDERS:
        for path in sorted([*(ROOT / folder).rglob("*.[ch]"), *(ROOT / folder).rglob("*.def")]):
            place = path.relative_to(ROOT).as_posix()
            for number, line in enumerate(path.read_text().splitlines(), 1):
                match = INCLUDE.match(line)
                if not match:
                    continue
                name = match.group(2)
                target = name.split("/")[0]
                wrong = ".." in name.split("/") or (target in FOLDERS and target not in may[folder])
                wrong |= target == folder and not sub_folder_may(may, place, name)
                wrong |= any(is_foreign_internal(place, header) for header in {name, *internals_behind(name)})
                for header, places in only.items():
                    hit = name.startswith(header) if header.endswith("/") else name == header or name.endswith("/" + header)
                    wrong |= hit and not any(place == p or place.startswith(p + "/") for p in places)
                if wrong:
                    broken += 1
                    print(f"{place}:{number}: tools/layers.txt does not allow {name}")
    return 1 if broken else 0


sys.exit(main())
