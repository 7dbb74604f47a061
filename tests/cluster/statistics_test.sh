#!/usr/bin/env bash
# statistics_test: the maintenance guide's queries for slow statements, unused and missing indexes, dead rows and sizes give
# the rows that the work before them calls for. Roles see only their own texts, and no text shows a constant.
# shellcheck source=tests/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

up 1
block() { cat "$ROOT/tests/guide/$1"-*; }
run() { timeout 60 psql -XAtq -v ON_ERROR_STOP=1 -p "$P" "$@" || fail "psql $*"; }
has() { grep -qE -- "$2" <<<"$3" || fail "$1: no line matches \"$2\" in: $3"; }
lacks() { ! grep -qE -- "$2" <<<"$3" || fail "$1: a line matches \"$2\" in: $3"; }
profile() { must "$P" "SELECT $1 FROM v_query_profile WHERE query_text = \$\$$2\$\$"; }

run >/dev/null <<'SQL'
CREATE TABLE customers (id int PRIMARY KEY, email varchar(50), country int, born int);
CREATE INDEX idx_unused_index ON customers (born, id);
CREATE TABLE "Mixed Case" (id int);
CREATE SCHEMA "a.b";
CREATE TABLE "a.b"."c.d" (id int);
CREATE TABLE "e.f" (id int);
CREATE TABLE orders_2025 (id int PRIMARY KEY);
INSERT INTO customers SELECT i, 'user' || i, i % 2, i FROM generate_series(1, 3000) i;
INSERT INTO orders_2025 SELECT generate_series(1, 100);
ANALYZE;
SELECT email FROM customers WHERE id = 1;
select email from customers where id=2; -- the same statement
SELECT id FROM customers WHERE email = 'user7';
SELECT id FROM customers WHERE 'user8' = email;
SELECT count(*) FROM customers WHERE country = 1;
SELECT pg_sleep(0.11) FROM orders_2025 WHERE id = 1 AND id::text <> 'secret';
CREATE ROLE clerk LOGIN PASSWORD 'secret' /* secret */;
CREATE EXTENSION IF NOT EXISTS pg_stat_statements;
PREPARE one (int) AS SELECT $1 + 1;
EXECUTE one (1);
EXECUTE one (2);
COPY "Mixed Case" FROM STDIN;
1
2
\.
SQL

say "statements"
run >/dev/null -c 'SELECT 1 AS Ж' -c 'SELECT 1 AS ж'
equal "names that differ in a bit of a character" 1 "$(profile calls 'SELECT $1 AS ж')"
equal "two spellings" "2|2|t|t" "$(profile "calls, rows, min_time <= max_time AND stddev_time <= max_time, pages_hit > 0" 'SELECT email FROM customers WHERE id = $1')"
equal "a prepared statement" 2 "$(profile calls 'PREPARE one (int) AS SELECT $1 + $2')"
equal "COPY" "1|2" "$(profile "calls, rows" 'COPY "Mixed Case" FROM STDIN')"
has "block 25" '\|SELECT pg_sleep\(\$1\) FROM orders_2025 .*\|1\|[0-9]{3,}' "$(block 25 | run)"
run -c "SET log_min_duration_statement = 0" -c "/* a remark */ vacuum customers" -c "REINDEX TABLE orders_2025" -c CHECKPOINT 2>/dev/null
equal "maintenance among the queries" "0|0|4" "$(must "$P" "SELECT $(printf "(SELECT count(*) FROM %s WHERE query_text ~* '^(vacuum|analyze|reindex|checkpoint)')," \
    v_pg_stat_statements v_slow_queries v_query_profile | sed 's/,$//')")"
has "block 06" '\|SELECT pg_sleep\(\$1\) FROM orders_2025 .*\|[0-9]{3,}[0-9.]*\|1\|[0-9.]+$' "$(block 06 | run)"
equal "a sleep's processor time" t "$(must "$P" "SELECT total_cpu_time_ms < avg_execution_time_ms - 50 FROM v_slow_queries WHERE query_text ~ 'pg_sleep'")"
has "the plan" 'Scan.* on orders_2025' "$(must "$P" "SELECT plan FROM v_slow_queries WHERE query_text ~ 'pg_sleep'")"
lacks "texts and plans" 'secret|user7' "$(must "$P" 'SELECT * FROM v$query_profile')"
equal "PostgreSQL's view" "2|postgres" "$(must "$P" "SELECT calls, userid::regrole FROM pg_stat_statements WHERE query LIKE 'PREPARE%'")"
equal "another extension" 0A000 "$(sqlstate_of "$P" "CREATE EXTENSION postgis")"

say "what a role sees"
SEEN=$(run -U clerk -c "SELECT 1 AS own" -c "SELECT DISTINCT query_text, query_id IS NULL FROM v_query_profile ORDER BY 1")
equal "its own text alone" $'1\n<insufficient privilege>|t\nSELECT $1 AS own|f' "$SEEN"
equal "plans of others" 0 "$(run -U clerk -c "SELECT count(plan) FROM v_query_profile WHERE username <> 'clerk'")"
equal "its reset" 42501 "$(PGUSER=clerk sqlstate_of "$P" "SELECT pg_stat_statements_reset()")"
must "$P" "GRANT pg_monitor TO clerk"
has "a monitor" pg_sleep "$(run -U clerk -c "SELECT query FROM pg_stat_statements")"

say "indexes"
has "block 21" '^public\|customers\|customers_pkey\|[0-9]+ kB\|2\|2\|2$' "$(block 21 | run)"
has "block 29" '^public\|customers\|idx_unused_index\|0\|[0-9]+ kB$' "$(block 29 | run)"
lacks "block 29" customers_pkey "$(block 29 | run)"
lacks "block 06 with a new index" idx_unused_index "$(block 06 | run)"
has "block 06, with its 30 days over" '^customers\|idx_unused_index\|0\|$' "$(block 06 | sed "s/'30 days'/'0 days'/" | run)"
missing() { block 27 | sed '/^-- Create/,$d' | run; }
equal "block 27: half of all rows are no case for an index" "customers|email|99|2" "$(missing | sed 's/\.[0-9]*//')"
must "$P" "CREATE INDEX ON customers (email)"
equal "block 27 with the index" "" "$(missing)"
run >/dev/null <<'SQL'
CREATE TABLE parted (k int, often int, once int) PARTITION BY LIST (k);
CREATE TABLE part_0 PARTITION OF parted FOR VALUES IN (0);
CREATE TABLE part_1 PARTITION OF parted FOR VALUES IN (1);
INSERT INTO parted SELECT i % 2, i / 100, i FROM generate_series(1, 10000) i;
SELECT FROM parted WHERE once = 1;
SELECT FROM parted WHERE often = 1;
SELECT FROM parted WHERE often = 2;
SELECT FROM parted WHERE often = 3;
SQL
equal "block 27 ranks by the time saved, and names the parent" "parted|often|7|6 parted|once|2|2" "$(missing | sed 's/[0-9]\.[0-9]*//' | paste -sd' ')"
must "$P" "SELECT statement || ';' FROM v_missing_indexes" | run
equal "block 27 after its advice" "" "$(missing)"
must "$P" "CREATE TABLE gone AS SELECT generate_series(1, 5000) AS n; SELECT FROM gone WHERE n = 3" >/dev/null
must "$P" "DROP TABLE gone"
equal "advice for a dropped table" 0 "$(must "$P" "SELECT count(*) FROM v_missing_indexes")"

say "dead rows and sizes"
must "$P" "INSERT INTO orders_2025 SELECT generate_series(101, 10200)"
open_session 1 "$P"
expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1" BEGIN # keeps vacuum from the rows
must "$P" "DELETE FROM orders_2025 WHERE id > 100"
must "$P" "VACUUM orders_2025" # counts anew; a vacuum beside the DELETE may have counted rows twice
equal "block 11" "public|orders_2025|10100|100|99.02" "$(block 11 | sed -n '/^SELECT/,/^ORDER/p' | run)"
close_session 1
equal "v\$table_statistics" "100|100|t" "$(must "$P" "SELECT row_count, stale_percent, total_size_bytes = pg_total_relation_size('orders_2025') FROM v_table_statistics WHERE table_name = 'orders_2025'")"
has "block 38" '^public\|orders_2025\|[0-9]+ kB$' "$(block 38 | run)"
has "block 50" '^postgres\|[0-9]+ kB$' "$(block 50 | run)"
has "block 51" '^public\|Mixed Case\|[0-9]+ [a-zA-Z]+\|' "$(block 51 | run)"

must "$P" "CREATE TABLE bare AS SELECT generate_series(1, 5000) AS n"
has "block 51 without an index" '^public\|bare\|.*\|0 bytes$' "$(block 51 | run)"

say "bloat is what a rebuild returns"
run >/dev/null 2>&1 <<'SQL'
CREATE TABLE holes (id int PRIMARY KEY, note text);
INSERT INTO holes SELECT i, md5(i::text) FROM generate_series(1, 20000) i;
DELETE FROM holes WHERE id % 2 = 0 OR id > 16000;
VACUUM holes;
CREATE TABLE promised AS SELECT size_bytes - bloat_bytes AS bytes, bloat_percent, index_name AS name FROM v_index_bloat
    UNION ALL SELECT size_bytes - bloat_bytes, bloat_percent, table_name FROM v_table_bloat;
VACUUM FULL holes;
SQL
equal "before" "holes|t|t holes_pkey|t|t" "$(must "$P" "SELECT name, bloat_percent BETWEEN 50 AND 65,
    bytes::float8 / pg_relation_size(name) BETWEEN 0.9 AND 1.1 FROM promised WHERE name ~ 'holes' ORDER BY 1" | paste -sd' ')"
equal "after" "t|t" "$(must "$P" "SELECT t.bloat_percent < 5, i.bloat_percent < 5 FROM v_table_bloat t JOIN v_index_bloat i USING (table_name)
    WHERE table_name = 'holes'")"

must "$P" "INSERT INTO holes VALUES (1) ON CONFLICT DO NOTHING"
equal "a rewrite inserts nothing, and ON CONFLICT scans" "20000|1" "$(must "$P" "SELECT n_tup_ins, idx_scan FROM pg_stat_user_tables WHERE relname = 'holes'")"

say "a wait is no processor time, also when it is rare; and work is, also while it goes on"
open_session 1 "$P"
open_session 2 "$P"
for _ in {1..6}; do ask 1 "SELECT count(*) FROM pg_advisory_xact_lock(1)"; done
ask 2 "SELECT pg_advisory_lock(1)"
send 1 "SELECT count(*) FROM pg_advisory_xact_lock(1)"
is_true() { [ "$(sql "$P" "$1")" = t ]; }
wait_for 30 is_true "SELECT value > 0.3 FROM v_metrics WHERE name = 'longest_lock_wait_seconds'"
close_session 2
answer 1
equal "the statement" "7|t" "$(profile "calls, cpu_time < total_time - 250" 'SELECT count(*) FROM pg_advisory_xact_lock($1)')"
SESSION="FROM v_active_sessions WHERE query ~ '^SELECT count'"
equal "the session" t "$(must "$P" "SELECT cpu_time_ms BETWEEN 0.001 AND 200 $SESSION")"
send 1 "SELECT count(*) FROM generate_series(1, 1000) a, generate_series(1, 100000) b, generate_series(1, 100000) c WHERE a + b < -c"
wait_for 30 is_true "SELECT pg_cancel_backend(session_id) $SESSION AND cpu_time_ms > 300"
answer 1
equal "a statement that failed" t "$(must "$P" "SELECT cpu_time_ms > 290 $SESSION")"

say "ANALYZE passes an open writer; checkpoints and the log are counted"
expect 1 "BEGIN; UPDATE holes SET note = '' WHERE id = 1" BEGIN
must "$P" "ANALYZE holes"
close_session 1
must "$P" "CREATE TABLE earlier AS SELECT checkpoints_req, buffers_checkpoint, wal_bytes, wal_sync, wal_sync_time FROM pg_stat_bgwriter, pg_stat_wal"
must "$P" "INSERT INTO holes SELECT -i, repeat('x', 100) FROM generate_series(1, 1000) i"
must "$P" CHECKPOINT 2>/dev/null
equal "counts" "t|t|t|t|t" "$(must "$P" "SELECT b.checkpoints_req > e.checkpoints_req, b.buffers_checkpoint - e.buffers_checkpoint > 25,
    w.wal_bytes - e.wal_bytes BETWEEN 1e5 AND 3e5, w.wal_sync > e.wal_sync, w.wal_sync_time > e.wal_sync_time
    FROM pg_stat_bgwriter b, pg_stat_wal w, earlier e")"
TIMED=$(must "$P" "SELECT checkpoints_timed FROM pg_stat_bgwriter")
must "$P" "ALTER SYSTEM SET checkpoint_interval_ms = 1000" 2>/dev/null
CHANGING="WITH changed AS (INSERT INTO orders_2025 SELECT max(id) + 1 FROM orders_2025)"
wait_for 30 is_true "$CHANGING SELECT checkpoints_timed > $TIMED FROM pg_stat_bgwriter"
wait_for 30 is_true "$CHANGING SELECT bool_and(writes_per_sec > 0 AND avg_write_latency_ms > 0) FROM v_file_io_stats"

say "a reset, and a reload"
must "$P" "SELECT pg_stat_statements_reset()" >/dev/null
equal "statements after the reset" "0|t" "$(must "$P" "SELECT count(*), (SELECT stats_reset <= now() FROM pg_stat_statements_info) FROM pg_stat_statements WHERE query ~ 'customers'")"
equal "tables after that reset" 3000 "$(must "$P" "SELECT n_tup_ins FROM pg_stat_user_tables WHERE relname = 'customers'")"
equal "pg_reload_conf()" t "$(must "$P" "SELECT pg_reload_conf()")"
grep -q reloaded "$DIR"/*/logs/rustydb.log || fail "no reload in the log"
