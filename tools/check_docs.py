#!/usr/bin/env python3
"""check_docs.py [FOLDER]: what a program can check in the documents. Links lead to a file and a heading,
files and folders that they name are there, table cells are short, and docs/ops/configuration.md has every key
of node/config/settings.def with its default and range. With FOLDER, such as an unpacked package, only its links."""
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
FOLDERS = ("base", "proto", "storage", "cluster", "sql", "node", "cli", "backup", "tests", "tools", "deploy", "docs")
PLACE = re.compile(r"`((?:" + "|".join(FOLDERS) + r")/[\w./*-]+)`")
LINK = re.compile(r"\]\(([^)#\s]*)(?:#([^)\s]*))?\)")
CELL_MAX = 200
KEY = re.compile(r'^(TEXT|INTEGER|LIST|BOOLEAN)\((\w+), (\w+)(?:, "([^"]*)"|, (\d+), (\d+), (\d+)|, (true|false))?\)$', re.M)


def documents():
    names = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.md"], cwd=ROOT,
                           capture_output=True, text=True, check=True).stdout.split("\n")
    return [ROOT / name for name in names if name and (ROOT / name).exists()]


def prose(document):
    return re.sub(r"```.*?```", "", document.read_text(), flags=re.S)


def anchors(document):
    headings = re.findall(r"^#+ (.*)", prose(document), re.M)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def broken_links(root, pages):
    for document in pages:
        for name, anchor in LINK.findall(re.sub(r"`[^`\n]*`", "", prose(document))):
            target = document.parent / name if name else document
            if "://" in name:
                continue
            if not target.exists():
                yield f"{document.relative_to(root)}: link to {name} leads nowhere"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{document.relative_to(root)}: link to {name}#{anchor} finds no such heading"


def long_cells():
    for document in documents():
        name = str(document.relative_to(ROOT))
        for row in re.findall(r"^ *\|.*", prose(document), re.M):
            for cell in map(str.strip, re.split(r"(?<!\\)\|", row)):
                if len(cell) > CELL_MAX:
                    yield f"{name}: a table cell has {len(cell)} characters, more than {CELL_MAX}: {cell[:40]}.."


def missing_places():
    """`storage/heap` or `tests/*/main.c`: from the root, from the document, or less an ending."""
    for document in documents():
        for place in PLACE.findall(prose(document)):
            found = [folder.glob(place.rstrip("/") + end) for folder in (ROOT, document.parent) for end in ("", ".h")]
            if not any(next(matches, None) for matches in found):
                yield f"{document.relative_to(ROOT)}: there is no {place}"


def expected_row(kind, section, key, text, default, low, high, truth):
    if kind == "BOOLEAN":
        return f"| `[{section}] {key}` | {truth} |"
    if kind == "INTEGER":
        return f"| `[{section}] {key}` | {default} | {low} .. {high} |"
    return f"| `[{section}] {key}` | " + (f"`\"{text}\"` |" if kind == "TEXT" else "none |")


def missing_keys():
    page = (ROOT / "docs/ops/configuration.md").read_text()
    keys = KEY.findall((ROOT / "node/config/settings.def").read_text())
    for key in keys:
        if expected_row(*key) not in page:
            yield f"docs/ops/configuration.md lacks the row {expected_row(*key)}"
    rows = len(re.findall(r"^\| `\[\w+\] \w+` \|", page, re.M))
    if rows != len(keys):
        yield f"docs/ops/configuration.md has {rows} keys, node/config/settings.def {len(keys)}"


def main():
    if len(sys.argv) > 1:
        folder = pathlib.Path(sys.argv[1])
        pages = sorted(folder.rglob("*.md"))
        broken = [*broken_links(folder, pages)] if pages else [f"{folder} has no documents"]
    else:
        broken = [*broken_links(ROOT, documents()), *missing_places(), *long_cells(), *missing_keys()]
    print(*broken, sep="\n", end="\n" if broken else "")
    return 1 if broken else 0


sys.exit(main())
