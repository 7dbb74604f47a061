-- The functions that tell whether a view can be written count INSTEAD OF triggers when asked to.
CREATE VIEW summed AS SELECT 1 AS n;
CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER a INSTEAD OF INSERT OR UPDATE ON summed FOR EACH ROW EXECUTE FUNCTION skip();
CREATE TRIGGER b BEFORE DELETE ON summed EXECUTE FUNCTION skip();
SELECT pg_relation_is_updatable('summed', t), pg_column_is_updatable('summed', 1::int2, t) FROM (VALUES (false), (true)) v (t);
CREATE TRIGGER c INSTEAD OF DELETE ON summed FOR EACH ROW EXECUTE FUNCTION skip();
SELECT pg_relation_is_updatable('summed', t), pg_column_is_updatable('summed', 1::int2, t) FROM (VALUES (false), (true)) v (t);
DROP VIEW summed;
DROP FUNCTION skip;
