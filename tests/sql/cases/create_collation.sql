-- CREATE, ALTER and DROP COLLATION: options, names, owners and catalogs.
CREATE SCHEMA coll;
CREATE ROLE coll_user;
CREATE COLLATION bytes (locale = 'C');
CREATE COLLATION bytes (locale = 'C');
CREATE COLLATION bytes FROM "C";
CREATE COLLATION IF NOT EXISTS bytes (locale = 'POSIX');
CREATE COLLATION letters (provider = libc, locale = 'C.utf8', deterministic = true);
CREATE COLLATION coll.mixed (lc_collate = 'C', lc_ctype = 'C.UTF-8');
CREATE COLLATION coll."Copy" FROM "POSIX";
CREATE COLLATION coll."Copy" FROM "POSIX";
CREATE COLLATION second (from = coll.mixed);
SELECT collnamespace::regnamespace, collname, collowner::regrole, collprovider, collisdeterministic, collencoding,
       collcollate, collctype, colliculocale, collversion, pg_collation_is_visible(oid)
FROM pg_collation WHERE oid >= 16384 ORDER BY oid;
SELECT collation_schema, collation_name FROM information_schema.collations WHERE collation_schema <> 'pg_catalog' ORDER BY 1, 2;
SELECT pg_collation_is_visible(1);
\dO
-- Wrong definitions.
CREATE COLLATION wrong (locale = 'nowhere');
CREATE COLLATION wrong (lc_collate = 'C');
CREATE COLLATION wrong (lc_ctype = 'C');
CREATE COLLATION wrong (locale = 'C', lc_ctype = 'C');
CREATE COLLATION wrong (locale = 'C', locale = 'C');
CREATE COLLATION wrong (locale);
CREATE COLLATION wrong (colour = 'red');
CREATE COLLATION wrong (provider = other, locale = 'C');
CREATE COLLATION wrong (locale = 'C', deterministic = false);
CREATE COLLATION wrong (from = "C", locale = 'C');
CREATE COLLATION wrong FROM "default";
CREATE COLLATION wrong FROM absent;
CREATE COLLATION wrong FROM coll.absent;
CREATE COLLATION wrong FROM absent.bytes;
CREATE COLLATION absent.wrong FROM "C";
-- The letters that a collation knows follow its LC_CTYPE.
SELECT upper('é' COLLATE bytes), upper('é' COLLATE letters), upper('é' COLLATE coll.mixed), initcap('éa' COLLATE coll."Copy"),
       'É' ILIKE 'é' COLLATE bytes, 'É' ILIKE 'é' COLLATE second, 'é' ~ '\w' COLLATE bytes;
\set VERBOSITY sqlstate
SELECT 'a' COLLATE bytes < 'b' COLLATE "C";
\set VERBOSITY default
SELECT 'a' COLLATE bytes < 'b' COLLATE public.bytes;
SELECT 'a' COLLATE mixed;
SELECT 1 COLLATE bytes;
-- A name follows the search path, also in a prepared statement.
CREATE COLLATION coll."C" FROM letters;
PREPARE raised AS SELECT ascii(upper('é' COLLATE "C"));
EXECUTE raised;
SET search_path = coll, pg_catalog, public;
EXECUTE raised;
ALTER COLLATION coll."C" RENAME TO hidden;
RESET search_path;
-- ALTER and COMMENT.
ALTER COLLATION second RENAME TO letters;
ALTER COLLATION coll.mixed RENAME TO "Copy";
ALTER COLLATION second RENAME TO mixed;
ALTER COLLATION mixed SET SCHEMA coll;
ALTER COLLATION mixed SET SCHEMA public;
ALTER COLLATION letters SET SCHEMA coll;
ALTER COLLATION letters REFRESH VERSION;
ALTER COLLATION coll.letters REFRESH VERSION;
COMMENT ON COLLATION bytes IS 'by bytes';
SELECT obj_description(oid, 'pg_collation'), pg_describe_object(tableoid, oid, 0), (pg_identify_object(tableoid, oid, 0)).identity
FROM pg_collation WHERE collname IN ('bytes', 'Copy') ORDER BY oid;
-- Rights.
SET ROLE coll_user;
SELECT 'a' COLLATE bytes;
SELECT 'a' COLLATE coll.mixed;
CREATE COLLATION coll.mine FROM "C";
ALTER COLLATION bytes RENAME TO mine;
ALTER COLLATION bytes OWNER TO coll_user;
ALTER COLLATION bytes REFRESH VERSION;
COMMENT ON COLLATION bytes IS NULL;
DROP COLLATION bytes;
DROP COLLATION "C";
RESET ROLE;
ALTER COLLATION bytes OWNER TO coll_user;
ALTER COLLATION coll.letters OWNER TO coll_user;
SELECT pg_describe_object(classid, objid, 0), deptype FROM pg_shdepend WHERE refobjid = 'coll_user'::regrole ORDER BY 1;
DROP ROLE coll_user;
REASSIGN OWNED BY coll_user TO postgres;
ALTER COLLATION bytes OWNER TO coll_user;
DROP OWNED BY coll_user;
DROP ROLE coll_user;
-- DROP, and a rollback.
BEGIN;
DROP COLLATION mixed;
CREATE COLLATION fleeting FROM "C";
ROLLBACK;
DROP COLLATION fleeting;
DROP COLLATION absent.bytes;
DROP COLLATION "C";
DROP COLLATION IF EXISTS bytes, absent.bytes, mixed;
DROP SCHEMA coll;
DROP SCHEMA coll CASCADE;
SELECT count(*) FROM pg_collation WHERE oid >= 16384;
SELECT count(*) FROM pg_description WHERE description = 'by bytes';
