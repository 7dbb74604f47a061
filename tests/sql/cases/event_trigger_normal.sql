-- A dropped object is "normal" if it needs another dropped one, also if it would go anyway.
CREATE FUNCTION drops() RETURNS event_trigger LANGUAGE plpgsql AS $$DECLARE r record; BEGIN
    FOR r IN SELECT * FROM pg_event_trigger_dropped_objects()
             WHERE schema_name IS DISTINCT FROM 'pg_toast' AND object_identity NOT LIKE '"RI%'
             ORDER BY object_type COLLATE "C", object_identity COLLATE "C" LOOP
        RAISE WARNING '% %: original %, normal %', r.object_type, r.object_identity, r.original, r.normal;
    END LOOP;
END$$;
CREATE EVENT TRIGGER drops ON sql_drop EXECUTE FUNCTION drops();
SET client_min_messages = warning;
CREATE SCHEMA s;
CREATE FUNCTION s.twice(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 2 * $1';
CREATE FUNCTION s.pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TABLE s.a (id serial PRIMARY KEY, n int DEFAULT s.twice(1), m int DEFAULT 1, g int GENERATED ALWAYS AS IDENTITY);
CREATE INDEX doubled ON s.a (s.twice(n));
CREATE TRIGGER pass BEFORE INSERT ON s.a FOR EACH ROW EXECUTE FUNCTION s.pass();
CREATE POLICY even ON s.a USING (s.twice(1) = 2);
CREATE POLICY open ON s.a USING (true);
CREATE POLICY small ON s.a USING (n < 9);
CREATE TABLE s.b (id int REFERENCES s.a) PARTITION BY LIST (id);
CREATE TABLE s.b1 PARTITION OF s.b DEFAULT;
CREATE DOMAIN s.even AS int CHECK (s.twice(VALUE) > 0) CHECK (VALUE > 0);
DROP SCHEMA s CASCADE;

CREATE TABLE a (id int PRIMARY KEY);
CREATE TABLE b (id int REFERENCES a);
CREATE TABLE c () INHERITS (b);
CREATE VIEW v AS TABLE a;
CREATE VIEW w AS TABLE v;
DROP VIEW v, w;
DROP TABLE a, b, c;
CREATE DOMAIN low AS int;
CREATE DOMAIN high AS low;
DROP DOMAIN high, low;
DROP EVENT TRIGGER drops;
DROP FUNCTION drops;
