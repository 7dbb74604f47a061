"""values.py: common and extreme values of every type, and two tables with a column for each type.

The tables `plain` and `indexed` have the same rows; `indexed` has an index on each column that has an order.
SPDX-License-Identifier: Apache-2.0
"""
import random

ROW_COUNT = 24

# By the name in pg_type. A semicolon separates the values.
VALUES = {name: text.split(";") for name, text in {
    "bool": "t;f",
    "int2": "0;1;-1;2;7;100;32767;-32768",
    "int4": "0;1;-1;2;3;-3;5;8;12;31;64;2024;2147483647;-2147483648",
    "int8": "0;1;-1;2;7;1000;4294967296;9007199254740993;9223372036854775807;-9223372036854775808",
    "float4": "0;1;-1.5;0.1;2.5;100;16777216;3e38;1e-37;NaN;Infinity;-Infinity",
    "float8": "0;1;-1;0.5;0.1;2.5;-7.25;90;9007199254740992;1e308;1e-300;NaN;Infinity;-Infinity",
    "numeric": "0;1;-1;0.5;2.50;0.1;-7.125;100;12345678901234567890.123456789;0.000000001;NaN;Infinity;-Infinity",
    "money": "0;1;-2.25;1000.50;0.01;123456789.99",
    "text": r";a;b;A;abc;a ; a b ;äÖ€;a,b,,c;1;-2.5;%b_;(a)|b*;it's;a\b;g;day;month;epoch;UTC;Asia/Kolkata;hex;YYYY-MM-DD",
    "varchar": ";a;b;abc;a ;äÖ€;1",
    "bpchar": ";a;b  ;abc; a;äÖ€;1",
    "name": ";a;b;abc;Abc d;UTF8",
    "char": ";a;A;1;z",
    "bytea": r"\x;\x00;\x0000;\x61;\x616263;\xff00fe;\x5c27;\xc3a4",
    "date": "2024-02-29;2024-03-31;2023-12-31;2000-01-01;1969-07-20;0001-01-01;0044-03-15 BC;300000-01-01;infinity;-infinity",
    "time": "00:00;24:00;12:00;01:02:03.456789;23:59:59.999999",
    "timetz": "00:00+00;24:00-03;12:00+00;13:00+01;01:02:03.456+05:30;23:59:59-15:59",
    "timestamp": "2024-02-29;2024-03-31 02:30;2024-10-27 02:30;1999-12-31 23:59:59.999999;1900-01-01 12:00:00.5;"
                 "0044-03-15 10:00 BC;294000-06-01;infinity;-infinity",
    "timestamptz": "2024-02-29 00:00+01;2024-03-30 01:30+00;2024-10-27 00:30+00;2024-10-27 01:30+00;1999-12-31 23:59:59.999999+00;"
                   "1880-01-01 12:00+00;0044-03-15 10:00+00 BC;2100-07-01 00:00+00;infinity;-infinity",
    "interval": "0;1 day;25 hours;1 mon;-1 year 2 mons;1 mon -3 days 04:05:06.789;-00:00:00.000001;45 days;15 min;1000 years",
    "uuid": "00000000-0000-0000-0000-000000000000;80000000-0000-4000-8000-0000000000ff;7fffffff-ffff-ffff-ffff-ffffffffffff",
    "inet": "10.1.2.3;10.1.2.3/8;10.0.0.0/8;0.0.0.0/0;255.255.255.255;::1;::ffff:1.2.3.4;2001:db8::1/64;192.168.1.130/25",
    "cidr": "10/8;10.1.2.3/32;0.0.0.0/0;192.168.1.128/25;2001:db8::/32;::/0",
    "macaddr": "00:00:00:00:00:00;0a:1b:2c:3d:4e:5f;ff:ff:ff:ff:ff:ff",
    "macaddr8": "00:00:00:00:00:00:00:00;0a:1b:2c:ff:fe:3d:4e:5f;ff:ff:ff:ff:ff:ff:ff:ff",
    "bit": "00000;10110;11111;00001",
    "varbit": ";0;1;10;100;10110;11111111;101100001",
    "oid": "0;1;7;4294967295",
    "pg_lsn": "0/0;0/10;A/B;FFFFFFFF/FFFFFFFF",
    "xid": "0;7;4294967295",
    "xid8": "0;7;18446744073709551615",
    "point": "(0,0);(1,2);(-1.5,2);(1,1e10)",
    "json": r'null;1.50;"a";true;[];{};[1, "a" ,null,[2]];{"b":1, "a":{"b":[1,null]},"b":null};"\u00e4\n";[{"a":1,"b":"x"}]',
    "jsonb": r'null;1.50;-3;"a";true;[];{};[1,"a",null,[2]];["a","b"];{"a":1};{"b":null,"a":{"b":[1,null]}};[{"a":1,"b":"x"}]',
    "jsonpath": '$;$.a;strict $.a;$[*];$.**;$[last];$[*] ? (@ > 0);$.a == 1;-$[0] + $a;$.size();$.a.b[0 to 1].type()',
    "int4range": "empty;(,);[1,3);[3,8);[2,2];(,2];[5,);[-2147483648,2147483647)",
    "int8range": "empty;(,);[1,3);[3,8);(,2];[4294967296,)",
    "numrange": "empty;(,);[0,1];(0,1);(1,2.5];[1,1];(,0.5);[100,Infinity]",
    "daterange": "empty;(,);[2024-02-29,2024-03-31];(,2024-02-29);[2000-01-01,infinity];[-infinity,2000-01-01)",
    "tsrange": "empty;(,);[2024-02-29,2024-03-31 02:30];(,2024-02-29);(2000-01-01,infinity]",
    "tstzrange": "empty;(,);[2024-02-29,2024-10-27 00:30+00];(,2024-02-29);(2000-01-01,infinity]",
    "int4multirange": "{};{(,)};{[1,3)};{[1,2),[5,8)};{(,0),[3,)}",
    "int8multirange": "{};{[1,3)};{[1,2),[5,8)};{(,0),[3,)}",
    "nummultirange": "{};{(0,1),(1,2)};{[1,1]};{(,0],[2.5,)}",
    "datemultirange": "{};{[2024-02-29,2024-03-05]};{(,2000-01-01),[2024-03-01,)}",
    "tsmultirange": "{};{[2024-02-29,2024-03-05]};{(,2000-01-01),[2024-03-01,)}",
    "tstzmultirange": "{};{[2024-02-29,2024-03-05]};{(,2000-01-01),[2024-03-01,)}",
    "mood": "sad;fine;glad",
    "positive": "1;2;7;2147483647",
    "pair": '(1,a);(1,b);(1,);(,a);(,);(2,"");(-1,"x, ""y")',
    "_int4": "{};{1};{1,2,3};{3,NULL,1};{NULL};[0:2]={1,2,3};{{1,2},{3,4}};{2,2}",
    "_text": '{};{a};{a,b};{a,b,0};{0};{-1};{a,NULL};{"","NULL","x y"};{{a,1},{b,2}}',
    "_numeric": "{};{0.5,1,2.50};{NaN,NULL}",
    "_float8": "{};{0,0.5,1};{NaN,NULL}",
    "_date": "{};{2000-01-01,2024-02-29};{infinity,NULL}",
    "_jsonb": '{};{1.50,"[]"};{"null",NULL}',
    "_mood": "{};{sad,glad};{fine,NULL}",
    "_pair": '{};{"(1,a)","(,)"};{"(1,)",NULL}',
}.items()}
ORDERED = [name for name in VALUES if name not in ("json", "jsonpath", "point", "xid")]
# The types of a group can be compared with each other.
RELATED = [["int2", "int4", "int8", "float4", "float8", "numeric", "positive"], ["text", "varchar", "bpchar", "name"],
           ["date", "timestamp", "timestamptz"], ["inet", "cidr"], ["bit", "varbit"]]


def type_text(name):
    return f"{name[1:]}[]" if name.startswith("_") else f'"{name}"'


def literal(name, text):
    quoted = "NULL" if text is None else "'" + text.replace("'", "''") + "'"
    return f"{quoted}::{type_text(name)}"


def constant(rng, name):
    return literal(name, rng.choice(VALUES[name] + [None]))


def column_values(name):
    """Every value and NULL occur, most of them more than once."""
    texts = ((VALUES[name] + [None]) * ROW_COUNT)[:ROW_COUNT]
    random.Random(name).shuffle(texts)
    return [literal(name, text) for text in texts]


def schema():
    """The statements that make and fill the tables."""
    columns = ", ".join(f"c_{name} {type_text(name)}" for name in VALUES)
    rows = zip(map(str, range(ROW_COUNT)), *map(column_values, VALUES))
    return f"""
DROP TABLE IF EXISTS plain, indexed;
DROP TYPE IF EXISTS mood, pair;
DROP DOMAIN IF EXISTS positive;
CREATE TYPE mood AS ENUM ('sad', 'glad');
ALTER TYPE mood ADD VALUE 'fine' BEFORE 'glad';
CREATE TYPE pair AS (a int, b text);
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TABLE plain (id int PRIMARY KEY, {columns});
INSERT INTO plain VALUES {', '.join('(' + ', '.join(row) + ')' for row in rows)};
CREATE TABLE indexed AS TABLE plain;
ANALYZE plain;
""" + "".join(f"CREATE INDEX ON indexed (c_{name}{' DESC' * (i % 2)});\n" for i, name in enumerate(ORDERED))
