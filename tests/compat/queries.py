"""queries.py: random queries, the same from the same seed.

Tables are small and full of NULLs and equal values, so that joins, groups and sets meet every
case. No expression can fail, and no answer depends on an order that is not asked for: LIMIT
stands only where ORDER BY names every column.
SPDX-License-Identifier: Apache-2.0
"""
import random

TABLES = {
    "p": [("id", "int"), ("a", "int"), ("b", "int"), ("t", "text")],
    "q": [("id", "int"), ("p_id", "int"), ("a", "int"), ("t", "text")],
    "r": [("x", "int"), ("y", "int"), ("t", "text")],
    "s": [("k", "int"), ("v", "int")],
}


def schema():
    """The statements that make and fill the tables."""
    return """
DROP TABLE IF EXISTS p, q, r, s;
CREATE TABLE p (id int PRIMARY KEY, a int, b int, t text);
CREATE TABLE q (id int PRIMARY KEY, p_id int, a int NOT NULL, t text);
CREATE TABLE r (x int, y int, t text);
CREATE TABLE s (k int UNIQUE, v int);
CREATE INDEX q_p ON q (p_id);
CREATE INDEX p_ab ON p (a, b DESC);
CREATE INDEX r_t ON r (t);
CREATE INDEX p_some ON p (a) WHERE b IS NOT NULL;
CREATE INDEX p_less ON p (id) WHERE a < 4;
CREATE INDEX p_not ON p (id) WHERE a <> 2 AND b >= 2;
CREATE INDEX q_upper ON q (upper(t));
CREATE INDEX q_in ON q (a) WHERE t IN ('t1', 't3', 't5');
CREATE INDEX q_five ON q (id) WHERE a = 5;
CREATE INDEX r_or ON r (x) WHERE y = 1 OR t > 't2';
CREATE INDEX r_sum ON r ((x + y), t) WHERE x > 2;
CREATE UNIQUE INDEX s_some ON s (k) WHERE v IS NOT NULL;
INSERT INTO p SELECT i, nullif(i % 7, 3), nullif(i % 5, 0), nullif('t' || i % 6, 't2') FROM generate_series(1, 30) i;
INSERT INTO q SELECT i, nullif(i * 7 % 40, 5), i % 9, nullif('t' || i % 8, 't1') FROM generate_series(1, 45) i;
INSERT INTO r SELECT nullif(i % 11, 4), nullif(i % 4, 2), nullif('t' || i % 5, 't3') FROM generate_series(1, 20) i;
INSERT INTO s VALUES (1, 2), (2, 2), (3, NULL), (NULL, 4), (NULL, NULL), (9, 1);
ANALYZE p, q, r, s;
"""


def all_columns(kinds):
    return ", ".join(str(i + 1) for i in range(len(kinds)))


class Source:
    """Something in FROM: its alias and the columns that it shows."""

    def __init__(self, alias, columns):
        self.alias, self.columns = alias, columns


class Generator:
    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.aliases = 0
        self.withs = []
        self.outer = []  # the sources of the queries around the one being made

    def chance(self, percent):
        return self.rng.randrange(100) < percent

    def alias(self):
        self.aliases += 1
        return f"x{self.aliases}"

    # ---- scalars ----

    def column(self, sources, kind):
        fits = [f"{s.alias}.{n}" for s in sources for n, k in s.columns if k == kind]
        return self.rng.choice(fits) if fits else None

    def constant(self, kind):
        if kind == "int":
            return str(self.rng.choice([0, 1, 2, 3, 4, 5, 7, 9, 12, 30, 41]))
        return f"'t{self.rng.randrange(7)}'"

    def scalar(self, sources, kind, depth=2):
        column = self.column(sources, kind)
        pick = self.rng.randrange(100)
        if column is None or pick < 12:
            return self.constant(kind)
        if depth == 0 or pick < 75:
            return column
        if kind == "text":
            return self.rng.choice([f"coalesce({column}, 'none')", f"upper({column})", f"{column} || 'z'"])
        other = self.scalar(sources, kind, depth - 1)
        return self.rng.choice([
            f"({column} + {other})", f"coalesce({column}, {other})", f"nullif({column}, {other})",
            f"(CASE WHEN {self.condition(sources, 0)} THEN {column} ELSE {other} END)", f"greatest({column}, {other})"])

    def condition(self, sources, depth=2):
        kind = self.rng.choice(["int", "int", "int", "text"])
        a, b = self.scalar(sources, kind, 1), self.scalar(sources, kind, 1)
        pick = self.rng.randrange(100)
        if self.chance(15):
            return self.near_an_index(sources)
        if depth > 0 and pick < 18:
            return f"({self.condition(sources, depth - 1)} {self.rng.choice(['AND', 'OR', 'OR'])} {self.condition(sources, depth - 1)})"
        if depth > 0 and pick < 22:
            return f"NOT ({self.condition(sources, depth - 1)})"
        if depth > 0 and pick < 42:
            return self.row_test(sources, depth - 1)
        if pick < 50:
            return f"{a} IS {self.rng.choice(['', 'NOT '])}NULL"
        if pick < 56:
            return f"{a} IN ({self.constant(kind)}, {self.constant(kind)}, {b})"
        if pick < 60:
            return f"{a} IS NOT DISTINCT FROM {b}"
        if pick < 64 and kind == "text":
            return f"{a} LIKE '{self.rng.choice(['t1%', 't%', '%1', 'T_', 't_'])}'"
        return f"{a} {self.rng.choice(['=', '=', '=', '=', '<', '>', '<=', '>=', '<>'])} {b}"

    def near_an_index(self, sources):
        """Columns against constants: what partial indexes and those on expressions are asked for."""
        tests = []
        for _ in range(self.rng.choice([1, 2, 2, 3])):
            kind = self.rng.choice(["int", "int", "text"])
            column = self.column(sources, kind)
            if column is None:
                continue
            if kind == "text" and self.chance(40):
                tests.append(f"upper({column}) = 'T{self.rng.randrange(7)}'")
            elif self.chance(20):
                tests.append(f"{column} IN ({self.constant(kind)}, {self.constant(kind)})")
            elif self.chance(15):
                tests.append(f"{column} IS NOT NULL")
            else:
                tests.append(f"{column} {self.rng.choice(['=', '=', '<', '<=', '>', '>=', '<>'])} {self.constant(kind)}")
        return f"({' AND '.join(tests)})" if tests else "true"

    def row_test(self, sources, depth):
        """EXISTS, IN, a scalar sub-query: mostly over a column of the outer row."""
        if len(self.outer) < 2 and self.chance(40):
            return self.query_test(sources)
        inner = self.table()
        beside = [inner] + (sources if self.chance(70) else [])
        where = f" WHERE {self.condition(beside, depth)}"
        outer, own = self.column(sources, "int"), self.column([inner], "int")
        if outer and self.chance(50):
            where += f" AND {own} = {outer}"
        pick = self.rng.randrange(4)
        table = f"{inner.table} {inner.alias}"
        if pick == 0 and outer:
            return f"{outer} {self.rng.choice(['IN', 'NOT IN'] * 2 + ['< ANY', '>= ALL'])} (SELECT {own} FROM {table}{where})"
        if pick == 1 and outer:
            call = self.rng.choice(["count(*)", f"max({own})", f"sum({own})", f"min({own})"])
            return f"{outer} {self.rng.choice(['=', '<', '>'])} (SELECT {call} FROM {table}{where})"
        return f"{self.rng.choice(['', '', 'NOT '])}EXISTS (SELECT 1 FROM {table}{where})"

    def query_test(self, sources):
        """The same with a query of any form, whose conditions may read the outer row."""
        a, b = self.scalar(sources, "int", 0), self.scalar(sources, "int", 0)
        form, width = self.rng.choice([
            ("EXISTS ({})", 1), ("NOT EXISTS ({})", 2), (a + " IN ({})", 1), (a + " NOT IN ({})", 1), (f"({a}, {b}) IN ({{}})", 2),
            (f"({a}, {b}) < ANY ({{}})", 2), (a + " = (SELECT min(c0) FROM ({}) m)", 1),
            (a + " IN (WITH m AS MATERIALIZED ({}) SELECT c0 FROM m JOIN s ON k = c0)", 1)])
        self.outer.append(sources)
        text = self.query(self.rng.choice([0, 0, 1]), ["int"] * width)[0]
        self.outer.pop()
        return form.format(text)

    # ---- FROM ----

    def table(self):
        name = self.rng.choice(list(TABLES))
        source = Source(self.alias(), TABLES[name])
        source.table = name
        return source

    def leaf(self, depth):
        """(text, source)"""
        pick = self.rng.randrange(100)
        if self.withs and pick < 25:
            name, columns = self.rng.choice(self.withs)
            source = Source(self.alias(), columns)
            return f"{name} {source.alias}", source
        if depth > 0 and pick < 55:
            text, columns = self.query(depth - 1)
            source = Source(self.alias(), columns)
            return f"({text}) {source.alias}", source
        source = self.table()
        return f"{source.table} {source.alias}", source

    def from_item(self, depth, joins):
        if joins == 0:
            text, source = self.leaf(depth)
            return text, [source]
        left_count = self.rng.randrange(joins)
        left, left_sources = self.from_item(depth, left_count)
        if self.chance(10):
            return self.lateral_join(left, left_sources)
        right, right_sources = self.from_item(depth, joins - 1 - left_count)
        sources = left_sources + right_sources
        kind = self.rng.choice(["JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"])
        a, b = self.column(left_sources, "int"), self.column(right_sources, "int")
        on = f"{a} = {b}" if a and b else "true"
        if kind != "FULL JOIN" and self.chance(30):
            on += f" AND {self.condition(sources, 1)}"
        return f"({left} {kind} {right} ON {on})", sources

    def lateral_join(self, left, sources):
        inner, result = self.table(), Source(self.alias(), [("c0", "int")])
        link = f"{self.column([inner], 'int')} = {self.scalar(sources, 'int')}"
        query = f"SELECT {self.scalar([inner] + sources, 'int')} AS c0 FROM {inner.table} {inner.alias} WHERE {link}"
        query += self.rng.choice(["", " ORDER BY 1 LIMIT 2", " GROUP BY 1", " UNION SELECT 1"])
        return f"({left} {self.rng.choice(['', 'LEFT '])}JOIN LATERAL ({query}) {result.alias} ON true)", sources + [result]

    def from_list(self, depth):
        if self.outer:  # it runs for each outer row, so it is kept small
            text, source = self.leaf(depth)
            link = f"{self.scalar([source], 'int', 0)} {self.rng.choice('==<')} {self.scalar(self.rng.choice(self.outer), 'int', 0)}"
            return text, [source], [link] * self.chance(60)
        items, sources, links = [], [], []
        for _ in range(self.rng.choice([1, 1, 1, 2, 2, 3])):
            text, more = self.from_item(depth, self.rng.choice([0, 0, 0, 1, 1, 2]) if len(sources) < 3 else 0)
            a, b = self.column(sources, "int"), self.column(more, "int")
            if a and b and (len(sources + more) > 2 or self.chance(75)):
                links.append(f"{a} = {b}")
            items.append(text)
            sources += more
        return ", ".join(items), sources, links

    # ---- queries ----

    def where(self, sources, links):
        parts = links + [self.condition(sources) for _ in range(self.rng.choice([0, 0, 1, 1]))]
        return " WHERE " + " AND ".join(parts) if parts else ""

    def plain(self, depth, kinds):
        text, sources, links = self.from_list(depth)
        targets = [f"{self.scalar(sources, kind)} AS c{i}" for i, kind in enumerate(kinds)]
        key = self.column(sources, "int")
        if key and self.chance(8):
            rows = f"{', '.join(targets)} FROM {text}{self.where(sources, links)}"
            return f"SELECT DISTINCT ON ({key}) {rows} ORDER BY {key}, {all_columns(kinds)}"
        if key and kinds[0] == "int" and self.chance(10):
            targets[0] = f"{self.rng.choice(['count(*) OVER (PARTITION', 'rank() OVER (ORDER'])} BY {key})::int AS c0"
        elif kinds[0] == "int" and self.chance(4):
            targets[0] = f"generate_series(1, {self.scalar(sources, 'int', 0)} % 3) AS c0"
        distinct = "DISTINCT " if self.chance(15) else ""
        return f"SELECT {distinct}{', '.join(targets)} FROM {text}{self.where(sources, links)}"

    def grouped(self, depth, kinds):
        text, sources, links = self.from_list(depth)
        groups, targets = [], []
        for i, kind in enumerate(kinds):
            if self.chance(50):
                groups.append(str(i + 1))
                targets.append(f"{self.column(sources, kind) or self.constant(kind)} AS c{i}")
            else:
                calls = ["max", "min"] if kind == "text" else ["max", "min", "count", "sum"]
                call = f"{self.rng.choice(calls)}({self.scalar(sources, kind)})"
                if self.chance(10):  # an aggregate of this query inside a sub-query
                    call = f"(SELECT {call})"
                targets.append(f"{call}{'::int' if kind == 'int' else ''} AS c{i}")
        by = f" GROUP BY {', '.join(groups)}" if groups else ""
        if groups and all("." in targets[int(no) - 1] for no in groups) and self.chance(15):
            by = f" GROUP BY ROLLUP ({', '.join(groups)})"
        having = f" HAVING count(*) > {self.rng.randrange(4)}" if self.chance(25) else ""
        if groups and self.chance(10):
            having = f" HAVING (SELECT {targets[int(groups[0]) - 1]}) IS NOT NULL"
        return f"SELECT {', '.join(targets)} FROM {text}{self.where(sources, links)}{by}{having}"

    def query(self, depth, kinds=None):
        """(text, columns)"""
        kinds = kinds or [self.rng.choice(["int", "int", "text"]) for _ in range(self.rng.choice([1, 2, 3]))]
        pick = self.rng.randrange(100)
        if depth > 0 and pick < 15:
            word = self.rng.choice(["UNION", "UNION ALL", "UNION ALL", "INTERSECT", "EXCEPT", "INTERSECT ALL", "EXCEPT ALL"])
            text = f"({self.query(depth - 1, kinds)[0]}) {word} ({self.query(depth - 1, kinds)[0]})"
        elif pick < 40:
            text = self.grouped(depth, kinds)
        else:
            text = self.plain(depth, kinds)
        if self.chance(12) and not text.startswith("SELECT DISTINCT ON"):
            cut = self.rng.choice(["LIMIT {}", "LIMIT {}", "OFFSET {}", "FETCH FIRST {} ROWS WITH TIES"])
            text += f" ORDER BY {all_columns(kinds)} {cut.format(self.rng.randrange(1, 9))}"
        return text, [(f"c{i}", kind) for i, kind in enumerate(kinds)]

    def with_list(self):
        items = []
        for i in range(self.rng.choice([1, 1, 2])):
            text, columns = self.query(1)
            word = self.rng.choice(["", "", "MATERIALIZED ", "NOT MATERIALIZED "])
            items.append(f"w{i} AS {word}({text})")
            self.withs.append((f"w{i}", columns))
        return "WITH " + ", ".join(items) + " "

    def statement(self):
        head = self.with_list() if self.chance(20) else ""
        return head + self.query(self.rng.choice([0, 1, 1, 2]))[0]


def statement(seed):
    generator = Generator(seed)
    query = generator.statement()
    if generator.chance(5):  # a view keeps its query as text
        return f"BEGIN; CREATE VIEW kept AS {query}; TABLE kept; ROLLBACK"
    return query
