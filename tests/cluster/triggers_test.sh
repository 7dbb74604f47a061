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
    CREATE TRIGGER instead INSTEAD OF INSERT ON v FOR EACH ROW EXECUTE FUNCTION note('v')"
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
    PGDATABASE=$copy must "$R" "UPDATE t SET m = 'glad' WHERE id = 2; INSERT INTO p VALUES (1); INSERT INTO v VALUES (1)"
    equal "the audit of $copy" "g1 g2 p1 v1" "$(audit_of "$copy")"
done
ok dropdb -p "$R" cloned

say "a failover"
dead=$(primary_name)
kill_node "$dead"
wait_for 30 a_primary_that_is_not "$dead"
PGDATABASE=shop wait_for 30 sql "$R" "UPDATE t SET m = 'glad' WHERE m = 'sad'"
equal "the audit" "g1 g2" "$(audit_of shop)"
up_again
wait_for 30 all_healthy
expect_one_hash
