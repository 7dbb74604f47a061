#!/usr/bin/env bash
# snapshot_test.sh [ROUNDS]: snapshots on three nodes. A seeded kill -9 meets each CREATE SNAPSHOT and RESTORE SNAPSHOT:
# either happens on all nodes or on none, and can be repeated. A node without the pages follows a restore, and so does an
# incremental backup. ROUNDS is 2; 100 makes 200 kills.
source "$(dirname "$0")/backup_lib.sh"
ROUNDS=${1:-2}
up 3
fill "$P" 200
must "$P" "CREATE TABLE wide AS SELECT g, repeat(md5(g::text), 15) AS filler FROM generate_series(1, 5000) g" # several parts

# content PORT [CLAUSE]: a digest of the three tables.
content() {
    sql "$1" "SELECT (SELECT md5(string_agg(x::text, '' ORDER BY id)) FROM t ${2:-} x),
        (SELECT md5(v) FROM long_values ${2:-}), (SELECT sum(g) FROM wide ${2:-})"
}
locally() { PGOPTIONS='-c rustydb.read_consistency=local' "$@"; }
change() {
    must "$P" "DELETE FROM t WHERE id = (SELECT min(id) FROM t); UPDATE long_values SET v = v || 'x';
        UPDATE wide SET g = g + 1 WHERE g % 100 = $1 % 100"
}
holders_are() { [ "$(sql "$P" "SELECT string_agg(n, ' ' ORDER BY n) FROM v_snapshots, unnest(string_to_array(nodes, ',')) n
    WHERE snapshot_name = '$1'")" = "$2" ]; }
ALL=$(node_names | sort | paste -sd' ')

say "a reader that takes its locks in another order than the restore"
must "$P" "CREATE SNAPSHOT crossed" 2>/dev/null
change 0
port=$(port_of "$(primary_name)")
open_session 8 "$port"
open_session 9 "$port"
expect 8 "BEGIN; SELECT count(*) FROM wide" BEGIN
send 9 "RESTORE SNAPSHOT crossed"
wait_for 30 sessions_are "$port" 1 "wait_event_type = 'Lock'"
expect 8 "SELECT count(*) FROM t; COMMIT" count
answer 9
[[ $GOT == *"RESTORE SNAPSHOT" ]] || fail "the restore said $GOT"
close_session 8
close_session 9
must "$P" "DROP SNAPSHOT crossed" 2>/dev/null

say "readers without any common order"
must "$port" "$(printf 'CREATE TABLE r%d (a int);' {0..9})"
must "$port" "CREATE SNAPSHOT crossed" 2>/dev/null
must "$port" "$(printf 'INSERT INTO r%d VALUES (1);' {0..9})"
{ echo 'BEGIN;'; printf '\\set n random(0, 9)\nTABLE r:n;\n\\sleep 20 ms\n%.0s' 1 2 3; echo 'COMMIT;'; } >"$WORK/reads.sql"
pgbench -n -c 8 -T 100 -f "$WORK/reads.sql" -p "$port" >/dev/null 2>&1 &
HELPERS+=($!)
wait_for 30 sessions_are "$port" 8 "application_name = 'pgbench'"
must "$port" "RESTORE SNAPSHOT crossed"
kill_was_in_time $!
must "$P" "DROP SNAPSHOT crossed" 2>/dev/null

# killed_during MOST_MS STATEMENT: sends it through any node, and kills the primary, any node or all. Sets ACKNOWLEDGED.
killed_during() {
    local names victims client
    read -ra names <<<"$ALL"
    wait_for 60 answers "$P"
    case $((RANDOM % 3)) in
    0) victims=("$(primary_name)") ;;
    1) victims=("${names[RANDOM % 3]}") ;;
    2) victims=("${names[@]}") ;;
    esac
    local port=$((P + RANDOM % 3)) delay=$((RANDOM % $1))
    sql "$port" "$2" >/dev/null 2>&1 &
    client=$!
    sleep "$(printf '%d.%03d' $((delay / 1000)) $((delay % 1000)))"
    kill_node "${victims[@]}"
    up_again
    ACKNOWLEDGED=yes
    wait $client || ACKNOWLEDGED=no
    say "$2: ${victims[*]} killed after $delay ms, acknowledged: $ACKNOWLEDGED"
    # A statement whose client is gone may still run: this one waits for it.
    wait_for 60 sql "$P" "DROP SNAPSHOT IF EXISTS none"
}

say "beside writers, every node has the same rows in the snapshot"
ledger_start --clients 2
wait_for 30 sql "$P" "SELECT 1 / count(*) FROM ledger"
must "$(port_of "$(node_names | grep -vx "$(primary_name)" | head -n 1)")" "CREATE SNAPSHOT busy"
wait_for 30 holders_are busy "$ALL"
for port in $(all_ports); do
    locally must "$port" "SELECT log_position, state_hash,
        (SELECT md5(string_agg(l::text, '' ORDER BY l::text)) FROM ledger AS OF SNAPSHOT busy l) FROM v_snapshots"
done >"$WORK/seen"
equal "answers of the nodes" 1 "$(sort -u "$WORK/seen" | wc -l)"
ledger_end
must "$P" "DROP SNAPSHOT busy"

# These times only spread the kills.
ms_of() {
    local begun=${EPOCHREALTIME/[.,]/}
    must "$P" "$1" 2>/dev/null
    echo $(((${EPOCHREALTIME/[.,]/} - begun) / 1000 + 1))
}
create_ms=$(ms_of "CREATE SNAPSHOT timed") || exit 1
change 0
restore_ms=$(ms_of "RESTORE SNAPSHOT timed") || exit 1
must "$P" "DROP SNAPSHOT timed"

for round in $(seq "$ROUNDS"); do
    then=$(content "$P")
    killed_during $((2 * create_ms)) "CREATE SNAPSHOT s"
    [ $ACKNOWLEDGED = yes ] || must "$P" "CREATE SNAPSHOT IF NOT EXISTS s" 2>/dev/null
    change "$round"
    now=$(content "$P")
    wait_for 30 holders_are s "$ALL"
    killed_during "$restore_ms" "RESTORE SNAPSHOT s"
    found=$(content "$P")
    [ "$found" = "$then" ] || [ "$found/$ACKNOWLEDGED" = "$now/no" ] || fail "round $round: half a restore, or a lost one"
    expect_one_hash
    [ "$found" = "$then" ] || must "$P" "RESTORE SNAPSHOT s" 2>/dev/null
    equal "round $round, restored" "$then" "$(content "$P")"
    must "$P" "DROP SNAPSHOT s"
done

say "a node without the pages"
# With more than 64 MiB of log, a new directory fetches a checkpoint.
must "$P" "CREATE TABLE much AS SELECT repeat('x', 1200) FROM generate_series(1, 57000); DROP TABLE much"
must "$P" "CREATE SNAPSHOT s"
change 50
primary=$(primary_name)
lacking=$(node_names | grep -vx "$primary" | head -n 1)
wait_for 30 holders_are s "$ALL"
for port in $(all_ports); do # after a read the snapshot is pinned, and later checkpoints do not carry it
    equal "as of, port $port" "$then" "$(locally content "$port" 'AS OF SNAPSHOT s')"
done
ok rusty-db-cluster resync "$lacking" --force --discard --wait 120
wait_for 30 holders_are s "$(node_names | grep -vx "$lacking" | sort | paste -sd' ')"
equal "reading there" 55000 \
    "$(locally sqlstate_of "$(port_of "$lacking")" 'TABLE t AS OF SNAPSHOT s')"
! primary_is "$lacking" || ok rusty-db-cluster --switchover --from "$lacking" --to "$primary"
ok rusty-db-backup --type full --output "$B/full" --host "$lacking"
must "$(port_of "$lacking")" "RESTORE SNAPSHOT s" 2>/dev/null
equal "restored there" "$then" "$(content "$(port_of "$lacking")")"
expect_one_hash
ok rusty-db-backup --type incremental --output "$B/incremental" --host "$lacking" --base-backup "$B/full" --verify

say "DROP SNAPSHOT gives the space back"
holds_wide() { sql "$(port_of "$primary")" CHECKPOINT && [ "$(sql "$P" 'SELECT bytes_held > 2000000 FROM v_snapshots')" = t ]; }
pins_are_gone() { ! grep -q 'snapshot' "$DIR"/*/data/pages/pins; }
wait_for 30 holds_wide
must "$P" "DROP SNAPSHOT s"
wait_for 30 pins_are_gone
