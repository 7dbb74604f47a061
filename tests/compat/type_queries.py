"""type_queries.py: random expressions over ranges, multiranges, money, arrays, intervals, rows, network
addresses and jsonpath; the same from the same seed. An expression may fail: then both have to, alike.
SPDX-License-Identifier: Apache-2.0
"""
import random


def schema():
    """The statements that make and fill the table."""
    return """
DROP TABLE IF EXISTS v;
CREATE TABLE v (id int PRIMARY KEY, k int, r int4range, s int4multirange, n numrange, d daterange, m money, a int[], i interval, j jsonb);
INSERT INTO v SELECT g, nullif(g % 7, 3), int4range(nullif(g % 9, 4), g % 9 + g % 5, CASE g % 3 WHEN 0 THEN '[]' WHEN 1 THEN '()' ELSE '[)' END),
    int4multirange(int4range(g % 4, g % 4 + 2), int4range(g % 11, g % 11 + g % 3)), numrange(g % 5 / 2.0, g % 5 + 1, CASE g % 2 WHEN 0 THEN '[]' ELSE '(]' END),
    daterange(date '2024-02-25' + g % 8, date '2024-02-25' + g % 8 + g % 6), (g * 37 % 100 - 40)::numeric / 8,
    CASE WHEN g % 6 = 0 THEN NULL ELSE ARRAY[g % 3, nullif(g % 4, 1), g % 5] END, make_interval(days => g % 5 - 2, hours => g * 7 % 30),
    jsonb_build_object('a', g % 4, 'b', jsonb_build_array(g % 3, 'x' || g % 3, NULL, g % 2 = 0), 'c', jsonb_build_object('a', g % 5 / 2.0))
    FROM generate_series(1, 40) g;
CREATE INDEX v_r ON v (r);
CREATE INDEX v_s ON v (s DESC);
CREATE INDEX v_n ON v (n, m);
ANALYZE;
"""


# Of each type: constants and columns; then what makes a value of it of others ("{r}" is an int4range).
LEAVES = {
    "b": ["true", "false", "NULL::bool"],
    "k": ["k", "id", "0", "2", "5", "-1", "NULL::int"],
    "r": ["r", "'[2,5)'::int4range", "'empty'::int4range", "'(,4]'::int4range", "'[3,)'::int4range", "'[1,2]'::int4range"],
    "s": ["s", "'{}'::int4multirange", "'{[1,2),[4,7)}'::int4multirange", "'{(,1),[3,)}'::int4multirange"],
    "n": ["n", "'[1,2]'::numrange", "'(1,2)'::numrange", "'(,1.5)'::numrange", "'empty'::numrange"],
    "d": ["d", "'[2024-02-28,2024-03-01]'::daterange", "'[2024-02-27,infinity]'::daterange", "'(,2024-03-02)'::daterange"],
    "m": ["m", "'$1,000.50'::money", "'-2.25'::money"],
    "a": ["a", "'{1,2,3}'::int[]", "'{}'::int[]", "'[0:2]={4,NULL,6}'::int[]"],
    "i": ["i", "interval '1 day 02:03:04.5'", "interval '-3' hour", "interval '1-2' year to month"],
    "j": ["j", "'[1, [2, \"x\"], {\"a\": 3}]'::jsonb", "'5'::jsonb"],
}
MADE = {
    "b": ["{r} && {r}", "{r} @> {k}", "{k} <@ {r}", "{r} @> {r}", "{r} <@ {s}", "{s} @> {s}", "{s} && {r}", "{r} << {r}", "{s} >> {r}",
          "{r} &< {s}", "{r} &> {r}", "{r} -|- {r}", "{s} -|- {r}", "{r} = {r}", "{r} < {r}", "{s} >= {s}", "{n} @> {k}::numeric", "{n} -|- {n}",
          "{n} && {n}", "{n} <= {n}", "{d} @> date '2024-02-29'", "{d} && {d}", "{m} < {m}", "{a} <= {a}", "{a} @> {a}", "{i} > {i}",
          "({k}, {k}) < ({k}, {k})", "({k}, {m}) >= ({k}, {m})", "({k}, {r}) IS DISTINCT FROM ({k}, {r})", "{k} = ANY ({a})", "{k} > ALL ({a})",
          "isempty({r})", "isempty({s})", "lower_inc({n})", "upper_inf({r})", "lower_inf({s})", "{j} @? '{p}'", "{j} @@ '{p} > 1'",
          "{r} IN ({r}, {r})", "{d} < {d}"],
    "k": ["lower({r})", "upper({s})", "{a}[{k}]", "upper({r}) - lower({r})", "cardinality({a})"],
    "r": ["{r} + {r}", "{r} * {r}", "{r} - {r}", "range_merge({r}, {r})", "range_merge({s})", "int4range({k}, {k}, '[]')", "int4range({k}, {k})",
          "coalesce({r}, {r})", "greatest({r}, {r})"],
    "s": ["{s} + {s}", "{s} * {s}", "{s} - {s}", "int4multirange({r}, {r})", "{r}::int4multirange", "multirange({r})"],
    "n": ["{n} + {n}", "{n} * {n}", "{n} - {n}", "numrange({k}, {k}, '(]')", "range_merge({n}, {n})"],
    "d": ["{d} * {d}", "{d} - {d}", "{d} + {d}"],
    "m": ["{m} + {m}", "{m} - {m}", "{m} * {k}", "{m} / {k}", "{m} * 1.5::float8", "least({m}, {m})"],
    "a": ["{a} || {k}", "{a}[{k}:{k}]", "array_remove({a}, {k})", "{a} || {a}"],
    "i": ["{i} + {i}", "{i} * {k}", "-{i}", "({i})::interval hour", "({i})::interval day to minute"],
    "j": ["jsonb_path_query_first({j}, '{p}')", "jsonb_path_query_array({j}, '{p}')", "jsonb_path_query_array({j}, '{p}', silent => true)",
          "{j}['b']", "{j}[1]", "to_jsonb({r})"],
}
PATHS = ["$", "$.a", "$.b", "$.c", "$[*]", "$.*", "$.b[*]", "$.b[0 to 1]", "$.b[last]", "$.**", "$.**{2}", "$[1]", "strict $.a", "strict $.b[7]"]
STEPS = ["", ".a", "[0]", "[*]", ".size()", ".type()", " ? (@ > 1)", " ? (@ == \"x1\" || @ == null)", " ? (exists (@.a))", ".abs()", ".double()",
         " ? (@ starts with \"x\")", " ? (!(@ < 2))", " ? ((@ > 1) is unknown)", " ? (@.a >= 1 && @.a < 3)", " ? (@ like_regex \"^x[01]\")"]
GROUPED = ["r", "s", "n", "d", "m"]


class Generator:
    def __init__(self, seed):
        self.rng = random.Random(seed)

    def path(self):
        path = self.rng.choice(PATHS) + self.rng.choice(STEPS)
        return path + self.rng.choice(["", "", self.rng.choice(STEPS)])

    def value(self, kind, depth):
        if depth == 0 or self.rng.randrange(4) == 0:
            return self.rng.choice(LEAVES[kind])
        form = self.rng.choice(MADE[kind])
        out = []
        while "{" in form:
            before, _, rest = form.partition("{")
            hole, _, form = rest.partition("}")
            made = self.path() if hole == "p" else self.value(hole, depth - 1)
            out += [before, made if hole == "p" or made.isidentifier() else f"({made})"]
        return "".join(out) + form

    def statement(self):
        pick, kind = self.rng.randrange(10), self.rng.choice(list(MADE))
        where = f" WHERE {self.value('b', 2)}" if self.rng.randrange(2) else ""
        if pick < 6:
            return f"SELECT id, {self.value(kind, 3)}, {self.value('b', 2)} FROM v{where}"
        column = self.rng.choice(GROUPED)
        if pick == 6:
            return f"SELECT {self.value(column, 1)} AS g, count(*), range_agg(r), range_intersect_agg(n), sum(m) FROM v{where} GROUP BY 1"
        if pick == 7:
            return f"SELECT x.id, y.id FROM v x JOIN v y ON x.{column} = y.{column} AND x.id < y.id"
        if pick == 8:
            test = self.rng.choice(["=", "<", ">=", "<="])
            return f"SELECT id, {column} FROM v WHERE {column} {test} {self.rng.choice(LEAVES[column][1:])}"
        return f"SELECT string_agg(id::text, ',' ORDER BY {column} {self.rng.choice(['', 'DESC'])}, id) FROM v{where}"


def statement(seed):
    return Generator(seed).statement()
