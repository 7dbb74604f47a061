-- Triggers that COPY and TRUNCATE fire may change definitions, except those of their tables.
CREATE TABLE log (day int, what text);
CREATE FUNCTION route() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF to_regclass('log_' || NEW.day) IS NULL THEN
        EXECUTE format('CREATE TABLE log_%s (CHECK (day = %1$s)) INHERITS (log)', NEW.day);
        EXECUTE format('CREATE INDEX ON log_%s (what)', NEW.day);
    END IF;
    EXECUTE format('INSERT INTO log_%s SELECT ($1).*', NEW.day) USING NEW;
    RETURN CASE WHEN NEW.what = 'kept' THEN NEW END;
END $$;
CREATE TRIGGER route BEFORE INSERT ON log FOR EACH ROW EXECUTE FUNCTION route();
COPY log FROM stdin;
1	a
2	kept
1	b
3	kept
\.
BEGIN;
CREATE TABLE early ();
COPY log FROM stdin;
4	c
5	kept
4	d
\.
SELECT tableoid::regclass, * FROM log ORDER BY day, what, tableoid::regclass::text;
ROLLBACK;
COPY log FROM stdin;
6	e
bad	f
\.
INSERT INTO log VALUES (7, 'g'), (8, 'kept'), (7, 'h');
SELECT count(*), to_regclass('log_4'), to_regclass('log_6') FROM log;
CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE TG_ARGV[0]; RETURN NEW; END $$;
CREATE TABLE t (a int) PARTITION BY LIST (a);
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1);
CREATE TRIGGER a BEFORE INSERT OR TRUNCATE ON t EXECUTE FUNCTION run('CREATE TABLE saved AS TABLE t');
CREATE TRIGGER b AFTER INSERT OR TRUNCATE ON t EXECUTE FUNCTION run('ALTER TABLE saved ADD b int DEFAULT 7');
COPY t FROM stdin;
1
\.
TABLE saved;
DROP TABLE saved;
TRUNCATE t;
TABLE saved;
TABLE t;
DROP TRIGGER b ON t;
CREATE OR REPLACE TRIGGER a BEFORE TRUNCATE ON t EXECUTE FUNCTION run('DROP TABLE t1');
TRUNCATE t;
CREATE OR REPLACE TRIGGER a AFTER TRUNCATE ON t EXECUTE FUNCTION run('ALTER TABLE t ADD b int');
TRUNCATE t;
\set VERBOSITY sqlstate
CREATE TRIGGER c BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION run('ALTER TABLE t1 ALTER a SET NOT NULL');
COPY t FROM stdin;
1
\.
CREATE OR REPLACE TRIGGER c BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION run('CREATE TABLE t2 PARTITION OF t DEFAULT');
COPY t FROM stdin;
1
\.
CREATE INDEX t_a ON t (a);
CREATE OR REPLACE TRIGGER c BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION run('DROP INDEX t_a');
COPY t FROM stdin;
1
\.
CREATE OR REPLACE TRIGGER c BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION run('CREATE INDEX ON t1 (a)');
COPY t FROM stdin;
1
\.
\set VERBOSITY default
-- EXECUTE .. USING knows the fields of the rows of a temporary table.
CREATE TEMP TABLE scratch (gone int, day int, what text);
ALTER TABLE scratch DROP gone;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    was text;
    is_now text;
BEGIN
    EXECUTE 'SELECT ($2).what, $3.what || $1' INTO was, is_now USING '!'::text, OLD, NEW;
    RAISE NOTICE '% to %', was, is_now;
    EXECUTE 'INSERT INTO log_1 SELECT ($1).*' USING NEW;
    RETURN NEW;
END $$;
CREATE TRIGGER tell BEFORE INSERT OR UPDATE ON scratch FOR EACH ROW EXECUTE FUNCTION tell();
INSERT INTO scratch VALUES (1, 'x');
UPDATE scratch SET what = 'y';
SELECT what FROM log_1 ORDER BY 1;
SET client_min_messages = warning;
DROP TABLE log, t, saved, scratch CASCADE;
DROP FUNCTION route, run, tell;
