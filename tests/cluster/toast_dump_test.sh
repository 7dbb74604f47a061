#!/usr/bin/env bash
# toast_dump_test: pg_dump writes toast.* storage parameters as it does for PostgreSQL 15, in each database, and the dump loads.
# shellcheck source=tests/cluster/postgres_lib.sh
. "$(dirname "$0")/postgres_lib.sh"

up 1
postgres_up
run() { timeout 60 psql -XAtq -v ON_ERROR_STOP=1 -U postgres -p "$@" || fail "psql $*"; }
dump() {
    timeout 60 "$PG_BIN/pg_dump" -U postgres -p "$1" -d "$2" -f "$WORK/dump" || fail "pg_dump of $2 on port $1"
    grep -vE '^(--|\\(un)?restrict|$)' "$WORK/dump" >"$WORK/$2.$1"
}

for port in "$P" "$PG_PORT"; do
    run "$port" -d postgres -c "CREATE DATABASE shop"
    for database in postgres shop; do
        run "$port" -d "$database" <<'SQL'
CREATE TABLE long (k int PRIMARY KEY, v text) WITH (toast.autovacuum_enabled = off, fillfactor = 70, toast.vacuum_truncate);
CREATE TABLE short (k int, v varchar(10)) WITH (toast.autovacuum_enabled = off);
CREATE TABLE parts (v text) PARTITION BY LIST (v);
CREATE TABLE part PARTITION OF parts DEFAULT WITH (toast.autovacuum_vacuum_scale_factor = 0.5);
CREATE MATERIALIZED VIEW stored WITH (toast.autovacuum_vacuum_threshold = 5) AS SELECT v FROM long WITH NO DATA;
CREATE TABLE later (v jsonb, w text);
ALTER TABLE later SET (toast.log_autovacuum_min_duration = 1, toast.autovacuum_freeze_min_age = 1000);
ALTER TABLE later RESET (toast.log_autovacuum_min_duration);
ALTER TABLE later DROP w, ALTER v TYPE text;
ALTER TABLE later RENAME TO renamed;
CREATE SCHEMA other;
ALTER TABLE renamed SET SCHEMA other;
INSERT INTO long VALUES (1, 'a');
VACUUM FULL;
ANALYZE;
SQL
        dump "$port" "$database"
        run "$port" -d "$database" -c "SELECT count(*) FROM pg_class WHERE relkind = 't' AND reloptions IS NOT NULL" >"$WORK/count"
        equal "rows with parameters in $database on port $port" 4 "$(cat "$WORK/count")"
    done
done
for database in postgres shop; do
    diff -u "$WORK/$database.$PG_PORT" "$WORK/$database.$P" || fail "the dumps of $database differ"
done

run "$P" -d postgres -c "DROP DATABASE shop" -c "CREATE DATABASE copy"
run "$P" -d copy -f "$WORK/shop.$P" >/dev/null
dump "$P" copy
diff -u "$WORK/shop.$P" "$WORK/copy.$P" || fail "the restored database differs"
