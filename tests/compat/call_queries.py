"""call_queries.py: one call of an operator, function, aggregate or cast over the values of values.py.

The signatures come from PostgreSQL's catalogs: all operators and casts over these types, and all forms of
each function whose name RustyDB lists. A query has one call, so both servers have to fail alike.
SPDX-License-Identifier: Apache-2.0
"""
import random
import re

import values

schema = values.schema

SIGNATURES = """
WITH calls (kind, name, types) AS (
    SELECT 'o', oprname, array_remove(ARRAY[oprleft, oprright], 0) FROM pg_operator
    UNION ALL SELECT 'c', typname, ARRAY[castsource] FROM pg_cast JOIN pg_type t ON t.oid = casttarget
    UNION ALL SELECT prokind::text, proname, proargtypes::oid[] FROM pg_proc p
        WHERE provolatile <> 'v' AND pronargs > 0 AND prokind <> 'w' AND provariadic IN (0, '"any"'::regtype)
        AND oid NOT IN (SELECT oprcode FROM pg_operator WHERE obj_description(oprcode) LIKE 'implementation of%')
        AND oid NOT IN (SELECT aggfnoid FROM pg_aggregate WHERE aggkind <> 'n')
        AND prorettype <> 'cstring'::regtype AND proname NOT IN (SELECT typname FROM pg_type WHERE typtype = 'b'))
SELECT kind, name, (SELECT string_agg(typname, ' ' ORDER BY no)
    FROM unnest(types) WITH ORDINALITY u (id, no) JOIN pg_type t ON t.oid = id) FROM calls ORDER BY 1, 2, 3
"""
# These functions describe the server, or make results as large as an argument says.
LEFT_OUT = re.compile(r"_?pg_(?!typeof|size|lsn)|has_|to_reg|current_|.*_description|.*send$|generate_series|repeat|[lr]pad|array_fill|factorial")
RANGES = {"int4": "int4", "int8": "int8", "num": "numeric", "date": "date", "ts": "timestamp", "tstz": "timestamptz"}
ELEMENTS = [name[1:] for name in values.VALUES if name.startswith("_")]
signatures = []


def prepare(ours, theirs):
    """Reads the signatures; the arguments are functions that give the rows of a query."""
    names = set(ours("SELECT proname FROM pg_proc"))
    for row in theirs(SIGNATURES):
        kind, (name, types) = row[0], row[2:].rsplit("|", 1)
        wanted = kind == "o" or (name in values.VALUES if kind == "c" else name in names and not LEFT_OUT.match(name))
        is_age_of_id = types == "xid" and name.endswith("age")  # It depends on the server's history.
        if wanted and not is_age_of_id and all(t in values.VALUES or t == "record" or t.startswith("any") for t in types.split()):
            is_comparison = name in ("=", "<>", "<", "<=", ">", ">=")
            signatures.extend([(kind, name, types.split())] * (1 if is_comparison else 3))


def actual_types(rng, types):
    """Chooses types that fit each other for the polymorphic arguments."""
    prefix, element = rng.choice(list(RANGES.items()))
    if not any("range" in name for name in types):
        element = rng.choice(ELEMENTS if {"anyarray", "anycompatiblearray"} & set(types) else list(values.VALUES))
    chosen = {"anyelement": element, "anycompatible": element, "anynonarray": element.lstrip("_"), "anyenum": "mood",
              "anyarray": "_" + element, "anycompatiblearray": "_" + element, "record": "pair",
              "anyrange": prefix + "range", "anymultirange": prefix + "multirange"}
    return [rng.choice(list(values.VALUES)) if name == "any" else chosen.get(name, name) for name in types]


def statement(seed):
    rng = random.Random(seed)
    kind, name, types = rng.choice(signatures)
    types = actual_types(rng, types)
    varying = rng.randrange(len(types))
    args = [f"c_{t}" if i == varying or rng.randrange(4) == 0 else values.constant(rng, t) for i, t in enumerate(types)]
    first = rng.randrange(values.ROW_COUNT)
    rows = f"FROM plain WHERE id BETWEEN {first} AND {first + rng.choice([0, 3, 9])}"
    if kind == "o":
        call = " ".join(args[:-1] + [name, args[-1]])
    elif kind == "c":
        call = f'{args[0]}::"{name}"'
    else:
        call = f'"{name}"({", ".join(args)}{" ORDER BY id" * (kind == "a")})'
    shown = f"array_agg({args[varying]}::text ORDER BY id)" if kind == "a" else args[varying]
    return f"SELECT *, pg_typeof(result) FROM (SELECT {shown}, {call} AS result {rows}) x"
