"""column_queries.py: columns of every type as keys of indexes, joins, sub-queries, sets, groups and sorts.
SPDX-License-Identifier: Apache-2.0
"""
import random

import values

schema = values.schema

# {a} and {b} are columns that can be compared, {k} and {l} constants of the type of {b}, {c} is a column of any type.
CONDITIONS = [
    "x.{a} {op} {k}", "{k} {op} x.{a}", "x.{a} BETWEEN {k} AND {l}", "x.{a} IN ({k}, {l})", "x.{a} = {k} OR x.{a} = {l}",
    "x.{a} IS DISTINCT FROM {k}", "(x.{a}, x.id) {op} ({k}, 9)", "x.{a} IS NULL", "x.{a} IS NOT NULL",
    "x.{a} IN (SELECT {b} FROM {u} WHERE id < {n})", "x.{a} NOT IN (SELECT {b} FROM {u} WHERE id < 4)",
    "x.{a} {op} ALL (SELECT {b} FROM {u} WHERE id < 3)", "x.{a} {op} (SELECT {b} FROM {u} WHERE id = {n})",
    "NOT EXISTS (SELECT FROM {u} y WHERE y.{b} {op} x.{a} AND y.id < {n})",
]
QUERIES = [
    "SELECT x.id, y.id, y.{c} FROM {t} x {join} JOIN {u} y ON x.{a} = y.{b}",
    "SELECT y.id FROM plain x JOIN {u} y ON x.{a} {op} y.{b} WHERE x.id = {n}",
    "SELECT x.id, y.id FROM {t} x JOIN {u} y ON x.{a} = y.{b} WHERE y.{b} = {k}",
    "SELECT {a}, count(*), count({c}), count(DISTINCT {b}) FROM {t} GROUP BY {a}",
    "SELECT {a}, id % 2, count(*) FROM {t} GROUP BY CUBE (1, 2)",
    "SELECT DISTINCT ON ({a}) {a}, {c} FROM {t} ORDER BY {a} {order}, id",
    "SELECT {a} FROM {t} WHERE id < {n} {set} SELECT {a} FROM {u} WHERE id % 3 = 0",
    "SELECT count(*) FROM (SELECT {a} FROM {t} {set} SELECT {b} FROM {u}) z",
    "SELECT {a} FROM {t} ORDER BY 1 {order} LIMIT {n}",
    "SELECT min({a}), max({a}) FROM {t}",
    "SELECT array_agg(id ORDER BY {a} {order}, id), percentile_disc(0.4) WITHIN GROUP (ORDER BY {a}) FROM {t}",
    "SELECT id, rank() OVER (ORDER BY {a} {order}), lag({c}) OVER (PARTITION BY {b} ORDER BY id) FROM {t}",
    "WITH w AS (SELECT id, {a}, {c} AS c FROM {t}) SELECT x.id, y.c FROM w x JOIN w y USING ({a})",
    "WITH RECURSIVE w (n, c) AS (SELECT 0, {c} FROM {t} UNION ALL SELECT n + 1, c FROM w WHERE n < 2) TABLE w",
    "SELECT coalesce({a}, {k}), nullif({a}, {b}), greatest({a}, {b}), CASE {a} WHEN {k} THEN {c} END FROM {t}",
    "SELECT ROW({a}, {c}), ARRAY[{c}, {c}], to_json({c}), to_jsonb(ROW({c})), {c}::text FROM {t}",
]


def fill(rng, form):
    a = rng.choice(values.ORDERED + sum(values.RELATED, []))
    b = rng.choice(next((group for group in values.RELATED if a in group), [a]))
    tables = ["plain", "indexed", "indexed"]
    return form.format(
        a=f"c_{a}", b=f"c_{b}", c=f"c_{rng.choice(list(values.VALUES))}", k=values.constant(rng, b), l=values.constant(rng, b),
        t=rng.choice(tables), u=rng.choice(tables), n=rng.randrange(values.ROW_COUNT),
        op=rng.choice(["=", "=", "<", "<=", ">", ">=", "<>"]), join=rng.choice(["", "LEFT", "RIGHT", "FULL"]),
        order=rng.choice(["", "DESC", "NULLS FIRST", "DESC NULLS LAST"]),
        set=rng.choice(["UNION", "INTERSECT", "EXCEPT"]) + rng.choice(["", " ALL"]))


def condition(rng):
    """A condition over the row `x` of either table."""
    return fill(rng, rng.choice(CONDITIONS))


def statement(seed):
    rng = random.Random(seed)
    if rng.randrange(5) < 2:
        return f"SELECT id FROM {rng.choice(['plain', 'indexed', 'indexed'])} x WHERE {condition(rng)}"
    return fill(rng, rng.choice(QUERIES))
