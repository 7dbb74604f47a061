"""window_queries.py: random queries with windows, ordered aggregates and grouping sets.

Left out is what PostgreSQL leaves open: which of several equal rows a frame of ROWS has, and sums of floating point.
SPDX-License-Identifier: Apache-2.0
"""
import random

SETUP = """
DROP TABLE IF EXISTS rw;
CREATE TABLE rw (id int PRIMARY KEY, g int, h text, n int, m numeric, d date, f float8);
INSERT INTO rw SELECT i, nullif(i * 7 % 5, 0), nullif(chr(97 + i * 3 % 4), 'a'), nullif(i * 11 % 13, 3),
    (i * 17 % 23) / 4.0, date '2024-01-01' + i * 5 % 60, nullif(i % 6, 2) FROM generate_series(1, 70) i;
DROP TABLE IF EXISTS rw_indexed;
CREATE TABLE rw_indexed (LIKE rw INCLUDING ALL);
INSERT INTO rw_indexed SELECT i, nullif(i * 7 % 150, 0), nullif(chr(97 + i * 3 % 20), 'a'), nullif(i * 11 % 613, 3),
    (i * 17 % 230) / 4.0, date '2024-01-01' + i / 9, nullif(i % 6, 2) FROM generate_series(1, 2500) i;
CREATE INDEX ON rw_indexed (g, n); CREATE INDEX ON rw_indexed (h); CREATE INDEX ON rw_indexed (n NULLS FIRST);
CREATE INDEX ON rw_indexed (d DESC, id); CREATE INDEX ON rw_indexed (m);
ANALYZE rw_indexed;
"""
COLUMNS = ["g", "h", "n", "m", "d", "f", "id"]
NUMBERS = ["g", "n", "m", "id"]


def order(rng, columns):
    return ", ".join(c + rng.choice(["", " DESC", " NULLS FIRST", " DESC NULLS LAST"]) for c in columns)


def frame(rng, by):
    """A frame over `by`, the columns of ORDER BY."""
    total = "id" in by
    mode = rng.choice(["RANGE"] + ["ROWS"] * total + ["GROUPS"] * bool(by))
    offset = str(rng.randrange(4))
    may_offset = mode != "RANGE" or (len(by) == 1 and by[0] != "h")
    if mode == "RANGE" and by == ["d"]:
        offset = f"'{rng.randrange(12)} days'"
    starts = ["UNBOUNDED PRECEDING", "CURRENT ROW"] + [offset + " PRECEDING", offset + " FOLLOWING"] * may_offset
    ends = ["UNBOUNDED FOLLOWING", "CURRENT ROW"] + [offset + " FOLLOWING", offset + " PRECEDING"] * may_offset
    start, end = rng.choice(starts), rng.choice(ends)
    if (start == "CURRENT ROW" and end.endswith("PRECEDING")) or (
            start.endswith("FOLLOWING") and (end == "CURRENT ROW" or end.endswith("PRECEDING"))):
        end = "UNBOUNDED FOLLOWING"
    exclude = rng.choice([""] * 3 + [" EXCLUDE GROUP", " EXCLUDE TIES"] + [" EXCLUDE CURRENT ROW"])
    return f"{mode} BETWEEN {start} AND {end}{exclude}"


def over(rng):
    partition = rng.sample(["g", "h", "n % 3"], rng.choice([0, 0, 1, 1, 2]))
    by = rng.sample(COLUMNS, rng.choice([0, 1, 1, 1, 2]))
    words = ["PARTITION BY " + ", ".join(partition)] * bool(partition)
    words += ["ORDER BY " + order(rng, by)] * bool(by)
    words += [frame(rng, by)] * rng.choice([0, 1, 1])
    return by, "(" + " ".join(words) + ")"


def call(rng, by, window):
    number, value = rng.choice(NUMBERS), rng.choice(COLUMNS)
    calls = [f"sum({number})", "count(*)", f"count({value})", f"min({value})", f"max({value})", f"avg({number})",
             f"sum({number}) FILTER (WHERE id % 3 > 0)", "rank()", "dense_rank()", "percent_rank()", "cume_dist()"]
    if "id" in by:
        calls += [f"row_number()", f"ntile({rng.randrange(1, 9)})", f"lag({value})", f"lead({value}, {rng.randrange(-2, 5)})",
                  f"lag({number}, 2, -7)", f"first_value({value})", f"last_value({value})",
                  f"nth_value({value}, {rng.randrange(1, 5)})", f"array_agg({value})", f"string_agg(h, '.')"]
    return f"{rng.choice(calls)} OVER {window}"


def windows(rng):
    where = rng.choice(["", "", " WHERE n > 4", " WHERE g IS NULL OR id % 2 = 0"])
    calls = ", ".join(call(rng, *over(rng)) for _ in range(rng.randrange(1, 4)))
    return f"SELECT id, {calls} FROM rw{where} ORDER BY id"


def over_keys(rng, keys):
    """A window that begins with some of `keys`, which may have directions."""
    own = keys[:rng.randrange(1, len(keys) + 1)]
    own += [each for each in rng.sample(COLUMNS, rng.randrange(2)) if each not in [key.split()[0] for key in own]]
    split = rng.choice([0, 0, 1])
    by = [key.split()[0] for key in own[split:]]
    words = ["PARTITION BY " + own[0].split()[0]] * split + ["ORDER BY " + ", ".join(own[split:])] * bool(by)
    return by, "(" + " ".join(words + [frame(rng, by)] * rng.randrange(2)) + ")"


def pages(rng):
    """The windows and ORDER BY begin with the same keys, of which an index may have some."""
    keys = [rng.choice([each, each, order(rng, [each])]) for each in rng.sample(COLUMNS, 2)]
    source = "rw_indexed" + rng.choice(["", "", " WHERE n > 400", " JOIN (SELECT id AS k FROM rw) s ON k = g"])
    by = ", ".join(keys[:rng.randrange(1, 3)] + ["id"])
    end = f"ORDER BY {by} LIMIT {rng.choice([1, 7, 60])} OFFSET {rng.choice([0, 0, 30, 1100])}"
    chance = rng.random()
    if chance < 0.1:
        window = f"(ORDER BY {', '.join(keys[:rng.randrange(1, 3)])})"
        return (f"SELECT * FROM (SELECT id, rank() OVER {window} AS r, count(*) OVER {window} FROM {source}) s"
                f" WHERE r {rng.choice(['<', '<=', '='])} {rng.randrange(30)} ORDER BY id")
    if chance < 0.2:
        grouped = ", ".join(key.split()[0] for key in keys)
        return (f"SELECT {grouped}, sum(count(*)) OVER (ORDER BY {keys[0]}), rank() OVER (ORDER BY {keys[0]}, sum(n))"
                f" FROM {source} GROUP BY {grouped} ORDER BY {', '.join(keys)} LIMIT {rng.choice([1, 7, 60])}")
    calls = ", ".join(f"md5(({call(rng, *over_keys(rng, keys))})::text) AS c{i}" for i in range(rng.randrange(1, 4)))
    if chance < 0.35:
        return f"SELECT * FROM (SELECT {', '.join(COLUMNS)}, {calls} FROM {source}) s {end}"
    return f"SELECT id, {calls} FROM {source} {end}"


def aggregate(rng):
    value, key = rng.choice(COLUMNS), rng.choice(COLUMNS)
    fraction = rng.choice(["0", "0.3", "0.5", "1", "array[0.2, 0.9]"])
    return rng.choice([
        f"array_agg({value} ORDER BY {order(rng, [key])}, id)",
        f"array_agg(DISTINCT {value} ORDER BY {order(rng, [value])})",
        f"array_agg(DISTINCT {value})",
        f"string_agg(DISTINCT h, ',' ORDER BY h DESC)",
        f"count(DISTINCT {value})",
        f"sum(DISTINCT {rng.choice(NUMBERS)}) FILTER (WHERE id > 20)",
        f"percentile_cont({fraction}) WITHIN GROUP (ORDER BY {rng.choice(NUMBERS)}{rng.choice(['', ' DESC'])})",
        f"percentile_disc({fraction}) WITHIN GROUP (ORDER BY {value})",
        f"mode() WITHIN GROUP (ORDER BY {value})",
        f"rank({rng.randrange(12)}) WITHIN GROUP (ORDER BY {order(rng, ['n'])})",
        f"dense_rank({rng.randrange(12)}, 3) WITHIN GROUP (ORDER BY n, g DESC)",
        f"cume_dist({rng.randrange(12)}) WITHIN GROUP (ORDER BY {order(rng, ['n'])})",
    ])


def groups(rng):
    by = rng.choice(["ROLLUP (g, h)", "CUBE (g, h)", "GROUPING SETS ((g), (h), ())", "g, ROLLUP (h)", "g, h",
                     "GROUPING SETS ((g, h), ROLLUP (g), (h))"])
    calls = ", ".join(aggregate(rng) for _ in range(rng.randrange(1, 4)))
    return f"SELECT g, h, grouping(h, g), count(*), {calls} FROM rw GROUP BY {by} ORDER BY 3, 1, 2, 4"


def firsts(rng):
    on = rng.sample(["g", "h", "n % 4"], rng.randrange(1, 3))
    return f"SELECT DISTINCT ON ({', '.join(on)}) * FROM rw ORDER BY {order(rng, on + rng.sample(COLUMNS[3:6], 1))}, id"


def sets(rng):
    one, other = rng.sample(["g", "g % 2", "id % 5", "length(h)"], 2)
    kind = rng.choice(["INTERSECT", "EXCEPT"])
    return f"SELECT {one} FROM rw {kind} ALL SELECT {other} FROM rw WHERE id > {rng.randrange(60)} ORDER BY 1"


def schema():
    return SETUP


def statement(seed):
    rng = random.Random(seed)
    return rng.choice([windows] * 5 + [pages] * 5 + [groups] * 3 + [firsts, sets])(rng)
