-- ALTER .. DEPENDS ON EXTENSION: DROP EXTENSION takes the object along, without CASCADE and without a word.
CREATE DATABASE depending;
CREATE ROLE depender;
\c depending
CREATE SCHEMA words;
CREATE EXTENSION citext SCHEMA words;
CREATE EXTENSION pg_trgm;
CREATE TABLE t (id int PRIMARY KEY, s text);
CREATE TABLE p (id int) PARTITION BY LIST (id);
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
CREATE INDEX parted ON p (id);
CREATE INDEX similar_s ON t USING gin (s gin_trgm_ops);
CREATE INDEX plain ON t (s);
CREATE MATERIALIZED VIEW m AS SELECT id FROM t;
CREATE FUNCTION f(int) RETURNS int RETURN 1;
CREATE FUNCTION replaced() RETURNS int RETURN 1;
CREATE PROCEDURE run(words.citext) BEGIN ATOMIC END;
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION keep();
CREATE TRIGGER g BEFORE INSERT ON p FOR EACH ROW EXECUTE FUNCTION keep();
CREATE VIEW needs AS SELECT pg_describe_object(classid, objid, objsubid), extname FROM pg_depend
  LEFT JOIN pg_extension e ON e.oid = refobjid AND refclassid = e.tableoid WHERE deptype = 'x' ORDER BY 1, 2;
ALTER FUNCTION f(int) DEPENDS ON EXTENSION pg_trgm;
ALTER ROUTINE f DEPENDS ON EXTENSION pg_trgm;
ALTER FUNCTION f DEPENDS ON EXTENSION citext;
ALTER FUNCTION replaced DEPENDS ON EXTENSION pg_trgm;
ALTER FUNCTION keep DEPENDS ON EXTENSION plpgsql;
ALTER PROCEDURE run DEPENDS ON EXTENSION citext;
ALTER INDEX similar_s DEPENDS ON EXTENSION pg_trgm;
ALTER INDEX parted DEPENDS ON EXTENSION pg_trgm;
ALTER INDEX plain DEPENDS ON EXTENSION pg_trgm;
ALTER INDEX plain NO DEPENDS ON EXTENSION pg_trgm;
ALTER INDEX plain NO DEPENDS ON EXTENSION pg_trgm;
ALTER MATERIALIZED VIEW m DEPENDS ON EXTENSION pg_trgm;
ALTER TRIGGER g ON t DEPENDS ON EXTENSION pg_trgm;
ALTER TRIGGER g ON public.p DEPENDS ON EXTENSION citext;
-- it stays with changes of the object, unless that is replaced
ALTER FUNCTION f STRICT;
ALTER TRIGGER g ON t RENAME TO h;
ALTER TABLE t DISABLE TRIGGER h;
REFRESH MATERIALIZED VIEW m;
REINDEX TABLE t;
CREATE OR REPLACE FUNCTION replaced() RETURNS int RETURN 2;
TABLE needs;
ALTER FUNCTION f DEPENDS ON EXTENSION missing;
ALTER FUNCTION missing DEPENDS ON EXTENSION citext;
ALTER INDEX t DEPENDS ON EXTENSION citext;
ALTER MATERIALIZED VIEW t DEPENDS ON EXTENSION citext;
ALTER TRIGGER missing ON t DEPENDS ON EXTENSION citext;
SET ROLE depender;
ALTER FUNCTION f NO DEPENDS ON EXTENSION citext;
ALTER INDEX plain DEPENDS ON EXTENSION citext;
RESET ROLE;
-- a copy of the database and a dump keep it
\c postgres
CREATE DATABASE depending_copy TEMPLATE depending;
CREATE DATABASE depending_restored;
\! pg_dump depending > "$SCRATCH"; grep 'DEPENDS ON' "$SCRATCH" | sort; psql -Xq -d depending_restored -f "$SCRATCH" > /dev/null; for d in depending_copy depending_restored; do pg_dump $d | diff -I 'restrict' - "$SCRATCH" && echo same; done
\c depending_copy
-- what needs such an object in turn needs CASCADE
BEGIN;
CREATE VIEW over_m AS TABLE m;
SAVEPOINT s;
DROP EXTENSION pg_trgm;
ROLLBACK TO s;
DROP EXTENSION pg_trgm CASCADE;
ROLLBACK;
BEGIN;
ALTER TABLE t ALTER id SET DEFAULT f(1);
DROP EXTENSION pg_trgm;
ROLLBACK;
BEGIN;
ALTER INDEX t_pkey DEPENDS ON EXTENSION citext;
DROP EXTENSION citext;
ROLLBACK;
BEGIN;
ALTER INDEX p1_id_idx DEPENDS ON EXTENSION citext;
DROP EXTENSION citext;
ROLLBACK;
CREATE FUNCTION tell() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '%', (SELECT (command_tag, object_type, object_identity) FROM pg_event_trigger_ddl_commands()); END$$;
CREATE EVENT TRIGGER tell ON ddl_command_end EXECUTE FUNCTION tell();
ALTER TRIGGER h ON t DEPENDS ON EXTENSION citext;
ALTER INDEX plain DEPENDS ON EXTENSION citext;
DROP EVENT TRIGGER tell;
DROP INDEX plain;
DROP EXTENSION pg_trgm;
TABLE needs;
DROP SCHEMA words CASCADE;
TABLE needs;
SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace
UNION ALL SELECT proname FROM pg_proc WHERE pronamespace = 'public'::regnamespace
UNION ALL SELECT tgname FROM pg_trigger ORDER BY 1;
\c postgres
DROP DATABASE depending;
DROP DATABASE depending_copy;
DROP DATABASE depending_restored;
DROP ROLE depender;
