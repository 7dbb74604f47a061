-- transform_null_equals, and the SET clauses of routines that a session cannot have.
CREATE TABLE t (a int, b int);
INSERT INTO t VALUES (NULL, 1), (1, 2);
CREATE VIEW before AS SELECT b FROM t WHERE a = NULL;
CREATE FUNCTION plain(int) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT $1 = NULL';
CREATE FUNCTION own(int) RETURNS bool LANGUAGE plpgsql SET transform_null_equals = on AS 'BEGIN RETURN $1 = NULL; END';
SELECT b FROM t WHERE a = NULL AND b > 0;
SELECT plain(a), own(a), a = NULL FROM t ORDER BY b;
SET transform_null_equals = on;
SELECT b FROM t WHERE a = NULL AND b > 0;
SELECT plain(a), own(a), a = NULL FROM t ORDER BY b;
SELECT NULL = a, NULL = NULL, a <> NULL, a = NULL::int, a IN (NULL), CASE a WHEN NULL THEN 1 END, t = NULL,
    a OPERATOR(pg_catalog.=) NULL, (a, b) = (NULL, 1), '{}'::json = NULL FROM t ORDER BY b;
TABLE before;
CREATE VIEW after AS SELECT b FROM t WHERE a = NULL;
RESET transform_null_equals;
TABLE after;
SELECT pg_get_viewdef('before'), pg_get_viewdef('after');
CREATE FUNCTION applied() RETURNS text LANGUAGE sql SET synchronous_commit = remote_apply
    AS $$ INSERT INTO t VALUES (3, 3) RETURNING current_setting('synchronous_commit') $$;
SELECT applied(), current_setting('synchronous_commit');
SELECT proconfig FROM pg_proc WHERE proname = 'applied';
DROP FUNCTION plain, own, applied;
DROP VIEW before, after;
DROP TABLE t;
