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

A node serves these calls on `[server] api_port`, by HTTPS if `[tls] enabled`. A role logs in as [security.md](security.md) says.
The fields of a GET or DELETE stand in its query string. POST and PUT take a JSON object of at most 256 KiB with
`Content-Type: application/json`. An [error](#errors) is a JSON object. An unknown field is refused, but the probes and
the other calls that need no login ignore unknown parameters in the query string.

A call that runs SQL has a session of its own, as the role that has logged in.
Its database is `postgres`, unless the header `RustyDB-Database` names another.
The statement is cancelled when the caller hangs up.
A result may have 16 MiB, where each value counts with 64 bytes more than its text; a larger one fails and commits nothing.
Booleans, numbers and `json` are JSON's own values. `POST /api/v1/query` gives all their digits, and the other calls 15. Other types are strings. So are NaN, the infinities, and a `numeric` with more than 15 digits.
"""
ERRORS_HEAD = """
## Errors
An error has `code`, `sqlstate`, `message`, `details`, `hint` and `timestamp`, and `position` if it is about a place in a statement.
The first row fits whose SQLSTATE begins the error's. A request that is too large has 413 and `NET_MESSAGE_TOO_LARGE`, and one beyond
`[server] api_requests_per_second` has 429 and `NET_RATE_LIMIT_EXCEEDED`. A wrong method has 405, `METHOD_NOT_ALLOWED` and the header `Allow`.
Calls about the cluster also answer 404 with
`CLU_NODE_NOT_FOUND`, and 503 with `CLU_STANDBY_NOT_READY` or `CLU_LEADER_NOT_FOUND`.

| SQLSTATE | HTTP | code |
|---|---|---|
"""
NEEDS = {"ROLE": " Needs a login.", "SUPERUSER": " Needs a superuser."}


def section(row):
    method, path, access, summary = re.match(rf"(\w+),\s*{TEXT},\s*(\w+),\s*\w+,\s*{TEXT}", row).groups()
    lines = ["", f"## `{method} {path}`", summary + NEEDS.get(access, "")]
    for need, name, kind, meaning in re.findall(rf"(REQUIRED|OPTIONAL)\({TEXT},\s*(\w+),\s*{TEXT}", row):
        lines.append(f"- `{name}` ({kind.lower().replace('values', 'array')}, {need.lower()}): {meaning}")
    return "\n".join(lines).replace('\\"', '"') + "\n"


rows = re.split(r"\n(?:CALL|QUERY)\(", re.sub(r'"\n\s*"', "", (ROOT / "node/rest/calls.def").read_text()))[1:]
errors = re.findall(rf"^ERROR\({TEXT}, (\d+), {TEXT}", (ROOT / "node/rest/errors.def").read_text(), re.M)
page = HEAD + "".join(map(section, rows)) + ERRORS_HEAD
page += "".join(f"| {sqlstate or 'any other'} | {http} | `{code}` |\n" for sqlstate, http, code in errors)
if "--check" not in sys.argv:
    PAGE.write_text(page)
elif PAGE.read_text() != page:
    sys.exit("docs/ops/rest.md is out of date: run tools/rest_md.py")
