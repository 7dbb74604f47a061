-- A binary array may name any type of a user for its elements, but no other built-in type.
CREATE DOMAIN small AS int CHECK (VALUE < 10);
CREATE TYPE one AS ENUM ('a');
CREATE TYPE other AS ENUM ('a');
CREATE TABLE t (d small[], e one[]);
\copy t FROM PROGRAM 'psql -Xc "COPY (SELECT ARRAY[1::small], ARRAY[enum_first(NULL::other)]) TO STDOUT (FORMAT binary)"' (FORMAT binary)
\copy t (d) FROM PROGRAM 'psql -Xc "COPY (SELECT ARRAY[2]) TO STDOUT (FORMAT binary)"' (FORMAT binary)
\set VERBOSITY sqlstate
\copy t (d) FROM PROGRAM 'psql -Xc "COPY (SELECT ARRAY[10]) TO STDOUT (FORMAT binary)"' (FORMAT binary)
SELECT * FROM t;
CREATE TABLE plain (n int[]);
\copy plain FROM PROGRAM 'psql -Xc "COPY (SELECT ARRAY[1::real]) TO STDOUT (FORMAT binary)"' (FORMAT binary)
\set VERBOSITY default
DROP TABLE t, plain;
DROP TYPE small, one, other;
