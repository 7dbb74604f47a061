-- The order in which an event trigger learns of dropped objects.
\set QUIET on
CREATE FUNCTION drops() RETURNS event_trigger LANGUAGE plpgsql AS $$DECLARE r record; BEGIN
    FOR r IN SELECT * FROM pg_event_trigger_dropped_objects()
             WHERE schema_name IS DISTINCT FROM 'pg_toast' AND object_identity NOT LIKE '"RI%' LOOP
        RAISE WARNING '% %', r.object_type, r.object_identity;
    END LOOP;
    RAISE WARNING 'end of %', tg_tag;
END$$;
CREATE EVENT TRIGGER drops ON sql_drop EXECUTE FUNCTION drops();
SET client_min_messages = warning;
CREATE TABLE a (id serial PRIMARY KEY, n int DEFAULT 1 CHECK (n > 0), t text UNIQUE, g int GENERATED ALWAYS AS IDENTITY);
CREATE TABLE b (id int REFERENCES a);
CREATE VIEW v AS TABLE a;
CREATE INDEX by_n ON a (n);
CREATE VIEW w AS TABLE v;
CREATE VIEW x AS SELECT a.id FROM a, w;
DROP TABLE a CASCADE;
CREATE TABLE c (n int);
CREATE TABLE d (n int);
CREATE INDEX ON c (n);
DROP TABLE c, b, d;

CREATE SCHEMA s;
CREATE TYPE s.mood AS ENUM ('ok');
CREATE FUNCTION s.twice(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 2 * $1';
CREATE FUNCTION s.pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TABLE s.a (id int PRIMARY KEY, m s.mood, n int DEFAULT s.twice(1));
CREATE TYPE s.pair AS (a int, b int);
CREATE TABLE s.p (id int) PARTITION BY LIST (id);
CREATE DOMAIN s.even AS int CHECK (s.twice(VALUE) > 0);
CREATE TABLE s.p1 PARTITION OF s.p DEFAULT;
CREATE INDEX doubled ON s.a (s.twice(n));
CREATE TRIGGER pass BEFORE INSERT ON s.a FOR EACH ROW EXECUTE FUNCTION s.pass();
CREATE POLICY small ON s.a USING (n < 9);
CREATE VIEW outside AS SELECT id FROM s.a;
DROP SCHEMA s CASCADE;

CREATE TYPE mood AS ENUM ('ok');
CREATE TABLE e (id int PRIMARY KEY, m mood, n int DEFAULT 1, k int UNIQUE, l int DEFAULT 2);
CREATE FUNCTION of_mood(mood) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE VIEW calls AS SELECT of_mood(NULL);
CREATE INDEX ON e (n);
DROP TYPE mood CASCADE;
ALTER TABLE e DROP COLUMN n, DROP COLUMN k;
ALTER TABLE e DROP CONSTRAINT e_pkey, DROP COLUMN l;
DROP EVENT TRIGGER drops;
DROP FUNCTION drops;
DROP TABLE e;
