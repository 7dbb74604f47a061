-- A GRANT gives nobody the right to change or lock a table of the catalogs. It does for a view.
CREATE DATABASE granted;
CREATE ROLE catalog_ann;
\c granted
GRANT ALL ON pg_class, pg_type, pg_roles TO catalog_ann;
SELECT r, p, has_table_privilege('catalog_ann', r, p)
FROM unnest('{pg_class,pg_type,pg_roles}'::text[]) r, unnest('{SELECT,INSERT,UPDATE,DELETE,TRUNCATE,TRIGGER}'::text[]) p ORDER BY 1, 2;
SET ROLE catalog_ann;
BEGIN;
LOCK pg_class IN ACCESS SHARE MODE;
LOCK pg_class;
ROLLBACK;
\c postgres
DROP DATABASE granted;
DROP ROLE catalog_ann;
