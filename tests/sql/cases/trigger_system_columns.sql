-- ctid, xmin and tableoid of NEW and OLD
CREATE TABLE t (id int PRIMARY KEY, a int, note text);
CREATE TABLE seen (id int, place tid, writer xid);
-- Before each statement, `seen` gets the system columns of the rows.
CREATE PROCEDURE look() LANGUAGE sql AS 'DELETE FROM seen; INSERT INTO seen SELECT id, ctid, xmin FROM t';
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    is_written bool;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE ctid = $1 AND xmin = $2 AND id = $3)', TG_RELID::regclass)
        INTO is_written USING NEW.ctid, NEW.xmin, NEW.id;
    RAISE NOTICE '% %: old % %, new % %', TG_WHEN, TG_OP,
        OLD.tableoid::regclass, (SELECT place = OLD.ctid AND writer = OLD.xmin FROM seen WHERE id = OLD.id),
        NEW.tableoid::regclass, CASE WHEN is_written THEN 'written' ELSE NEW.ctid::text END;
    RETURN coalesce(NEW, OLD);
END $$;
CREATE TRIGGER b BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER a AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
INSERT INTO t VALUES (1), (2);
COPY t (id) FROM STDIN;
3
\.
CALL look();
UPDATE t SET a = 1 WHERE id < 3;
CALL look();
UPDATE t SET note = (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 2000) n) WHERE id = 1;
CALL look();
INSERT INTO t VALUES (1), (4) ON CONFLICT (id) DO UPDATE SET a = 2;
CALL look();
MERGE INTO t USING (VALUES (1), (2), (5)) v (id) ON t.id = v.id
WHEN MATCHED AND v.id = 1 THEN UPDATE SET a = 3 WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (v.id);
-- without a BEFORE trigger, and deferred
DROP TRIGGER b ON t;
DROP TRIGGER a ON t;
CREATE CONSTRAINT TRIGGER a AFTER UPDATE OR DELETE ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION tell();
CALL look();
BEGIN;
UPDATE t SET a = 4 WHERE id = 1;
DELETE FROM t WHERE id = 3;
COMMIT;
-- a statement has no rows, and a view stores none
CREATE TRIGGER s AFTER INSERT ON t EXECUTE FUNCTION tell();
INSERT INTO t VALUES (6);
CREATE VIEW v AS SELECT * FROM t;
CREATE FUNCTION instead() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% % % %', OLD.ctid, OLD.tableoid, NEW."ctid", NEW.TABLEOID; RETURN NEW; END $$;
CREATE TRIGGER i INSTEAD OF UPDATE ON v FOR EACH ROW EXECUTE FUNCTION instead();
UPDATE v SET a = 5 WHERE id = 1;
DROP TABLE t CASCADE;
-- a row that moves to another partition
CREATE TABLE t (id int, a int) PARTITION BY LIST (a);
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1);
CREATE TABLE t2 PARTITION OF t FOR VALUES IN (2);
CREATE TRIGGER b BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER a AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
INSERT INTO t VALUES (1, 1), (2, 2);
CALL look();
UPDATE t SET a = 2;
DROP TABLE t;
-- One of two equal rows is changed. Copies and changes of fields keep the system columns.
CREATE TEMP TABLE twins (a int, mark text);
INSERT INTO twins VALUES (1);
CREATE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    first record := NEW;
    second record;
BEGIN
    second := first;
    OLD := second;
    second.a := 7;
    UPDATE twins SET mark = 'new' WHERE ctid = OLD.ctid AND tableoid = second.tableoid;
    SELECT 'own' AS ctid INTO second;
    RAISE NOTICE '%', second.ctid;
    RETURN NULL;
END $$;
CREATE TRIGGER a AFTER INSERT ON twins FOR EACH ROW EXECUTE FUNCTION mark();
INSERT INTO twins VALUES (1);
SELECT * FROM twins ORDER BY mark;
CREATE OR REPLACE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.ctid := '(0,1)'; END $$;
INSERT INTO twins VALUES (1);
DROP TABLE twins, seen;
DROP ROUTINE look, tell, instead, mark;
