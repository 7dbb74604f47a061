-- The ACLs of the catalogs are of the type aclitem[].
CREATE ROLE reader;
CREATE TABLE t (a integer);
GRANT SELECT ON t TO reader;
SELECT pg_typeof(relacl), pg_typeof(relacl[1]), pg_typeof(acldefault('r', relowner)),
    pg_typeof(makeaclitem(0, 10, 'select', false)), relacl FROM pg_class WHERE relname = 't';
SELECT * FROM pg_default_acl, pg_init_privs \gdesc
SELECT attrelid::regclass, attname FROM pg_attribute
    WHERE format_type(atttypid, atttypmod) = 'aclitem[]'
    AND attrelid::regclass::text LIKE 'pg%' ORDER BY attname;
SELECT relacl @> 'reader=r/postgres'::aclitem, 'postgres=txDdwra/postgres' = ANY (relacl),
    relacl[1:1] = acldefault('r', relowner), to_json(relacl), array_to_string(relacl, ' ')
    FROM pg_class WHERE relname = 't';
SELECT DISTINCT item FROM pg_class, unnest(relacl) item WHERE relname = 't' AND item::text ~ '^r';
SELECT relacl, count(*) FROM pg_class WHERE relname = 't' GROUP BY relacl;
CREATE FUNCTION classes() RETURNS SETOF pg_class LANGUAGE plpgsql
    AS $$BEGIN RETURN QUERY SELECT * FROM pg_class WHERE relname = 't'; END$$;
SELECT relacl FROM classes();
DROP FUNCTION classes;
CREATE VIEW v AS SELECT relacl, coalesce(relacl, acldefault('r', relowner)) AS acl
    FROM pg_class WHERE relname = 't' GROUP BY relacl, relowner;
CREATE TABLE kept AS TABLE v;
ALTER ROLE reader RENAME TO renamed;
SELECT pg_typeof(v.acl), v.acl = kept.acl, kept.relacl FROM v, kept;
SELECT pg_get_viewdef('v');
DROP VIEW v;
DROP TABLE t, kept;
DROP ROLE renamed;
