#!/usr/bin/env bash
# rules_test.sh: a rule fires once through a replica, and outlives a dump and a failover in the middle of a transaction.
source "$(dirname "$0")/replay_lib.sh"
dump_of() { pg_dump -p "$R" --schema-only "$1" | grep -v '^\\'; }
up 3
choose_nodes
R=${others% *}

must "$R" "CREATE TABLE t (id int, is_void bool); CREATE TABLE audit (no serial, id int); CREATE VIEW v AS SELECT DISTINCT id FROM t;
    CREATE RULE put AS ON INSERT TO v DO INSTEAD (INSERT INTO t VALUES (NEW.id) RETURNING id; NOTIFY news, 'put');
    CREATE RULE note AS ON INSERT TO t WHERE id > 0 DO INSERT INTO audit (id) VALUES (NEW.id);
    CREATE RULE keep AS ON DELETE TO t DO INSTEAD NOTHING; ALTER TABLE t DISABLE RULE keep; COMMENT ON RULE note ON t IS 'notes it'"
open_session 1 "$R"
expect 1 "LISTEN news" LISTEN
expect 1 "BEGIN; INSERT INTO v VALUES (0), (1) RETURNING id" "BEGIN; id; 0; 1"
kill -9 "$(node_pid "$primary")"
expect 1 "INSERT INTO v VALUES (2); COMMIT" "INSERT 0 1; COMMIT"
is_notified() { [[ $GOT == *'"news" with payload "put"'* ]] || { ask 1 "SELECT" && false; }; }
wait_for 30 is_notified
close_session 1
equal "the audit" "1 2" "$(must "$R" "SELECT id FROM audit ORDER BY no" | xargs)"

createdb -p "$R" restored || fail "createdb"
pg_dump -p "$R" postgres | psql -Xq -v ON_ERROR_STOP=1 -p "$R" restored >/dev/null || fail "loading the dump"
equal "the dump of the restored database" "$(dump_of postgres)" "$(dump_of restored)"
PGDATABASE=restored must "$R" "DELETE FROM t; INSERT INTO v VALUES (3)"
equal "its rows" "3|3" "$(PGDATABASE=restored must "$R" "SELECT id, (SELECT count(*) FROM audit) FROM t")"
