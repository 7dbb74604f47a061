-- The text of a list of integers has no cast of a narrower column, unless one was written.
CREATE TABLE a (k smallint CHECK (k IN (1, 2)), n int CHECK (n NOT IN (5000000000, 6000000000)), m smallint CHECK (m::int IN (1, 2)));
SELECT pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'a'::regclass ORDER BY conname;
DROP TABLE a;
