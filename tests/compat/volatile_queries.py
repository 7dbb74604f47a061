"""volatile_queries.py: volatile calls around the queries of queries.py.

A sequence counts the calls, and its next value is part of the answer. No answer depends on which row got
which value, unless ORDER BY decides that.
SPDX-License-Identifier: Apache-2.0
"""
import queries

# {q} has the integer columns c0 and c1, {test} is a condition over them, and {next} takes a value of the sequence.
FORMS = [
    "SELECT {next}, {next} FROM {q} WHERE {test}",
    "SELECT c0, c1, {next} FROM {q} ORDER BY c0 DESC, c1",
    "SELECT c0, {next} FROM {q} ORDER BY c0 LIMIT {n}",
    "SELECT {next} FROM {q} LIMIT {n} OFFSET 2",
    "SELECT c0 FROM (SELECT c0, c1, {next} AS n FROM {q}) z WHERE c1 > {n}",
    "SELECT n, n + n FROM (SELECT {next} AS n FROM {q}) y WHERE n % 2 = 0",
    "SELECT count(*) FROM {q} WHERE {next} % 3 = 0",
    "SELECT CASE {next} % 3 WHEN 0 THEN 'a' WHEN 1 THEN 'b' WHEN 2 THEN 'c' END FROM {q}",
    "SELECT CASE WHEN {test} THEN {next} END FROM {q}",
    "SELECT coalesce(c0, -{next}) FROM {q}",
    "SELECT nullif({next}, 2), {next} IN (2, 4, 7), {next} IS DISTINCT FROM 3 FROM {q}",
    "SELECT {next} % 4, count(*) FROM {q} GROUP BY 1",
    "SELECT {next} FROM {q} GROUP BY c0 HAVING count(*) > 1",
    "SELECT sum({next}) FILTER (WHERE {test}) FROM {q}",
    "SELECT count({next}) + count({next}) FROM {q}",
    "SELECT DISTINCT {next} / 3 FROM {q}",
    "SELECT (SELECT {next}) FROM {q}",
    "SELECT (SELECT {next} WHERE c0 IS NOT NULL) FROM {q}",
    "SELECT {next} FROM {q} UNION SELECT {next} FROM s",
    "SELECT EXISTS (SELECT FROM {q} WHERE {next} > {n})",
    "WITH w AS (SELECT {next} FROM {q}) TABLE w LIMIT {n}",
    "WITH w AS (SELECT {next} AS n FROM {q}) SELECT count(*) FROM w a JOIN w b USING (n)",
    "WITH w AS NOT MATERIALIZED (SELECT c0, random() AS r FROM {q}) TABLE w EXCEPT TABLE w",
    "SELECT count(DISTINCT u), count(*) FROM (SELECT gen_random_uuid() AS u FROM {q}) y, s",
    "SELECT c0 FROM (SELECT c0, c1, random() AS r FROM {q}) z WHERE r = r AND random() < 1 AND {test}",
]


def schema():
    return queries.schema() + "CREATE SEQUENCE IF NOT EXISTS calls;\n"


def statement(seed):
    generator = queries.Generator(seed)
    text, columns = generator.query(0, ["int", "int"])
    query = generator.rng.choice(FORMS).format(
        q=f"({text}) z", test=generator.condition([queries.Source("z", columns)], 1),
        n=generator.rng.randrange(1, 6), next="nextval('calls')")
    return f"SELECT setval('calls', 1, false); {query}; SELECT 'next', nextval('calls')"
