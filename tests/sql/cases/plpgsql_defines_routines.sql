-- A body may create a routine whose own body has semicolons, CASE .. END and INTO.
CREATE TABLE noted (a int);
DO $$
#option dump
DECLARE n int;
BEGIN
    CREATE FUNCTION sign_of(a int) RETURNS text BEGIN ATOMIC
        SELECT 1;
        SELECT CASE WHEN a < 0 THEN 'minus' ELSE 'plus' END;
    END;
    IF true THEN
        CREATE OR REPLACE PROCEDURE note(a int) BEGIN ATOMIC INSERT INTO noted VALUES ($1); END;
    END IF;
    CREATE PROCEDURE idle() BEGIN ATOMIC END;
    CREATE FUNCTION twice(a int) RETURNS int RETURN CASE WHEN a > 0 THEN 2 * a END;
    CALL note(twice(2));
    SELECT a INTO n FROM noted;
    RAISE NOTICE '% %', sign_of(-1), n;
END $$;
\set VERBOSITY sqlstate
DO $$ BEGIN CREATE FUNCTION open_end() RETURNS int BEGIN ATOMIC SELECT 1; $$;
DO $$ BEGIN CREATE FUNCTION open_end() RETURNS int BEGIN ATOMIC $$;
DO $$ BEGIN CREATE OR $$;
DO $$ #option other
BEGIN END $$;
DROP ROUTINE sign_of, note, idle, twice;
DROP TABLE noted;
