-- The common type of a table's rows and those of its children is that of the table.
CREATE TABLE thing (i int);
CREATE TABLE tool (t text) INHERITS (thing);
INSERT INTO tool VALUES (1, 'saw');
SELECT r, pg_typeof(r) FROM (SELECT tool FROM tool UNION ALL SELECT thing FROM thing) s (r);
CREATE VIEW mixed AS SELECT ARRAY[thing, NULL, tool], coalesce(tool, thing), CASE WHEN t = 'saw' THEN tool ELSE thing END FROM thing, tool;
TABLE mixed;
DROP VIEW mixed;
DROP TABLE tool, thing;
