-- a trigger of a temporary table may call a function of pg_temp
CREATE TEMP TABLE t (a int);
CREATE FUNCTION pg_temp.twice() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.a := NEW.a * 2; RETURN NEW; END $$;
CREATE TRIGGER twice BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION pg_temp.twice();
INSERT INTO t VALUES (1) RETURNING a;
CREATE OR REPLACE FUNCTION pg_temp.twice() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.a := NEW.a * 20; RETURN NEW; END $$;
INSERT INTO t VALUES (1) RETURNING a;
\set VERBOSITY sqlstate
DROP FUNCTION pg_temp.twice();
SET client_min_messages = warning;
BEGIN;
DROP FUNCTION pg_temp.twice() CASCADE;
INSERT INTO t VALUES (1) RETURNING a;
ROLLBACK;
INSERT INTO t VALUES (1) RETURNING a;
DISCARD TEMP;
SELECT count(*) FROM pg_trigger WHERE tgname = 'twice';
