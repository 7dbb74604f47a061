#!/usr/bin/env bash
# long_keys_test.sh: keys of several pieces beside writers, on replicas, after kill -9 and in a backup.
# Clients fight for a few long keys while indexes are built and vacuumed. Each node must then find the same rows in the
# same order through the indexes as by reading the table, and no key may be there twice.
source "$(dirname "$0")/lib.sh"

# The keys share 1,600 bytes that do not compress, so their values lie beside the rows.
key() { echo "(SELECT start FROM common) || repeat('k', $1 % 3 * 700) || $1"; }
rows() { echo "SELECT count(*), md5(string_agg(id::text, ' ')) FROM (SELECT id FROM t WHERE $1 > '' ORDER BY $1 $2) s"; }
uses_index() { [[ $(sql "$1" "SET enable_seqscan = off; EXPLAIN $(rows "$2" "$3")") == *'Index Scan'* ]]; }

same_rows() {
    local port
    for port in $(all_ports); do
        wait_for 30 uses_index "$port" "upper(k)" ASC
        for order in "k ASC" "k DESC" "upper(k) ASC"; do
            equal "port $port: $order" "$(must "$port" "$(rows "(k || '')" "${order#* }")")" \
                "$(must "$port" "SET enable_seqscan = off; $(rows "${order% *}" "${order#* }")")"
        done
        equal "port $port: keys that are there twice" 0 "$(must "$port" "SELECT count(*) - count(DISTINCT md5(k)) FROM t")"
        equal "port $port: a duplicate" 23505 "$(sqlstate_of "$port" "INSERT INTO t (k) SELECT min(k) FROM t")"
    done
}

up 3
export PGOPTIONS="$PGOPTIONS -c client_min_messages=warning"
must "$P" "CREATE TABLE common AS SELECT string_agg(md5(n::text), '') AS start FROM generate_series(1, 50) n;
    CREATE TABLE t (id serial, k text UNIQUE, hits int DEFAULT 0);
    INSERT INTO t (k) SELECT $(key n) FROM generate_series(1, 1500) n"
cat >"$WORK/fight.sql" <<SQL
\set a random(1, 40)
\set b random(1, 40)
INSERT INTO t (k) VALUES ($(key :a)) ON CONFLICT (k) DO UPDATE SET hits = t.hits + 1;
UPDATE t SET k = k || '.' || id WHERE k = $(key :b);
DELETE FROM t WHERE k > $(key :a) || '.' AND k < $(key :a) || '/';
BEGIN;
INSERT INTO t (k) VALUES ($(key :b)) ON CONFLICT DO NOTHING;
ROLLBACK;
SQL
timeout 120 pgbench -n -p "$P" -c 4 -t 250 --max-tries 20 --random-seed "$RANDOM" -f "$WORK/fight.sql" >"$WORK/fight.out" 2>&1 &
fight=$!
HELPERS+=("$fight")
must "$P" "CREATE UNIQUE INDEX CONCURRENTLY ON t (upper(k))"
must "$P" "VACUUM t"
must "$P" "REINDEX INDEX CONCURRENTLY t_k_key"
must "$P" "VACUUM t"
wait "$fight" || fail "the clients: $(cat "$WORK/fight.out")"
same_rows

kill_node n1 n2 n3
up_again
wait_for 30 all_healthy
must "$P" "VACUUM t"
same_rows
expect_one_hash
"$BIN/rusty-db-backup" --port "$P" --type full --output "$WORK/backup" --verify >"$WORK/said" 2>&1 || fail "$(cat "$WORK/said")"
