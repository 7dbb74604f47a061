-- pg_trigger has internal triggers for foreign keys and deferrable unique keys.
CREATE VIEW internal AS
SELECT conname, tgrelid::regclass::text AS relation, tgtype, tgfoid::regproc, tgenabled, tgisinternal, tgconstrrelid::regclass, tgconstrindid::regclass,
  tgdeferrable, tginitdeferred, tgnargs, tgargs, tgattr, tgparentid IN (SELECT oid FROM pg_trigger) AS has_parent,
  replace(pg_get_triggerdef(t.oid), t.oid::text, 'N') AS definition
FROM pg_trigger t JOIN pg_constraint c ON c.oid = tgconstraint ORDER BY 1, 2, 3;
CREATE TABLE parent (a int PRIMARY KEY, b int UNIQUE DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE child (a int REFERENCES parent ON DELETE CASCADE DEFERRABLE, b int REFERENCES parent ON DELETE SET NULL ON UPDATE RESTRICT);
CREATE TABLE alone (a int PRIMARY KEY DEFERRABLE);
TABLE internal;
SELECT relname, relhastriggers FROM pg_class WHERE relname IN ('parent', 'child', 'alone') ORDER BY 1;
SELECT count(*) FROM information_schema.triggers;
SELECT refclassid::regclass, deptype, count(*) FROM pg_depend WHERE classid = 'pg_trigger'::regclass GROUP BY 1, 2;
\d child
ALTER TABLE child DISABLE TRIGGER ALL;
ALTER TABLE child ADD CONSTRAINT later FOREIGN KEY (a) REFERENCES parent ON UPDATE SET DEFAULT;
SELECT conname, relation, tgfoid, tgenabled FROM internal;
ALTER TABLE child ENABLE TRIGGER ALL;
SELECT DISTINCT tgenabled FROM internal;
DROP TABLE child, parent, alone;
CREATE TABLE parent (a int PRIMARY KEY) PARTITION BY LIST (a);
CREATE TABLE parent_1 PARTITION OF parent DEFAULT;
CREATE TABLE child (a int REFERENCES parent, UNIQUE (a) DEFERRABLE) PARTITION BY LIST (a);
CREATE TABLE child_1 PARTITION OF child DEFAULT;
SELECT relation, tgfoid, tgconstrrelid, tgconstrindid, has_parent FROM internal ORDER BY 1, tgfoid::oid;
DROP TABLE child, parent;
CREATE TEMPORARY TABLE tree (a int PRIMARY KEY, up int REFERENCES tree);
SELECT relation, tgfoid, definition IS NOT NULL FROM internal ORDER BY tgfoid::oid;
DROP TABLE tree;
DROP VIEW internal;
