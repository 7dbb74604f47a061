-- Rules in the catalogs: their texts, their dependencies, and what a rule must not have.
CREATE DATABASE ruled;
\c ruled
CREATE TYPE grade AS ENUM ('low', 'high');
CREATE FUNCTION is_odd(int) RETURNS bool LANGUAGE sql AS 'SELECT $1 % 2 = 1';
CREATE TABLE part (id int, note text, spare int);
CREATE TABLE trail (id int, note text);
CREATE TABLE banned (id int);
CREATE RULE a AS ON INSERT TO part WHERE is_odd(id) DO INSTEAD INSERT INTO trail VALUES (NEW.id, 'high'::grade);
CREATE RULE b AS ON UPDATE TO part DO (UPDATE trail t SET note = NEW.note WHERE t.id = OLD.id; DELETE FROM trail WHERE id = NEW.id; SELECT 1, OLD.id);
CREATE RULE c AS ON DELETE TO part WHERE id IN (SELECT id FROM banned) DO INSTEAD NOTHING;
CREATE RULE "D" AS ON DELETE TO trail DO NOTIFY "Trail", 'it''s gone';
CREATE RULE e AS ON INSERT TO banned DO INSTEAD INSERT INTO trail SELECT NEW.id, p.note FROM part p RETURNING id + 1;
CREATE VIEW one AS SELECT 1 AS n;
COMMENT ON RULE a ON part IS 'odd parts';
ALTER RULE a ON part RENAME TO a2;
ALTER TABLE part RENAME note TO remark;
ALTER TABLE part DROP spare, DISABLE RULE b;
\pset format unaligned
SELECT tablename, definition FROM pg_rules WHERE schemaname = 'public' ORDER BY rulename;
SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE ev_class = 'one'::regclass;
SELECT rulename, ev_type, ev_enabled, is_instead, obj_description(oid, 'pg_rewrite') FROM pg_rewrite WHERE ev_class = 'part'::regclass ORDER BY 1;
SELECT DISTINCT deptype, pg_describe_object(refclassid, refobjid, refobjsubid) FROM pg_depend JOIN pg_rewrite r ON objid = r.oid WHERE rulename = 'a2' ORDER BY 1, 2;
\pset format aligned
\d part
\c postgres
CREATE DATABASE ruled_copy TEMPLATE ruled;
DROP DATABASE ruled;
\c ruled_copy
INSERT INTO part VALUES (1), (2);
DELETE FROM part RETURNING id;
DELETE FROM trail RETURNING *;
DROP FUNCTION is_odd;
DROP TYPE grade;
DROP TABLE banned;
ALTER TABLE banned ALTER id TYPE bigint;
ALTER TABLE part DROP remark;
DROP TABLE banned CASCADE;
DROP FUNCTION is_odd CASCADE;
DROP RULE "_RETURN" ON one;
DROP RULE IF EXISTS a2 ON part;
DROP RULE a2 ON part;
DROP RULE b ON part;
SELECT rulename FROM pg_rules WHERE schemaname = 'public';
\set VERBOSITY sqlstate
CREATE RULE "D" AS ON DELETE TO trail DO NOTHING;
CREATE RULE "_RETURN" AS ON DELETE TO trail DO NOTHING;
CREATE RULE x AS ON INSERT TO trail DO SELECT OLD.id;
CREATE RULE x AS ON DELETE TO trail DO SELECT NEW.id;
CREATE RULE x AS ON DELETE TO trail WHERE NEW.id = 1 DO NOTHING;
CREATE RULE x AS ON UPDATE TO trail WHERE id = 1 DO NOTHING;
CREATE RULE x AS ON INSERT TO trail DO SELECT id;
CREATE RULE x AS ON INSERT TO trail DO SELECT $1;
CREATE RULE x AS ON INSERT TO trail DO SELECT 1 INTO other;
CREATE RULE x AS ON INSERT TO trail DO SELECT NEW.id, count(*) FROM part;
CREATE RULE x AS ON INSERT TO trail DO SELECT FROM part a JOIN part b ON a.id = NEW.id;
CREATE RULE x AS ON INSERT TO trail DO SELECT FROM part LIMIT NEW.id;
CREATE RULE x AS ON INSERT TO trail DO WITH w AS (SELECT NEW.id) SELECT * FROM w;
CREATE RULE x AS ON INSERT TO trail WHERE id = 1 DO NOTIFY x;
CREATE RULE x AS ON INSERT TO trail DO INSERT INTO part VALUES (1) RETURNING *;
CREATE RULE x AS ON INSERT TO trail DO INSTEAD INSERT INTO part VALUES (1) RETURNING id;
CREATE RULE x AS ON INSERT TO trail DO INSTEAD INSERT INTO part VALUES (1) RETURNING id, id;
CREATE RULE x AS ON INSERT TO trail DO INSTEAD INSERT INTO part VALUES (1) RETURNING NEW.*;
CREATE RULE x AS ON INSERT TO pg_class DO NOTHING;
DROP TABLE trail;
SELECT count(*) FROM pg_rules WHERE schemaname = 'public';
\c postgres
DROP DATABASE ruled_copy;
