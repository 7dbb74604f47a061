#!/usr/bin/env bash
# parallel_scans_test.sh: with parallel workers a query gives the rows and errors that one thread gives, in the same order.
# So does the build of an index.
source "$(dirname "$0")/lib.sh"
up 1
alone="SET max_parallel_workers = 0"
shared="SET max_parallel_workers_per_gather = 3; SET force_parallel_mode = on; SET min_parallel_table_scan_size = '128kB'"

must "$P" "
CREATE TYPE mood AS ENUM ('sad', 'calm', 'glad');
CREATE TABLE big (id int PRIMARY KEY, k int, n numeric, f float8, s text, at timestamptz, m mood, long text);
INSERT INTO big SELECT g, nullif(g * 7919 % 500, 3), (g % 977) / 7.0 * CASE WHEN g % 4001 = 0 THEN 1e30 ELSE 1 END, 1.0 / g,
    nullif(md5(g::text), md5('77')), '2024-01-01'::timestamptz + g * interval '17 min', (enum_range(NULL::mood))[1 + g % 3],
    CASE WHEN g % 3000 = 0 THEN (SELECT string_agg(md5((g + i)::text), '') FROM generate_series(1, 400) i) END
    FROM generate_series(1, 30000) g;
CREATE TABLE small AS SELECT g AS k, 'name ' || g AS name FROM generate_series(1, 400) g;
CREATE INDEX ON small (k);
CREATE TABLE copied (LIKE big);
CREATE FUNCTION odd(int) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN \$1 % 2 = 1; END';
ANALYZE" >/dev/null

# answers SETTINGS TEXT: all that psql prints for the statements of TEXT.
answers() { psql -X -q -A -t -h 127.0.0.1 -p "$P" -U postgres postgres <<<"$1; SET TIME ZONE 'Asia/Kolkata'; $2;" 2>&1 || true; }

same() {
    answers "$alone" "$1" >"$WORK/alone"
    answers "$shared" "$1" >"$WORK/shared"
    [ -s "$WORK/alone" ] || fail "no answer to $1"
    cmp -s "$WORK/alone" "$WORK/shared" || fail "workers change the answer to $1: $(diff "$WORK/alone" "$WORK/shared" | head -n 6)"
}

# with_workers QUERY [SETTINGS]
with_workers() {
    same "${2:-}; $1"
    answers "$shared; ${2:-}" "EXPLAIN ANALYZE $1" | grep -q 'Workers Launched' || fail "no worker for $1"
}

with_workers "SELECT * FROM big"
with_workers "SELECT id, s, length(long) FROM big WHERE s LIKE 'a%' OR long LIKE '%abc%'"
with_workers "SELECT count(*), count(s), sum(k), avg(k), sum(n), avg(n), min(s), max(at), min(m), bool_and(k > 0) FROM big"
with_workers "SELECT m, k % 3, count(*) FILTER (WHERE f < 0.001), sum(n), max(s) FROM big GROUP BY 1, 2"
with_workers "SELECT date_trunc('day', at), to_char(min(at), 'HH24:MI TZ'), count(*) FROM big WHERE at < now() GROUP BY 1"
with_workers "SELECT max((at - interval '12 years') AT TIME ZONE 'MSK'), min(('today ' || at::time)::timestamp) - current_date FROM big"
with_workers "SELECT s, count(*) FROM big GROUP BY s"
with_workers "SELECT id / 9, max(s), sum(n) FROM big GROUP BY 1 ORDER BY 1" "SET work_mem = '64kB'"
with_workers "SELECT sum(f), md5(string_agg(s, ',')), count(DISTINCT k) FROM big"
with_workers "SELECT id, long FROM big ORDER BY length(long) DESC NULLS LAST, s LIMIT 12"
with_workers "SELECT id, name FROM big JOIN small USING (k) WHERE id % 7 = 0"
with_workers "SELECT id, name FROM big LEFT JOIN small ON small.k = big.k AND name > s"
with_workers "SELECT id FROM big WHERE NOT EXISTS (SELECT FROM small WHERE small.k = big.k)"
with_workers "SELECT id FROM big WHERE k NOT IN (SELECT k * 2 FROM small) AND n > (SELECT avg(k) / 2 FROM small)"
with_workers "SELECT id, (SELECT max(name) FROM small WHERE small.k = big.k) FROM big WHERE id % 50 = 0"
with_workers "SELECT id, name FROM big, LATERAL (SELECT name FROM small WHERE small.k > big.k ORDER BY k LIMIT 2) x WHERE id % 50 = 0"
with_workers "SELECT count(*), max(a.s || b.s) FROM big a JOIN big b ON a.id + 1 = b.id + 2"
with_workers "SELECT count(*), sum(a.id) FROM big a JOIN big b USING (s)" "SET work_mem = '512kB'"
with_workers "SELECT k, (SELECT count(*) FROM big WHERE big.k = small.k) FROM small WHERE k < 6"

# Right rows without a match come once, after all others.
with_workers "SELECT id, name FROM big RIGHT JOIN small ON small.k = big.k * 2 AND id > 29000"
with_workers "SELECT id, name FROM big FULL JOIN small ON small.k = big.id / 50 - 300"
with_workers "SELECT name, count(id) FROM small LEFT JOIN big ON small.k = big.k - 200 GROUP BY name"

# Look-ups for the rows of a tiny table, an aggregation or a function are divided by rows.
loops="SET enable_hashjoin = off; SET enable_mergejoin = off"
ids="(SELECT nullif(g * 7, 70) AS id, 'no. ' || g AS name FROM generate_series(1, 3000) g OFFSET 0) x"
with_workers "SELECT name, count(*), sum(n) FROM small JOIN big ON id BETWEEN small.k * 70 AND small.k * 70 + 200 GROUP BY name"
with_workers "SELECT name, s, length(long) FROM $ids LEFT JOIN big USING (id) ORDER BY m" "$loops"
with_workers "SELECT sum(f), md5(string_agg(name || s, '')) FROM $ids JOIN big USING (id)" "$loops"
with_workers "SELECT m, count(*), max(s) FROM (SELECT k, max(id) AS id FROM big GROUP BY k) x JOIN big USING (id) GROUP BY m" "$loops"
with_workers "SELECT g, (SELECT count(s) FROM $ids JOIN big USING (id) WHERE k > g) FROM generate_series(1, 3) g" "$loops"
with_workers "SELECT count(*) FROM $ids JOIN big ON big.id = x.id AND CASE WHEN x.id > 9000 THEN k < (SELECT max(k) FROM small) END" "$loops"
# Clones remember the answers of a sub-query from batch to batch.
repeated="SELECT (SELECT max(name) FROM small WHERE small.k > x.k)
    FROM (SELECT g % 10 AS k, g % 30000 AS id FROM generate_series(1, 100000) g OFFSET 0) x JOIN big USING (id) ORDER BY 1"
with_workers "$repeated" "$loops"
runs=$(answers "$shared; $loops" "EXPLAIN ANALYZE $repeated" | sed -n 's/.* on small .*loops=\([0-9]*\).*/\1/p')
[ "$runs" -le 500 ] || fail "a sub-query ran $runs times for 10 values"
same "$loops; SELECT count(*) FROM $ids JOIN big ON big.id = x.id AND CASE WHEN x.id = 9100 THEN s::int WHEN x.id > 9900 THEN k / 0 END > 0"

# Where a worker cannot go on, the session reads those pages itself.
with_workers "SELECT id FROM big WHERE 1 / (id - 20000) = 0 LIMIT 19000"
with_workers "SELECT count(*) FROM big WHERE CASE WHEN id > 25000 THEN k = (SELECT max(k) FROM small) END"
with_workers "SELECT md5(string_agg(x, '')) FROM (SELECT repeat(s, CASE WHEN id / 400 = 50 THEN 900 ELSE 1 END) AS x FROM big OFFSET 0) a"
same "SELECT sum(CASE WHEN id = 9000 THEN s::int WHEN id > 9000 THEN 1 / (id - id) END) FROM big"
same "BEGIN; DECLARE c CURSOR FOR SELECT id FROM big WHERE 1 / (id - 20000) = 0; MOVE 19000 c; FETCH 3 c; FETCH 2000 c"

# Workers see the transaction's own rows, and a cursor keeps its snapshot between fetches.
same "BEGIN; DELETE FROM big WHERE id % 5 = 0; SAVEPOINT s; UPDATE big SET k = -1; ROLLBACK TO s; SELECT count(*), sum(k) FROM big;
      DECLARE c CURSOR FOR SELECT id FROM big WHERE id % 999 = 0; FETCH 9 c; DELETE FROM big; FETCH 9 c; SELECT count(*) FROM big;
      FETCH ALL c; DECLARE d CURSOR FOR SELECT id FROM copied; ROLLBACK; VACUUM big"
same "BEGIN; INSERT INTO copied SELECT * FROM big; INSERT INTO copied SELECT * FROM copied WHERE k < 100;
      SELECT count(*), sum(n), max(length(long)) FROM copied; ROLLBACK"
same "PREPARE p (text) AS SELECT count(*) FROM big WHERE s > \$1; EXECUTE p('8'); EXECUTE p('c'); EXECUTE p('8')"
same "BEGIN; SELECT count(*) FROM big; SELECT seq_scan, seq_tup_read FROM pg_stat_xact_user_tables WHERE relname = 'big'"
equal "rows that EXPLAIN counts" 1 \
    "$(answers "$shared" "EXPLAIN (ANALYZE, TIMING off) SELECT count(*) FROM big WHERE id % 3 = 0" | grep -c 'Scan.*rows=10000 loops=1')"

# What needs the session stays on its thread.
same "SELECT count(*) FROM big WHERE odd(id)"
same "SELECT setseed(0.5); SELECT count(*) FROM big WHERE random() < 0.5"
same "SELECT count(*) FROM big WHERE (1255 + k)::regclass::text LIKE 'pg%' AND current_user = 'postgres'"
same "BEGIN; CREATE TABLE granted AS SELECT 'postgres=r/postgres'::aclitem AS item, s FROM big;
      SELECT item::text, to_json(ARRAY[item])::text, count(*) FROM granted GROUP BY 1, 2; ROLLBACK"
same "SELECT count((CASE WHEN id % 2000 = 0 THEN '' ELSE 'cat' END)::tsquery) FROM big"
equal "workers for a small table" "" "$(answers "$shared" "EXPLAIN ANALYZE SELECT count(*) FROM small" | sed -n '/Workers/p')"

# Workers build the same indexes, and report the first row that fails.
same "BEGIN; CREATE INDEX ON big (k, s); CREATE UNIQUE INDEX ON big (md5(long), id); CREATE INDEX ON big USING gin ((ARRAY[k, id % 7]));
      SET enable_seqscan = off; SELECT k, s FROM big WHERE k > 490 ORDER BY k, s; SELECT id FROM big WHERE md5(long) > '' ORDER BY 1;
      SELECT count(*), sum(id) FROM big WHERE ARRAY[k, id % 7] @> ARRAY[5]; ROLLBACK"
same "CREATE UNIQUE INDEX ON big (k); CREATE INDEX ON big ((CASE WHEN id > 9000 THEN s::int END))"

# A timeout ends the workers, too, and the session goes on.
slow="SELECT count(*) FROM big a WHERE CASE WHEN id > 5000 THEN (SELECT count(*) FROM big b WHERE b.s < a.s) > 0 END"
equal "after a timeout" "ERROR:  canceling statement due to statement timeout 30000" \
    "$(answers "$shared" "SET statement_timeout = 500; $slow; RESET statement_timeout; SELECT count(*) FROM big" | xargs -d '\n')"
