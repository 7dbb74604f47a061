"""literal_queries.py: queries with literals in the places for which shared plans have rules of their own.

They are meant for --vary, which changes the last digit or letter of a literal.
SPDX-License-Identifier: Apache-2.0
"""
import random
import re

SETUP = """
DROP TABLE IF EXISTS lt, lp, lh CASCADE;
DROP TYPE IF EXISTS lpair, lstate;
DROP SEQUENCE IF EXISTS ls_a, ls_b;
CREATE SEQUENCE ls_a; CREATE SEQUENCE ls_b;
CREATE TYPE lstate AS ENUM ('sc', 'sa', 'sb');
CREATE TYPE lpair AS (s lstate, n int);
CREATE TABLE lt (id int PRIMARY KEY, k int, s lstate, j jsonb, r int4range, p lpair, net cidr, bits bit(2));
INSERT INTO lt SELECT i, nullif(i % 7, 5),
    (CASE WHEN i % 40 = 0 THEN 'sa' WHEN i % 9 = 0 THEN 'sc' ELSE 'sb' END)::lstate,
    jsonb_build_object('a', i % 3, 'b', i % 4, 'c', i % 5), int4range(i % 9, i % 9 + 2), ROW('sa', i % 4)::lpair,
    ('10.0.' || i % 5 || '.0/24')::cidr, (i % 4)::bit(2) FROM generate_series(1, 400) i;
CREATE INDEX ON lt (s); CREATE INDEX ON lt (k) WHERE s = 'sa';
CREATE INDEX ON lt ((j ->> 'a')); CREATE INDEX ON lt ((id % 13));
CREATE TABLE lp (LIKE lt) PARTITION BY LIST (s);
CREATE TABLE lp_a PARTITION OF lp FOR VALUES IN ('sa');
CREATE TABLE lp_rest PARTITION OF lp DEFAULT PARTITION BY LIST ((id % 3));
CREATE TABLE lp_0 PARTITION OF lp_rest FOR VALUES IN (0);
CREATE TABLE lp_1 PARTITION OF lp_rest FOR VALUES IN (1, 2);
CREATE INDEX ON lp_1 ((j ->> 'b'));
CREATE TABLE lh (LIKE lt);
CREATE TABLE lh_even (CHECK (id % 2 = 0)) INHERITS (lh);
CREATE TABLE lh_a (CHECK (s = 'sa')) INHERITS (lh);
INSERT INTO lp TABLE lt;
INSERT INTO lh_even SELECT * FROM lt WHERE id % 2 = 0;
INSERT INTO lh_a SELECT * FROM lt WHERE s = 'sa';
ANALYZE lt, lp, lh;
"""
# Each {n} is a digit, each {c} a letter, each {t} a table and each {test} one of TESTS.
TESTS = [
    "s = 's{c}'", "s IN ('s{c}', 's{c}')", "s > 's{c}'", "s = 's{c}' AND k = {n}", "s <> ALL (ARRAY['s{c}'::lstate])",
    "j ->> '{c}' = '{n}'", "id % {n} = {n}", "id % 1{n} = {n}", "COALESCE(k, {n}) > {n}", "(s = 's{c}') IS TRUE",
    "r && '[0,{n}]'", "p = '(sa,{n})'::lpair", "net <<= '10.0.0.0/2{n}'", "bits = '0{n}'", "j @? '$.{c} ? (@ > {n})'",
]
RESTART = "SELECT setval('ls_a', 1), setval('ls_b', 9); "
FORMS = [
    "SELECT id FROM {t} WHERE {test}",
    "SELECT id FROM {t} WHERE {test} AND {test}",
    "SELECT id FROM {t} WHERE {test} OR {test}",
    "SELECT id FROM {t} WHERE {test} ORDER BY j ->> '{c}', id LIMIT {n}",
    "SELECT a.id, b.k FROM (SELECT id FROM {t} WHERE {test} ORDER BY id LIMIT {n} OFFSET {n}) a JOIN lt b USING (id)",
    "SELECT id, (SELECT b.id FROM {t} b WHERE b.k = a.k ORDER BY 1 LIMIT 1 OFFSET {n}) FROM lt a WHERE id < 2{n}",
    "SELECT id FROM lt a WHERE {test} AND EXISTS (SELECT FROM {t} b WHERE b.id = a.id + {n} LIMIT {n})",
    "SELECT id FROM lt WHERE id IN (SELECT id FROM {t} ORDER BY id DESC LIMIT {n}) ORDER BY id LIMIT {n}",
    "WITH w AS (SELECT id FROM {t} ORDER BY id LIMIT {n}) TABLE w UNION ALL (TABLE w ORDER BY id OFFSET {n})",
    "SELECT count(a.id), count(b.id) FROM {t} a FULL JOIN lt b ON a.id = b.id + {n} AND a.k > {n} AND {n} <= {n}",
    "SELECT id, sum(id) OVER (ORDER BY id % {n} RANGE {n} PRECEDING) FROM {t} WHERE {test}",
    "SELECT sum(k) OVER (ORDER BY id ROWS {n} PRECEDING), max(k) OVER (ORDER BY id ROWS {n} PRECEDING) FROM lt",
    "SELECT id % {n}, count(*) + {n} FROM {t} GROUP BY ROLLUP (id % {n}, k) HAVING count(*) > {n}",
    "SELECT k + {n}, k * {n}, sum(id / {n}) FROM {t} GROUP BY CUBE (k, k + {n})",
    "SELECT k * {n}, k * 0{n}, k * '{n}', count(*) FROM {t} GROUP BY ROLLUP (k, k * {n})",
    "SELECT k * {n}.0, k * {n}.00, k * 0{n}.0, count(*) FROM {t} GROUP BY CUBE (k, k * {n}.0)",
    "SELECT j ->> '{c}', j ->> '{c}'::varchar, count(*) FROM {t} GROUP BY CUBE (j, j ->> '{c}')",
    "SELECT id, count(*) OVER (PARTITION BY id % 1{n}), sum(k) OVER (PARTITION BY id % 1{n} ORDER BY k % 1{n}) FROM lt",
    "SELECT * FROM (SELECT id, k + {n} AS g, rank() OVER (PARTITION BY k + {n} ORDER BY id) FROM {t}) s WHERE g = {n}",
    RESTART + "SELECT nextval('ls_a') + {n} FROM lt WHERE id < 4 ORDER BY nextval('ls_a') + {n}",
    RESTART + "SELECT array_agg(nextval('ls_a') * {n} ORDER BY nextval('ls_a') * {n}) FROM lt WHERE id < 4",
    "SELECT {n} AS a, {n}, k + {n}, sum({n}) OVER () FROM {t} GROUP BY CUBE (a, k)",
    "SELECT '{c}' AS a, '{c}' || k, {n} + {n}, generate_series(0, {n}) FROM lt GROUP BY ROLLUP (k, a, {n} + {n})",
    "SELECT 'x & {c}'::tsquery",
    RESTART + "SELECT nextval('ls_{c}') FROM lt WHERE id < 4 ORDER BY nextval('ls_{c}')",
    RESTART + "SELECT nextval('ls_{c}'), currval('ls_{c}') FROM lt WHERE id < 4",
    "SELECT count(*), 'int{n}'::regtype FROM lp WHERE tableoid = 'lp_{n}'::regclass",
    "SELECT relname, relkind FROM pg_class WHERE oid = ANY ('{lt,lp_{n}}'::regclass[]) OR oid = 'ls_{c}'::regclass",
    "SET app.one = '{c}'; SET app.two = 0{n}; SELECT current_setting('app.one'), current_setting('app.two')",
    "SET app.one = -{n} \\; SET app.two = {n}.5{n} \\; SELECT current_setting('app.one'), current_setting('app.two')",
    "SELECT set_config('app.{c}', '{c}', false); SELECT current_setting('app.{c}', true)",
]


def schema():
    return SETUP


def statement(seed):
    rng = random.Random(seed)
    choices = {"n": "01234", "c": "abc", "t": ["lt", "lp", "lh"], "test": TESTS}

    def fill(text):
        return re.sub(r"\{(\w+)\}", lambda match: fill(rng.choice(choices[match[1]])), text)

    return fill(rng.choice(FORMS))
