-- Privileges on built-in objects, dependencies on roles and resets of counts belong to one database.
CREATE ROLE sep_bob LOGIN;
CREATE DATABASE sep;
GRANT EXECUTE ON FUNCTION pg_reload_conf() TO sep_bob;
GRANT SELECT ON pg_authid TO sep_bob;
GRANT CREATE ON SCHEMA information_schema TO sep_bob;
CREATE TABLE counted (n int);
ANALYZE counted;

\c sep sep_bob
SELECT pg_reload_conf();
SELECT count(*) FROM pg_authid;
SELECT has_schema_privilege('information_schema', 'CREATE');
SELECT (SELECT count(*) FROM pg_class WHERE oid = 'pg_authid'::regclass AND relacl::text LIKE '%bob%'),
       (SELECT nspacl FROM pg_namespace WHERE nspname = 'information_schema');

\c sep postgres
REVOKE EXECUTE ON FUNCTION md5(text), initcap(text) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION md5(text) TO sep_bob;
CREATE TABLE counted (n int);
ALTER TABLE counted OWNER TO sep_bob;
ANALYZE counted;
SELECT analyze_count FROM pg_stat_user_tables;
SELECT pg_stat_reset();
SELECT analyze_count FROM pg_stat_user_tables;
SELECT stats_reset > now() - interval '1 hour' FROM pg_stat_database WHERE datname = 'sep';
ANALYZE counted;

\c postgres
SELECT analyze_count FROM pg_stat_user_tables;
SELECT pg_stat_reset();
SELECT analyze_count FROM pg_stat_user_tables;
SELECT has_function_privilege('sep_bob', 'initcap(text)', 'EXECUTE');
CREATE DATABASE sep_copy TEMPLATE sep;
ALTER ROLE sep_bob RENAME TO sep_rob;
SELECT datname, classid::regclass::text, deptype FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
WHERE refobjid = 'sep_rob'::regrole ORDER BY 1, 2, 3;

\c sep
SELECT analyze_count FROM pg_stat_user_tables;
\c sep_copy sep_rob
SELECT md5('');
SELECT initcap(current_user::text);

\c postgres postgres
DROP DATABASE sep;
DROP DATABASE sep_copy;
DROP OWNED BY sep_rob;
DROP ROLE sep_rob;
DROP TABLE counted;
