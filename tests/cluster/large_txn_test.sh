#!/usr/bin/env bash
# large_txn_test.sh: a transaction much larger than the log keeps otherwise. Checkpoints come for the
# bytes it writes, not for time, and the log keeps its parts until its commit is applied, on every
# node and across a restart.
source "$(dirname "$0")/lib.sh"

set_in() { # FILE: the settings above, by hand
    sed -i '/^\[wal\]/,/^\[/{/max_segment_mb\|keep_mb\|checkpoint_interval_ms/d}' "$1"
    if ! grep -q '^\[wal\]' "$1"; then printf '\n[wal]\n' >>"$1"; fi
    sed -i 's/^\[wal\]$/[wal]\nmax_segment_mb = 8\nkeep_mb = 64\ncheckpoint_interval_ms = 600000/' "$1"
}
log_mb() { du -sm "$DIR/$1/data/wal" | cut -f1; } # the first segment is larger than the others

up 3
cluster local down --dir "$DIR" >/dev/null || fail "local down"
for name in $(node_names); do set_in "$DIR/$name/conf/rustydb.toml"; done
up_again
primary=$(primary_name)
port=$(port_of "$primary")
must "$port" "CREATE TABLE big (id int, what text); CREATE TABLE small (n int)"
fifo=$WORK/fifo
mkfifo "$fifo"
psql -XAtq -v ON_ERROR_STOP=1 -p "$port" <"$fifo" >"$WORK/said" 2>&1 &
client=$!
HELPERS+=("$client")
exec 7>"$fifo"
echo "BEGIN; INSERT INTO big SELECT g, repeat('x', 1000) FROM generate_series(1, 120000) g; SELECT 'sent';" >&7
wait_for 60 grep -q sent "$WORK/said"
checkpoints_of() { grep -c 'checkpoint at' "$DIR/$1/logs/rustydb.log"; }
took_two() { [ "$(checkpoints_of "$1")" -ge 2 ]; }
for _ in 1 2 3 4; do # time for segments to go
    must "$port" "INSERT INTO small SELECT generate_series(1, 100)"
    sleep 1
done
for name in $(node_names); do wait_for 30 took_two "$name"; done
say "MiB of log while it runs: $(log_mb "$primary")"
[ "$(log_mb "$primary")" -gt 115 ] || fail "parts of the transaction left the log"
standby=$(node_names | grep -vx "$primary" | head -n 1)
kill_node "$standby" # its newest root has the parts pending
cluster local start "$standby" --dir "$DIR" >/dev/null || fail "local start"
wait_for 20 answers "$(port_of "$standby")"
echo "COMMIT; SELECT 'committed';" >&7
wait_for 60 grep -q committed "$WORK/said"
exec 7>&-
expect_one_hash
equal "rows on the standby" 120000 "$(must "$(port_of "$standby")" "INSERT INTO small VALUES (0); SELECT count(*) FROM big")"
smaller() { [ "$(log_mb "$primary")" -le 96 ]; }
for other in $(all_ports); do must "$other" "CHECKPOINT"; done
wait_for 20 smaller

# Followers apply a savepoint's parts early, and take them back if it is rolled back, also while
# another transaction takes its rows.
open_session 1 "$port"
for end in RELEASE "ROLLBACK TO"; do
    expect 1 "BEGIN" "BEGIN"
    expect 1 "DELETE FROM big WHERE id = (SELECT max(id) FROM big)" "DELETE 1"
    expect 1 "SAVEPOINT s" "SAVEPOINT"
    expect 1 "UPDATE big SET what = repeat(md5(what), 30) WHERE id <= 5000" "UPDATE 5000"
    expect 1 "$end s" "${end% TO}"
    [ "$end" = RELEASE ] || must "$port" "UPDATE big SET what = what || 'y' WHERE id = 1"
    expect 1 "UPDATE big SET what = upper(what) WHERE id <= 5000" "UPDATE 5000"
    expect 1 "COMMIT" "COMMIT"
done
close_session 1
must "$port" "BEGIN; DELETE FROM small; SAVEPOINT s; TRUNCATE big; CREATE INDEX ON big (id);
              INSERT INTO big SELECT g, repeat('x', 1000) FROM generate_series(1, 5000) g; ROLLBACK TO s; COMMIT"
expect_one_hash

say "several savepoints are applied before the commit, also behind a small one that was rolled back"
must "$port" "CREATE TABLE keyed (id int PRIMARY KEY, what text)"
has_pages() { [ "$(sql "$(port_of "$standby")" "SELECT pg_relation_size('keyed') > 6000000")" = t ]; }
open_session 1 "$port"
expect 1 "BEGIN; SAVEPOINT a; INSERT INTO small VALUES (1); RELEASE a; SAVEPOINT b; INSERT INTO keyed VALUES (1); ROLLBACK TO b;
          INSERT INTO keyed SELECT g, repeat('x', 1000) FROM generate_series(1, 10000) g" "BEGIN"
wait_for 60 has_pages
expect 1 "COMMIT" "COMMIT"
close_session 1

say "nested savepoints of all sizes, of which some are rolled back"
must "$port" "CREATE FUNCTION churn(depth int, undone float8) RETURNS void LANGUAGE plpgsql AS \$\$
    DECLARE first int := random() * 10000; count int := 4000 ^ random(); BEGIN
        DELETE FROM keyed WHERE id BETWEEN first AND first + count / 2;
        FOR i IN 1 .. depth LOOP PERFORM churn(depth - 1, undone); END LOOP;
        INSERT INTO keyed SELECT g, repeat(md5(random()::text), 20) FROM generate_series(first, first + count) g
            ON CONFLICT (id) DO UPDATE SET what = excluded.what;
        IF random() < undone THEN RAISE 'undone'; END IF;
    EXCEPTION WHEN raise_exception THEN END \$\$"
for undone in 0 0.1 0.2 0.5; do
    must "$port" "SELECT setseed(($SEED % 1000 + $undone) / 1001.0); SELECT churn(3, $undone)" >/dev/null
done
expect_one_hash
ROWS="SET rustydb.read_consistency = strong; SELECT count(*), sum(hashtext(id || what)) FROM keyed"
equal "rows on the standby" "$(must "$port" "$ROWS")" "$(must "$(port_of "$standby")" "$ROWS")"
