#!/usr/bin/env bash
# turns_test.sh: one node at a time, for the work that each node does on its own pages: VACUUM FULL, the index builds that
# the log brings, and moves to a tablespace. The order is shown by holding a node, and by the nodes' own records.
# --long adds two changes of the primary; the first waits 5 s for the statement that holds the node.
source "$(dirname "$0")/turns_lib.sh"

uses() { sql "$1" "EXPLAIN SELECT id FROM t WHERE $2 = 'x'" | grep -q "by_$2"; }
heap_kb() { must "$1" "SELECT size_bytes / 1024 FROM v_table_bloat WHERE table_name = 't'"; }
# one_at_a_time OPERATION COUNT: so many jobs have completed, and no two of them ran together.
one_at_a_time() {
    local jobs="FROM v_maintenance_jobs WHERE operation = '$1'"
    wait_for 30 is "$primary" "SELECT count(*) $jobs AND status = 'completed'" "$2"
    equal "$1 on two nodes at once" "" "$(must "$primary" "WITH j AS (SELECT * $jobs) SELECT a.node_name, b.node_name FROM j a, j b
        WHERE a.node_name < b.node_name AND a.start_time < b.end_time AND b.start_time < a.end_time")"
}

quietly "$primary" "ALTER SYSTEM SET auto_vacuum = false"
must "$primary" "CREATE TABLE t (id int, a text, b text, c text, d text, note text);
    INSERT INTO t SELECT g, g, g, g, g, repeat(md5(g::text), 28) FROM generate_series(1, 6000) g; DELETE FROM t WHERE id % 3 > 0"

say "the nodes' records of index builds and moves do not overlap"
quietly "$primary" "CREATE INDEX CONCURRENTLY by_a ON t (a)"
quietly "$primary" "REINDEX TABLE t"
one_at_a_time "BUILD INDEX" 4
mkdir "$WORK/volume"
quietly "$primary" "CREATE TABLESPACE elsewhere LOCATION '$WORK/volume'"
quietly "$primary" CHECKPOINT
quietly "$first" "ALTER TABLE t SET TABLESPACE elsewhere"
one_at_a_time "MOVE PAGES" 3
equal "the statement's job" "completed|100|moved the pages" \
    "$(must "$first" "$(newest "SET TABLESPACE" "$second_name" "status, progress_percent, message")")"

in_block() { psql -XAtq -p "$1" -c "BEGIN; $2; COMMIT" 2>&1; }
said=$(in_block "$first" "CREATE TABLE gone (id int PRIMARY KEY); REINDEX TABLE gone; DROP TABLE gone; CREATE SNAPSHOT s; DROP SNAPSHOT s")
equal "nodes that tell of dropped objects" 3 "$(grep -c ': dropped the snapshot; skipped 2 dropped objects$' <<<"$said")"

say "a cursor holds VACUUM FULL on the first replica, and the second one has not begun"
full_kb=$(heap_kb "$second")
open_session 1 "$first"
open_session 2 "$primary"
open_session 3 "$primary"
expect 1 "BEGIN READ ONLY\\; DECLARE c CURSOR FOR SELECT id FROM t\\; FETCH c" BEGIN
send 2 "VACUUM FULL t"
wait_for 30 is "$first" "SELECT phase FROM pg_stat_progress_vacuum" "vacuuming heap"
equal "the second replica" "queued" "$(must "$primary" "$(newest "VACUUM FULL" "$second_name" status)")"
equal "its table" "$full_kb" "$(heap_kb "$second")"
[ "$(heap_kb "$primary")" -lt $((full_kb / 2)) ] || fail "the primary has $(heap_kb "$primary") of $full_kb kB"

say "an index build of the held replica keeps its turn, and the second replica waits"
awaits_first() { wait_for 30 is "$second" "$(newest "$1" "$second_name" "status, message")" "queued|waits for $first_name"; }
must "$primary" "CREATE INDEX by_b ON t (b)"
wait_for 30 is "$first" "$(newest "BUILD INDEX" "$first_name" status)" running
awaits_first "BUILD INDEX"
wait_for 30 is "$first" "SELECT relid::regclass FROM pg_stat_progress_create_index" t
! uses "$second" b || fail "the second replica has built the index out of turn"

said=$(in_block "$primary" "REINDEX INDEX by_b; SET statement_timeout = 500")
[[ $said == *"the nodes follow by themselves"* ]] || fail "a COMMIT with a statement_timeout said $said"

say "statements that wait for a turn do not take all workers"
for _ in 1 2 3 4 5 6 7 8; do
    sql "$primary" "REINDEX INDEX by_b" >/dev/null 2>&1 &
    HELPERS+=($!)
done
wait_for 30 is "$primary" "SELECT count(*) FROM v_maintenance_jobs WHERE operation = 'REINDEX' AND node_name = '$first_name' AND status = 'running'" 8
expect 3 "ANALYZE t" NOTICE

say "the second replica's move waits too; a cancel takes it back on all nodes"
moves_of() { echo "SELECT count(*) FROM v_maintenance_jobs WHERE operation = 'MOVE PAGES' AND node_name = '$1' AND status = '$2'"; }
place="SELECT tablespace FROM pg_tables WHERE tablename = 't'"
awaits_move() {
    awaits_first "MOVE PAGES"
    wait_for 30 is "$primary" "$(newest "SET TABLESPACE" "$first_name" status)" running
}
cancel_by_rest() {
    curl -sfm 30 -o /dev/null -H 'Content-Type: application/json' \
        -d "{\"job_id\": $(must "$primary" "$(newest "SET TABLESPACE" "$primary_name" job_id)")}" \
        "http://127.0.0.1:$((second + 1000))/api/v1/admin/maintenance/cancel" || fail "the cancel"
}
send 3 "ALTER TABLE t SET TABLESPACE pg_default"
awaits_move
cancel_by_rest
answer 3
[[ $GOT == *"canceling statement due to user request"* ]] || fail "the move said $GOT"
equal "the tablespace" elsewhere "$(must "$second" "$place")"
wait_for 30 is "$second" "$(moves_of "$second_name" queued)" 0
equal "moves of the second replica" 1 "$(must "$second" "$(moves_of "$second_name" completed)")"

say "the move of a block stays"
send 3 "BEGIN\\; ALTER TABLE t SET TABLESPACE pg_default\\; COMMIT"
awaits_move
cancel_by_rest
answer 3
[[ $GOT == *"the statement is committed; the nodes follow by themselves"*"COMMIT" ]] || fail "the block said $GOT"

say "a slow node is waited for until turn_timeout"
quietly "$primary" "ALTER SYSTEM SET turn_timeout = 1"
wait_for 30 uses "$second" b
wait_for 30 is "$second" "$(newest "MOVE PAGES" "$second_name" status)" completed
quietly "$primary" "ALTER SYSTEM RESET turn_timeout"

say "a node that starts again waits again"
must "$primary" "CREATE INDEX by_c ON t (c)"
awaits_first "BUILD INDEX"
cluster local stop "$second_name" --dir "$DIR" >/dev/null || fail "stopping $second_name"
up_again
awaits_first "BUILD INDEX"

say "a node that is killed in its turn is not waited for, and catches up"
kill_node "$first_name"
wait_for 30 uses "$second" c
answer 2
[[ $GOT == *"$first_name: did not answer"*"$second_name: vacuumed 1 table"*"rows together"*VACUUM ]] || fail "VACUUM FULL said $GOT"
close_session 1
up_again
wait_for 30 uses "$first" c

if [ "${1:-}" = --long ]; then
    say "a node that becomes the primary does not wait"
    wait_for 30 all_healthy
    # For a second after a turn, the first replica would let the second one go ahead.
    wait_for 30 is "$first" "SELECT bool_and(coalesce(end_time < now() - interval '1.1 s', false)) FROM v_maintenance_jobs
        WHERE node_name = '$first_name' AND operation IN ('BUILD INDEX', 'MOVE PAGES')" t
    must "$primary" "DELETE FROM t WHERE id % 2 = 0"
    open_session 1 "$first"
    expect 1 "BEGIN READ ONLY\\; DECLARE c CURSOR FOR SELECT id FROM t\\; FETCH c" BEGIN
    send 2 "VACUUM FULL t"
    wait_for 30 is "$first" "SELECT phase FROM pg_stat_progress_vacuum" "vacuuming heap"
    send 3 "CREATE INDEX by_d ON t (d)\\; REINDEX INDEX by_d"
    wait_for 30 is "$first" "$(newest "BUILD INDEX" "$first_name" status)" running
    awaits_first "BUILD INDEX"
    cluster --switchover --from "$primary_name" --to "$second_name" --dir "$DIR" >"$WORK/switch.log" 2>&1 || fail "$(cat "$WORK/switch.log")"
    answer 3
    [[ $GOT == *"the nodes follow by themselves"* ]] || fail "the wait that the switchover ends said $GOT"
    wait_for 30 uses "$second" d
    equal "the held replica" running "$(must "$first" "$(newest "BUILD INDEX" "$first_name" status)")"
    expect 1 COMMIT COMMIT
    answer 2
    wait_for 30 uses "$first" d

    say "nor does it wait for its part of a dead primary's VACUUM FULL"
    must "$second" "INSERT INTO t (id, note) SELECT -2 * g, repeat(md5(g::text), 28) FROM generate_series(1, 6000) g;
        DELETE FROM t WHERE id < 0 AND id % 3 < 0"
    kill_node "$primary_name"
    expect 1 "BEGIN READ ONLY\\; DECLARE c CURSOR FOR SELECT id FROM t\\; FETCH c" BEGIN
    sql "$second" "VACUUM FULL t" >/dev/null 2>&1 &
    wait_for 30 is "$first" "SELECT phase FROM pg_stat_progress_vacuum" "vacuuming heap"
    must "$second" "CREATE UNIQUE INDEX by_id ON t (id)"
    kill_node "$second_name"
    cluster local start "$primary_name" --dir "$DIR" >/dev/null || fail "starting $primary_name"
    wait_for 30 primary_is "$first_name"
    equal "a duplicate" 23505 "$(sqlstate_of "$first" "SET lock_timeout = 8000; INSERT INTO t (id) VALUES (3)")"
    close_session 1
    up_again
fi
close_session 2
close_session 3
for port in $(all_ports); do
    equal "rows at $port" "1000|1000" "$(must "$port" "SELECT count(*), count(DISTINCT id) FROM t WHERE id % 2 = 1")"
done
expect_one_hash
