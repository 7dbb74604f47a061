-- What pg_dump reads to write the same text, in the same order, as for PostgreSQL.
-- A literal keeps no type where a function takes any.
CREATE TABLE note (id int, more jsonb DEFAULT jsonb_build_object('seen', false));
CREATE VIEW summary AS SELECT json_build_object('id', id, 'kind'::text, '7'), concat('#', id), format('%s', 'a') FROM note;
SELECT pg_get_viewdef('summary');
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'note'::regclass;
INSERT INTO note VALUES (1) RETURNING more;
TABLE summary;
DROP TABLE note CASCADE;
-- The key of a partition depends on that of its parent.
CREATE TABLE sale (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE sale_1 PARTITION OF sale FOR VALUES IN (1);
SELECT c.conname, p.conname FROM pg_depend JOIN pg_constraint c ON c.oid = objid JOIN pg_constraint p ON p.oid = refobjid WHERE deptype = 'P';
DROP TABLE sale;
