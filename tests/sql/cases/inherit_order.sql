-- pg_dump reads the parents of a table without ORDER BY, also where VACUUM has freed room in the catalogs
CREATE TABLE child ();
DO $$ BEGIN FOR i IN 1..200 LOOP EXECUTE format('CREATE TABLE p%s (); CREATE VIEW v%1$s AS SELECT FROM p%1$s', i); END LOOP; END $$;
ALTER TABLE child INHERIT p1;
DO $$ BEGIN FOR i IN 1..150 LOOP EXECUTE format('DROP VIEW v%s', i); END LOOP; END $$;
VACUUM;
DO $$ BEGIN FOR i IN 2..200 LOOP EXECUTE format('ALTER TABLE child INHERIT p%s', i); END LOOP; END $$;
SELECT count(*), count(*) FILTER (WHERE inhseqno <> place) AS misplaced FROM (SELECT inhseqno, row_number() OVER () AS place FROM pg_inherits) i;
SET client_min_messages = warning;
DO $$ BEGIN FOR i IN 1..200 LOOP EXECUTE format('DROP TABLE p%s CASCADE', i); END LOOP; END $$;
RESET client_min_messages;
