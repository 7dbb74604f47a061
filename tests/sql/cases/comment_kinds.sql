-- COMMENT ON wrappers, servers, casts, constraints of domains, tablespaces and large objects.
CREATE FOREIGN DATA WRAPPER w;
CREATE SERVER s FOREIGN DATA WRAPPER w;
CREATE TYPE mood AS ENUM ('ok');
CREATE CAST (mood AS int) WITH INOUT;
CREATE DOMAIN d AS int CONSTRAINT positive CHECK (VALUE > 0) CONSTRAINT small CHECK (VALUE < 9);
\set place `d=$(mktemp -d /tmp/tablespace.XXXXXX); chown postgres $d 2>/dev/null; echo $d`
\setenv PLACE :place
SET client_min_messages = warning;
CREATE TABLESPACE far LOCATION :'place';
SELECT lo_create(42);
COMMENT ON FOREIGN DATA WRAPPER w IS 'kind: wrapper';
COMMENT ON SERVER s IS 'kind: server';
COMMENT ON CAST (mood AS int) IS 'kind: cast';
COMMENT ON CONSTRAINT positive ON DOMAIN d IS 'kind: check';
COMMENT ON CONSTRAINT small ON DOMAIN public.d IS 'kind: other check';
COMMENT ON TABLESPACE far IS 'kind: tablespace';
COMMENT ON LARGE OBJECT 42 IS 'first';
COMMENT ON LARGE OBJECT 42 IS 'kind: large';
CREATE VIEW said AS
    SELECT classoid::regclass, objsubid, description, obj_description(objoid, classoid::regclass::name)
      FROM pg_description WHERE description LIKE 'kind:%'
    UNION ALL SELECT classoid::regclass, NULL, description, shobj_description(objoid, classoid::regclass::name)
      FROM pg_shdescription WHERE description LIKE 'kind:%' ORDER BY 3;
TABLE said;
SELECT description FROM pg_description WHERE objoid = 42 AND classoid = 'pg_largeobject'::regclass;
\dew+ w
\des+ s
\dC+ mood
\dd
\dl
COMMENT ON SERVER nope IS '';
COMMENT ON FOREIGN DATA WRAPPER nope IS '';
COMMENT ON CAST (mood AS date) IS '';
COMMENT ON CONSTRAINT nope ON DOMAIN d IS '';
COMMENT ON TABLESPACE nope IS '';
COMMENT ON LARGE OBJECT 43 IS '';
CREATE ROLE stranger;
SET ROLE stranger;
COMMENT ON FOREIGN DATA WRAPPER w IS NULL;
COMMENT ON SERVER s IS NULL;
COMMENT ON CAST (mood AS int) IS NULL;
COMMENT ON CONSTRAINT positive ON DOMAIN d IS NULL;
COMMENT ON TABLESPACE far IS NULL;
COMMENT ON LARGE OBJECT 42 IS NULL;
RESET ROLE;
-- A large object may have the OID of a table.
CREATE TABLE twin ();
COMMENT ON TABLE twin IS 'kind: table';
DO $$ BEGIN EXECUTE format('COMMENT ON LARGE OBJECT %s IS ''kind: twin''', lo_create('twin'::regclass)); END $$;
DROP TABLE twin;
ALTER DOMAIN d DROP CONSTRAINT small;
SELECT description FROM said;
-- And the OID of a large object of another database.
CREATE DATABASE model;
\set QUIET on
\c model
SELECT lo_create(42);
COMMENT ON LARGE OBJECT 42 IS 'of the model';
\c postgres
CREATE DATABASE copied TEMPLATE model;
DROP DATABASE model;
\c copied
\dl
\c postgres
DROP DATABASE copied;
SELECT obj_description(42, 'pg_largeobject');
SET client_min_messages = warning;
SELECT lo_unlink(oid) FROM pg_largeobject_metadata;
DROP FOREIGN DATA WRAPPER w CASCADE;
DROP TYPE mood CASCADE;
DROP DOMAIN d;
DROP TABLESPACE far;
TABLE said;
DROP VIEW said;
DROP ROLE stranger;
\! rm -r "$PLACE"
