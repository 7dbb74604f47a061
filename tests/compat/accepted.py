"""accepted.py: recognises the differences from PostgreSQL that README.md lists as accepted.
SPDX-License-Identifier: Apache-2.0
"""
import itertools
import re

import equivalents

# Of single calls: a pattern of the query, of our SQLSTATE and of PostgreSQL's ("": rows), and the name.
CALLS = [
    (r' \*[<=>]+ |text"? @@ |"length"\(\S*bytea"?, ', "0A000", ".*", "not built"),
    (r'"(convert_from|convert_to|age|to_char|regexp_\w+)"\(', "0A000", ".*", "not built"),
    (r'"(\w*cmp\w*|\w*hash\w*|in_range|bt\w*equalimage|gin_\w+|fmgr_\w+_validator)"\(', "0A000", ".*", "not built"),
    (r'"make_interval"|"int[24]_sum"|money', "2200[38]", "", "an overflow that PostgreSQL misses"),
    (r'timestamp(tz)?"? - (c_timestamp|.*::"timestamp)', "22008", "", "an overflow that PostgreSQL misses"),
    (r'"avg"\(c_float8', "", "22003", "an overflow in PostgreSQL's average"),
    (r'"overlay"|"regexp_|"date_part"\(\w+, c_date', "22...", "22...", "another of several errors"),
    (r'"to_char"', "", "22P02", "TH without a number"),
    (r'"acldefault"|"float[48]_\w+"\((c__float8|\S*::float8\[)', "22023", "XX000", "an internal error of PostgreSQL"),
]
# The same for the kind "formats".
FORMATS = [
    (r"(?i)tz[hm]", "22008", "22009", "another of several errors"),
    (r"(?i)to_char\(.*th", "", "22P02", "TH without a number"),
    (r"(?i)to_char\(.*rn", "", "22003|0A000", "RN of a number that is no integer"),
]
# The methods that PostgreSQL's planner can be told to avoid, by the names of their enable_ settings.
METHODS = [["hashjoin"], ["mergejoin"], ["nestloop"], ["hashagg"], ["sort"], ["material", "memoize"], ["seqscan"],
           ["indexscan", "indexonlyscan"], ["bitmapscan"]]
# In volatile_queries.py, the end of the sub-query and a volatile condition above it.
VOLATILE_CONDITION = re.compile(r"\) z WHERE (nextval\('calls'\))[^;)]*")
# Paths into PostgreSQL's plan: the condition has stayed above the sub-query, and the plan has more than one way to run.
STAYS_ABOVE = '$.** ? (@."Node Type" == "Subquery Scan" && @.Alias == "z" && @.Filter like_regex "nextval")'
HAS_CHOICES = '$.** ? (exists(@."Join Type") || exists(@."Group Key") || exists(@."One-Time Filter") || exists(@."Subplan Name"))'


def sqlstate(rows):
    """The error of an answer, or an empty text."""
    return next((row[-5:] for row in rows if row.startswith("ERROR:")), "")


def comes_from_another_plan(query, ours, ask_postgres_all):
    """Does PostgreSQL give exactly our answer when it avoids some methods?"""
    for count in range(1, len(METHODS)):
        texts = ["".join(f"SET enable_{name} = {method not in avoided}; " for method in METHODS for name in method) + query
                 for avoided in itertools.combinations(METHODS, count)]
        if ours in ask_postgres_all(texts):
            return True
    return False


def is_order_of_conditions(query, ask_ours_all, ask_postgres_all):
    """Do the servers differ only in the place of a volatile condition among the joins and groups of a sub-query?

    PostgreSQL must have moved the condition there. Both servers must agree if OFFSET 0 keeps it above the sub-query, in the
    count of calls, too. They must also give the same rows if it may move, but is always true or always false.
    """
    if not VOLATILE_CONDITION.search(query):
        return False
    before, statement, _ = query.split("; ")
    asked = f"SELECT p @? '{HAS_CHOICES}' AND NOT p @? '{STAYS_ABOVE}' FROM equivalent.plan($q${statement}$q$) p"
    fenced = re.sub(r"FROM (\(.*\) z) WHERE (?=nextval)", r"FROM (SELECT * FROM \1 OFFSET 0) z WHERE ", query)
    texts = [fenced] + [f"{before}; " + VOLATILE_CONDITION.sub(rf") z WHERE \1 {test}", statement) for test in ("> 0", "< 0")]
    ours = ask_ours_all(texts)
    return ask_postgres_all([asked]) == [["t"]] and ours == ask_postgres_all(texts) and not any(map(sqlstate, ours))


def fails_in_planner(query, error, ask_postgres_all):
    """Is the query valid for PostgreSQL, which then fails while it computes constants for the plan?"""
    prepared, explained = ask_postgres_all([f"PREPARE valid AS {query}", f"EXPLAIN {query}"])
    return not prepared and sqlstate(explained) == error


def reason(kind, query, ours, theirs, ask_ours_all, ask_postgres_all):
    """The name of the accepted difference, or None. Values are accepted only if PostgreSQL gives them, too."""
    def ask_postgres(text):
        return ask_postgres_all([text])[0]

    our_error, their_error = sqlstate(ours), sqlstate(theirs)
    for pattern, our_pattern, their_pattern, name in {"calls": CALLS, "formats": FORMATS}.get(kind, []):
        if re.search(pattern, query) and re.fullmatch(our_pattern, our_error) and re.fullmatch(their_pattern, their_error):
            return name
    for text, name in equivalents.texts(kind, query):
        if not our_error and ask_postgres(text) == ours:
            return name
    if kind == "formats" and their_error == "22007":
        if "conflicting values" in "".join(ask_postgres(f"\\set VERBOSITY terse\n{query}")):
            return "a field that a format has twice"
    if kind == "volatile" and our_error and our_error == their_error:
        if all(row.startswith("next|") for row in set(ours) ^ set(theirs)):
            return "calls before an error"
    if their_error == "21000" and not our_error and "WITH TIES" in query:
        if ask_postgres(f"BEGIN; UPDATE pg_aggregate SET aggsortop = 0; {query}; ROLLBACK") == ours:
            return "a minimum that inherits WITH TIES"
    have_rows = not our_error and not their_error
    if kind in ("volatile", "types") and have_rows and comes_from_another_plan(query, ours, ask_postgres_all):
        return "the answer of another plan of PostgreSQL"
    if kind == "volatile" and have_rows and is_order_of_conditions(query, ask_ours_all, ask_postgres_all):
        return "another place of a volatile condition"
    if kind == "types" and their_error.startswith("22") and our_error.startswith("22"):
        return "another of several errors"
    may_be_unneeded = kind in ("types", "joins") or not ours or (kind == "calls" and all("~|" in row for row in ours))
    if may_be_unneeded and their_error and not our_error and fails_in_planner(query, their_error, ask_postgres_all):
        return "a failing constant that no row needs"
    if kind == "joins" and their_error == "22012" and not our_error and comes_from_another_plan(query, ours, ask_postgres_all):
        return "the answer of another plan of PostgreSQL"
    return None
