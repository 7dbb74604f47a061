"""The schema of a shop, and random statements as its application would send them.

Every statement has a total order or one row, so that answers can be compared as they come.
SPDX-License-Identifier: Apache-2.0
"""
from typing import NamedTuple

TABLES = "account, product, purchase, line, old_purchase, event"


def schema(rows):
    accounts, products, purchases = rows // 20, rows // 40, rows // 2
    return f"""
    CREATE TABLE account (id int PRIMARY KEY, mail varchar(40) UNIQUE, region int, parent int, name text);
    INSERT INTO account SELECT n, 'm' || n, n % 7, nullif(n / 4, 0), md5(n::text)
        FROM generate_series(1, {accounts}) n;
    CREATE TABLE product (id bigint PRIMARY KEY, maker int, price numeric, tags int[]);
    INSERT INTO product SELECT n, nullif(n * 3 % {accounts}, 6), n % 50 / 4.0, ARRAY[n % 97, n]
        FROM generate_series(1, {products}) n;
    CREATE TABLE purchase (id bigint PRIMARY KEY, account int, payer int, day int, state text, code text);
    INSERT INTO purchase SELECT n, n * 13 % {accounts}, nullif(n * 7 % {accounts}, 3), n / 6,
        CASE WHEN n < 200 AND n % 9 = 0 THEN 'new' ELSE 'done' END, md5(n::text)
        FROM generate_series(1, {purchases}) n;
    CREATE TABLE old_purchase (LIKE purchase INCLUDING ALL);
    INSERT INTO old_purchase SELECT -id, payer, account, day / 2, state, code FROM purchase WHERE id % 2 = 0;
    CREATE TABLE line (purchase bigint, place int, product int, amount int, PRIMARY KEY (purchase, place));
    INSERT INTO line SELECT n / 3, n % 3, n * 11 % {products}, n % 10 FROM generate_series(1, {rows}) n;
    CREATE TABLE event (id int, account int, day int, kind int) PARTITION BY RANGE (day);
    CREATE TABLE event_1 PARTITION OF event FOR VALUES FROM (0) TO (40);
    CREATE TABLE event_2 PARTITION OF event FOR VALUES FROM (40) TO ({rows // 20});
    CREATE TABLE event_3 PARTITION OF event DEFAULT;
    INSERT INTO event SELECT n, n * 17 % {accounts}, nullif(n / 5, 9), n % 4 FROM generate_series(1, {purchases}) n;
    CREATE INDEX ON account (parent); CREATE INDEX ON account (lower(name));
    CREATE INDEX ON product (maker); CREATE INDEX ON product USING gin (tags); CREATE INDEX ON line (product);
    CREATE INDEX ON purchase (account, day); CREATE INDEX ON purchase (payer); CREATE INDEX ON purchase (day DESC);
    CREATE INDEX ON purchase (id) WHERE state = 'new'; CREATE INDEX ON purchase (code text_pattern_ops);
    CREATE INDEX ON old_purchase (account); CREATE INDEX ON old_purchase (payer); CREATE INDEX ON old_purchase (day);
    CREATE INDEX ON event (id); CREATE INDEX ON event (day); CREATE INDEX ON event (account);
    CREATE VIEW any_purchase AS TABLE purchase UNION ALL TABLE old_purchase;
    CREATE VIEW offer AS SELECT product.id, maker, price, name FROM product LEFT JOIN account ON account.id = maker;
    CREATE VIEW total AS SELECT purchase, sum(amount) AS amount FROM line GROUP BY purchase;
    CREATE VIEW latest AS SELECT DISTINCT ON (account) account, id, day FROM purchase ORDER BY account, day DESC, id;
    CREATE VIEW ranked AS SELECT id, account, rank() OVER (PARTITION BY account ORDER BY day) FROM purchase"""


class Relation(NamedTuple):
    key: tuple  # unique
    indexed: tuple  # integers
    others: tuple
    filters: tuple = ()  # {0} is the alias, {1} a number, {2} a pattern for digests and {3} a rare state


PURCHASE_FILTERS = ("{0}.state = {3}", "{0}.code LIKE {2}", "{0}.payer IS NULL")
RELATIONS = {
    "account": Relation(("id",), ("id", "parent"), ("region", "name"),
                        ("{0}.mail = 'm' || {1}", "lower({0}.name) = md5({1}::text)")),
    "product": Relation(("id",), ("id", "maker"), ("price",), ("{0}.tags @> ARRAY[{1}]",)),
    "purchase": Relation(("id",), ("id", "account", "payer", "day"), ("state", "code"), PURCHASE_FILTERS),
    "line": Relation(("purchase", "place"), ("purchase", "product"), ("amount",),
                     ("({0}.purchase, {0}.place) IN (({1}, 0), (7, 1), (90, 2))",)),
    "event": Relation(("id",), ("id", "account", "day"), ("kind",)),
    "any_purchase": Relation(("id",), ("id", "account", "payer", "day"), ("state",)),
    "offer": Relation(("id",), ("id", "maker"), ("price", "name")),
    "total": Relation(("purchase",), ("purchase",), ("amount",)),
    "latest": Relation(("account",), ("account",), ("id", "day")),
    "ranked": Relation(("id",), ("account",), ("rank",)),
}
# Columns that name the same kind of row. The first one of each list is the key.
KINDS = [
    ["account.id", "account.parent", "product.maker", "purchase.account", "purchase.payer", "event.account",
     "any_purchase.account", "offer.maker", "latest.account", "ranked.account"],
    ["purchase.id", "line.purchase", "total.purchase", "any_purchase.id"],
    ["product.id", "line.product", "offer.id"],
]
LINKS = [pair for key, *others in KINDS for other in others for pair in ((key, other), (other, key))]
LINKS += [("line.product", "offer.id"), ("line.purchase", "any_purchase.id"), ("any_purchase.id", "total.purchase")]


class Statement(NamedTuple):
    text: str
    values: list


class Builder:
    def __init__(self, rng, turn):
        self.rng = rng
        self.turn = turn
        self.has_parameters = rng.random() < 0.5
        self.values = []
        self.ranges = []  # (alias, the name of its relation)

    def value(self, value, type_name):
        if self.has_parameters:
            self.values.append(None if value is None else str(value).encode())
            return f"${len(self.values)}::{type_name}"
        return f"NULL::{type_name}" if value is None else repr(value)

    def below(self, end):
        """Another number in each turn."""
        first = self.rng.randrange(end)
        return (first + self.turn * (2 * first + 37)) % end

    def number(self):
        return self.value(self.below(120), "int")

    def add_range(self, name):
        self.ranges.append((f"t{len(self.ranges)}", name))
        return self.ranges[-1][0]

    def join(self, left):
        """A join of a new range to `left`. Its right side may itself be a join."""
        links = [link for link in LINKS if link[0].startswith(left[1] + ".")]
        own, other = (each.split(".") for each in self.rng.choice(links))
        alias = self.add_range(other[0])
        right, condition = f"{other[0]} {alias}", f"{alias}.{other[1]} = {left[0]}.{own[1]}"
        chance = self.rng.random()
        if chance < 0.15 and len(self.ranges) < 4:
            right = f"({right}{self.join(self.ranges[-1])})"
        elif chance < 0.25:
            condition += f" OR {alias}.{self.rng.choice(RELATIONS[other[0]].indexed)} = {left[0]}.{own[1]} + 1"
        elif chance < 0.35:
            condition += f" AND {alias}.{RELATIONS[other[0]].key[0]} % 3 > 0"
        return f" {self.rng.choice(['JOIN', 'LEFT JOIN'])} {right} ON {condition}"

    def column(self, of=None, kinds=("indexed",)):
        alias, name = of or self.rng.choice(self.ranges)
        return f"{alias}.{self.rng.choice([each for kind in kinds for each in getattr(RELATIONS[name], kind)])}"

    def term(self, of):
        column, filters, chance = self.column(of), RELATIONS[of[1]].filters, self.rng.random()
        if chance < 0.25 and filters:
            form = self.rng.choice(filters)
            return form.format(of[0], "{1}" in form and self.number(),
                               "{2}" in form and self.value(f"{self.below(256):02x}%", "text"),
                               "{3}" in form and self.value("new", "text"))
        if chance < 0.35:
            return f"{column} IN ({', '.join(self.number() for _ in range(self.rng.choice([2, 12])))})"
        if chance < 0.42:
            listed = ",".join(str(self.below(300)) for _ in range(self.rng.choice([1, 30])))
            return f"{column} = ANY ({self.value('{' + listed + '}', 'int[]')})"
        if chance < 0.52:
            low = self.number()
            return f"{column} BETWEEN {low} AND {low} + 3"
        return f"{column} = {self.number()}"

    def condition(self):
        of, chance = self.rng.choice(self.ranges), self.rng.random()
        if chance < 0.2:
            return f"({self.term(of)} OR {self.term(of)}{' AND ' + self.term(of) if chance < 0.05 else ''})"
        if chance < 0.35:
            given, unset = self.number(), self.value(None, "int")
            return (f"({given} IS NULL OR {self.column(of)} = {given})"
                    f" AND ({unset} IS NULL OR {self.column()} = {unset})")
        if chance < 0.42:
            return f"{self.term(of)} AND {self.rng.choice(['', 'NOT '])}EXISTS (SELECT FROM line WHERE product = " \
                   f"{self.column()} AND amount > 7)"
        return self.term(of)

    def directed(self, columns):
        return ", ".join(each + self.rng.choice(["", "", " DESC"]) for each in columns)

    def limit(self):
        offset = f" OFFSET {self.value(self.rng.choice([0, 40]), 'int')}" if self.rng.random() < 0.2 else ""
        return f" LIMIT {self.value(self.rng.choice([1, 20, 200]), 'int')}{offset}"

    def statement(self):
        first = self.rng.choice(list(RELATIONS))
        source = f" FROM {first} {self.add_range(first)}"
        for _ in range(self.rng.choice([0, 0, 1, 1, 2, 3])):
            source += self.join(self.rng.choice(self.ranges))
        is_page = self.rng.random() < 0.35
        if not is_page or self.rng.random() < 0.15:
            source += f" WHERE {self.condition()}"
        lead, chance = self.column(self.ranges[0]), self.rng.random()
        shown = list(dict.fromkeys([lead] + [self.column(kinds=("key", "others")) for _ in range(2)]))
        if chance < 0.07:
            return f"SELECT {self.rng.choice(['count', 'min', 'max'])}({lead}){source}"
        end = self.limit() if is_page or self.rng.random() < 0.3 else ""
        if chance < 0.22:
            return f"SELECT {lead}, count(*), min({shown[-1]}){source} GROUP BY 1 ORDER BY {self.directed('1')}{end}"
        head = ("DISTINCT " if chance < 0.28 else f"DISTINCT ON ({lead}) " if chance < 0.34 else "")
        window = f", count(*) OVER (PARTITION BY {lead})" if 0.34 <= chance < 0.4 else ""
        return f"SELECT {head}{', '.join(shown)}{window}{source} ORDER BY {self.directed(shown)}{end}"


def generate(rng, turn=0):
    """The turns of one seed differ only in their values."""
    builder = Builder(rng, turn)
    return Statement(builder.statement(), builder.values)
