-- COMMENT and OWNER TO of what is built in belong to one database, and go into its copies.
CREATE DATABASE remarks;
CREATE ROLE remarker;
\c remarks
CREATE EXTENSION bloom;
CREATE VIEW v AS SELECT 1;
CREATE VIEW said AS SELECT pg_describe_object(classoid, objoid, objsubid), description FROM pg_description
  WHERE description LIKE 'my %' ORDER BY 2;
SELECT lanname, obj_description(oid, 'pg_language') FROM pg_language ORDER BY 1;
SELECT amname, obj_description(oid, 'pg_am') FROM pg_am WHERE amname IN ('heap', 'btree', 'gin') ORDER BY 1;
COMMENT ON LANGUAGE plpgsql IS 'my language';
COMMENT ON PROCEDURAL LANGUAGE sql IS NULL;
COMMENT ON EXTENSION plpgsql IS 'my extension';
COMMENT ON COLLATION pg_catalog."C" IS 'my collation';
COMMENT ON ACCESS METHOD heap IS 'my heap';
COMMENT ON ACCESS METHOD bloom IS 'my bloom';
COMMENT ON OPERATOR CLASS int4_ops USING btree IS 'my class';
COMMENT ON OPERATOR CLASS public.int4_ops USING bloom IS 'my class of bloom';
COMMENT ON OPERATOR FAMILY pg_catalog.integer_ops USING hash IS 'my family';
COMMENT ON FUNCTION lower(text) IS 'my function';
COMMENT ON ROUTINE pg_catalog.now IS 'my routine';
COMMENT ON AGGREGATE sum(int) IS 'my aggregate';
COMMENT ON AGGREGATE avg(int) IS '';
COMMENT ON OPERATOR + (int, bigint) IS 'my operator';
COMMENT ON OPERATOR - (NONE, int) IS 'my prefix';
COMMENT ON TYPE int4 IS 'my type';
COMMENT ON TABLE pg_class IS 'my catalog';
COMMENT ON SCHEMA pg_catalog IS 'my schema';
COMMENT ON RULE "_RETURN" ON v IS 'my rule';
CREATE OR REPLACE VIEW v AS SELECT 2;
TABLE said;
SELECT lanname, obj_description(l.oid, 'pg_language'), count(objoid) FROM pg_language l
  LEFT JOIN pg_description ON objoid = l.oid AND classoid = l.tableoid GROUP BY 1, 2 ORDER BY 1;
SELECT obj_description('avg(int)'::regprocedure, 'pg_proc'), obj_description('sum(int)'::regprocedure, 'pg_proc');
SELECT * FROM pg_identify_object('pg_collation'::regclass, 950, 0);
-- names that are not there
COMMENT ON LANGUAGE missing IS '';
COMMENT ON COLLATION missing IS '';
COMMENT ON COLLATION public."C" IS '';
COMMENT ON ACCESS METHOD missing IS '';
COMMENT ON OPERATOR CLASS public.int4_ops USING btree IS '';
COMMENT ON OPERATOR FAMILY int4_ops USING btree IS '';
COMMENT ON AGGREGATE lower(text) IS '';
COMMENT ON FUNCTION lower IS '';
COMMENT ON OPERATOR + (int, text) IS '';
COMMENT ON RULE other ON v IS '';
-- owners
SET ROLE remarker;
COMMENT ON LANGUAGE plpgsql IS '';
COMMENT ON COLLATION "C" IS '';
COMMENT ON ACCESS METHOD btree IS '';
COMMENT ON OPERATOR CLASS int4_ops USING btree IS '';
COMMENT ON FUNCTION lower(text) IS '';
COMMENT ON OPERATOR + (int, int) IS '';
ALTER LANGUAGE plpgsql OWNER TO remarker;
ALTER COLLATION "C" OWNER TO remarker;
RESET ROLE;
ALTER COLLATION "C" OWNER TO postgres;
ALTER OPERATOR CLASS int4_ops USING bloom OWNER TO postgres;
ALTER OPERATOR FAMILY integer_ops USING btree OWNER TO CURRENT_USER;
ALTER PROCEDURAL LANGUAGE plpgsql OWNER TO remarker;
DROP OWNED BY remarker CASCADE;
SET ROLE remarker;
COMMENT ON LANGUAGE plpgsql IS 'my own language';
REVOKE USAGE ON LANGUAGE plpgsql FROM PUBLIC;
RESET ROLE;
SELECT lanowner::regrole, lanacl FROM pg_language WHERE lanname = 'plpgsql';
DROP ROLE remarker;
\set VERBOSITY sqlstate
DROP OWNED BY remarker;
\set VERBOSITY default
-- other databases
\c postgres
SELECT count(*) FROM pg_description WHERE description LIKE 'my %';
SELECT lanowner::regrole, obj_description(oid, 'pg_language') FROM pg_language WHERE lanname = 'plpgsql';
CREATE DATABASE remarks_copy TEMPLATE remarks;
\c remarks_copy
REASSIGN OWNED BY remarker TO postgres;
SELECT lanowner::regrole, lanacl FROM pg_language WHERE lanname = 'plpgsql';
DROP VIEW v;
DROP EXTENSION bloom;
CREATE EXTENSION bloom;
TABLE said;
-- event triggers
CREATE FUNCTION tell() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '%', (SELECT (command_tag, object_type, object_identity) FROM pg_event_trigger_ddl_commands()); END$$;
CREATE EVENT TRIGGER tell ON ddl_command_end EXECUTE FUNCTION tell();
COMMENT ON COLLATION "POSIX" IS NULL;
COMMENT ON ACCESS METHOD heap IS NULL;
ALTER LANGUAGE plpgsql OWNER TO remarker;
ALTER COLLATION "C" OWNER TO postgres;
\c postgres
DROP DATABASE remarks;
DROP DATABASE remarks_copy;
DROP ROLE remarker;
