-- A range type keeps its options.
CREATE TYPE weights AS RANGE (subtype = float8, subtype_diff = float8mi);
CREATE TYPE volumes AS RANGE (subtype = text, collation = "POSIX");
CREATE TYPE odd AS RANGE (subtype = int, subtype_diff = float8mi);
CREATE TYPE odd AS RANGE (subtype = int, subtype_diff = int4mi);
ALTER TYPE volumes RENAME TO tomes;
SELECT rngtypid::regtype, rngcollation, rngsubdiff FROM pg_range WHERE rngtypid >= 16384 ORDER BY rngtypid;
\! pg_dump --schema-only | grep '^    '
DROP TYPE weights, tomes;
-- These subtypes use the operator class of another type.
CREATE TYPE words AS RANGE (subtype = varchar);
CREATE TYPE nets AS RANGE (subtype = cidr);
CREATE TYPE relations AS RANGE (subtype = regclass);
SELECT rngtypid::regtype, opcname FROM pg_range JOIN pg_opclass o ON o.oid = rngsubopc WHERE rngtypid >= 16384 ORDER BY rngtypid;
\! pg_dump --schema-only | grep '^    '
DROP TYPE words, nets, relations;
