-- pg_dump reads the parents of a table without ORDER BY, also where VACUUM has freed room in the catalogs
CREATE TABLE first (a int);
CREATE TABLE second (a int);
DO $$ BEGIN FOR i IN 1..300 LOOP EXECUTE format('CREATE VIEW v%s AS SELECT a FROM first', i); END LOOP; END $$;
CREATE TABLE child () INHERITS (first);
DO $$ BEGIN FOR i IN 1..300 LOOP EXECUTE format('DROP VIEW v%s', i); END LOOP; END $$;
VACUUM;
ALTER TABLE child INHERIT second;
SELECT inhrelid::regclass, inhparent::regclass FROM pg_inherits;
DROP TABLE child, first, second;
