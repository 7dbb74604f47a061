#!/usr/bin/env python3
"""Writes docs/ops/rest.md from node/rest/calls.def; with --check, fails if the page is out of date."""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
PAGE = ROOT / "docs/ops/rest.md"
TEXT = r'"((?:[^"\\]|\\.)*)"'
HEAD = """# REST calls

`tools/rest_md.py` writes this page from `node/rest/calls.def`.

A node serves these calls on `[server] api_port`, by HTTPS if `[tls] enabled`. A superuser logs in as
[security.md](security.md) says. The fields of a GET stand in its query string. Other methods take a JSON object of at most 4096
bytes with `Content-Type: application/json`. A superuser's call that has an `Origin`, or on plain loopback a foreign `Host`, is
refused with 403, because it comes from a web page.

An error is a JSON object with `code`, `sqlstate`, `message`, `details`, `hint` and `timestamp`.
"""


def section(row):
    method, path, access, summary = re.match(rf"(\w+),\s*{TEXT},\s*(\w+),\s*\w+,\s*{TEXT}", row).groups()
    lines = ["", f"## `{method} {path}`", summary + (" Needs a superuser." if access == "SUPERUSER" else "")]
    for need, name, kind, meaning in re.findall(rf"(REQUIRED|OPTIONAL)\({TEXT},\s*(\w+),\s*{TEXT}", row):
        lines.append(f"- `{name}` ({kind.lower()}, {need.lower()}): {meaning}")
    return "\n".join(lines).replace('\\"', '"') + "\n"


rows = re.sub(r'"\n\s*"', "", (ROOT / "node/rest/calls.def").read_text()).split("\nCALL(")[1:]
page = HEAD + "".join(map(section, rows))
if "--check" not in sys.argv:
    PAGE.write_text(page)
elif PAGE.read_text() != page:
    sys.exit("docs/ops/rest.md is out of date: run tools/rest_md.py")
