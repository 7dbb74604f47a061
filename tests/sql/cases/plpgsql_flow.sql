-- PL/pgSQL: blocks, variables, branches, loops and results
CREATE FUNCTION fib(n int) RETURNS numeric LANGUAGE plpgsql IMMUTABLE STRICT COST 5 AS $$
DECLARE
    a numeric := 0; b numeric DEFAULT 1; t a%TYPE;
BEGIN
    FOR i IN 1..n LOOP t := a + b; a := b; b = t; END LOOP;
    RETURN a;
END $$;
SELECT n, fib(n) FROM (VALUES (0), (1), (10), (100), (NULL)) v(n);
\sf fib
SELECT lanname, procost FROM pg_proc, pg_language l WHERE l.oid = prolang AND proname = 'fib';
CREATE FUNCTION fact(int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE n ALIAS FOR $1;
BEGIN
    IF n IS NULL THEN RETURN NULL; ELSIF $1<=1 THEN RETURN 1; ELSE RETURN n * fact(n - 1); END IF;
END $$;
SELECT fact(20), fact(NULL);
DO $$
<<top>> DECLARE x int:=-1; s text := ''; v varchar(3); d numeric(4,1) := 1.26; k CONSTANT int NOT NULL := 7;
BEGIN
    DECLARE x int := x + 10; -- the outer one
    BEGIN RAISE NOTICE '% % %%', x, top.x; END;
    <<rows>> FOR i IN REVERSE 9..1 BY 2 LOOP
        FOR j IN 1 .. k LOOP
            CONTINUE rows WHEN j > 2;
            EXIT rows WHEN i < 5;
            s := s || i || j || ' ';
        END LOOP;
    END LOOP rows;
    RAISE NOTICE '% % % %', s, found, d, v;
    FOR i IN 2147483646..2147483647 LOOP RAISE NOTICE '%', i; END LOOP;
    FOR i IN 1..0 LOOP NULL; END LOOP;
    WHILE x < 3 LOOP x := x + 1; END LOOP;
    LOOP x := x * 2; EXIT WHEN x > 40; END LOOP;
    <<inside>> BEGIN EXIT inside; RAISE 'not reached'; END inside;
    RAISE INFO '% %', found, x;
    x := '12'; s := 1.50; v := 12; x := x + 1.5;
    RAISE WARNING '% % %', x, s, v;
    RAISE DEBUG 'not shown'; RAISE LOG 'not shown';
    v := s;
END top $$;
CREATE FUNCTION kind(x text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    CASE x WHEN 'a', 'e' THEN RETURN 'vowel'; WHEN 'b' THEN NULL; ELSE
        CASE WHEN x > 'x' THEN RETURN 'late'; END CASE;
    END CASE;
END $$;
SELECT kind('e'), kind('z');
SELECT kind('b');
SELECT kind('c');
-- rows, records and arrays
CREATE TABLE item (id int PRIMARY KEY, name varchar(8), tags text[]);
INSERT INTO item VALUES (1, 'bolt', '{a,b}'), (2, 'nut', NULL), (3, 'gear', '{}');
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
DO $$
DECLARE r record; it item%ROWTYPE; n item.name%TYPE; i int; a int[]; t text; its item[];
BEGIN
    RAISE NOTICE '% % %', r, it, it.id;
    SELECT * INTO it FROM item WHERE id = 1;
    it.name := upper(it.name); it.tags[3] := 'c';
    RAISE NOTICE '% %', it, found;
    SELECT id, name INTO i, n FROM item WHERE id = 9;
    RAISE NOTICE '% % %', i, n, found;
    FOR r IN SELECT id, name FROM item ORDER BY id LOOP
        r.id := r.id * 10; a[r.id / 10] := r.id;
        RAISE NOTICE '% % %', r, r.name, to_json(r);
    END LOOP;
    SELECT 'x' AS name, 2.5 AS id INTO r;
    RAISE NOTICE '% % %', r.id, a, r;
    FOR i, t IN SELECT id, name FROM item WHERE id > coalesce(i, 0) ORDER BY 1 DESC LOOP EXIT WHEN i = 2; END LOOP;
    RAISE NOTICE '% % %', i, t, found;
    FOREACH i IN ARRAY ARRAY[[1, 2], [3, NULL]] LOOP RAISE NOTICE '%', i; END LOOP;
    its := ARRAY(SELECT item FROM item ORDER BY id); its[2].name := 'washer';
    FOREACH it IN ARRAY its LOOP RAISE NOTICE '%', it.name; END LOOP;
    FOREACH i, t IN ARRAY its LOOP RAISE NOTICE '% %', i, t; END LOOP;
    r := it; it := ROW(4, 'pin', NULL); RAISE NOTICE '% %', r.name, it;
    INSERT INTO item SELECT it.*;
    PERFORM FROM item WHERE id = 4; RAISE NOTICE '%', found;
    FOR i IN 1..2 LOOP
        IF i = 1 THEN SELECT 1 AS v INTO r; ELSE SELECT 'one' AS w, 2 AS v INTO r; END IF;
        RAISE NOTICE '%', r.v;
    END LOOP;
    FOR t IN EXPLAIN (COSTS OFF) SELECT 1 LOOP RAISE NOTICE '%', t; END LOOP;
    SHOW DateStyle INTO t; RAISE NOTICE '%', t;
END $$;
DO $$ DECLARE p positive := 1; BEGIN p := p - 1; END $$;
DO $$ DECLARE p int NOT NULL := 1; BEGIN p := NULL; END $$;
DO $$ DECLARE i int; BEGIN SELECT id INTO STRICT i FROM item; END $$;
DO $$ DECLARE i int; BEGIN SELECT id INTO STRICT i FROM item WHERE false; END $$;
DO $$ DECLARE i int; BEGIN UPDATE item SET name = name RETURNING id INTO i; END $$;
DO $$ BEGIN SELECT 1; END $$;
DO $$ DECLARE r record; BEGIN SELECT 1 INTO r.a; END $$;
DO $$ BEGIN FOR i IN 1..NULL LOOP END LOOP; END $$;
DO $$ BEGIN FOR i IN 1..2 BY 0 LOOP END LOOP; END $$;
DO $$ DECLARE i int; BEGIN FOREACH i IN ARRAY 1 LOOP END LOOP; END $$;
-- results
CREATE FUNCTION split(n int, OUT half int, INOUT rest int DEFAULT 0) LANGUAGE plpgsql AS $$
BEGIN half := n / 2; rest := $3 + split.n % 2; END $$;
SELECT * FROM split(7);
SELECT split(7, 10);
CREATE FUNCTION items(low int) RETURNS SETOF item LANGUAGE plpgsql STABLE ROWS 3 AS $$
DECLARE r record;
BEGIN
    RETURN QUERY SELECT * FROM item WHERE id > low ORDER BY id;
    IF NOT found THEN RETURN; END IF;
    FOR r IN EXECUTE 'SELECT * FROM item WHERE id = $1' USING low LOOP RETURN NEXT r; END LOOP;
    RETURN NEXT NULL;
END $$;
SELECT * FROM items(2);
SELECT count(*) FROM items(9);
CREATE FUNCTION squares(n int) RETURNS TABLE (i int, square bigint) LANGUAGE plpgsql AS $$
BEGIN
    FOR k IN 1..n LOOP i := k; square := k * k; RETURN NEXT; END LOOP;
    RETURN QUERY EXECUTE format('SELECT %s, 0::%s', n, CASE WHEN n > 1 THEN 'bigint' ELSE 'int' END);
END $$;
SELECT * FROM squares(2);
\set SHOW_CONTEXT never
SELECT * FROM squares(1);
\set SHOW_CONTEXT errors
\echo :LAST_ERROR_MESSAGE
CREATE FUNCTION first_item(wrong bool) RETURNS item LANGUAGE plpgsql AS $$
DECLARE r record;
BEGIN
    IF wrong THEN RETURN 1; END IF;
    SELECT * INTO r FROM item ORDER BY id; RETURN r;
END $$;
SELECT (first_item(false)).name;
SELECT first_item(true);
CREATE FUNCTION as_int(t text) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN t; END';
SELECT as_int('1');
SELECT as_int('x');
CREATE PROCEDURE rename(wanted int, new text) LANGUAGE plpgsql AS $$
BEGIN UPDATE item SET name = new WHERE id = wanted; RETURN; END $$;
DO $$ DECLARE i int := 2; BEGIN CALL rename(i, 'screw'); END $$;
CALL rename(3, 'much too long' || fact(1));
SELECT id, name FROM item ORDER BY id;
-- PostgreSQL shows a place in the body for these errors
\set VERBOSITY sqlstate
CREATE FUNCTION clash(id int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(id) FROM item); END';
SELECT clash(0);
\echo :LAST_ERROR_MESSAGE
CREATE OR REPLACE FUNCTION clash(id int) RETURNS int LANGUAGE plpgsql AS $$
#variable_conflict use_column
BEGIN RETURN (SELECT max(id) + clash.id FROM item); END $$;
SELECT clash(10);
DO $$ DECLARE r record; BEGIN PERFORM r.a; END $$;
DO $$ DECLARE r record; BEGIN SELECT 1 AS b INTO r; PERFORM r.a; END $$;
DO $$ BEGIN PERFORM $1; END $$;
DO $$ BEGIN x := 1; END $$;
\echo :LAST_ERROR_MESSAGE
DO $$ DECLARE k CONSTANT int := 1; BEGIN k := 2; END $$;
DO $$ DECLARE k int NOT NULL; BEGIN END $$;
DO $$ DECLARE k int; k text; BEGIN END $$;
DO $$ DECLARE k nothing; BEGIN END $$;
DO $$ BEGIN EXIT; END $$;
DO $$ <<a>> BEGIN CONTINUE a; END $$;
DO $$ <<a>> BEGIN END b $$;
DO $$ BEGIN RETURN 1; END $$;
DO $$ BEGIN RETURN NEXT 1; END $$;
DO $$ BEGIN IF true; END IF; END $$;
\echo :LAST_ERROR_MESSAGE
DO $$ BEGIN SELEC 1; END $$;
DO $$ BEGIN $$;
DO '';
CREATE FUNCTION bad() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN; END';
CREATE FUNCTION bad() RETURNS int LANGUAGE plpgsql COST 0 AS 'BEGIN END';
CREATE FUNCTION bad() RETURNS int LANGUAGE plpgsql ROWS 1 AS 'BEGIN END';
CREATE FUNCTION deep(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN deep(n + 1); END';
SELECT deep(0);
SET statement_timeout = 50;
DO $$ BEGIN LOOP END LOOP; END $$;
DO $$ BEGIN LOOP BEGIN PERFORM pg_sleep(10); EXCEPTION WHEN OTHERS THEN END; END LOOP; END $$;
RESET statement_timeout;
DROP FUNCTION fib, fact, kind, split, items, squares, first_item, as_int, clash, deep;
DROP PROCEDURE rename;
DROP TABLE item;
DROP DOMAIN positive;
