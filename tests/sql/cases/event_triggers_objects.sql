-- What event triggers learn about the objects of a command.
CREATE FUNCTION commands() RETURNS event_trigger LANGUAGE plpgsql AS $$DECLARE r record; BEGIN
    FOR r IN SELECT * FROM pg_event_trigger_ddl_commands() WHERE NOT in_extension LOOP
        RAISE NOTICE '%: % % in % (% %)', r.command_tag, r.object_type, r.object_identity, r.schema_name,
            r.classid::regclass, r.objsubid;
    END LOOP;
END$$;
CREATE FUNCTION drops() RETURNS event_trigger LANGUAGE plpgsql AS $$DECLARE r record; BEGIN
    FOR r IN SELECT * FROM pg_event_trigger_dropped_objects()
             WHERE schema_name IS DISTINCT FROM 'pg_toast' AND object_identity NOT LIKE '"RI%'
               AND NOT (is_temporary AND object_type = 'type')
             ORDER BY NOT original, object_type COLLATE "C", object_identity COLLATE "C" LOOP
        RAISE NOTICE 'drops % % (%, %) % % original % normal % temporary %', r.object_type, r.object_identity,
            r.schema_name, r.object_name, r.address_names, r.address_args, r.original, r.normal, r.is_temporary;
    END LOOP;
END$$;
CREATE EVENT TRIGGER commands ON ddl_command_end EXECUTE FUNCTION commands();
CREATE EVENT TRIGGER drops ON sql_drop EXECUTE FUNCTION drops();
CREATE ROLE evt_owner;

CREATE SCHEMA "My";
CREATE SCHEMA IF NOT EXISTS "My";
ALTER SCHEMA "My" RENAME TO s;
ALTER SCHEMA s OWNER TO evt_owner;
CREATE TYPE s.mood AS ENUM ('a');
ALTER TYPE s.mood ADD VALUE 'b';
CREATE TYPE s.pair AS (a int, b int);
ALTER TYPE s.pair ADD ATTRIBUTE c int;
ALTER TYPE s.pair DROP ATTRIBUTE c;
ALTER TYPE s.pair RENAME TO couple;
CREATE DOMAIN s.positive AS int CHECK (VALUE > 0);
ALTER DOMAIN s.positive SET DEFAULT 1;
ALTER DOMAIN s.positive DROP CONSTRAINT positive_check;
CREATE TABLE s.parent (id serial PRIMARY KEY, name varchar(9) UNIQUE DEFAULT 'x', m s.mood);
CREATE TABLE IF NOT EXISTS s.parent ();
CREATE TABLE s.child (id int REFERENCES s.parent, n int CHECK (n > 0), o int DEFAULT 3);
CREATE INDEX child_n ON s.child (n);
CREATE INDEX IF NOT EXISTS child_n ON s.child (n);
ALTER INDEX s.child_n RENAME TO by_n;
ALTER TABLE s.child ADD extra serial;
ALTER TABLE s.child ALTER n TYPE bigint;
ALTER TABLE s.child ALTER o DROP DEFAULT;
ALTER TABLE s.child RENAME o TO p;
ALTER TABLE s.child ADD CONSTRAINT once UNIQUE (p);
ALTER TABLE s.child RENAME CONSTRAINT once TO single;
ALTER TABLE s.child DROP CONSTRAINT single;
ALTER TABLE s.child DROP n;
ALTER TABLE s.child OWNER TO evt_owner;
ALTER TABLE s.child SET SCHEMA public;
ALTER TABLE IF EXISTS missing ADD a int;
CREATE SEQUENCE s.counter;
ALTER SEQUENCE s.counter RESTART;
CREATE VIEW s.names AS SELECT name FROM s.parent;
CREATE OR REPLACE VIEW s.names AS SELECT name, id FROM s.parent;
CREATE MATERIALIZED VIEW s.kept AS SELECT 1 AS one;
REFRESH MATERIALIZED VIEW s.kept;
CREATE TABLE s.copy AS SELECT 1 AS one;
CREATE FUNCTION s.f(int, text[], s.mood) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE OR REPLACE FUNCTION s.f(int, text[], s.mood) RETURNS int LANGUAGE sql AS 'SELECT 2';
ALTER FUNCTION s.f STABLE;
ALTER FUNCTION s.f OWNER TO evt_owner;
CREATE PROCEDURE s.p(OUT a int) LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION s.add(int, int) RETURNS int LANGUAGE sql AS 'SELECT $1 + $2';
CREATE AGGREGATE s.total(int) (SFUNC = s.add, STYPE = int);
CREATE OPERATOR s.+++ (LEFTARG = int, RIGHTARG = int, FUNCTION = s.add);
CREATE CAST (s.mood AS int) WITH INOUT;
DROP CAST (s.mood AS int);
CREATE FUNCTION s.noop() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER g BEFORE INSERT ON s.parent FOR EACH ROW EXECUTE FUNCTION s.noop();
ALTER TRIGGER g ON s.parent RENAME TO h;
CREATE POLICY mine ON s.parent USING (true);
ALTER POLICY mine ON s.parent USING (false);
COMMENT ON COLUMN s.parent.name IS 'a name';
COMMENT ON FUNCTION s.f IS NULL;
COMMENT ON TRIGGER h ON s.parent IS 'does nothing';
GRANT SELECT ON s.parent TO evt_owner;
REVOKE ALL ON FUNCTION s.f FROM PUBLIC;
ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT SELECT ON TABLES TO evt_owner;
CREATE TABLE s.parted (k int) PARTITION BY LIST (k);
CREATE TABLE s.part PARTITION OF s.parted DEFAULT;
CREATE INDEX ON s.parted (k);
DROP TABLE s.parted;
CREATE TEMP TABLE scratch (id int PRIMARY KEY);
CREATE FOREIGN DATA WRAPPER w;
CREATE SERVER far FOREIGN DATA WRAPPER w;
ALTER SERVER far VERSION '2';
CREATE USER MAPPING FOR evt_owner SERVER far;

-- The names of objects
SELECT pg_describe_object(classid, objid, objsubid), i.*, a.object_names, a.object_args
FROM (SELECT tableoid, oid, 0 FROM pg_class WHERE relnamespace = 's'::regnamespace OR relname = 'pg_class'
      UNION ALL SELECT 1259, 's.names'::regclass, 2
      UNION ALL SELECT 1259, 's.names'::regclass, 9
      UNION ALL SELECT tableoid, oid, 0 FROM pg_type WHERE typname IN ('mood', '_mood', 'int4', '_text', 'char', 'bpchar', 'timetz')
      UNION ALL SELECT tableoid, oid, 0 FROM pg_proc WHERE pronamespace = 's'::regnamespace OR proname = 'lpad'
      UNION ALL SELECT tableoid, oid, 0 FROM pg_operator WHERE oprname = '+++' OR oid IN (96, 558)
      UNION ALL SELECT tableoid, oid, 0 FROM pg_constraint WHERE conrelid = 's.parent'::regclass
      UNION ALL SELECT tableoid, oid, 0 FROM pg_attrdef WHERE adrelid = 's.parent'::regclass
      UNION ALL SELECT tableoid, oid, 0 FROM pg_rewrite WHERE ev_class = 's.names'::regclass
      UNION ALL SELECT tableoid, oid, 0 FROM pg_trigger WHERE tgname = 'h'
      UNION ALL SELECT tableoid, oid, 0 FROM pg_policy
      UNION ALL SELECT tableoid, oid, 0 FROM pg_default_acl
      UNION ALL SELECT tableoid, oid, 0 FROM pg_user_mapping
      UNION ALL SELECT tableoid, oid, 0 FROM pg_event_trigger
      UNION ALL SELECT tableoid, oid, 0 FROM pg_authid WHERE rolname = 'evt_owner'
      UNION ALL SELECT tableoid, oid, 0 FROM pg_language WHERE lanname = 'sql'
      UNION ALL SELECT tableoid, oid, 0 FROM pg_namespace WHERE nspname = 's'
      UNION ALL VALUES (1259, 7, 0), (1247, 7, 0), (1255, 7, 0), (2606, 7, 0), (2615, 7, 0), (NULL, 7, 0)
     ) o (classid, objid, objsubid),
     pg_identify_object(classid, objid, objsubid) i, pg_identify_object_as_address(classid, objid, objsubid) a
ORDER BY i.type COLLATE "C", i.identity COLLATE "C";

DROP TABLE scratch;
DROP FOREIGN DATA WRAPPER w CASCADE;
DROP POLICY mine ON s.parent;
DROP FUNCTION s.noop CASCADE;
DROP TABLE s.parent CASCADE;
DROP TYPE s.couple;
DROP TYPE s.mood CASCADE;
DROP TABLE child;
\set VERBOSITY terse
DROP SCHEMA s CASCADE;
CREATE EXTENSION fuzzystrmatch;
DROP EVENT TRIGGER commands, drops;
DROP EXTENSION fuzzystrmatch;
CREATE EXTENSION pg_trgm;
SELECT pg_describe_object(tableoid, oid, 0), (pg_identify_object(tableoid, oid, 0)).*
FROM (SELECT tableoid, oid, opcname FROM pg_opclass WHERE opcmethod <> 405 AND opcmethod <> 4000
      UNION ALL SELECT tableoid, oid, opfname FROM pg_opfamily WHERE opfmethod = 2742) o
WHERE opcname IN ('gin_trgm_ops', 'text_pattern_ops') ORDER BY 1;
DROP EXTENSION pg_trgm;
DROP FUNCTION commands, drops;
DROP ROLE evt_owner;
