-- What an AFTER trigger may do while other triggers and checks of its statement wait.
CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF pg_trigger_depth() = 1 THEN
    RAISE NOTICE '% on %', NEW.id, TG_TABLE_NAME;
    EXECUTE TG_ARGV[0];
  END IF;
  RETURN NULL;
END $$;
CREATE FUNCTION try(target text, action text, change text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('CREATE TRIGGER z AFTER INSERT ON %s FOR EACH ROW EXECUTE FUNCTION run(%L)', target, action);
  EXECUTE change;
  RAISE 'undone';
EXCEPTION WHEN OTHERS THEN
  RETURN SQLSTATE;
END $$;

-- The check of a later row sees what the trigger of an earlier row has done to it.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int REFERENCES parent, n int UNIQUE DEFERRABLE);
INSERT INTO parent VALUES (1);
SELECT try('child', 'DELETE FROM child WHERE id = 2', 'INSERT INTO child VALUES (1), (2)');
SELECT try('child', 'UPDATE child SET id = 1', 'INSERT INTO child VALUES (1), (2)');
SELECT try('child', 'UPDATE child SET id = id', 'INSERT INTO child VALUES (1), (2)');
SELECT try('child', 'UPDATE child SET n = NULL', 'INSERT INTO child VALUES (1, 5), (1, 5)');
SELECT try('child', 'UPDATE child SET n = n', 'INSERT INTO child VALUES (1, 5), (1, 5)');
DROP TABLE child, parent;

-- A column goes with its type while rows with its values wait.
CREATE DOMAIN word AS text;
CREATE TABLE t (id int, w word);
SELECT try('t', 'DROP DOMAIN IF EXISTS word CASCADE', $$INSERT INTO t VALUES (1, 'a'), (2, 'b')$$);
DROP TABLE t;
DROP DOMAIN word;

-- A partition stays as it is while its rows wait.
CREATE TABLE p (id int, n int) PARTITION BY LIST (id);
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
SELECT try('p', 'DROP TABLE IF EXISTS p2', 'INSERT INTO p VALUES (1), (2)');
SELECT try('p', 'TRUNCATE p2', 'INSERT INTO p VALUES (1), (2)');
SELECT try('p2', 'DROP TABLE IF EXISTS p', 'INSERT INTO p VALUES (2), (2)');
SELECT try('p2', 'ALTER TABLE p ALTER n TYPE text', 'INSERT INTO p VALUES (2, 1), (2, 1)');
SELECT try('p2', 'ALTER TABLE p ALTER n TYPE text', 'INSERT INTO p2 VALUES (2, 1), (2, 1)');

-- The constraints of a partition come before its bounds, and ON CONFLICT moves no row anywhere.
CREATE FUNCTION spoil() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.id := NEW.n; RETURN NEW; END';
ALTER TABLE p ADD PRIMARY KEY (id);
CREATE TRIGGER spoil BEFORE INSERT ON p2 FOR EACH ROW EXECUTE FUNCTION spoil();
INSERT INTO p VALUES (2, NULL);
INSERT INTO p VALUES (2, 1);
INSERT INTO p VALUES (1, 3);
UPDATE p SET id = 2;
INSERT INTO p VALUES (1) ON CONFLICT (id) DO UPDATE SET id = 3;
DROP TABLE p;

-- A new partition gets a trigger only from a role that may execute the function.
CREATE ROLE pending_owner;
CREATE SCHEMA pending AUTHORIZATION pending_owner;
CREATE TABLE pending.p (id int) PARTITION BY LIST (id);
ALTER TABLE pending.p OWNER TO pending_owner;
REVOKE ALL ON FUNCTION spoil FROM PUBLIC;
CREATE TRIGGER spoil BEFORE INSERT ON pending.p FOR EACH ROW EXECUTE FUNCTION spoil();
CREATE FUNCTION state_of(command text) RETURNS text LANGUAGE plpgsql AS
  'BEGIN EXECUTE command; RETURN NULL; EXCEPTION WHEN OTHERS THEN RETURN SQLSTATE; END';
SET ROLE pending_owner;
SELECT state_of('CREATE TABLE pending.p1 PARTITION OF pending.p DEFAULT');
CREATE TABLE pending.p2 (id int);
SELECT state_of('ALTER TABLE pending.p ATTACH PARTITION pending.p2 DEFAULT');
RESET ROLE;
DROP TABLE pending.p, pending.p2;
DROP SCHEMA pending;
DROP ROLE pending_owner;
DROP FUNCTION run, try, spoil, state_of;
