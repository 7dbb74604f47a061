-- ALTER DOMAIN .. RENAME CONSTRAINT.
CREATE DOMAIN digit AS int CONSTRAINT low CHECK (VALUE >= 0) CONSTRAINT high CHECK (VALUE <= 9);
PREPARE convert (int) AS SELECT $1::digit;
EXECUTE convert (10);
ALTER DOMAIN public.digit RENAME CONSTRAINT high TO at_most_nine;
EXECUTE convert (10);
BEGIN;
ALTER DOMAIN digit RENAME CONSTRAINT low TO undone;
ROLLBACK;
SELECT conname FROM pg_constraint WHERE contypid = 'digit'::regtype ORDER BY 1;
ALTER DOMAIN digit RENAME CONSTRAINT high TO other;
ALTER DOMAIN digit RENAME CONSTRAINT low TO at_most_nine;
ALTER DOMAIN digit DROP CONSTRAINT at_most_nine;
SELECT 10::digit;
DEALLOCATE convert;
DROP DOMAIN digit;
-- The constraints of a domain move to another schema with it.
CREATE SCHEMA former;
CREATE SCHEMA later;
CREATE DOMAIN former.share AS int CONSTRAINT share_low CHECK (VALUE >= 0) CONSTRAINT share_high CHECK (VALUE <= 100);
ALTER DOMAIN former.share SET SCHEMA later;
DROP SCHEMA former;
SELECT conname, connamespace::regnamespace FROM pg_constraint WHERE contypid = 'later.share'::regtype ORDER BY 1;
SELECT constraint_schema, constraint_name FROM information_schema.check_constraints WHERE constraint_name LIKE 'share%' ORDER BY 2;
DROP DOMAIN later.share;
DROP SCHEMA later;
