#!/usr/bin/env bash
# exported_snapshots_test: snapshots are exported and imported as in PostgreSQL 15, through the primary and through a replica,
# and pg_dump with several jobs is consistent while others write.
# shellcheck source=tests/cluster/postgres_lib.sh
. "$(dirname "$0")/postgres_lib.sh"

up 3
postgres_up
run() { timeout 60 psql -XAtq -v ON_ERROR_STOP=1 -U postgres -p "$@" || fail "psql $*"; }

# The exporter is this psql. Importers are started by \!, and find the identifier in $ID.
cat >"$WORK/script" <<'SQL'
CREATE DATABASE other;
CREATE TABLE t (id int PRIMARY KEY, v int);
INSERT INTO t VALUES (1, 0), (2, 0);
BEGIN;
INSERT INTO t VALUES (3, 0);
SELECT pg_export_snapshot() AS id \gset
\setenv ID :id
\! psql -XAtq -c "UPDATE t SET v = 1 WHERE id = 1" -c "CREATE TABLE later (n int)"
SELECT * FROM t ORDER BY id;
\! psql -XAtq -c "SET client_min_messages = warning" -c "VACUUM t"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL REPEATABLE READ" -c "SET TRANSACTION SNAPSHOT '$ID'" -c "TABLE t ORDER BY id" -c "TABLE later" -c "UPDATE t SET v = 2 WHERE id = 1"
\! psql -XAtq -c "BEGIN" -c "SET TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -c "SET TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL REPEATABLE READ" -c "SELECT 1" -c "SET TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL REPEATABLE READ" -c "SAVEPOINT s" -c "SET TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL REPEATABLE READ" -c "SET LOCAL TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL REPEATABLE READ" -c "SET TRANSACTION SNAPSHOT 'nonsense'"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL SERIALIZABLE" -c "SET TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -d other -c "BEGIN ISOLATION LEVEL REPEATABLE READ" -c "SET TRANSACTION SNAPSHOT '$ID'"
SAVEPOINT s;
SELECT pg_export_snapshot();
ROLLBACK;
\! psql -XAtq -v VERBOSITY=sqlstate -c "BEGIN ISOLATION LEVEL REPEATABLE READ" -c "SET TRANSACTION SNAPSHOT '$ID'"
BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
SELECT pg_export_snapshot() AS id \gset
\setenv ID :id
\! psql -XAtq -c "UPDATE t SET v = 3"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" -c "SET TRANSACTION SNAPSHOT '$ID'" -c "SELECT count(*) FROM t WHERE v = 3"
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY;
SELECT pg_export_snapshot() AS id \gset
\setenv ID :id
\! psql -XAtq -c "BEGIN ISOLATION LEVEL SERIALIZABLE" -c "SET TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY DEFERRABLE" -c "SET TRANSACTION SNAPSHOT '$ID'"
\! psql -XAtq -c "BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY" -c "SET TRANSACTION SNAPSHOT '$ID'" -c "SELECT sum(v) FROM t"
COMMIT;
-- Write skew with a transaction that has committed between the export and the import.
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT pg_export_snapshot() AS id \gset
\setenv ID :id
\! psql -XAtq -c "BEGIN ISOLATION LEVEL SERIALIZABLE" -c "SELECT sum(v) FROM t" -c "INSERT INTO later VALUES (1)" -c COMMIT
\! psql -XAtq -v VERBOSITY=sqlstate -c "BEGIN ISOLATION LEVEL SERIALIZABLE" -c "SET TRANSACTION SNAPSHOT '$ID'" -c "SELECT count(*) FROM later" -c "UPDATE t SET v = 4" -c COMMIT
COMMIT;
DROP TABLE t, later;
DROP DATABASE other;
SQL
play() { PGPORT=$1 PGUSER=postgres PGDATABASE=postgres timeout 120 psql -XAtq <"$WORK/script" >"$WORK/out.$1" 2>&1; }
play "$PG_PORT"
run "$P" -c "CREATE TABLE a AS SELECT 0 AS n; CREATE TABLE b AS TABLE a; CREATE TABLE c AS TABLE a"
echo "UPDATE a SET n = n + 1 \; UPDATE b SET n = n + 1 \; UPDATE c SET n = n + 1" >"$WORK/writes"

for port in $(all_ports); do
    play "$port"
    diff -u "$WORK/out.$PG_PORT" "$WORK/out.$port" || fail "the answers on port $port differ from PostgreSQL's"

    "$PG_BIN/pgbench" -n -T 120 -f "$WORK/writes" -U postgres -p "$P" postgres >/dev/null 2>&1 &
    writer=$!
    before=$(run "$P" -c "TABLE a")
    has_written() { [ "$(run "$P" -c "TABLE a")" != "$before" ]; }
    wait_for 60 has_written
    timeout 60 "$PG_BIN/pg_dump" -U postgres -p "$port" -Fd -j 3 -f "$WORK/dump.$port" postgres
    dumped=$?
    kill "$writer"
    wait "$writer"
    equal "exit code of pg_dump on port $port" 0 "$dumped"
    equal "tables with the same number" 3 \
        "$("$PG_BIN/pg_restore" -a -f - "$WORK/dump.$port" | grep -E '^[0-9]+$' | uniq -c | awk '{print $1}')"
done
