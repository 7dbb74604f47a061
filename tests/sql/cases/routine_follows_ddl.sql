-- A kept routine follows each change of what it uses, also one that is undone or made while it runs.
\set VERBOSITY terse
CREATE ROLE follows_guest;
CREATE ROLE follows_owner;
CREATE TABLE t (id int, v text);
INSERT INTO t VALUES (1, 'one'), (2, 'two');
GRANT SELECT ON t TO follows_guest;
CREATE TYPE pair AS (a int, b int);
CREATE TYPE mood AS ENUM ('sad');
CREATE DOMAIN small AS int;
CREATE FUNCTION inner_one(bigint) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''bigint''; END';
CREATE FUNCTION whole() RETURNS text LANGUAGE plpgsql AS $$
DECLARE r t%ROWTYPE; p pair; s small := 9; m mood := enum_last(NULL::mood); any_row record;
BEGIN
    SELECT * INTO r FROM t ORDER BY id DESC;
    SELECT * INTO any_row FROM t ORDER BY id DESC;
    p.a := 1;
    RETURN concat_ws(' ', r, any_row, p, s, m, inner_one(1));
END $$;
CREATE FUNCTION last_row() RETURNS t LANGUAGE sql AS 'SELECT 0; SELECT * FROM t ORDER BY id DESC';
CREATE FUNCTION echo(anyelement) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';
CREATE FUNCTION who() RETURNS text LANGUAGE plpgsql SECURITY DEFINER AS 'BEGIN RETURN current_user = ''follows_owner''; END';
\set ALL 'SELECT whole(), last_row(), (SELECT echo(t) FROM t WHERE id = 1), who();'
:ALL
CREATE TABLE apart (id int);
:ALL
ALTER TABLE t ADD w int DEFAULT 7;
:ALL
BEGIN;
ALTER TABLE t ADD x int DEFAULT 8;
ALTER TYPE pair ADD ATTRIBUTE c int;
:ALL
SAVEPOINT s;
CREATE OR REPLACE FUNCTION inner_one(bigint) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''undone''; END';
ALTER FUNCTION who OWNER TO follows_owner;
:ALL
ROLLBACK TO s;
:ALL
ROLLBACK;
:ALL
ALTER TABLE t DROP v;
ALTER TYPE pair DROP ATTRIBUTE b;
ALTER TYPE mood ADD VALUE 'glad';
ALTER FUNCTION who OWNER TO follows_owner;
:ALL
ALTER TYPE mood RENAME VALUE 'glad' TO 'happy';
ALTER FUNCTION inner_one RENAME TO former_one;
CREATE FUNCTION inner_one(int) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''int''; END';
:ALL
ALTER DOMAIN small ADD CONSTRAINT low CHECK (VALUE < 5);
:ALL
ALTER DOMAIN small DROP CONSTRAINT low;

SET ROLE follows_guest;
:ALL
RESET ROLE;
ALTER TABLE t ENABLE ROW LEVEL SECURITY;
CREATE POLICY low ON t USING (id = 1);
SET ROLE follows_guest;
:ALL
RESET ROLE;
REVOKE SELECT ON t FROM follows_guest;
SET ROLE follows_guest;
SELECT whole();
SELECT last_row();
RESET ROLE;

-- The routine recurses after each change.
CREATE FUNCTION grow(n int) RETURNS text LANGUAGE plpgsql AS $$
DECLARE r record; below text := '';
BEGIN
    SELECT * INTO r FROM t WHERE id = 1;
    IF n > 0 THEN
        EXECUTE format('ALTER TABLE %s ADD c%s int DEFAULT %s', CASE n % 2 WHEN 0 THEN 't' ELSE 'apart' END, n, n);
        below := grow(n - 1);
    END IF;
    RETURN concat_ws(' ', r, below, (SELECT count(*) FROM t WHERE id < n));
END $$;
SELECT grow(4);
SELECT grow(0);

-- The names of transition tables change with the trigger.
CREATE TABLE fresh (id int);
CREATE TABLE log (n bigint);
CREATE FUNCTION count_fresh() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO log SELECT count(*) FROM fresh; RETURN NULL; END $$;
CREATE TRIGGER c AFTER INSERT ON apart REFERENCING NEW TABLE AS other FOR EACH STATEMENT EXECUTE FUNCTION count_fresh();
INSERT INTO apart VALUES (1), (2);
DROP TRIGGER c ON apart;
CREATE TRIGGER c AFTER INSERT ON apart REFERENCING NEW TABLE AS fresh FOR EACH STATEMENT EXECUTE FUNCTION count_fresh();
INSERT INTO apart VALUES (1), (2);
TABLE log;

-- A temporary table that is made anew for each call.
CREATE FUNCTION scratch(type_name text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE found_text text;
BEGIN
    EXECUTE format('CREATE TEMP TABLE own (v %s DEFAULT ''1'')', type_name);
    INSERT INTO own DEFAULT VALUES;
    SELECT pg_typeof(v) || ' ' || v INTO found_text FROM own;
    DROP TABLE own;
    RETURN found_text;
END $$;
SELECT scratch(x) FROM unnest('{int,int,text,bool}'::text[]) x;
SELECT scratch('numeric(3,1)');
BEGIN; SELECT scratch('int'); ROLLBACK;
BEGIN; SELECT scratch('bool'); ROLLBACK;

DROP FUNCTION whole, last_row, echo, who, inner_one, former_one, grow, scratch;
DROP TABLE t, apart, fresh, log;
DROP FUNCTION count_fresh;
DROP TYPE pair, mood;
DROP DOMAIN small;
DROP ROLE follows_guest, follows_owner;
