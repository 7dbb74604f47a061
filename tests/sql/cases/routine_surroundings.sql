-- What a routine may do below a SET clause, a deferred trigger or a utility statement.
CREATE SCHEMA a; CREATE SCHEMA b;
CREATE TABLE a.t AS SELECT 'in a' AS word;
CREATE TABLE b.t AS SELECT 'in b' AS word;
CREATE FUNCTION word() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT word FROM t); END';
CREATE FUNCTION change(command text, fails bool = false) RETURNS text LANGUAGE plpgsql SET search_path = a AS $$
DECLARE seen text := '';
BEGIN
    FOR i IN 1..2 LOOP
        seen := seen || format('%s/%s/%s ', current_setting('search_path'), to_regclass('t') = 'a.t'::regclass, public.word());
        BEGIN
            IF i = 1 THEN EXECUTE command; END IF;
            IF fails THEN RAISE division_by_zero; END IF;
        EXCEPTION WHEN division_by_zero THEN NULL;
        END;
    END LOOP;
    RETURN seen;
END $$;
CREATE FUNCTION around(command text) RETURNS text LANGUAGE plpgsql SET search_path = a, public SET work_mem = '5MB' AS $$
BEGIN RETURN public.change(command) || 'then ' || current_setting('search_path') || '/' || public.word(); END $$;
BEGIN;
SELECT change('SET LOCAL search_path = b'), current_setting('search_path');
SELECT change('SET search_path = b', true), current_setting('search_path');
SELECT around('SELECT set_config(''search_path'', ''b'', true)'), current_setting('search_path');
SELECT around('SET search_path = b');
SHOW search_path;
SELECT public.change('SET LOCAL search_path = b');
SELECT public.change('SELECT 1');
COMMIT;
SHOW search_path;
RESET search_path;
CREATE TABLE t AS SELECT 'in public' AS word;
SELECT change('RESET ALL'), change('RESET search_path');
DROP TABLE t, a.t, b.t;
DROP SCHEMA a, b;
DROP FUNCTION word, change, around;

-- SET CONSTRAINTS fires what the trigger has deferred, and nothing that is under way.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int REFERENCES parent DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE job (id int);
CREATE FUNCTION work() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE NOTICE '% begins %', TG_NAME, NEW.id;
    IF TG_NAME = 'first' AND NEW.id < 10 THEN
        INSERT INTO job VALUES (NEW.id * 10);
        BEGIN
            IF NEW.id = 3 THEN INSERT INTO child VALUES (3); END IF;
            SET CONSTRAINTS ALL IMMEDIATE;
        EXCEPTION WHEN foreign_key_violation THEN RAISE NOTICE 'no parent';
        END;
    END IF;
    RAISE NOTICE '% ends %', TG_NAME, NEW.id;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER first AFTER INSERT ON job DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION work();
CREATE CONSTRAINT TRIGGER second AFTER INSERT ON job DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION work();
INSERT INTO job VALUES (1), (2);
INSERT INTO job VALUES (3);
BEGIN;
INSERT INTO job VALUES (4);
SET CONSTRAINTS first IMMEDIATE;
COMMIT;
DROP TABLE job;
DROP FUNCTION work;

-- PG_CONTEXT.
CREATE FUNCTION stack() RETURNS text LANGUAGE plpgsql AS $$
DECLARE s text;
BEGIN GET DIAGNOSTICS s = PG_CONTEXT; RETURN s; END $$;
CREATE FUNCTION in_sql() RETURNS text LANGUAGE sql AS 'SELECT 1; SELECT stack()';
CREATE FUNCTION inlined() RETURNS text LANGUAGE sql AS 'SELECT stack()';
SELECT in_sql(), inlined();
DO $$ DECLARE s text; BEGIN SELECT in_sql() INTO s; RAISE NOTICE '%', s; END $$;
CREATE FUNCTION tell_stack() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE s text;
BEGIN GET DIAGNOSTICS s = PG_CONTEXT; RAISE NOTICE '% %', TG_WHEN, s; RETURN coalesce(NEW, OLD); END $$;
CREATE TABLE leaf (id int REFERENCES parent ON DELETE CASCADE, label text);
CREATE TRIGGER early BEFORE INSERT OR DELETE ON leaf FOR EACH ROW EXECUTE FUNCTION tell_stack();
CREATE TRIGGER late AFTER INSERT OR DELETE ON leaf FOR EACH ROW EXECUTE FUNCTION tell_stack();
INSERT INTO parent VALUES (1), (2);
COPY leaf FROM STDIN;
1	one
2	two
\.
DELETE FROM parent WHERE id = 1;
DROP TABLE leaf, child;
DROP FUNCTION stack, in_sql, inlined, tell_stack;

-- Definitions.
CREATE FUNCTION make(name text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN EXECUTE format('CREATE TABLE %I AS SELECT 1 AS n', name); RETURN name; END $$;
CREATE FUNCTION run(command text) RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE command; RETURN 1; END';
CREATE TABLE made AS SELECT make('made_' || i) FROM generate_series(1, 2) i;
SELECT * FROM made, made_1, made_2;
COPY (SELECT make(make || '_copy') FROM made) TO STDOUT;
BEGIN;
DECLARE c CURSOR FOR SELECT make(make || '_fetch') FROM made;
FETCH c;
TABLE made_1_fetch;
FETCH c;
COMMIT;
\set VERBOSITY sqlstate
COPY (SELECT run('DROP TABLE made') FROM made) TO STDOUT;
CREATE TABLE lost AS SELECT run('DROP TABLE public.lost');
CREATE TABLE lost AS SELECT run('ALTER TABLE made ADD n int') FROM made;
\set VERBOSITY default
DROP TABLE made, made_1, made_2, made_1_copy, made_2_copy, made_1_fetch, made_2_fetch;
DROP FUNCTION make, run;

-- Targets and row variables.
CREATE TYPE pair AS (x int, y int);
CREATE TYPE box_of AS (p pair, n int);
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TEMP TABLE scratch (id positive, gone int, label varchar(4), p pair);
ALTER TABLE scratch DROP gone;
DO $$
DECLARE b box_of; r scratch%ROWTYPE; am pg_am%ROWTYPE;
BEGIN
    SELECT '(1,2)', 3 INTO b.p.x, b.n;
    RAISE NOTICE '%', b;
    FOR b.p.y IN SELECT ROW(5, 6)::pair LOOP RAISE NOTICE '%', b; END LOOP;
    r := '(1,"a b","(3,4)")';
    RAISE NOTICE '% % %', r.id + 1, r.label, (r.p).y;
    r := '(2,,)'::text;
    am := '(1,mine,-,t)';
    RAISE NOTICE '% %', r, am.amname;
    BEGIN r := '(0,,)'::text; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%', SQLERRM; END;
    BEGIN r := '(1,too long,)'::text; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%', SQLERRM; END;
    BEGIN r := '(1)'::text; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%', SQLERRM; END;
    BEGIN GET DIAGNOSTICS b.p.x = ROW_COUNT; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%', SQLERRM; END;
END $$;
\set VERBOSITY sqlstate
DO $$ <<l>> DECLARE b box_of; BEGIN FOR l.b.p.x IN SELECT 1 LOOP END LOOP; END $$;
DO $$ <<l>> DECLARE b box_of; BEGIN GET DIAGNOSTICS l.b.p.x = ROW_COUNT; END $$;
\set VERBOSITY default
DROP TABLE scratch, parent;
DROP TYPE box_of, pair, positive;
