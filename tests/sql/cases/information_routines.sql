-- The views of information_schema about routines, types, privileges and uses, for the owner and for another role.
CREATE ROLE info_reader;
CREATE ROLE info_group;
GRANT info_group TO info_reader WITH ADMIN OPTION;
CREATE SCHEMA info;
GRANT USAGE ON SCHEMA info TO info_reader;
CREATE DOMAIN info.code AS varchar(8) DEFAULT 'x' NOT NULL CONSTRAINT is_short CHECK (length(VALUE) < 5);
CREATE DOMAIN info.price AS numeric(9, 2);
CREATE DOMAIN info.counts AS int[];
CREATE DOMAIN info.small AS smallint;
CREATE DOMAIN info.moment AS timestamp(3);
CREATE TYPE info.mood AS ENUM ('sad');
CREATE TYPE info.pair AS (a char(3), gone int, b info.code, c info.mood[], d interval day, e name, f info.small);
ALTER TYPE info.pair DROP ATTRIBUTE gone;
REVOKE USAGE ON DOMAIN info.price FROM PUBLIC;
GRANT USAGE ON DOMAIN info.code TO info_group WITH GRANT OPTION;
CREATE TABLE info.parent (id int PRIMARY KEY, code info.code UNIQUE, tags text[], n int CHECK (n > 0));
CREATE TABLE info.child (parent int REFERENCES info.parent, moods info.mood[]);
GRANT SELECT (id), UPDATE (tags) ON info.parent TO info_reader;
GRANT INSERT ON info.child TO PUBLIC;
CREATE SEQUENCE info.ticket;
CREATE SEQUENCE info.unshared;
GRANT USAGE ON SEQUENCE info.ticket TO info_reader;
CREATE FUNCTION info.twice(n int, label text DEFAULT 'a') RETURNS int[] LANGUAGE sql IMMUTABLE STRICT AS 'SELECT ARRAY[n, n]';
CREATE FUNCTION info.parts(OUT o int, info.code, VARIADIC rest int[], OUT m info.mood) LANGUAGE plpgsql SECURITY DEFINER AS 'BEGIN END';
CREATE FUNCTION info.listed(k int DEFAULT 1 + 2) RETURNS TABLE (x int, y text) LANGUAGE sql AS 'SELECT 1, NULL';
CREATE FUNCTION info.none() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE PROCEDURE info.run(INOUT n bigint) LANGUAGE plpgsql AS 'BEGIN END';
CREATE AGGREGATE info.total(int) (SFUNC = int4pl, STYPE = int);
REVOKE EXECUTE ON FUNCTION info.listed FROM PUBLIC;
CREATE VIEW info.summary AS SELECT id, info.twice(n), (SELECT count(*) FROM info.child) FROM info.parent;
-- The rows of a view that name the schema, without the database's name and the OIDs in names.
CREATE FUNCTION info.show(VARIADIC views text[]) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE name text;
BEGIN
    FOREACH name IN ARRAY views LOOP
        RETURN NEXT '-- ' || name;
        RETURN QUERY EXECUTE format($q$SELECT regexp_replace(replace(r::text, current_database() || ',', ','), '_[0-9]{4,}', '', 'g')
            FROM information_schema.%I r WHERE r::text ~ '[(,]info,' AND r::text !~ ',show' ORDER BY 1$q$, name);
    END LOOP;
END$$;
SELECT info.show('routines', 'parameters', 'domains', 'domain_constraints', 'user_defined_types', 'attributes', 'data_type_privileges',
    'element_types', 'column_privileges', 'role_column_grants', 'routine_privileges', 'role_routine_grants',
    'udt_privileges', 'role_udt_grants', 'usage_privileges', 'role_usage_grants', 'column_domain_usage', 'column_udt_usage',
    'domain_udt_usage', 'constraint_table_usage', 'view_table_usage', 'view_column_usage', 'view_routine_usage');
SET ROLE info_reader;
SELECT info.show('routines', 'parameters', 'domains', 'domain_constraints', 'user_defined_types', 'attributes', 'data_type_privileges',
    'element_types', 'column_privileges', 'role_column_grants', 'routine_privileges', 'role_routine_grants',
    'udt_privileges', 'role_udt_grants', 'usage_privileges', 'role_usage_grants', 'column_domain_usage', 'column_udt_usage',
    'domain_udt_usage', 'constraint_table_usage', 'view_table_usage', 'view_column_usage', 'view_routine_usage');
SELECT * FROM information_schema.administrable_role_authorizations;
RESET ROLE;
SELECT catalog_name = current_database() FROM information_schema.information_schema_catalog_name;
SELECT character_set_name, character_repertoire, form_of_use FROM information_schema.character_sets;
SELECT collation_schema, collation_name, pad_attribute FROM information_schema.collations WHERE collation_name IN ('C', 'default') ORDER BY 2;
SELECT r.data_type, count(*) FROM information_schema.routines r JOIN information_schema.parameters USING (specific_name)
    WHERE routine_name = 'translate' GROUP BY 1;
SET client_min_messages = warning;
DROP SCHEMA info CASCADE;
DROP ROLE info_reader, info_group;
