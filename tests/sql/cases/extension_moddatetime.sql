-- moddatetime: a trigger function of an extension
CREATE EXTENSION moddatetime;
SELECT pg_get_functiondef('moddatetime'::regproc);
SET TimeZone = 'Asia/Tokyo';
CREATE TABLE t (gone int, id int, note text, at timestamptz, local timestamp);
ALTER TABLE t DROP gone;
CREATE TRIGGER a BEFORE UPDATE ON t FOR EACH ROW EXECUTE PROCEDURE moddatetime (at);
CREATE TRIGGER b BEFORE UPDATE ON t FOR EACH ROW WHEN (NEW.id > 1) EXECUTE FUNCTION moddatetime('local');
INSERT INTO t VALUES (1, 'one', NULL, NULL), (2, 'two', '2000-01-01', '2000-01-01');
UPDATE t SET note = upper(note), at = NULL RETURNING id, note, at = now(), local = localtimestamp;
SELECT id, note, at > '2001-01-01', local = at FROM t ORDER BY id;
-- misuse
CREATE OR REPLACE TRIGGER a BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION moddatetime(note);
UPDATE t SET id = 3;
CREATE OR REPLACE TRIGGER a BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION moddatetime('');
UPDATE t SET id = 3;
CREATE OR REPLACE TRIGGER a BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION moddatetime();
UPDATE t SET id = 3;
INSERT INTO t VALUES (3);
DELETE FROM t;
CREATE OR REPLACE TRIGGER a AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION moddatetime(at);
UPDATE t SET id = 3;
CREATE OR REPLACE TRIGGER a BEFORE UPDATE ON t EXECUTE FUNCTION moddatetime(at);
UPDATE t SET id = 3;
DROP TRIGGER a ON t;
DROP EXTENSION moddatetime;
DROP EXTENSION moddatetime CASCADE;
DROP TABLE t;
