-- Foreign tables of a wrapper without a handler: definitions, catalogs, privileges, dependencies.
CREATE ROLE ft_user;
CREATE SCHEMA far;
CREATE FOREIGN DATA WRAPPER w OPTIONS (level '1');
CREATE SERVER s TYPE 't' FOREIGN DATA WRAPPER w OPTIONS (host 'h');
CREATE USER MAPPING FOR PUBLIC SERVER s OPTIONS (password 'p');
CREATE TYPE mood AS ENUM ('sad');
CREATE FOREIGN TABLE f (a int OPTIONS (name 'A', empty '') NOT NULL, b text COLLATE "C" DEFAULT 'x' CHECK (b <> ''), n serial, m mood,
  g int GENERATED ALWAYS AS (a + 1) STORED) SERVER s OPTIONS (tab 'it''s');
CREATE FOREIGN TABLE IF NOT EXISTS f () SERVER s;
CREATE FOREIGN TABLE e () SERVER nothing;
CREATE FOREIGN TABLE e () SERVER s OPTIONS (a '1', a '2');
CREATE FOREIGN TABLE e (a int PRIMARY KEY) SERVER s;
CREATE FOREIGN TABLE e (a int, UNIQUE (a)) SERVER s;
CREATE FOREIGN TABLE e (LIKE f) SERVER s;
CREATE TABLE t (LIKE f INCLUDING CONSTRAINTS);
\d t
ALTER TABLE t OPTIONS (x '1');
ALTER FOREIGN TABLE t ADD c int;
ALTER FOREIGN TABLE t SET SCHEMA far;
DROP FOREIGN TABLE t;
DROP TABLE f;
DROP TYPE f;
-- It has no rows to read or change.
TABLE f;
SELECT count(*) FROM f JOIN (VALUES (1)) v (a) USING (a);
SELECT a FROM f FOR UPDATE;
INSERT INTO f VALUES (1);
UPDATE f SET a = 1;
DELETE FROM f;
TRUNCATE f;
COPY f TO STDOUT;
MERGE INTO f USING t ON true WHEN MATCHED THEN DELETE;
CREATE INDEX ON f (a);
ALTER TABLE t ADD FOREIGN KEY (a) REFERENCES f (a);
VACUUM f;
SELECT pg_relation_size('f'), pg_total_relation_size('f');
-- ALTER
ALTER FOREIGN TABLE f OPTIONS (ADD more '1', SET tab 'other'), ALTER a OPTIONS (DROP name), ADD c int OPTIONS (x '1') DEFAULT 5 NOT NULL;
ALTER FOREIGN TABLE f OPTIONS (DROP nothing);
ALTER FOREIGN TABLE f ALTER nothing OPTIONS (x '1');
ALTER FOREIGN TABLE f ALTER c TYPE bigint, ALTER b TYPE varchar(5), ALTER b SET NOT NULL, ALTER a DROP NOT NULL, ALTER b DROP DEFAULT;
ALTER FOREIGN TABLE f ALTER c TYPE int USING 1;
ALTER FOREIGN TABLE f ALTER b SET STATISTICS 10, ALTER b SET STORAGE PLAIN, ALTER b SET (n_distinct = 3);
ALTER FOREIGN TABLE f ADD CONSTRAINT positive CHECK (c > 0) NOT VALID, ADD CHECK (c < 9), ADD i int GENERATED ALWAYS AS IDENTITY;
ALTER FOREIGN TABLE f VALIDATE CONSTRAINT positive, DROP CONSTRAINT f_c_check;
ALTER TABLE f RENAME CONSTRAINT positive TO above;
ALTER FOREIGN TABLE f ADD UNIQUE (a);
ALTER FOREIGN TABLE f ADD r int REFERENCES t;
ALTER FOREIGN TABLE f SET TABLESPACE pg_default;
ALTER FOREIGN TABLE f ADD gone text OPTIONS (x '1');
ALTER FOREIGN TABLE f DROP gone;
ALTER FOREIGN TABLE f RENAME c TO d;
ALTER FOREIGN TABLE f RENAME TO h;
ALTER FOREIGN TABLE IF EXISTS f RENAME TO h;
ALTER FOREIGN TABLE h SET SCHEMA far;
COMMENT ON FOREIGN TABLE far.h IS 'away';
COMMENT ON COLUMN far.h.a IS 'first';
COMMENT ON TABLE far.h IS 'no';
CREATE VIEW v AS SELECT a, d FROM far.h;
CREATE MATERIALIZED VIEW mv AS SELECT b FROM far.h WITH NO DATA;
ALTER FOREIGN TABLE far.h ALTER b TYPE text;
-- Privileges
GRANT USAGE, CREATE ON SCHEMA far TO ft_user;
SET ROLE ft_user;
CREATE FOREIGN TABLE far.mine () SERVER s;
ALTER FOREIGN TABLE far.h OPTIONS (x '1');
DROP FOREIGN TABLE far.h;
SELECT count(*) FROM information_schema.foreign_table_options;
RESET ROLE;
GRANT SELECT (a), UPDATE ON far.h TO ft_user;
GRANT USAGE ON FOREIGN SERVER s TO ft_user;
SET ROLE ft_user;
CREATE FOREIGN TABLE far.mine () SERVER s;
TABLE information_schema.user_mapping_options;
RESET ROLE;
-- Catalogs
\d+ far.h
\det+ far.*
\dE far.*
SELECT relkind, relam, relfilenode, relreplident, relchecks FROM pg_class WHERE oid = 'far.h'::regclass;
SELECT pg_describe_object(classid, objid, 0), pg_describe_object(refclassid, refobjid, 0), deptype FROM pg_depend
  WHERE classid = 'pg_class'::regclass AND objid = 'far.mine'::regclass ORDER BY 2;
SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'far' ORDER BY ordinal_position;
SELECT * FROM information_schema.foreign_tables ORDER BY 3;
SELECT * FROM information_schema.foreign_table_options ORDER BY 4;
SELECT * FROM information_schema.column_options ORDER BY 4, 5;
TABLE information_schema.foreign_servers;
TABLE information_schema.foreign_server_options;
TABLE information_schema.foreign_data_wrappers;
TABLE information_schema.foreign_data_wrapper_options;
TABLE information_schema.user_mappings;
TABLE information_schema.user_mapping_options;
\! pg_dump --clean >"$SCRATCH"; grep -vE '^(--|.(un)?restrict|SET|$)' "$SCRATCH"
\! psql -X -q -o /dev/null <"$SCRATCH"
-- Dependencies
DROP ROLE ft_user;
DROP OWNED BY ft_user;
ALTER FOREIGN TABLE far.h OWNER TO ft_user;
REASSIGN OWNED BY ft_user TO postgres;
DROP TABLE t;
ALTER FOREIGN TABLE far.h ADD CHECK ('sad'::mood IS NULL);
DROP TYPE mood CASCADE;
DROP MATERIALIZED VIEW mv;
DROP FOREIGN TABLE far.h;
DROP USER MAPPING FOR PUBLIC SERVER s;
DROP SERVER s;
CREATE FOREIGN TABLE e () SERVER s;
-- A table is no user mapping of its server.
ALTER USER MAPPING FOR PUBLIC SERVER s OPTIONS (a '1');
DROP USER MAPPING IF EXISTS FOR PUBLIC SERVER s;
CREATE USER MAPPING FOR PUBLIC SERVER s OPTIONS (password 'secret');
SELECT ftrelid::regclass, ftoptions FROM pg_foreign_table WHERE ftrelid = 'e'::regclass;
DROP FOREIGN TABLE IF EXISTS e, nothing;
DROP FOREIGN DATA WRAPPER w CASCADE;
SELECT count(*) FROM pg_foreign_table;
DROP SCHEMA far;
DROP ROLE ft_user;
