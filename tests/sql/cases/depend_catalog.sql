-- pg_depend for a broad schema. Triggers of keys, TOAST tables and the constructors of ranges are left out.
SET client_min_messages = warning;
CREATE SCHEMA s;
SET search_path = s;
CREATE EXTENSION pg_trgm;
CREATE EXTENSION citext;
CREATE EXTENSION bloom;
CREATE TYPE mood AS ENUM ('sad', 'fine');
CREATE TYPE pair AS (a int, m mood);
CREATE TYPE span AS RANGE (subtype = mood);
CREATE FUNCTION twice(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2 * $1';
CREATE FUNCTION plus(int, int DEFAULT twice(1)) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 + $2; END';
CREATE FUNCTION weight(mood, mood) RETURNS mood IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION rank_of(mood) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION noop() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE OPERATOR ### (FUNCTION = plus, LEFTARG = int, RIGHTARG = int);
CREATE AGGREGATE total(int) (SFUNC = plus, STYPE = int, FINALFUNC = twice);
CREATE AGGREGATE heaviest(mood) (SFUNC = weight, STYPE = mood);
CREATE CAST (mood AS int) WITH FUNCTION rank_of;
CREATE SEQUENCE tickets;
CREATE DOMAIN even AS int DEFAULT twice(2) CHECK (VALUE <> twice(1));
CREATE DOMAIN moods AS mood[];
CREATE TABLE t (id serial PRIMARY KEY, no int GENERATED ALWAYS AS IDENTITY, a int DEFAULT nextval('tickets'), b even, m mood DEFAULT 'sad',
    word text, name citext UNIQUE, p pair, g int GENERATED ALWAYS AS (twice(a) + id) STORED,
    CHECK (a ### id > 0), CHECK (m <> 'sad'), CONSTRAINT always CHECK (true), UNIQUE (a) INCLUDE (b) DEFERRABLE);
CREATE INDEX by_expression ON t (twice(a), lower(word));
CREATE INDEX by_both ON t (id, (a + id)) INCLUDE (no) WHERE m = 'fine' AND word <> '$1';
CREATE INDEX by_constant ON t ((1)) WHERE 'tickets'::regclass IS NOT NULL;
CREATE INDEX by_trigrams ON t USING gin (word gin_trgm_ops);
CREATE INDEX by_bloom ON t USING bloom (a, word);
CREATE INDEX by_name ON t (name);
CREATE TABLE ref (id int REFERENCES t, name citext);
CREATE TABLE typed OF pair;
CREATE TABLE mother (a int CHECK (a > 0), b int DEFAULT 1);
CREATE TABLE child (c int) INHERITS (mother);
CREATE TABLE whole (id int, k int REFERENCES t, v text, PRIMARY KEY (id, k), CHECK (k > 0)) PARTITION BY RANGE (id);
CREATE TABLE part PARTITION OF whole FOR VALUES FROM (0) TO (10) PARTITION BY LIST (k);
CREATE TABLE leaf PARTITION OF part DEFAULT;
CREATE INDEX ON whole (v);
CREATE TRIGGER each_row BEFORE UPDATE OF v ON whole FOR EACH ROW EXECUTE FUNCTION noop();
CREATE TRIGGER some_rows BEFORE INSERT ON t FOR EACH ROW WHEN (twice(NEW.a) > 0) EXECUTE FUNCTION noop();
CREATE TABLE to_whole (id int, k int, FOREIGN KEY (id, k) REFERENCES whole);
CREATE TABLE computed (a int, b int, m mood) PARTITION BY RANGE (abs(a), b, m);
CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t FROM ref FOR EACH ROW EXECUTE FUNCTION noop();
CREATE POLICY own ON t USING (twice(a) > (SELECT max(id) FROM ref)) WITH CHECK (m = 'fine');
CREATE VIEW v AS SELECT id, total(a ### 1), 'sad'::mood AS sad, nextval('tickets') FROM t GROUP BY id;
CREATE VIEW counted AS SELECT count(*) FROM ref;
CREATE MATERIALIZED VIEW mv AS SELECT id, word % 'x' AS near FROM t;
CREATE UNIQUE INDEX ON mv (id);
CREATE FUNCTION rows_of(t) RETURNS SETOF ref LANGUAGE sql BEGIN ATOMIC SELECT * FROM ref WHERE id = twice(1); END;
CREATE PROCEDURE run(INOUT m mood) LANGUAGE plpgsql AS 'BEGIN END';
CREATE FOREIGN DATA WRAPPER wrapper;
CREATE SERVER remote FOREIGN DATA WRAPPER wrapper;
CREATE USER MAPPING FOR PUBLIC SERVER remote;
CREATE FOREIGN TABLE far (m mood) SERVER remote;
ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT SELECT ON TABLES TO PUBLIC;
\pset format unaligned
SELECT DISTINCT object COLLATE "C", deptype, needed COLLATE "C"
FROM pg_depend d, pg_describe_object(classid, objid, objsubid) object, pg_describe_object(refclassid, refobjid, refobjsubid) needed
WHERE objid >= (SELECT min(oid) FROM pg_type WHERE typname IN ('mood', '_mood')) AND deptype <> 'e' AND object !~ 'ConstraintTrigger|pg_toast|^(function|cast from) span'
ORDER BY 1, 2, 3;
DROP FOREIGN DATA WRAPPER wrapper CASCADE;
DROP SCHEMA s CASCADE;
