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
