-- The errors of a binary array, row or range whose sizes do not fit. A bytea carries the bytes.
CREATE TYPE single AS (n int);
CREATE TABLE t (a int[], r single, s int4range, m int4multirange);
\set VERBOSITY sqlstate
\setenv SEND 'send() { psql -Xc "COPY (SELECT decode(\'$*\', \'hex\')) TO STDOUT (FORMAT binary)"; }; send'
-- An element overruns the value, has a negative size, or has a part of a size.
\copy t (a) FROM PROGRAM 'eval $SEND 00000001 00000000 00000017 00000001 00000001 00000005 00000007' (FORMAT binary)
\copy t (a) FROM PROGRAM 'eval $SEND 00000001 00000000 00000017 00000001 00000001 fffffffe' (FORMAT binary)
\copy t (a) FROM PROGRAM 'eval $SEND 00000001 00000000 00000017 00000001 00000001 0000' (FORMAT binary)
-- A dimension is negative, also beside an empty one, or ends behind the greatest subscript.
\copy t (a) FROM PROGRAM 'eval $SEND 00000001 00000000 00000017 ffffffff 00000001' (FORMAT binary)
\copy t (a) FROM PROGRAM 'eval $SEND 00000002 00000000 00000017 00000000 00000001 ffffffff 00000001' (FORMAT binary)
\copy t (a) FROM PROGRAM 'eval $SEND 00000001 00000000 00000017 00000002 7fffffff ffffffff ffffffff' (FORMAT binary)
-- A field overruns the value, or names another type.
\copy t (r) FROM PROGRAM 'eval $SEND 00000001 00000017 00000005 00000007' (FORMAT binary)
\copy t (r) FROM PROGRAM 'eval $SEND 00000001 00000019 00000004 00000007' (FORMAT binary)
-- A bound or a range overruns the value, or a byte is left.
\copy t (s) FROM PROGRAM 'eval $SEND 12 00000005 00000007' (FORMAT binary)
\copy t (s) FROM PROGRAM 'eval $SEND 01 00' (FORMAT binary)
\copy t (m) FROM PROGRAM 'eval $SEND 00000001 00000002 01' (FORMAT binary)
\copy t (m) FROM PROGRAM 'eval $SEND 00000000 00' (FORMAT binary)
\copy t (r) FROM PROGRAM 'eval $SEND 00000001 00000017 00000004 00000007' (FORMAT binary)
\set VERBOSITY default
SELECT * FROM t;
DROP TABLE t;
DROP TYPE single;
