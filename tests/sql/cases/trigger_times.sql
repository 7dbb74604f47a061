-- EXPLAIN ANALYZE lists the triggers of its statement.
CREATE FUNCTION explained(options text, query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    line text;
BEGIN
    FOR line IN EXECUTE format('EXPLAIN (ANALYZE, %s) %s', options, query) LOOP
        IF options ~ 'JSON' THEN
            RETURN NEXT line::jsonb -> 0 -> 'Triggers';
        ELSIF line ~ '^Trigger' THEN
            RETURN NEXT regexp_replace(line, '\d+\.\d{3}', 'N');
        END IF;
    END LOOP;
END $$;
CREATE TABLE t (a int);
CREATE TABLE p (a int) PARTITION BY LIST (a);
CREATE TABLE p1 PARTITION OF p DEFAULT;
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE FUNCTION copy_row() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO p VALUES (1); RETURN NEW; END $$;
CREATE TRIGGER z BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION copy_row();
CREATE TRIGGER a AFTER INSERT ON t EXECUTE FUNCTION pass();
CREATE TRIGGER never BEFORE INSERT ON t FOR EACH ROW WHEN (NEW.a < 0) EXECUTE FUNCTION pass();
CREATE CONSTRAINT TRIGGER m AFTER INSERT ON t FOR EACH ROW WHEN (NEW.a > 1) EXECUTE FUNCTION pass();
CREATE TRIGGER below AFTER INSERT ON p FOR EACH ROW EXECUTE FUNCTION pass();
SELECT explained('TIMING', 'INSERT INTO t VALUES (1), (2), (3)');
SELECT explained('TIMING off, VERBOSE', 'INSERT INTO t VALUES (2)');
SELECT explained('TIMING off, FORMAT JSON', 'INSERT INTO t VALUES (2)');
SELECT explained('TIMING off', 'INSERT INTO p VALUES (1), (2)');
SELECT explained('TIMING off', 'WITH w AS (INSERT INTO t VALUES (1)) SELECT');
CREATE TABLE parent (a int PRIMARY KEY);
CREATE TABLE child (a int REFERENCES parent);
INSERT INTO parent VALUES (1), (2), (3);
SELECT explained('TIMING', 'INSERT INTO child VALUES (1), (1)');
SELECT explained('TIMING off', 'DELETE FROM parent WHERE a > 1');
DROP TABLE t, p, parent, child;
DROP FUNCTION explained, pass, copy_row;
