-- xmin of a catalog's row changes with the object's definition, and stays otherwise.
CREATE SCHEMA x;
SET search_path = x;
CREATE ROLE xmin_owner;
CREATE ROLE xmin_member;
CREATE TABLE t (a int);
CREATE FUNCTION f(int, int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION fires() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE FUNCTION sees() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE AGGREGATE total(int) (sfunc = int4pl, stype = int);
CREATE OPERATOR === (function = int4eq, leftarg = int, rightarg = int);
CREATE DOMAIN d AS int;
CREATE TYPE e AS ENUM ('a');
CREATE TYPE r AS RANGE (subtype = int8, multirange_type_name = m);
CREATE TYPE c AS (a int);
CREATE CAST (e AS int) WITH INOUT;
CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION fires();
CREATE POLICY p ON t USING (true);
CREATE EVENT TRIGGER xmin_event ON table_rewrite EXECUTE FUNCTION sees();
CREATE FOREIGN DATA WRAPPER xmin_wrapper;
CREATE SERVER xmin_server FOREIGN DATA WRAPPER xmin_wrapper;
CREATE FOREIGN TABLE ft (a int) SERVER xmin_server;
COMMENT ON TABLE t IS 'first';
COMMENT ON COLUMN t.a IS 'first';
COMMENT ON ROLE xmin_owner IS 'first';
GRANT xmin_owner TO xmin_member;
CREATE VIEW states (name, state) AS
    SELECT 'function ' || proname, xmin::text FROM pg_proc WHERE pronamespace = 'x'::regnamespace AND proname IN ('f', 'total')
    UNION ALL SELECT 'type ' || typname, y.xmin::text FROM pg_type y WHERE typnamespace = 'x'::regnamespace AND typname IN ('d', 'e', 'r', 'c', 'ft')
    UNION ALL SELECT 'operator', xmin::text FROM pg_operator WHERE oprname = '==='
    UNION ALL SELECT 'cast', xmin::text FROM pg_cast WHERE castsource = 'e'::regtype
    UNION ALL SELECT 'trigger', xmin::text FROM pg_trigger WHERE tgrelid = 't'::regclass
    UNION ALL SELECT 'policy', xmin::text FROM pg_policy WHERE polrelid = 't'::regclass
    UNION ALL SELECT 'event trigger', xmin::text FROM pg_event_trigger WHERE evtname = 'xmin_event'
    UNION ALL SELECT 'wrapper', xmin::text FROM pg_foreign_data_wrapper WHERE fdwname = 'xmin_wrapper'
    UNION ALL SELECT 'server', xmin::text FROM pg_foreign_server WHERE srvname = 'xmin_server'
    UNION ALL SELECT 'foreign table', xmin::text FROM pg_foreign_table WHERE ftrelid = 'ft'::regclass
    UNION ALL SELECT 'comment ' || objsubid, xmin::text FROM pg_description WHERE objoid = 't'::regclass
    UNION ALL SELECT 'shared comment', xmin::text FROM pg_shdescription WHERE objoid = (SELECT oid FROM pg_roles WHERE rolname = 'xmin_owner')
    UNION ALL SELECT 'membership', xmin::text FROM pg_auth_members WHERE member::regrole::text = 'xmin_member'
    UNION ALL SELECT 'built in', xmin::text FROM pg_proc WHERE proname = 'pi';
CREATE TABLE seen AS TABLE states;
-- Runs a statement, and names the rows that have changed. None is older than this transaction.
CREATE FUNCTION changes(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE names text;
BEGIN
    EXECUTE statement;
    SELECT string_agg(name || CASE WHEN age(state::xid) <= 0 THEN '' ELSE '?' END, ', ' ORDER BY name)
        INTO names FROM (TABLE states EXCEPT TABLE seen) s;
    DELETE FROM seen;
    INSERT INTO seen TABLE states;
    RETURN names;
END$$;
SELECT count(*), count(DISTINCT state) > 10 FROM seen;
\pset tuples_only
\pset format unaligned
SELECT changes('CREATE TABLE other (a int); INSERT INTO t VALUES (1); COMMENT ON FUNCTION f IS ''f''');
SELECT changes($$CREATE OR REPLACE FUNCTION f(int, int) RETURNS int LANGUAGE sql AS 'SELECT 2'$$);
SELECT changes('ALTER FUNCTION f SET work_mem = 5000');
SELECT changes('ALTER FUNCTION f RESET ALL');
SELECT changes('ALTER FUNCTION f LEAKPROOF');
SELECT changes('ALTER FUNCTION f NOT LEAKPROOF');
SELECT changes('REVOKE ALL ON FUNCTION f FROM PUBLIC');
SELECT changes('ALTER FUNCTION f OWNER TO xmin_owner');
SELECT changes('ALTER FUNCTION f COST 5');
SELECT changes('ALTER AGGREGATE total(int) OWNER TO xmin_owner');
SELECT changes('ALTER OPERATOR === (int, int) SET (restrict = eqsel)');
SELECT changes('ALTER DOMAIN d SET DEFAULT 1');
SELECT changes('ALTER DOMAIN d SET NOT NULL');
SELECT changes('GRANT USAGE ON TYPE e TO xmin_owner');
SELECT changes('ALTER TYPE r OWNER TO xmin_owner');
SELECT changes('ALTER TYPE c OWNER TO xmin_owner');
SELECT changes('GRANT USAGE ON TYPE c TO xmin_member');
SELECT changes('ALTER TABLE ft OWNER TO xmin_owner');
SELECT changes('ALTER TABLE t DISABLE TRIGGER g');
SELECT changes('ALTER POLICY p ON t USING (false)');
SELECT changes('ALTER EVENT TRIGGER xmin_event DISABLE');
SELECT changes('ALTER FOREIGN DATA WRAPPER xmin_wrapper OPTIONS (a ''1'')');
SELECT changes('GRANT USAGE ON FOREIGN SERVER xmin_server TO xmin_owner');
SELECT changes('ALTER FOREIGN TABLE ft OPTIONS (a ''1'')');
SELECT changes('COMMENT ON COLUMN t.a IS ''second''');
SELECT changes('COMMENT ON ROLE xmin_owner IS ''second''');
SELECT changes('GRANT xmin_owner TO xmin_member WITH ADMIN OPTION');
-- What an extension brings is as new as the extension, and a built-in row is older than all.
BEGIN;
CREATE EXTENSION citext;
SELECT DISTINCT age(xmin) FROM (
    SELECT xmin FROM pg_extension WHERE extname = 'citext'
    UNION ALL SELECT xmin FROM pg_type WHERE typname IN ('citext', '_citext')
    UNION ALL SELECT xmin FROM pg_cast WHERE 'citext'::regtype IN (castsource, casttarget)
    UNION ALL SELECT xmin FROM pg_opclass WHERE opcintype = 'citext'::regtype
    UNION ALL SELECT xmin FROM pg_opfamily WHERE opfname = 'citext_ops'
    UNION ALL SELECT xmin FROM pg_amop WHERE amoplefttype = 'citext'::regtype) s;
ROLLBACK;
SELECT age(xmin) FROM pg_type WHERE typname = 'int4';
SELECT count(xmin) = count(*) FROM pg_proc UNION SELECT count(xmin) = count(*) FROM pg_type
    UNION SELECT count(xmin) = count(*) FROM pg_description UNION SELECT count(xmin) = count(*) FROM pg_amproc
    UNION SELECT count(xmin) = count(*) FROM pg_aggregate UNION SELECT count(xmin) = count(*) FROM pg_language
    UNION SELECT count(xmin) = count(*) FROM pg_am UNION SELECT count(xmin) = count(*) FROM pg_collation
    UNION SELECT count(xmin) = count(*) FROM pg_tablespace UNION SELECT count(xmin) = count(*) FROM pg_range
    UNION SELECT count(xmin) = count(*) FROM pg_publication UNION SELECT count(xmin) = count(*) FROM pg_user_mapping;
-- It is a column like any other.
SELECT n, p.xmin IS NULL, y.xmin IS NULL FROM (VALUES ('f'), ('p')) v (n)
    LEFT JOIN pg_proc p ON proname = n LEFT JOIN pg_policy y ON polname = n ORDER BY n;
SELECT (SELECT p.xmin) = (SELECT xmin), pg_typeof(xmin) FROM pg_proc p WHERE proname = 'f' GROUP BY xmin;
SELECT (SELECT relacl IS NULL), (SELECT relhasindex) FROM pg_class WHERE oid = 't'::regclass GROUP BY relacl, relhasindex;
CREATE VIEW shown AS SELECT p.xmin, (SELECT y.xmin AS inner_xmin) FROM pg_proc p, pg_policy y GROUP BY p.xmin, y.xmin;
SELECT pg_get_viewdef('shown');
SET client_min_messages = warning;
DROP SCHEMA x CASCADE;
DROP FOREIGN DATA WRAPPER xmin_wrapper CASCADE;
DROP ROLE xmin_owner, xmin_member;
