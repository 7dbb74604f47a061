-- A CHECK is named after a column only if it reads nothing else.
CREATE TABLE t (a int, b int, CHECK (a > 0), CHECK (length(t::text) > b), CHECK (t IS NOT NULL));
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1;
DROP TABLE t;
