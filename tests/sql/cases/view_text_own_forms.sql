-- ANY and ALL keep their query with the operator of a user or an extension. USING stays, too.
CREATE EXTENSION citext;
CREATE TABLE a (id int, c citext);
CREATE TABLE b (id int, z int);
INSERT INTO a VALUES (1, 'x'), (2, 'Y');
INSERT INTO b VALUES (1, 5), (3, 6);
CREATE FUNCTION reads_as(int, text) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT $1::text = $2';
CREATE OPERATOR = (LEFTARG = int, RIGHTARG = text, FUNCTION = reads_as);
CREATE VIEW quantified AS
    SELECT id IN (SELECT id::text FROM b) AS one, id = ALL (SELECT z::text FROM b) AS each, c < ANY (SELECT c FROM a) AS less FROM a;
SELECT pg_get_viewdef('quantified');
SELECT * FROM quantified ORDER BY 1;
CREATE VIEW merged AS SELECT c FROM a FULL JOIN a other USING (c);
SELECT pg_get_viewdef('merged');
-- PostgreSQL finds the fields of a join's row only if the sub-query's column is a whole row.
CREATE VIEW fields AS SELECT (j).id, (j).z, n FROM (SELECT j, count(*) AS n FROM (a FULL JOIN b USING (id)) j GROUP BY j) s;
SELECT pg_get_viewdef('fields') ~ 'FROM \( SELECT \w+\.\*::record AS j' AS is_whole_row;
DO $$ BEGIN EXECUTE 'CREATE VIEW again AS ' || pg_get_viewdef('fields'); END $$;
SELECT * FROM again ORDER BY 1;
DROP VIEW quantified, merged, fields, again;
DROP TABLE a, b;
DROP OPERATOR = (int, text);
DROP FUNCTION reads_as;
DROP EXTENSION citext;
