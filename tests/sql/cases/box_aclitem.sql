SELECT '(1,2),(3,4)'::box, '((3, 0), (-1.5, 2))'::box, ' 1,2,0,5 '::box, '(1,2,3,4)'::box, '(NaN,1),(2,Infinity)'::box;
SELECT '(1,2)'::box;
SELECT '(1,2),(3,4),(5,6)'::box;
SELECT '((1,2),(3,4)'::box;
CREATE TABLE areas (one box, many box[]);
INSERT INTO areas VALUES ('0,0,1,1', '{(2,2),(1,1);NULL;(3,4),(5,6)}');
SELECT one, many, many[3] FROM areas;
SELECT typname, typdelim FROM pg_type WHERE typname IN ('box', '_box', 'point') ORDER BY 1;
SELECT many = many FROM areas;
SELECT many < many FROM areas;
SELECT many @> many FROM areas;
SELECT array_position(many, one) FROM areas;
SELECT areas = areas FROM areas;
SELECT cardinality(many || many) FROM areas;
INSERT INTO areas VALUES (point(1.5, -2));
SELECT one, one::point, point(one), box(one::point), many::point[], point('(1,2)'), box('(1,2),(3,4)') FROM areas;
SELECT '(1e308,0),(1e308,0)'::box::point;
DROP TABLE areas;

SELECT 'postgres=wr*/postgres'::aclitem, '{=U/postgres}'::aclitem[], pg_typeof(ARRAY['=X/postgres']::aclitem[]);
SELECT privilege_type, is_grantable FROM aclexplode('{postgres=r*w/postgres}'::aclitem[]) ORDER BY 1;
SELECT coalesce(relacl, '{}'::aclitem[]) FROM pg_class WHERE relname = 'pg_class_oid_index';
-- A value follows the renaming of its roles.
CREATE ROLE reader;
CREATE ROLE "#10";
CREATE DOMAIN right_of AS aclitem;
CREATE TABLE saved (item aclitem DEFAULT 'reader=wr/"#10"', list aclitem[] DEFAULT '{reader=a/reader}', own right_of);
GRANT SELECT ON saved TO reader;
CREATE VIEW constant AS SELECT 'reader=r/reader'::aclitem AS item;
INSERT INTO saved DEFAULT VALUES;
INSERT INTO saved SELECT relacl[2], relacl, relacl[2] FROM pg_class WHERE relname = 'saved';
INSERT INTO saved (own) VALUES ('reader=d/reader');
ALTER ROLE reader RENAME TO "a writer";
INSERT INTO saved DEFAULT VALUES;
SELECT *, item = '"a writer"=wr/"#10"' AS is_same, to_json(item), ARRAY[own] FROM saved ORDER BY item::text, own::text;
SELECT item, count(*) FROM saved GROUP BY item ORDER BY 2;
SELECT DISTINCT list::text, item = ANY (list) AS is_listed FROM saved ORDER BY 1;
SELECT DISTINCT grantee::regrole::text FROM saved, aclexplode(list) ORDER BY 1;
SELECT item, pg_get_viewdef('constant') FROM constant;
COPY (SELECT saved FROM saved WHERE own = item) TO STDOUT;
SELECT wanted, '{=r/postgres,postgres=r*w/postgres}'::aclitem[] @> wanted
FROM unnest('{=r/postgres,=rw/postgres,postgres=w/postgres,postgres=r*/postgres,postgres=w*/postgres,=r/pg_monitor,NULL}'::aclitem[]) wanted;
SELECT relacl @> '"a writer"=r/postgres'::aclitem, relacl @> makeaclitem(0, 10, 'select', false), relacl @> makeaclitem(10, 10, 'select', false),
       relacl @> '{postgres=r/postgres}'::aclitem[], relacl || '=w/postgres'::aclitem, pg_typeof('{=w/postgres}'::aclitem[] || relacl)
FROM pg_class WHERE relname = 'saved';
SELECT '{=r/postgres}'::aclitem[] || makeaclitem(0, 10, 'update', false), '{=r/postgres}'::aclitem[] @> '=r/postgres', aclcontains('{=w/postgres}', '=r/postgres');
SELECT aclcontains('{}', '=r/postgres');
SELECT '{NULL}'::aclitem[] @> '=r/postgres'::aclitem;
DROP VIEW constant;
DROP TABLE saved;
DROP DOMAIN right_of;
DROP ROLE "a writer", "#10";
\set VERBOSITY sqlstate
SELECT 'nobody=r/postgres'::aclitem;
SELECT '{postgres=q/postgres}'::aclitem[];
