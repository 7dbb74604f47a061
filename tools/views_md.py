#!/usr/bin/env python3
"""Writes docs/ops/views.md from node/views/views.def and the definitions that it names, and the table of measurements in
docs/ops/monitoring.md from node/metrics/metrics.def. With --check, fails if a page is out of date.

The description of a view is the comment in front of its definition."""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
TEXT = r'"((?:[^"\\]|\\.)*)"'
# A struct view_definition, or a macro ..._VIEW(name, columns, ..) that makes one. Columns are strings and macros of strings.
DEFINITION = re.compile(r"(?:^/\* ((?:(?!\*/).)*) \*/\n)?"
                        r"^(?:const struct view_definition (\w+) = \{.*?\.columns\s*=|\w+_VIEW\((\w+),)"
                        r'((?:\s*(?:"[^"]*"|\w+\b))+)', re.M | re.S)
HEAD = """# Views of a node

`tools/views_md.py` writes this page from `node/views/views.def`.

These views lie in `pg_catalog`. Each `v$name` is also `v_name`, which a shell leaves alone. "This node" is the node that runs the query;
inside a transaction block that is not READ ONLY, that is the primary. A value that the node cannot know is NULL. [monitoring.md](monitoring.md) says where to begin.

A relation of your own that is called `v_name` comes first, unless `search_path` puts `pg_catalog` before its schema. So scripts of a superuser should write `v$name` or
`pg_catalog.v_name`. The two names have separate privileges, so revoke both. No GRANT replaces `pg_read_all_stats` where a view needs that role.
"""
METRICS_HEAD = "| name | kind | unit | meaning |\n|---|---|---|---|\n"


def columns_in(parts, source):
    macros = dict(re.findall(r"^#define (\w+)\s+((?:.*\\\n)*.*)", source, re.M))

    def expand(text):
        return "".join(string if not word else expand(macros[word]) for string, word in re.findall(rf"{TEXT}|(\w+)", text))
    return [column.split() for column in expand(parts).split(",")]


def type_name(name):
    return name[1:] + "[]" if name.startswith("_") else name


def views_page():
    definitions = {}
    for path in sorted((ROOT / "node").rglob("*.c")):
        source = path.read_text()
        for about, struct_name, macro_name, columns in DEFINITION.findall(source):
            about = "" if about.startswith(("-", "clang-format")) else re.sub(r"\n \* ?", " ", about)
            definitions[struct_name or macro_name] = about, columns_in(columns, source)
    page = HEAD
    for view, name in sorted(re.findall(rf"^VIEW\(\d+, {TEXT}, (\w+),", (ROOT / "node/views/views.def").read_text(), re.M)):
        about, columns = definitions[name]
        if not view.startswith("rustydb_"):  # those are the sources of others
            page += f"\n## `{view}`\n" + (about + "\n\n" if about else "")
            page += ", ".join(f"`{column}` {type_name(kind)}" for column, kind in columns) + "\n"
    return page


def monitoring_page(old):
    rows = re.findall(rf"^METRIC\((\w+), (\w+), {TEXT}, {TEXT}", (ROOT / "node/metrics/metrics.def").read_text(), re.M)
    return old.split(METRICS_HEAD)[0] + METRICS_HEAD + "".join(f"| `{name}` | {kind.lower()} | {unit} | {help_} |\n" for name, kind, unit, help_ in rows)


VIEWS, MONITORING = ROOT / "docs/ops/views.md", ROOT / "docs/ops/monitoring.md"
for path, page in ((VIEWS, views_page()), (MONITORING, monitoring_page(MONITORING.read_text()))):
    if "--check" not in sys.argv:
        path.write_text(page)
    elif path.read_text() != page:
        sys.exit(f"{path.relative_to(ROOT)} is out of date: run tools/views_md.py")
