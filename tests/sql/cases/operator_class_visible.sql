-- The classes and families of an extension are visible only with its schema in the search path.
CREATE SCHEMA e;
CREATE EXTENSION citext SCHEMA e;
CREATE VIEW shown AS SELECT DISTINCT opcname, pg_opclass_is_visible(oid), pg_opfamily_is_visible(opcfamily) FROM pg_opclass
  WHERE opcname IN ('citext_ops', 'int4_ops') ORDER BY 1;
TABLE shown;
SET search_path = public, e;
TABLE shown;
SELECT pg_opclass_is_visible(1), pg_opfamily_is_visible(1);
SELECT count(*) FROM pg_opclass WHERE pg_opclass_is_visible(oid) IS NOT TRUE;
SELECT count(*) FROM pg_opfamily WHERE pg_opfamily_is_visible(oid) IS NOT TRUE;
DROP VIEW shown;
DROP EXTENSION citext;
DROP SCHEMA e;
