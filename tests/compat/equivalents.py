"""equivalents.py: other texts for a query, which mean the same but avoid a known weakness of PostgreSQL.

accepted.py accepts an answer of RustyDB that PostgreSQL gives for such a text.
SPDX-License-Identifier: Apache-2.0
"""
import re

# Only PostgreSQL gets these functions.
SCHEMA = """
DROP SCHEMA IF EXISTS equivalent CASCADE;
CREATE SCHEMA equivalent;
CREATE FUNCTION equivalent.part(a int[], i int) RETURNS int IMMUTABLE STRICT LANGUAGE plpgsql
    AS 'BEGIN RETURN a[i]; END';
CREATE FUNCTION equivalent.part(a int[], i int, j int) RETURNS int[] IMMUTABLE STRICT LANGUAGE plpgsql
    AS 'BEGIN RETURN a[i:j]; END';
CREATE FUNCTION equivalent.bucket(x numeric, low numeric, high numeric, n int) RETURNS int LANGUAGE sql
    RETURN CASE WHEN x > least(low, high) AND x < greatest(low, high) AND n > 0 AND abs(high - low) < 'Infinity'
                THEN div((x - low) * n, high - low) + 1 ELSE width_bucket(x, low, high, n) END;
CREATE FUNCTION equivalent.bucket(x float8, low float8, high float8, n int) RETURNS int LANGUAGE sql
    RETURN equivalent.bucket(x::text::numeric, low::text::numeric, high::text::numeric, n);
CREATE FUNCTION equivalent.minus(a inet, n bigint) RETURNS inet LANGUAGE sql RETURN a - n / 2 - (n - n / 2);
CREATE OPERATOR equivalent.- (FUNCTION = equivalent.minus, LEFTARG = inet, RIGHTARG = bigint);
CREATE FUNCTION equivalent.plan(query text, OUT plan jsonb) LANGUAGE plpgsql
    AS $$BEGIN EXECUTE 'EXPLAIN (FORMAT JSON) ' || query INTO plan; END$$;
"""
# A pattern, its replacement, and the name of the accepted difference.
REPLACEMENTS = [
    (r"^(SELECT count\(\*\) FROM \(SELECT) c_\w+ (FROM \w+ UNION ALL SELECT) c_\w+", r"\1 \2",
     "a failing column that nothing reads"),
    (r'"width_bucket"\(', "equivalent.bucket(", "a bucket that PostgreSQL misses"),
    (r'("date_part"\((c_\w+), .*) AS result', r"CASE WHEN \2 IS NOT NULL THEN \1 END AS result",
     "a failing operand that is not needed"),
    (r"((x\d+\.\w+) AS c\d, (?:[^,]+ AS c\d, )?)\2( AS c\d)(?=.* ROLLUP .* ORDER BY )", r"\1coalesce(\2)\3",
     "a sort key that PostgreSQL drops"),
    (r"(.* JOIN LATERAL )", r"SET enable_memoize = off; \1", "a wrong row from PostgreSQL's Memoize"),
    (r'(inet"?) - ', r"\1 OPERATOR(equivalent.-) ", "an overflow in PostgreSQL's negation"),
]


def with_lazy_operands(query):
    """A query of type_queries.py, in a form whose subscripts and comparisons of rows PostgreSQL folds at a NULL.

    Subscripts become strict calls, and `(a, b) < (c, d)` becomes `CASE WHEN a = c THEN b < d ELSE a < c END`.
    """
    groups = [[]]  # the parts of each bracket that is open
    pairs = {}  # the two fields of each row, by its text
    for token in re.findall(r"'[^']*'|\w+|[<>=]+|.", query):
        if token in ("(", "["):
            groups.append([token])
        elif token == "]" and re.match(r"[(a-z]", "".join(groups[-1][1:])):  # The subscripts of jsonb are literals.
            bounds = ", ".join(part for part in groups.pop()[1:] if part != ":")
            groups[-1][-1] = f"equivalent.part({groups[-1][-1]}, {bounds})"
        elif token in (")", "]"):
            parts = groups.pop()
            outer = groups[-1]
            outer.append("".join(parts) + token)
            if len(parts) == 5 and parts[2] == ",":
                pairs[outer[-1]] = parts[1], parts[4]
                if len(outer) >= 5 and outer[-5] in pairs and outer[-3] in ("<", ">="):
                    (a, b), test, (c, d) = pairs[outer[-5]], outer[-3], pairs[outer[-1]]
                    outer[-5:] = [f"CASE WHEN {a} = {c} THEN {b} {test} {d} ELSE {a} {test} {c} END"]
        else:
            groups[-1].append(token)
    return "".join(groups[0])


def texts(kind, query):
    """Pairs of another text and the name of the difference that it explains."""
    others = [(re.sub(pattern, replacement, query), name) for pattern, replacement, name in REPLACEMENTS]
    if kind == "types":
        others.append((with_lazy_operands(query), "a failing operand that is not needed"))
    return [(text, name) for text, name in others if text != query]
