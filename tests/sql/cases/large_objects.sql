-- Large objects: descriptors, pages and holes, the snapshot of the statement, privileges.
SELECT lo_create(1259), lo_from_bytea(5002, 'hello');
\set VERBOSITY terse
SELECT lo_create(1259);
\set VERBOSITY default
BEGIN;
SELECT lo_open(1259, 131072), lo_open(5002, 262144);
SELECT lowrite(0, convert_to(repeat('abcdefg', 1000), 'UTF8')), lo_tell(0);
SELECT lo_lseek(0, 2046, 0), lowrite(0, '----'), lo_lseek(0, -6, 1), loread(0, 8);
SELECT lo_lseek(0, -2, 2), loread(0, 100), loread(0, 100), loread(1, -1), loread(1, 2), loread(1, 100);
SELECT lo_truncate(0, 2049), lo_truncate(0, 5000), lo_lseek64(0, 0, 2);
SELECT lo_get(1259, 2044, 8);
SELECT lo_lseek64(0, 5000000000, 0), lowrite(0, 'far'), lo_tell64(0);
SELECT lo_get(1259, 4999999998, 9);
SELECT lo_truncate64(0, 4096);
SELECT md5(lo_get(1259)), lo_close(0), lo_open(1259, 131072);
SAVEPOINT s;
SELECT lowrite(1, 'x');
ROLLBACK TO s;
SELECT lo_lseek(0, -1, 0);
ROLLBACK TO s;
SELECT lo_lseek(0, 0, 3);
ROLLBACK TO s;
SELECT lo_put(5002, 7, 'undone');
SELECT lo_get(5002);
ROLLBACK TO s;
SELECT lo_get(5002), lo_unlink(5002);
SELECT loread(1, 1);
ROLLBACK TO s;
COMMIT;
SELECT loread(0, 1);
SELECT lo_open(1, 262144);
SELECT lo_open(5002, 0);
SELECT lo_get(5002, 0, -1);
BEGIN READ ONLY;
SELECT loread(lo_open(5002, 262144), 10);
ROLLBACK;
-- A statement does not see its own changes, though the calls in it begin new commands.
CREATE TABLE t (n int PRIMARY KEY, body oid);
INSERT INTO t SELECT g, lo_from_bytea(0, g::text::bytea) FROM generate_series(1, 1100) g;
INSERT INTO t SELECT n + 2000, lo_creat(-1) FROM t;
UPDATE t SET body = lo_from_bytea(0, lo_get(body) || '!') FROM (VALUES (1), (2)) twice WHERE n = 1;
SELECT count(*), count(DISTINCT body), sum(length(lo_get(body))) FROM t;
SELECT sum(lo_unlink(body)) FROM t;
SELECT count(lo_unlink(oid)) > 0 FROM pg_largeobject_metadata WHERE oid NOT IN (1259, 5002);
DROP TABLE t;
-- privileges
CREATE ROLE lo_owner;
CREATE ROLE lo_user;
ALTER LARGE OBJECT 1259 OWNER TO lo_owner;
SET ROLE lo_user;
SELECT lo_get(1259, 0, 1);
SELECT count(*) FROM pg_largeobject;
SET lo_compat_privileges = on;
ALTER LARGE OBJECT 1259 OWNER TO lo_user;
SET ROLE lo_owner;
GRANT INSERT ON LARGE OBJECT 1259 TO lo_user;
GRANT SELECT ON LARGE OBJECT 1 TO lo_user;
GRANT SELECT ON LARGE OBJECT 1259 TO lo_user;
SET ROLE lo_user;
SELECT lo_get(1259, 0, 1), lo_create(5003);
SELECT lo_put(1259, 0, 'x');
SELECT lo_open(1259, 131072);
SELECT lo_unlink(1259);
RESET ROLE;
SET lo_compat_privileges = on;
SET ROLE lo_user;
SELECT lo_put(1259, 0, 'x');
RESET ROLE;
RESET lo_compat_privileges;
ALTER ROLE lo_user RENAME TO lo_other;
\dl+
DROP ROLE lo_other;
REASSIGN OWNED BY lo_other TO lo_owner;
DROP OWNED BY lo_other, lo_owner;
DROP ROLE lo_other, lo_owner;
-- psql calls these through libpq, with FunctionCall messages.
\lo_export 5002 /dev/null
\lo_unlink 5002
\lo_export 5002 /dev/null
SELECT count(*), (SELECT count(*) FROM pg_largeobject) FROM pg_largeobject_metadata;
