"""rewriting.py: pairs of queries that must have the same rows, so that RustyDB is its own oracle.

TLP (Rigger and Su, "Finding Bugs in Database Systems via Query Partitioning", 2020): the rows for which a
condition is true, false and NULL are all rows. NoREC (the same authors, 2020): a condition in WHERE, which the
planner uses, selects as many rows as it is true for in a select list, where the planner cannot use it.
SPDX-License-Identifier: Apache-2.0
"""
import column_queries
import queries


def partitions(form, test, word="UNION ALL"):
    return f" {word} ".join(form.replace("{test}", part) for part in (f"({test})", f"NOT ({test})", f"({test}) IS NULL"))


def ingredients(generator):
    """(WITH, FROM .. WHERE, an integer, a condition over the rows)"""
    if generator.chance(30):
        return "", "FROM indexed x WHERE true", "x.id", column_queries.condition(generator.rng)
    head = generator.with_list() if generator.chance(15) else ""
    text, sources, links = generator.from_list(generator.rng.choice([0, 0, 1]))
    rows = f"FROM {text} WHERE {' AND '.join(links) or 'true'}"
    test = generator.condition(sources) + " AND random() < 1" * generator.chance(5)
    return head, rows, generator.scalar(sources, "int"), test


def pair(seed):
    generator = queries.Generator(seed)
    head, rows, value, test = ingredients(generator)
    totals = f"SELECT count(*) AS n, sum({value}) AS s, min({value}) AS m {rows}"
    groups = f"SELECT g.v, count(*) FROM (SELECT {value} AS v {rows}) g GROUP BY g.v"
    group_test = generator.condition([queries.Source("g", [("v", "int")])], 1) + generator.rng.choice(["", " OR count(*) > 3"])
    one, other = generator.rng.choice([
        (f"SELECT {value} {rows}", partitions(f"SELECT {value} {rows} AND {{test}}", test)),
        (f"SELECT DISTINCT {value} {rows}", partitions(f"SELECT {value} {rows} AND {{test}}", test, "UNION")),
        (totals, f"SELECT sum(n), sum(s), min(m) FROM ({partitions(totals + ' AND {test}', test)}) parts"),
        (groups, partitions(groups + " HAVING {test}", group_test)),
        (f"SELECT count(*) {rows} AND ({test})", f"SELECT count(CASE WHEN {test} THEN 1 END) {rows}"),
    ])
    return head + one, head + other
