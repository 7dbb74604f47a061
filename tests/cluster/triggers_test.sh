#!/usr/bin/env bash
# triggers_test.sh: a trigger fires once through any node, and outlives a dump, a template, an export and a failover.
source "$(dirname "$0")/backup_lib.sh"
dump_of() { pg_dump -p "$R" --schema-only "$1" | grep -v '^\\'; }
audit_of() { PGDATABASE=$1 must "$R" "SELECT string_agg(what, ' ' ORDER BY what) FROM audit"; }
up 3
wait_for 30 all_healthy
R=$(all_ports | grep -vx "$(port_of "$(primary_name)")" | head -1)

say "through a replica"
ok createdb -p "$R" shop
PGDATABASE=shop must "$R" "CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TABLE t (id int, m mood); CREATE TABLE audit (what text);
    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (TG_ARGV[0] || NEW.id); RETURN NEW; END';
    CREATE TRIGGER glad AFTER INSERT OR UPDATE OF m ON t FOR EACH ROW WHEN (NEW.m = 'glad') EXECUTE FUNCTION note('g');
    CREATE TRIGGER off BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION note('never');
    ALTER TABLE t DISABLE TRIGGER off; COMMENT ON TRIGGER glad ON t IS 'notes it';
    CREATE TABLE p (id int) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p DEFAULT; CREATE VIEW v AS TABLE t;
    CREATE TRIGGER below AFTER INSERT ON p FOR EACH ROW EXECUTE FUNCTION note('p'); ALTER TABLE p1 ENABLE ALWAYS TRIGGER below;
    CREATE TABLE d (id int); CREATE FUNCTION note_all() RETURNS trigger LANGUAGE plpgsql AS
      'BEGIN INSERT INTO audit SELECT ''n'' || id FROM added; RETURN NULL; END';
    CREATE TRIGGER whole AFTER INSERT ON d REFERENCING NEW TABLE added EXECUTE FUNCTION note_all();
    CREATE CONSTRAINT TRIGGER late AFTER INSERT ON d FROM t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note('d');
    CREATE TRIGGER same BEFORE UPDATE ON d FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
    CREATE TRIGGER instead INSTEAD OF INSERT ON v FOR EACH ROW EXECUTE FUNCTION note('v');
    CREATE FUNCTION note_drop() RETURNS event_trigger LANGUAGE plpgsql AS
      'BEGIN INSERT INTO audit SELECT object_identity FROM pg_event_trigger_dropped_objects() WHERE original; END';
    CREATE EVENT TRIGGER drops ON sql_drop WHEN TAG IN ('DROP VIEW') EXECUTE FUNCTION note_drop();
    ALTER EVENT TRIGGER drops ENABLE ALWAYS; COMMENT ON EVENT TRIGGER drops IS 'notes them'"
PGDATABASE=shop must "$R" "INSERT INTO t VALUES (1, 'glad'), (2, 'sad')"
PGDATABASE=shop psql -Xqp "$R" -c "SET session_replication_role = replica" -c "INSERT INTO t VALUES (3, 'glad')" || fail "as a replica"
equal "the audit" g1 "$(audit_of shop)"

say "copies have the triggers, and loading them fires none"
ok createdb -p "$R" --template shop cloned
ok createdb -p "$R" restored
ok createdb -p "$R" exported
pg_dump -p "$R" -Fc shop | pg_restore -p "$R" -d restored || fail "pg_restore"
PGDATABASE=shop ok rusty-db-export -p "$R" --no-roles --output "$WORK/shop.sql"
ok psql -Xqp "$R" -v ON_ERROR_STOP=1 -d exported -f "$WORK/shop.sql"
for copy in cloned restored exported; do
    diff <(dump_of shop) <(dump_of "$copy") >&2 || fail "the dump of $copy differs"
    PGDATABASE=$copy must "$R" "UPDATE t SET m = 'glad' WHERE id = 2; INSERT INTO p VALUES (1); INSERT INTO v VALUES (1);
        INSERT INTO d VALUES (1); SET CONSTRAINTS late IMMEDIATE; DELETE FROM audit WHERE what = 'd1'; INSERT INTO d VALUES (2);
        DROP VIEW v"
    equal "the audit of $copy" "d2 g1 g2 n1 n2 p1 public.v v1" "$(audit_of "$copy")"
done
ok dropdb -p "$R" cloned

say "a deferred trigger fires at Sync, and its error undoes the implicit transaction"
PGDATABASE=restored must "$R" "DELETE FROM audit; ALTER TABLE audit ADD CHECK (what <> 'd6')"
insert_by() { pgbench -n -t 1 -M "$1" -D id="$2" -f <(echo 'INSERT INTO d VALUES (:id)') -p "$R" restored >"$WORK/pgbench" 2>&1; }
insert_by extended 4 && insert_by prepared 5 || fail "$(cat "$WORK/pgbench")"
! insert_by extended 6 || fail "the commit passed a failing trigger"
equal "the audit" "d4 d5 n4 n5" "$(audit_of restored)"

say "a failover"
dead=$(primary_name)
kill_node "$dead"
wait_for 30 a_primary_that_is_not "$dead"
PGDATABASE=shop wait_for 30 sql "$R" "UPDATE t SET m = 'glad' WHERE m = 'sad'"
PGDATABASE=shop must "$R" "DROP VIEW v"
equal "the audit" "g1 g2 public.v" "$(audit_of shop)"

say "\`local up\` succeeds although an event trigger refuses all definitions"
must "$R" "CREATE FUNCTION veto() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE division_by_zero; END';
    CREATE EVENT TRIGGER veto ON ddl_command_start EXECUTE FUNCTION veto(); ALTER EVENT TRIGGER veto ENABLE ALWAYS"
up_again
wait_for 30 all_healthy
expect_one_hash
