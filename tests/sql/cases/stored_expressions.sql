-- how expressions that definitions keep are shown: pg_get_expr, pg_get_constraintdef
CREATE TABLE e (
    i int, s smallint, l bigint, n numeric(10,2), f float8, t text, v varchar(10), c char(3), b bool,
    d date, ts timestamp, tz timestamptz, arr int[], "Q u" int, "select" text,
    CONSTRAINT c01 CHECK (i > 0 AND i < 10 OR i = 20),
    CONSTRAINT c02 CHECK (i + 1 * 2 - s > l),
    CONSTRAINT c03 CHECK ((i + 1) * 2 > 5),
    CONSTRAINT c04 CHECK (n > 0),
    CONSTRAINT c05 CHECK (n >= -1.5),
    CONSTRAINT c06 CHECK (i > -1),
    CONSTRAINT c07 CHECK (l < 5000000000),
    CONSTRAINT c08 CHECK (f > 1.5 AND f < 1e10),
    CONSTRAINT c09 CHECK (t LIKE 'a%' AND t NOT LIKE '%b'),
    CONSTRAINT c10 CHECK (v LIKE 'a%'),
    CONSTRAINT c11 CHECK (v = 'abc'),
    CONSTRAINT c12 CHECK (v IN ('a', 'b', 'c')),
    CONSTRAINT c13 CHECK (t IN ('a', 'b')),
    CONSTRAINT c14 CHECK (i IN (1, 2, 3)),
    CONSTRAINT c15 CHECK (i NOT IN (4, 5)),
    CONSTRAINT c16 CHECK (c = 'abc'),
    CONSTRAINT c17 CHECK (i BETWEEN 1 AND 10),
    CONSTRAINT c18 CHECK (NOT b),
    CONSTRAINT c19 CHECK (b IS TRUE OR b IS NOT FALSE),
    CONSTRAINT c20 CHECK (t IS NULL OR t IS NOT NULL AND i IS NOT NULL),
    CONSTRAINT c21 CHECK (i IS DISTINCT FROM 5),
    CONSTRAINT c22 CHECK (CASE WHEN i > 0 THEN t = 'a' ELSE true END),
    CONSTRAINT c23 CHECK (CASE i WHEN 1 THEN 'a' WHEN 2 THEN 'b' END = t),
    CONSTRAINT c24 CHECK (COALESCE(i, 1) > 0 AND NULLIF(i, 5) > 0),
    CONSTRAINT c25 CHECK (GREATEST(i, 1) > LEAST(i, 5)),
    CONSTRAINT c26 CHECK (d > '2020-01-01' AND d < date '2030-01-01'),
    CONSTRAINT c27 CHECK (ts > '2020-01-01 10:00'),
    CONSTRAINT c28 CHECK (length(t) + char_length(v) > 3),
    CONSTRAINT c29 CHECK (upper(t) = t || 'x' || v),
    CONSTRAINT c30 CHECK (i::text = t),
    CONSTRAINT c31 CHECK (t::int = i),
    CONSTRAINT c32 CHECK (arr[1] > 0 AND i = ANY (arr)),
    CONSTRAINT c33 CHECK (i = ANY (ARRAY[1, 2]) AND i <> ALL ('{3,4}'::int[])),
    CONSTRAINT c34 CHECK ("Q u" > 0 AND "select" <> ''),
    CONSTRAINT c35 CHECK (extract(year FROM d) > 2000),
    CONSTRAINT c36 CHECK (substring(t FROM 1 FOR 2) = 'ab'),
    CONSTRAINT c37 CHECK (position('x' IN t) > 0),
    CONSTRAINT c38 CHECK (trim(t) = t AND trim(LEADING 'x' FROM t) = t),
    CONSTRAINT c39 CHECK (d <= current_date),
    CONSTRAINT c40 CHECK (tz <= now() AND tz < current_timestamp),
    CONSTRAINT c41 CHECK (NOT (i > 1 AND i < 3)),
    CONSTRAINT c42 CHECK (i > 1 AND (s > 1 OR l > 1) AND NOT b),
    CONSTRAINT c43 CHECK (-i < 5),
    CONSTRAINT c44 CHECK (t ~ '^[a-z]+$' AND t !~* 'x'),
    CONSTRAINT c45 CHECK (v::text <> ''::text AND t::varchar(5) = 'a'),
    CONSTRAINT c46 CHECK (i % 2 = 0 AND i / 2 > 0 AND 2 - (i - 1) > 0),
    CONSTRAINT c47 CHECK (lower(v) = 'a' AND (t || v) = 'ab'),
    CONSTRAINT c48 CHECK (n = 1 AND f = 1 AND s = 1),
    CONSTRAINT c49 CHECK (b = (i > 0)),
    CONSTRAINT c50 CHECK ((i > 0) IS NOT NULL),
    CONSTRAINT c51 CHECK (ts AT TIME ZONE 'UTC' < tz),
    CONSTRAINT c52 CHECK (t = 'it''s' OR t = 'back\slash')
);
SELECT conname, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true)
FROM pg_constraint WHERE conrelid = 'e'::regclass ORDER BY conname;
SELECT conname, conkey FROM pg_constraint WHERE conrelid = 'e'::regclass AND conname IN ('c02', 'c34', 'c42') ORDER BY conname;
DROP TABLE e;

CREATE TABLE d (
    a int DEFAULT 1 + 2 * 3, b int DEFAULT -5, c numeric DEFAULT 1.50, d numeric(5,2) DEFAULT 0,
    e text DEFAULT 'x' || 'y', f varchar(5) DEFAULT 'abc', g date DEFAULT current_date,
    h timestamp DEFAULT now(), i timestamptz DEFAULT CURRENT_TIMESTAMP, j bool DEFAULT false,
    k bigint DEFAULT 5, l int[] DEFAULT '{1,2}', m int[] DEFAULT ARRAY[1, 2], n text DEFAULT current_user,
    o timestamp(3) DEFAULT localtimestamp(3), p int DEFAULT (1 + 2) * 3, q text DEFAULT upper('x'::text),
    r char(3) DEFAULT 'a', s float8 DEFAULT 1.5, u smallint DEFAULT 3, w text DEFAULT NULL, x serial
);
SELECT adnum, pg_get_expr(adbin, adrelid), pg_get_expr(adbin, adrelid, true) FROM pg_attrdef WHERE adrelid = 'd'::regclass ORDER BY adnum;
SELECT column_name, column_default FROM information_schema.columns WHERE table_name = 'd' ORDER BY ordinal_position;
\d d
DROP TABLE d;
-- The field of EXTRACT stays one string in the stored text.
CREATE VIEW odd_field AS SELECT extract('day FROM current_date) * 0 + extract(year' FROM date '2020-01-02') AS a;
SELECT * FROM odd_field;
DROP VIEW odd_field;
