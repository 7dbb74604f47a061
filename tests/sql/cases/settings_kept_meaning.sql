-- A prepared statement and a PL/pgSQL function keep what the settings meant at their analysis.
CREATE TABLE t (a int);
INSERT INTO t VALUES (NULL);
CREATE FUNCTION ran_off(int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN $1 = NULL; END';
CREATE FUNCTION ran_on() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM t WHERE a = NULL); END';
CREATE FUNCTION dynamic() RETURNS bool LANGUAGE plpgsql AS $$DECLARE r bool; BEGIN EXECUTE 'SELECT a = NULL FROM t' INTO r; RETURN r; END$$;
CREATE FUNCTION in_sql() RETURNS bool LANGUAGE sql AS 'SELECT a = NULL FROM t';
PREPARE made_off AS SELECT a = NULL FROM t;
SELECT ran_off(NULL), dynamic(), in_sql(), a = NULL FROM t;
SET transform_null_equals = on;
PREPARE made_on(int) AS SELECT NULL = a, $1 FROM t;
EXECUTE made_off;
SELECT ran_off(NULL), dynamic(), in_sql(), a = NULL FROM t;
SELECT ran_on();
RESET transform_null_equals;
EXECUTE made_on(1);
SELECT ran_on();
-- A new plan for another reason keeps the meaning, too.
CREATE TABLE other (a int);
SET enable_seqscan = off;
EXECUTE made_on(2);
RESET enable_seqscan;
-- A change of the table makes PostgreSQL analyse the statement again.
ALTER TABLE t ADD b int;
EXECUTE made_on(3);
SELECT ran_on();
SET transform_null_equals = on;
DISCARD PLANS;
EXECUTE made_off;
RESET transform_null_equals;
-- The other settings that decide how a text is read.
CREATE FUNCTION texts() RETURNS text LANGUAGE plpgsql AS
    $$BEGIN RETURN length('a\tb') || ' ' || extract(month FROM '1/2/2003'::date) || ' ' || extract(epoch FROM '-1 2:00'::interval); END$$;
PREPARE texts AS SELECT length('a\tb'), extract(month FROM '1/2/2003'::date), extract(epoch FROM '-1 2:00'::interval);
SELECT texts();
SET escape_string_warning = off;
SET standard_conforming_strings = off;
SET DateStyle = DMY;
SET IntervalStyle = sql_standard;
SELECT texts();
EXECUTE texts;
RESET ALL;
DROP FUNCTION ran_off, ran_on, dynamic, in_sql, texts;
DROP TABLE t, other;
