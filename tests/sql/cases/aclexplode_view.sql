-- A view over aclexplode() shows its argument as aclitem[].
CREATE VIEW v AS
SELECT a.privilege_type, (aclexplode(c.relacl)).grantee, b.is_grantable, d.grantor
FROM pg_class c, aclexplode(coalesce(c.relacl, acldefault('r', c.relowner))) a,
     aclexplode('{=r/postgres}') b, aclexplode(ARRAY[makeaclitem(0, 10, 'SELECT', false)]) d;
SELECT pg_get_viewdef('v') AS text \gset
\echo :text
CREATE VIEW restored AS :text
SELECT pg_get_viewdef('restored', true);
CREATE VIEW w AS SELECT * FROM aclexplode(NULL) a, aclexplode('{=r/postgres}'::aclitem[]) b (w,x,y,z);
SELECT pg_get_viewdef('w');
DROP VIEW v, restored, w;
