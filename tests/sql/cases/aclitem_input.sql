-- The input of aclitem takes key words and blanks, and needs no grantor.
CREATE ROLE g;
SELECT 'group g=r/postgres'::aclitem, 'user "g" =r*Rw/ postgres '::aclitem, '{"group g=/g"}'::aclitem[];
\set VERBOSITY sqlstate
SELECT 'g=r'::aclitem;
\set VERBOSITY default
SELECT 'role g=r/postgres'::aclitem;
SELECT 'group /postgres'::aclitem;
SELECT 'group g'::aclitem;
SELECT 'g=q/postgres'::aclitem;
SELECT 'g=r/'::aclitem;
SELECT 'g=r/postgres g'::aclitem;
DROP ROLE g;
