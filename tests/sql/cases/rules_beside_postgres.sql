-- Outside the database postgres, what only release 0.6.0 accepts is refused.
CREATE DATABASE beside;
\c beside
SELECT 'postgres=wr/postgres'::aclitem <> 'postgres=wr/postgres';
SELECT 'postgres=wr/postgres'::aclitem <> ALL ('{postgres=wr/postgres}');
SELECT makeaclitem(10, 10, 'select', false) LIKE 'p%';
SELECT 'postgres=wr/postgres'::aclitem = 'postgres=wr/postgres', makeaclitem(10, 10, 'select', false)::text <> 'x';
CREATE TABLE t (a int[], square int[], empty int[], absent int[]);
INSERT INTO t VALUES ('{1,2,3}', '{{1,2},{3,4}}', '{}');
UPDATE t SET a[2:1] = '{5}';
UPDATE t SET a[:0] = '{5}';
UPDATE t SET square[1:1][2:1] = '{5}';
UPDATE t SET a[3:1] = NULL, empty[2:1] = '{5}', absent[2:1] = '{5}' RETURNING *;
UPDATE t SET absent = NULL;
UPDATE t SET absent[1:2] = NULL RETURNING absent;
SELECT 'yesterday 10:00'::time;
DISCARD ALL;
SELECT '10:00 today'::timetz;
SELECT 'monday 10:00'::text::time;
SELECT '1959.008 10:00'::time;
SELECT '1999-01-08 10:00'::time, '1999-jan-08 10:00'::time, 'allballs'::time, 'now'::time IS NULL, 'monday 1999-01-08 10:00'::timestamp;
\c postgres
DROP DATABASE beside;
