-- At COMMIT, deferred triggers run before the cursors of the transaction are closed or held.
CREATE TABLE orders (n int);
CREATE TABLE actions (n int, action text);
CREATE FUNCTION act() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    result text;
BEGIN
    FOR result IN EXECUTE NEW.action LOOP
        RAISE NOTICE '%: %', NEW.n, result;
    END LOOP;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER act AFTER INSERT ON actions INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION act();
CREATE FUNCTION run(statement text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN EXECUTE statement; RETURN 'done'; END $$;
CREATE FUNCTION next_of(c refcursor) RETURNS int LANGUAGE plpgsql AS $$ DECLARE n int; BEGIN FETCH c INTO n; RETURN n; END $$;
CREATE FUNCTION defer(n int) RETURNS int LANGUAGE sql AS $$ INSERT INTO actions VALUES (n, 'SELECT count(*) FROM pg_cursors WHERE name = ''plain''') RETURNING n $$;
INSERT INTO orders VALUES (1), (2), (3);

BEGIN;
DECLARE plain CURSOR FOR SELECT n FROM orders ORDER BY n;
DECLARE kept CURSOR WITH HOLD FOR SELECT n FROM orders ORDER BY n;
FETCH plain;
INSERT INTO actions VALUES (1, $$SELECT next_of('plain')$$), (2, $$SELECT next_of('kept')$$);
COMMIT;
FETCH kept;
FETCH plain;
CLOSE kept;

-- The query of a cursor WITH HOLD defers further triggers.
BEGIN;
DECLARE plain CURSOR FOR SELECT 1;
DECLARE late CURSOR WITH HOLD FOR SELECT defer(n + 10) FROM orders;
SELECT defer(3);
COMMIT;
FETCH ALL late;
CLOSE late;

-- A trigger closes a cursor before it is held.
BEGIN;
DECLARE failing CURSOR WITH HOLD FOR SELECT 1 / (n - 3) FROM orders;
INSERT INTO actions VALUES (4, $$SELECT run('CLOSE failing')$$);
COMMIT;

-- An open cursor keeps its table, and a failed trigger leaves no cursor.
BEGIN;
DECLARE kept CURSOR WITH HOLD FOR SELECT n FROM orders;
INSERT INTO actions VALUES (5, $$SELECT run('TRUNCATE orders')$$);
\set VERBOSITY sqlstate
COMMIT;
\set VERBOSITY default
SELECT count(*) FROM pg_cursors;

-- The same holds for the COMMIT of a procedure.
DO $$
DECLARE
    c refcursor := 'of_block';
BEGIN
    OPEN c FOR SELECT n FROM orders ORDER BY n DESC;
    INSERT INTO actions VALUES (6, 'SELECT next_of(''of_block'')');
    COMMIT;
END $$;

DROP FUNCTION defer, next_of, run;
DROP TABLE orders, actions;
DROP FUNCTION act;
