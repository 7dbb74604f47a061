"""regress_split.py: a file of PostgreSQL's regression suite as statements, as psql would read them.

A statement ends with a semicolon outside quotes, comments and parentheses, or with one of psql's own
commands. The lines that COPY .. FROM stdin reads are taken out into a file, because a server that refuses
the COPY would be sent them as SQL.
SPDX-License-Identifier: Apache-2.0
"""
import re

# What psql's scanner skips as one piece. A quote that is not closed ends with the text.
PIECE = re.compile(
    r"""--[^\n]*
      | (?<![a-z0-9_$])[eE]'(?:[^'\\]|\\.|'')*'?
      | '(?:[^']|'')*'?
      | "(?:[^"]|"")*"?
      | (?<![A-Za-z0-9_$])\$(?P<tag>[A-Za-z_][A-Za-z0-9_]*)\$.*?(?:\$(?P=tag)\$|\Z)
      | (?<![A-Za-z0-9_$])\$\$.*?(?:\$\$|\Z)
      | \\;
      | \\[a-zA-Z!?][^\n]*
      | \\.
      | /\*
      | [();]
      | [A-Za-z_][A-Za-z0-9_$]*
      | \s+
      | .""", re.X | re.S)
SENDS = re.compile(r"\\(g|gx|gset|gexec|gdesc|crosstabview|watch)\b")
COPY_IN = re.compile(r"\s*copy\b.*\bfrom\s+stdin\b", re.I | re.S)
SQL_FOLLOWS = re.compile(r"\s*(--|(alter|begin|commit|copy|create|drop|grant|insert|reset|rollback|select|set)[ ;])", re.I)
ATOMIC = re.compile(r"\s*create\s+(or\s+replace\s+)?(function|procedure)\b", re.I)


def skip_comment(text, at):
    """The end of a comment that begins at `at`; comments nest."""
    depth = 0
    for mark in re.compile(r"/\*|\*/").finditer(text, at):
        depth += 1 if mark.group() == "/*" else -1
        if depth == 0:
            return mark.end()
    return len(text)


def copy_lines(text, at):
    """The lines of a COPY that begin at `at`, and where they end. A COPY that is meant to be refused may have none."""
    if SQL_FOLLOWS.match(text, at):
        return "", at
    end = re.compile(r"^\\\.[^\n]*\n?", re.M).search(text, at)
    return (text[at:end.start()], end.end()) if end else (text[at:], len(text))


def split(text):
    """Yields (statement, lines that COPY reads or None)."""
    begin = at = depth = begins = 0
    empty = True  # only spaces and comments since `begin`
    while at < len(text):
        found = PIECE.match(text, at)
        piece, at = found.group(), found.end()
        if piece == "/*":
            at = skip_comment(text, found.start())
        elif piece.isspace() or piece.startswith("--"):
            continue
        elif piece[0] == "\\" and piece != "\\;" and (empty or SENDS.match(piece)):
            yield text[begin:at], None
            begin, depth, begins, empty = at, 0, 0, True
        elif piece == ";" and depth == 0 and begins == 0:
            statement, lines = text[begin:at], None
            if COPY_IN.match(strip(statement)):
                lines, at = copy_lines(text, text.index("\n", at) + 1)
            yield statement, lines
            begin, empty = at, True
        else:
            empty = False
            depth += {"(": 1, ")": -1}.get(piece, 0)
            depth = max(depth, 0)
            word = piece.lower()
            if word == "begin" and ATOMIC.match(strip(text[begin:at])):
                begins += 1
            elif begins > 0:
                begins += {"case": 1, "end": -1}.get(word, 0)
    if not empty:
        yield text[begin:], None


def strip(statement):
    """Without the comments before it."""
    while True:
        statement = statement.lstrip()
        if statement.startswith("--"):
            statement = statement.partition("\n")[2]
        elif statement.startswith("/*"):
            statement = statement[skip_comment(statement, 0):]
        else:
            return statement
