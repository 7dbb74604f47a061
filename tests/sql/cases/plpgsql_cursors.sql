-- Cursors in PL/pgSQL, and the type refcursor.
\set SHOW_CONTEXT always
CREATE TABLE item (id int PRIMARY KEY, name text);
INSERT INTO item SELECT n, 'item ' || n FROM generate_series(1, 5) n;

-- the type
CREATE TABLE handle (c refcursor, cs refcursor[]);
INSERT INTO handle VALUES ('one', '{a,"b c"}');
SELECT c, cs, c::text || '!', 'x'::text::refcursor, pg_typeof(cs[1]) FROM handle;
SELECT c = c FROM handle;
SELECT oid, typname, typlen, typcategory, typinput, typarray FROM pg_type WHERE typname = 'refcursor';

-- every direction, FOUND and ROW_COUNT
DO $$
DECLARE
    c SCROLL CURSOR FOR SELECT * FROM item ORDER BY id;
    r record; whole item; a int; b text; n bigint;
BEGIN
    RAISE NOTICE 'named %', c;
    OPEN c;
    FETCH c INTO r; RAISE NOTICE '% %', r, FOUND;
    FETCH NEXT FROM c INTO whole; RAISE NOTICE '%', whole;
    FETCH LAST IN c INTO a, b; RAISE NOTICE '% %', a, b;
    FETCH PRIOR FROM c INTO a; RAISE NOTICE '%', a;
    FETCH RELATIVE -2 FROM c INTO a; RAISE NOTICE '%', a;
    FETCH ABSOLUTE a + 1 FROM c INTO a; RAISE NOTICE '%', a;
    FETCH BACKWARD FROM c INTO a; RAISE NOTICE '%', a;
    FETCH FORWARD FROM c INTO a; RAISE NOTICE '%', a;
    FETCH FIRST FROM c INTO a; RAISE NOTICE '%', a;
    MOVE FORWARD 2 IN c; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '% %', n, FOUND;
    MOVE ALL IN c; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '% %', n, FOUND;
    FETCH FROM c INTO r; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '% % % %', r, r.id, n, FOUND;
    MOVE BACKWARD ALL FROM c; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '%', n;
    MOVE c; MOVE 2 IN c;
    FETCH RELATIVE 0 FROM c INTO whole.id; RAISE NOTICE '%', whole;
    CLOSE c;
    OPEN c;
    FETCH c INTO a; RAISE NOTICE '%', a;
END $$;

-- arguments, variables as of OPEN, snapshots and loops
DO $$
<<top>>
DECLARE
    tail text := 'a';
    c NO SCROLL CURSOR (low int, high item.id%TYPE) IS
        SELECT id, name || tail AS name FROM item WHERE id BETWEEN low AND c.high ORDER BY id;
    r record;
BEGIN
    OPEN c(high := 3, low := 1 + 1);
    tail := 'b';
    UPDATE item SET name = upper(name);
    FETCH top.c INTO r; RAISE NOTICE '%', r;
    CLOSE c;
    FOR one IN c(1, high := '4') LOOP
        CONTINUE WHEN one.id = 2;
        RAISE NOTICE '%', one.name;
        EXIT WHEN one.id = 3;
    END LOOP;
    RAISE NOTICE '% %', FOUND, (SELECT count(*) FROM pg_cursors WHERE name = 'c');
    c := NULL;
    FOR one IN c(9, 9) LOOP END LOOP;
    RAISE NOTICE '% %', FOUND, c;
END $$;

-- WHERE CURRENT OF
CREATE FUNCTION remove_at(c refcursor) RETURNS void LANGUAGE sql AS 'DELETE FROM item WHERE CURRENT OF c';
DO $$
DECLARE
    c CURSOR FOR SELECT * FROM item WHERE id > 2 FOR UPDATE;
    d refcursor; a int;
BEGIN
    FOR r IN c LOOP
        UPDATE item SET name = r.name || '*' WHERE CURRENT OF c;
    END LOOP;
    OPEN d FOR SELECT id FROM item WHERE id = 5;
    FETCH d INTO a;
    UPDATE item SET id = 6 WHERE CURRENT OF d RETURNING id INTO a;
    RAISE NOTICE '%', a;
    PERFORM remove_at(d);
END $$;
SELECT * FROM item ORDER BY id;

-- the client fetches
CREATE FUNCTION items_from(c refcursor, low int) RETURNS refcursor LANGUAGE plpgsql AS $$
BEGIN
    OPEN c SCROLL FOR EXECUTE 'SELECT id, $2 FROM item WHERE id >= $1 ORDER BY 1' USING low, 'x' || low;
    RETURN c;
END $$;
CREATE FUNCTION both_ends() RETURNS SETOF refcursor STABLE LANGUAGE plpgsql AS $$
DECLARE a refcursor := 'low'; b refcursor := 'high'; r record;
BEGIN
    SELECT 7 AS seven INTO r;
    OPEN a FOR SELECT min(id), r.seven FROM item; RETURN NEXT a;
    OPEN b NO SCROLL FOR SELECT max(id) FROM item; RETURN NEXT b;
END $$;
CREATE FUNCTION next_of(c refcursor) RETURNS int LANGUAGE plpgsql AS
    'DECLARE n int; BEGIN FETCH c INTO n; RETURN n; END';
BEGIN;
SELECT items_from('mine', 2);
SELECT items_from(NULL, 2)::text LIKE '<unnamed portal %>';
SELECT both_ends();
DROP FUNCTION both_ends;
SELECT name, statement, is_holdable, is_binary FROM pg_cursors WHERE name !~ '^<' ORDER BY 1;
FETCH ALL IN mine;
FETCH FIRST IN mine;
SELECT next_of('mine');
FETCH low;
FETCH high;
DECLARE theirs CURSOR FOR SELECT generate_series(10, 12);
SELECT next_of('theirs') FROM generate_series(1, 4);
COMMIT;
SELECT items_from('mine', 2);
FETCH mine;

-- the query is allowed for who opens it, and runs as who fetches
CREATE ROLE cursor_reader;
CREATE FUNCTION lend() RETURNS refcursor SECURITY DEFINER SET search_path = public LANGUAGE plpgsql AS $$
DECLARE c CURSOR FOR SELECT id, current_user FROM item WHERE id = 1;
BEGIN OPEN c; RETURN c; END $$;
BEGIN;
SET LOCAL ROLE cursor_reader;
SELECT lend();
FETCH c;
COMMIT;
CREATE FUNCTION private() RETURNS name LANGUAGE plpgsql AS 'BEGIN RETURN current_user; END';
REVOKE EXECUTE ON FUNCTION private FROM PUBLIC;
CREATE FUNCTION lend_private(c refcursor) RETURNS refcursor SECURITY DEFINER LANGUAGE plpgsql AS
    'BEGIN OPEN c FOR SELECT public.private(); RETURN c; END';
BEGIN;
SET LOCAL ROLE cursor_reader;
SELECT lend_private('c');
FETCH c;
SELECT private();
ROLLBACK;
ALTER FUNCTION lend_private OWNER TO cursor_reader;
\set VERBOSITY sqlstate
SELECT lend_private('c');
\set VERBOSITY default
DROP FUNCTION private, lend_private;
DROP ROLE cursor_reader;

-- a handler closes the cursors of its block, and undoes no move of another
DO $$
DECLARE a CURSOR FOR SELECT id FROM item ORDER BY 1; b CURSOR FOR SELECT 1; n int;
BEGIN
    OPEN a;
    BEGIN
        OPEN b; FETCH a INTO n; RAISE 'stop';
    EXCEPTION WHEN raise_exception THEN
        FETCH a INTO n;
        RAISE NOTICE '% %', n, (SELECT array_agg(name) FROM pg_cursors WHERE name <> '');
    END;
    BEGIN
        FOR r IN b LOOP RAISE 'stop'; END LOOP;
    EXCEPTION WHEN raise_exception THEN
    END;
    BEGIN OPEN b; EXCEPTION WHEN OTHERS THEN END;
    FETCH b INTO n; RAISE NOTICE '%', n;
END $$;

-- the statements of SQL
DO $$
DECLARE r record; n int;
BEGIN
    EXECUTE 'DECLARE c CURSOR FOR SELECT * FROM item WHERE id > $1 ORDER BY id' USING 0;
    EXECUTE 'MOVE 2 IN c'; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '%', n;
    FOR r IN EXECUTE 'FETCH ALL FROM c' LOOP RAISE NOTICE '%', r; END LOOP;
    EXECUTE 'CLOSE c';
END $$;

-- triggers
CREATE FUNCTION list_new() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE c CURSOR FOR SELECT id FROM added;
BEGIN FOR r IN c LOOP RAISE NOTICE '%', r; END LOOP; RETURN NULL; END $$;
CREATE TRIGGER list_new AFTER INSERT ON item REFERENCING NEW TABLE AS added EXECUTE FUNCTION list_new();
CREATE FUNCTION leave_open() RETURNS trigger LANGUAGE plpgsql AS
    'DECLARE c refcursor; BEGIN OPEN c FOR SELECT * FROM item; RETURN NULL; END';
CREATE CONSTRAINT TRIGGER leave_open AFTER INSERT ON item INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION leave_open();
INSERT INTO item VALUES (8), (9);
SELECT count(*) FROM pg_cursors;

-- errors
CREATE FUNCTION try(declarations text, body text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('DO %L', format('DECLARE n int; u refcursor; %s BEGIN %s END', declarations, body));
    RAISE 'no error';
EXCEPTION WHEN OTHERS THEN
    RETURN SQLSTATE || ' ' || SQLERRM;
END $$;
CREATE FUNCTION shut(c refcursor) RETURNS int LANGUAGE plpgsql AS 'BEGIN CLOSE c; RETURN 1; END';
SELECT try('c CURSOR FOR SELECT 1; p CURSOR (a int, b int) FOR SELECT a + b;', body) FROM unnest(ARRAY[
    'OPEN c; OPEN c;', 'FETCH c INTO n;', 'CLOSE c;', 'FETCH u INTO n;', 'CLOSE u;', 'OPEN n FOR SELECT 1;',
    'CLOSE nothing;', 'OPEN u;', 'OPEN c FOR SELECT 1;', 'OPEN c(1);', 'OPEN p;', 'OPEN p(1);', 'OPEN p(1, 2, 3);',
    'OPEN p(1, a := 2);', 'OPEN p(z := 1, b := 2);', 'OPEN p(1, ''x'');', 'OPEN c; FETCH ALL FROM c INTO n;',
    'OPEN c; FETCH NEXT c INTO n;', 'OPEN c; MOVE ABSOLUTE NULL IN c;', 'FOR r IN u LOOP END LOOP;',
    'FOR n, u IN c LOOP END LOOP;', 'FOR r IN c LOOP CLOSE c; END LOOP;',
    'FOR r IN c LOOP EXECUTE ''CLOSE ALL''; END LOOP;', 'OPEN c; FOR r IN c LOOP END LOOP;',
    'OPEN u NO SCROLL FOR SELECT 1; MOVE u; MOVE PRIOR FROM u;', 'OPEN u FOR DELETE FROM item;',
    'OPEN u FOR EXECUTE ''SELECT 1; SELECT 2'';', 'OPEN u FOR EXECUTE NULL;',
    'OPEN c; DELETE FROM item WHERE CURRENT OF c;',
    'u := ''self''; OPEN u FOR SELECT next_of(u); FETCH u INTO n;',
    'u := ''self''; OPEN u FOR SELECT shut(u); FETCH u INTO n;',
    'u := ''bad''; OPEN u FOR SELECT 1 / (id - id) FROM item;
     BEGIN MOVE u; EXCEPTION WHEN division_by_zero THEN MOVE u; END;']) body;
SELECT try('k CONSTANT refcursor := NULL;', 'OPEN k FOR SELECT 1;');
DO $$ DECLARE c CURSOR FOR SELECT 1 / (id - 2) FROM item WHERE id = 2; BEGIN FOR r IN c LOOP END LOOP; END $$;
DROP TABLE item, handle;
DROP FUNCTION remove_at, items_from, next_of, lend, list_new, leave_open, try, shut;
