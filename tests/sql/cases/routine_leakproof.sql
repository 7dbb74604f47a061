-- LEAKPROOF is stored, needs a superuser, and lets a condition pass a security barrier.
CREATE ROLE rl_ann;
GRANT CREATE ON SCHEMA public TO rl_ann;
CREATE TABLE t (a int);
INSERT INTO t VALUES (1), (2);
CREATE VIEW v WITH (security_barrier) AS SELECT a FROM t GROUP BY a HAVING sum(a) = 1;
CREATE FUNCTION tells(int) RETURNS bool LANGUAGE plpgsql STABLE LEAKPROOF SET search_path = public
AS $$ BEGIN RAISE NOTICE 'saw %', $1; RETURN true; END $$;
CREATE VIEW flags AS SELECT proname, proleakproof, proconfig FROM pg_proc WHERE proname IN ('tells', 'own', 'says') ORDER BY 1;
SELECT pg_get_functiondef('tells'::regproc);
SELECT * FROM v WHERE tells(a);
ALTER FUNCTION tells NOT LEAKPROOF;
SELECT * FROM v WHERE tells(a);
TABLE flags;
ALTER FUNCTION tells LEAKPROOF RESET ALL;
ALTER FUNCTION tells RENAME TO says;
ALTER FUNCTION says OWNER TO rl_ann;
TABLE flags;
CREATE PROCEDURE p() LANGUAGE sql LEAKPROOF AS '';
SET ROLE rl_ann;
CREATE FUNCTION own() RETURNS int LEAKPROOF RETURN 1;
CREATE FUNCTION own() RETURNS int NOT LEAKPROOF RETURN 1;
ALTER FUNCTION own LEAKPROOF;
ALTER FUNCTION says SET work_mem = '1MB';
RESET ROLE;
TABLE flags;
-- Its owner cannot keep the mark for another body.
SET ROLE rl_ann;
CREATE OR REPLACE FUNCTION says(int) RETURNS bool RETURN true;
RESET ROLE;
TABLE flags;
DROP VIEW v, flags;
DROP TABLE t;
DROP OWNED BY rl_ann;
DROP ROLE rl_ann;
