-- A cursor that runs at its first fetch: after definitions have changed, and for another role.
CREATE TABLE job (id int PRIMARY KEY, who text DEFAULT current_user, since date DEFAULT '2020-01-02');
CREATE FUNCTION open_text(query text) RETURNS refcursor LANGUAGE plpgsql AS $$
DECLARE c refcursor := 'c';
BEGIN OPEN c FOR EXECUTE query; RETURN c; END $$;
CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql AS 'SELECT n * 2';
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% of %', TG_OP, NEW.id; RETURN NEW; END $$;

BEGIN;
SELECT open_text('INSERT INTO job SELECT twice(i) FROM generate_series(1, 3) i RETURNING *, now() = now(), ROW(id, 1.5), interval ''1 day'', timetz ''1:00+1''');
CREATE TABLE unrelated (a int);
CREATE TEMP TABLE job (other text);
FETCH ALL c; CLOSE c;
SELECT count(*) FROM public.job;
SELECT open_text('INSERT INTO job VALUES (''temporary'') RETURNING *');
DROP TABLE unrelated;
FETCH ALL c; CLOSE c;
DROP TABLE job;
COMMIT;

BEGIN;
CREATE SEQUENCE turn START 50;
SELECT open_text('WITH i AS (INSERT INTO job VALUES (nextval(''turn'')) RETURNING id) TABLE i');
CREATE TEMP SEQUENCE turn;
CREATE DOMAIN unrelated AS int;
FETCH ALL c;
ROLLBACK;

-- Indexes, triggers and constraints are those of the fetch.
BEGIN;
SELECT open_text('UPDATE job SET id = id + 1 WHERE id > 2 RETURNING id');
CREATE INDEX ON job (who, id);
CREATE TRIGGER tell BEFORE UPDATE ON job FOR EACH ROW EXECUTE FUNCTION tell();
FETCH ALL c; CLOSE c;
SET LOCAL enable_seqscan = off;
SELECT id FROM job WHERE who = 'postgres' ORDER BY id;
SELECT open_text('INSERT INTO job VALUES (100) RETURNING id');
ALTER TABLE job ADD CHECK (id < 100);
FETCH c;
ROLLBACK;

-- The opener finds the names and has the policies. The reader needs the privileges.
CREATE ROLE later_opener;
CREATE ROLE later_reader;
CREATE SCHEMA later_opener AUTHORIZATION later_opener;
CREATE TABLE later_opener.note (id int, owner text);
INSERT INTO later_opener.note VALUES (1, 'opener'), (2, 'reader'), (3, 'later_reader');
ALTER TABLE later_opener.note ENABLE ROW LEVEL SECURITY;
CREATE POLICY of_opener ON later_opener.note TO later_opener USING (owner IN ('opener', current_user));
CREATE POLICY of_reader ON later_opener.note TO later_reader USING (owner = 'reader');
GRANT ALL ON later_opener.note TO later_opener;
ALTER FUNCTION open_text OWNER TO later_opener;
ALTER FUNCTION open_text SECURITY DEFINER;
BEGIN;
SET LOCAL ROLE later_reader;
SELECT open_text('DELETE FROM note RETURNING id');
FETCH ALL c;
ROLLBACK;
GRANT ALL ON later_opener.note TO later_reader;
REVOKE ALL ON later_opener.note FROM later_opener;
BEGIN;
SET LOCAL ROLE later_reader;
SELECT open_text('UPDATE note SET id = id * 10 RETURNING *, current_user');
CREATE TEMP TABLE note ();
FETCH ALL c; CLOSE c;
DROP TABLE note;
SELECT open_text('INSERT INTO note VALUES (4, ''reader'') RETURNING id');
FETCH ALL c;
ROLLBACK;
BEGIN;
SELECT open_text('DELETE FROM note RETURNING *');
FETCH ALL c;
ROLLBACK;
BEGIN;
SELECT open_text('DELETE FROM job RETURNING id');
FETCH ALL c;
ROLLBACK;
GRANT ALL ON job TO later_reader;
REVOKE ALL ON FUNCTION twice FROM PUBLIC;
GRANT ALL ON FUNCTION twice TO later_opener;
BEGIN;
SET LOCAL ROLE later_reader;
SELECT open_text('INSERT INTO job VALUES (9) RETURNING who');
FETCH ALL c; CLOSE c;
SELECT open_text('EXPLAIN (COSTS OFF) SELECT 1');
FETCH ALL c; CLOSE c;
ROLLBACK;
CREATE FUNCTION secret() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 7; END';
REVOKE ALL ON FUNCTION secret FROM PUBLIC;
GRANT ALL ON FUNCTION secret TO later_reader;
BEGIN;
SET LOCAL ROLE later_reader;
SELECT open_text('INSERT INTO job VALUES (secret()) RETURNING id');
FETCH ALL c; CLOSE c;
SELECT open_text('INSERT INTO job VALUES (11) RETURNING id');
RESET ROLE;
REVOKE INSERT ON job FROM later_reader;
SET LOCAL ROLE later_reader;
FETCH ALL c;
ROLLBACK;
REVOKE ALL ON FUNCTION secret FROM later_reader;
GRANT ALL ON FUNCTION secret TO later_opener;
BEGIN;
SET LOCAL ROLE later_reader;
SELECT open_text('INSERT INTO job VALUES (secret()) RETURNING id');
FETCH ALL c;
ROLLBACK;

-- The trigger that has opened the cursor has returned.
CREATE FUNCTION leave_open() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE c refcursor := 'c';
BEGIN OPEN c FOR DELETE FROM job WHERE id = 2 RETURNING id; RETURN NULL; END $$;
CREATE TRIGGER leave_open AFTER INSERT ON job REFERENCING NEW TABLE AS added
    FOR EACH STATEMENT EXECUTE FUNCTION leave_open();
BEGIN;
INSERT INTO job VALUES (20);
FETCH ALL c;
ROLLBACK;

DROP TABLE job, later_opener.note;
DROP FUNCTION open_text, twice, tell, secret, leave_open;
DROP SCHEMA later_opener;
DROP ROLE later_opener, later_reader;
