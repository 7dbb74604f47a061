-- In VALUES of an INSERT, row.* stands for the fields of the row.
\set VERBOSITY sqlstate
CREATE TABLE t (id int, v text);
CREATE TABLE log (op text, id bigint, v text, old_id int, old_v text DEFAULT 'default');
CREATE TABLE made (id int GENERATED ALWAYS AS IDENTITY, v text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO log VALUES (TG_OP, NEW.*, OLD.*);
  INSERT INTO log (op, id, v) VALUES ('new', NEW.*), ('plain', 0, DEFAULT), ('old', (OLD).*);
  MERGE INTO log USING (SELECT) s ON false WHEN NOT MATCHED THEN INSERT VALUES ('merged', NEW.*);
  RETURN NULL;
END $$;
CREATE TRIGGER g AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION note();
INSERT INTO t VALUES ((ROW(1, 'a')::t).*);
UPDATE t SET id = 2, v = NULL;
SELECT * FROM log ORDER BY lower(op);
INSERT INTO t (v) VALUES ((ROW(1, 'a')::t).*);
INSERT INTO t VALUES (1), ((ROW(1, 'a')::t).*);
INSERT INTO made VALUES ((ROW(1, 'a')::t).*);
DROP TABLE t, log, made;
DROP FUNCTION note;
