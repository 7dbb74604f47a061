-- The triggers of keys, which pg_depend lists, can be described like others.
CREATE TABLE parent (id int PRIMARY KEY, code int UNIQUE DEFERRABLE);
CREATE TABLE child (id int REFERENCES parent);
SELECT regexp_replace(pg_describe_object(classid, objid, 0), '_\d+', '') AS description,
       regexp_replace((pg_identify_object(classid, objid, 0)).identity, '_\d+', '') AS identity
FROM pg_depend WHERE classid = 'pg_trigger'::regclass ORDER BY 1;
SELECT pg_describe_object('pg_trigger'::regclass, id, 0) IS NULL FROM unnest('{1, 1073741824, 4294967295}'::oid[]) id;
DROP TABLE child, parent;
