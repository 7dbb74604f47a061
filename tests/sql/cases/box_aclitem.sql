SELECT '(1,2),(3,4)'::box, '((3, 0), (-1.5, 2))'::box, ' 1,2,0,5 '::box, '(1,2,3,4)'::box, '(NaN,1),(2,Infinity)'::box;
SELECT '(1,2)'::box;
SELECT '(1,2),(3,4),(5,6)'::box;
SELECT '((1,2),(3,4)'::box;
CREATE TABLE areas (one box, many box[]);
INSERT INTO areas VALUES ('0,0,1,1', '{(2,2),(1,1);NULL;(3,4),(5,6)}');
SELECT one, many, many[3] FROM areas;
SELECT typname, typdelim FROM pg_type WHERE typname IN ('box', '_box', 'point') ORDER BY 1;
DROP TABLE areas;

SELECT 'postgres=wr*/postgres'::aclitem, '{=U/postgres}'::aclitem[], pg_typeof(ARRAY['=X/postgres']::aclitem[]);
SELECT privilege_type, is_grantable FROM aclexplode('{postgres=r*w/postgres}'::aclitem[]) ORDER BY 1;
SELECT coalesce(relacl, '{}'::aclitem[]) FROM pg_class WHERE relname = 'pg_class_oid_index';
\set VERBOSITY sqlstate
SELECT 'nobody=r/postgres'::aclitem;
SELECT '{postgres=q/postgres}'::aclitem[];
