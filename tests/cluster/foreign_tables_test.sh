#!/usr/bin/env bash
# foreign_tables_test.sh: a foreign table outlives maintenance, a template, a dump and a restart, and each node reads its own file.
# What is not built is refused.
source "$(dirname "$0")/lib.sh"
dump_of() { pg_dump -p "$R" "$1" | grep -Ev '^.(un)?restrict'; }
up 3
wait_for 30 all_healthy
R=$(all_ports | grep -vx "$(port_of "$(primary_name)")" | head -1)

say "through a replica"
echo 1 >"$WORK/rows"
must "$R" "CREATE DATABASE shop"
must "$R" "CREATE DATABASE restored"
PGDATABASE=shop must "$R" "CREATE EXTENSION file_fdw; CREATE SERVER s FOREIGN DATA WRAPPER file_fdw;
    CREATE FOREIGN TABLE f (a serial OPTIONS (force_null 'on') CHECK (a > 0)) SERVER s OPTIONS (filename '$WORK/rows', format 'csv');
    CREATE VIEW v AS TABLE f; CREATE TABLE t (a int); CREATE TABLE p (a int NOT NULL) PARTITION BY LIST (a);
    CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'"
dump_of shop >"$WORK/dump"
for statement in VACUUM "VACUUM FULL" ANALYZE "ANALYZE f" CLUSTER "REINDEX DATABASE shop" "SELECT pg_database_size('shop')"; do
    PGDATABASE=shop must "$R" "$statement" >/dev/null 2>&1
done

say "each node reads its own file"
export PGDATABASE=shop
must "$R" "CREATE FOREIGN TABLE own (node text) SERVER s OPTIONS (filename '../own'); CREATE TABLE kept (node text)"
for name in $(node_names); do
    echo "$name" >"$(must "$(port_of "$name")" "SHOW data_directory")/../own"
done
wait_for 30 all_healthy
primary=$(primary_name)
for name in $(node_names); do
    port=$(port_of "$name")
    equal "a query on $name" "$name|1" "$(PGOPTIONS="-c rustydb.read_consistency=strong" must "$port" "SELECT * FROM own, v")"
    equal "a write through $name" "$primary" "$(must "$port" "INSERT INTO kept TABLE own RETURNING node")"
done

say "files without an end"
mkfifo "$WORK/pipe"
must "$R" "CREATE FOREIGN TABLE pipe (a text) SERVER s OPTIONS (filename '$WORK/pipe');
    CREATE FOREIGN TABLE terminal (a text) SERVER s OPTIONS (filename '/dev/ptmx');
    CREATE FOREIGN TABLE zeros (a text) SERVER s OPTIONS (filename '/dev/zero', format 'csv')"
equal "a pipe" 42809 "$(sqlstate_of "$R" "TABLE pipe")"
equal "a terminal" 58030 "$(sqlstate_of "$R" "TABLE terminal")"
equal "a cancel within a line" 57014 "$(PGOPTIONS="-c statement_timeout=50" sqlstate_of "$R" "TABLE zeros")"

say "open files are bounded, and are given back"
seq 100000 >"$WORK/long"
must "$R" "CREATE FOREIGN TABLE long (a int) SERVER s OPTIONS (filename '$WORK/long')"
cursors() { for i in $(seq "$1"); do echo "DECLARE c$i CURSOR FOR TABLE long; MOVE c$i;"; done; }
equal "too many cursors" 53000 "$(sqlstate_of "$R" "$(cursors 257)")"
must "$R" "$(cursors 256)" >/dev/null

say "a transaction that has read a file is not replayed"
said=$(psql -Xq -v VERBOSITY=sqlstate -p "$R" 2>&1 <<SQL
BEGIN;
INSERT INTO kept TABLE own;
\\! kill -9 $(node_pid "$primary")
INSERT INTO kept VALUES ('later');
COMMIT;
SQL
)
[[ $said == *40001* ]] || fail "$said"
equal "the reason" 1 "$(must "$R" "SELECT value::int FROM v\$metrics WHERE name = 'replays_unrepeatable_total'")"
wait_for 30 stopped "$primary"
cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"
wait_for 60 all_healthy
equal "rows of files" "3|1" "$(must "$R" "SELECT count(*), count(DISTINCT node) FROM kept")"
must "$R" "DROP TABLE kept; DROP FOREIGN TABLE own, pipe, terminal, zeros, long"
export PGDATABASE=postgres

say "what is not built"
for statement in "CREATE FOREIGN TABLE g () SERVER s OPTIONS (program 'true')" \
    "ALTER FOREIGN TABLE f OPTIONS (DROP filename, program 'true')" "ALTER FOREIGN DATA WRAPPER file_fdw NO VALIDATOR" \
    "CREATE FOREIGN TABLE g () INHERITS (t) SERVER s" "CREATE TABLE g () INHERITS (f)" "ALTER TABLE f INHERIT t" "ALTER TABLE t INHERIT f" \
    "CREATE FOREIGN TABLE g PARTITION OF p DEFAULT SERVER s" "ALTER TABLE p ATTACH PARTITION f DEFAULT" \
    "CREATE FOREIGN TABLE pg_temp.g () SERVER s" "CREATE TRIGGER g BEFORE INSERT ON f EXECUTE FUNCTION nothing()" \
    "IMPORT FOREIGN SCHEMA a FROM SERVER s INTO public"; do
    equal "$statement" 0A000 "$(PGDATABASE=shop sqlstate_of "$R" "$statement")"
done

say "column options of an ordinary table, which release 0.6.0 accepts"
said=$(must "$R" "CREATE TABLE opted (a int OPTIONS (x '1')); ALTER TABLE opted ADD b int OPTIONS (x '1');
    SELECT count(*), count(attfdwoptions) FROM pg_attribute WHERE attrelid = 'opted'::regclass AND attnum > 0" 2>&1)
[[ $said == 'WARNING:  OPTIONS of column "a"'*'WARNING:  OPTIONS of column "b"'*'2|0' ]] || fail "$said"

say "a dump, a template and a restart"
psql -Xq -v ON_ERROR_STOP=1 -p "$R" -f "$WORK/dump" restored >/dev/null || fail "restore"
must "$R" "CREATE DATABASE copied TEMPLATE shop"
expect_one_hash
for name in $(node_names); do
    kill_node "$name"
done
up_again
wait_for 30 all_healthy
for name in restored copied shop; do
    equal "dump of $name" "$(cat "$WORK/dump")" "$(dump_of $name)"
    equal "the validator of $name" HV00D "$(PGDATABASE=$name sqlstate_of "$R" "ALTER FOREIGN TABLE f OPTIONS (other '1')")"
    PGDATABASE=$name must "$R" "DROP EXTENSION file_fdw CASCADE" 2>/dev/null
    equal "relations of $name" "p t" "$(PGDATABASE=$name must "$R" "SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class
        WHERE relnamespace = 'public'::regnamespace")"
done
