-- The text of a view shows USING, and no conversion of the arms of a UNION.
CREATE TABLE ja (id int, k varchar(5), a int);
CREATE TABLE jb (id bigint, k text, b int);
CREATE TABLE jc (id int, c int);
INSERT INTO ja VALUES (1, 'x', 10), (2, 'y', 20);
INSERT INTO jb VALUES (1, 'x', 11), (2, 'z', 21);
INSERT INTO jc VALUES (1, 12);
CREATE VIEW joined AS SELECT a, b, c FROM ja JOIN jb USING (id, k) LEFT JOIN jc USING (id);
SELECT pg_get_viewdef('joined'), pg_get_viewdef('joined', true);
CREATE VIEW natural_join AS SELECT * FROM ja NATURAL JOIN jc;
SELECT pg_get_viewdef('natural_join');
CREATE VIEW arms AS SELECT 1.5 AS n, k FROM jb UNION ALL SELECT 0, k FROM ja UNION ALL SELECT a, 'w' FROM ja;
SELECT pg_get_viewdef('arms');
SELECT * FROM arms ORDER BY 1, 2;
-- The text keeps its meaning when columns are renamed or added.
ALTER TABLE jb RENAME k TO other;
ALTER TABLE jc ADD a int;
DO $$ BEGIN EXECUTE 'CREATE VIEW joined_again AS ' || pg_get_viewdef('joined'); EXECUTE 'CREATE VIEW natural_again AS ' || pg_get_viewdef('natural_join'); END $$;
SELECT * FROM joined UNION ALL SELECT * FROM joined_again;
SELECT * FROM natural_join UNION ALL SELECT * FROM natural_again;
DROP VIEW joined, joined_again, natural_join, natural_again, arms;
DROP TABLE ja, jb, jc;
