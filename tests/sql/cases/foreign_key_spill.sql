-- Pending checks of keys that do not fit into memory.
SET work_mem = '64kB';
SET rustydb.statement_memory = '1MB';
CREATE TABLE par (id int PRIMARY KEY, name text UNIQUE);
CREATE TABLE ch (p int CONSTRAINT to_id REFERENCES par DEFERRABLE);
INSERT INTO par SELECT i, repeat('k', 300) || i FROM generate_series(1, 4000) i;
INSERT INTO ch SELECT 1 FROM generate_series(1, 40000);
INSERT INTO ch SELECT -(i / 40000) * 2 + 1 FROM generate_series(1, 40000) i;
SELECT count(*) FROM ch;
TRUNCATE ch;

-- Actions add events to the file that is being read.
CREATE TABLE named (name text UNIQUE REFERENCES par (name) ON UPDATE CASCADE ON DELETE CASCADE);
CREATE TABLE leaf (name text UNIQUE CONSTRAINT to_name REFERENCES named (name) ON UPDATE CASCADE INITIALLY DEFERRED);
INSERT INTO named SELECT name FROM par;
INSERT INTO leaf SELECT name FROM par WHERE id % 1000 = 0;
UPDATE par SET name = id || name;
SELECT left(name, 6) FROM leaf ORDER BY 1;
\set VERBOSITY terse
DELETE FROM par;
\set VERBOSITY default
BEGIN;
DELETE FROM par WHERE id > 10;
TRUNCATE named, leaf;
ROLLBACK;
BEGIN;
DELETE FROM par WHERE id > 10;
DELETE FROM leaf;
COMMIT;
SELECT count(*) FROM named;

-- A rollback cuts the file, and makes checks due again.
BEGIN;
SET CONSTRAINTS to_id DEFERRED;
INSERT INTO ch SELECT 1 FROM generate_series(1, 5000);
INSERT INTO ch VALUES (77);
SAVEPOINT a;
INSERT INTO ch SELECT 88 FROM generate_series(1, 5000);
ROLLBACK TO a;
INSERT INTO ch SELECT 2 FROM generate_series(1, 5000);
SAVEPOINT b;
INSERT INTO ch SELECT 99 FROM generate_series(1, 5000);
ROLLBACK TO b;
INSERT INTO ch SELECT 3 FROM generate_series(1, 5000);
INSERT INTO ch VALUES (66);
INSERT INTO ch SELECT 4 FROM generate_series(1, 5000);
SAVEPOINT c;
INSERT INTO par VALUES (77);
SET CONSTRAINTS to_id IMMEDIATE;
ROLLBACK TO b;
INSERT INTO par VALUES (77);
SET CONSTRAINTS to_id IMMEDIATE;
CREATE INDEX ON ch (p);
ROLLBACK TO a;
COMMIT;

-- Calls of triggers keep their places among the checks, also when they come one by one.
CREATE FUNCTION say() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF NEW.p > 10 THEN
    RAISE NOTICE '% %', TG_NAME, NEW.p;
    INSERT INTO par VALUES (NEW.p + 1);
  END IF;
  RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER "A" AFTER INSERT ON ch INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION say();
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
INSERT INTO par VALUES (11);
INSERT INTO ch SELECT CASE WHEN i % 1000 = 0 THEN 10 + i / 1000 ELSE 1 END FROM generate_series(1, 3000) i;
DO $$ BEGIN
  FOR i IN 1..2000 LOOP
    BEGIN
      INSERT INTO ch VALUES (1 + i % 2 * 500);
      PERFORM 1 / (1 - i % 2);
    EXCEPTION WHEN division_by_zero THEN NULL;
    END;
  END LOOP;
END $$;
INSERT INTO ch VALUES (14), (20), (15);
COMMIT;

-- Deferrable unique keys.
CREATE TABLE u (n int UNIQUE DEFERRABLE);
INSERT INTO u SELECT generate_series(1, 30000);
UPDATE u SET n = n + 1;
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
INSERT INTO u SELECT generate_series(2, 5000);
DELETE FROM u WHERE n < 5000;
COMMIT;

RESET ALL;
DROP TABLE u, leaf, named, ch, par;
DROP FUNCTION say;
