-- suppress_redundant_updates_trigger() leaves out an update that changes no byte.
CREATE TABLE t (id int PRIMARY KEY, gap int, v text, n numeric, f float8, b bool, twice int GENERATED ALWAYS AS (id * 2) STORED);
ALTER TABLE t DROP gap;
INSERT INTO t VALUES (1, 'a', 1.0, 0, true), (2, NULL, NULL, 'NaN', NULL);
CREATE TRIGGER z BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
SELECT pg_get_triggerdef(oid), tgfoid::regproc FROM pg_trigger WHERE tgname = 'z';
UPDATE t SET v = v, f = f, b = b;
UPDATE t SET v = 'a' RETURNING *;
UPDATE t SET n = 1.00 WHERE id = 1;
UPDATE t SET f = '-0' WHERE id = 1;
UPDATE t SET b = NULL RETURNING id;
UPDATE t SET id = id * id RETURNING id, twice;
INSERT INTO t VALUES (1, 'a'), (4, 'b') ON CONFLICT (id) DO UPDATE SET v = excluded.v;
MERGE INTO t USING (VALUES (1), (4)) s (id) ON s.id = t.id WHEN MATCHED THEN UPDATE SET v = 'b';
-- A row that was stored before a column was added or dropped is updated once.
ALTER TABLE t ADD later int;
UPDATE t SET v = v;
UPDATE t SET v = v;
ALTER TABLE t DROP n;
UPDATE t SET v = v RETURNING id;
UPDATE t SET v = v;
SELECT suppress_redundant_updates_trigger();
CREATE OR REPLACE TRIGGER z BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION pg_catalog.suppress_redundant_updates_trigger();
INSERT INTO t VALUES (5);
CREATE OR REPLACE TRIGGER z AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
UPDATE t SET v = v;
CREATE OR REPLACE TRIGGER z BEFORE UPDATE ON t EXECUTE FUNCTION suppress_redundant_updates_trigger();
UPDATE t SET v = v;
DROP TABLE t;
