#!/usr/bin/env bash
# turns_across_test.sh: one node at a time also among different statements, and the cancel of a CHECKPOINT.
# A cursor holds a replica in its work, and a write that hangs holds the primary in its own.
source "$(dirname "$0")/turns_lib.sh"

# cancel PORT SESSION STATEMENT
cancel() {
    must "$1" "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE state = 'active' AND query LIKE '$3%'" >/dev/null
    answer "$2"
    [[ $GOT == *57014* ]] || fail "the cancelled $3 said $GOT"
}
# Sends a CHECKPOINT in session 3, which hangs on the primary until let_go.
hang_checkpoint() { hang_next_checkpoint "$primary_name" send 3 CHECKPOINT; }

quietly "$primary" "ALTER SYSTEM SET auto_vacuum = false"
quietly "$primary" "ALTER SYSTEM SET checkpoint_interval_ms = 600000"
fill narrowed
must "$primary" "ALTER TABLE narrowed DROP id"
quietly "$primary" "VACUUM FULL narrowed" # so that a later one does not wait for the cursor
for table in t u; do
    must "$primary" "CREATE TABLE $table AS SELECT g AS id, repeat(md5(g::text), 28) AS note FROM generate_series(1, 6000) g;
        DELETE FROM $table WHERE id % 3 > 0"
done
must "$primary" "CREATE TABLE light (id int)"
for session in 2 3 4; do open_session $session "$primary"; done
for session in 1 5; do open_session $session "$first"; done

say "a job of the primary that waits for a writer holds no replica up"
expect 4 "BEGIN\\; INSERT INTO t VALUES (0)" BEGIN
send 3 "CREATE INDEX CONCURRENTLY ON t (id)"
wait_for 30 is "$primary" "SELECT phase FROM pg_stat_progress_create_index" "waiting for writers before validation"
expect 2 "VACUUM u" NOTICE
expect 4 COMMIT COMMIT
answer 3

say "nor does light work of the primary"
quietly "$primary" CHECKPOINT
must "$primary" "INSERT INTO light VALUES (1)"
hang_checkpoint
expect 2 "VACUUM u" NOTICE
let_go
answer 3

say "while one statement works on the first replica, another one waits on the second"
expect 1 "BEGIN READ ONLY\\; DECLARE c CURSOR FOR SELECT id FROM t\\; FETCH c" BEGIN
send 2 "VACUUM FULL t"
wait_for 30 is "$first" "SELECT phase FROM pg_stat_progress_vacuum" "vacuuming heap"
send 3 "VACUUM u"
shows VACUUM "$second_name" "waits for $first_name"

say "light work passes, however many statements wait"
for _ in 1 2 3 4 5; do
    sql "$primary" "VACUUM u" >/dev/null 2>&1 &
    HELPERS+=($!)
done
wait_for 30 is "$primary" "SELECT count(*) FROM v_maintenance_jobs WHERE message = 'waits for $first_name'" 6
expect 4 "VACUUM light" NOTICE
cancel "$primary" 3 "VACUUM u"

say "erasing waits for its turn, too"
send 3 "VACUUM FULL ANALYZE narrowed"
shows "VACUUM FULL ANALYZE" "$second_name" "waits for $first_name"
equal "work that waits: erasing, and not the compaction" "1|0" "$(must "$second" "SELECT count(*), count(v.relid)
    FROM pg_stat_progress_cluster c LEFT JOIN pg_stat_progress_vacuum v USING (relid) WHERE relid = 'narrowed'::regclass")"
cancel "$primary" 3 "VACUUM FULL ANALYZE"

say "a statement waits for turn_timeout once, and not for each table"
quietly "$primary" "ALTER SYSTEM SET turn_timeout = 1"
expect 3 "VACUUM u$(printf ', u%.0s' {1..39})" NOTICE
quietly "$primary" "ALTER SYSTEM RESET turn_timeout"

say "the replica pauses when the primary begins"
must "$primary" "UPDATE u SET id = -id"
hang_checkpoint
before=$(checkpoints "$primary_name")
expect 1 COMMIT COMMIT
shows "VACUUM FULL" "$first_name" "waits for $primary_name"

say "a checkpoint does not begin in the turn of a replica that pauses"
expect 5 "BEGIN READ ONLY\\; SELECT count(*) FROM u WHERE id < 0" BEGIN
send 5 CHECKPOINT
shows CHECKPOINT "$first_name" "waits for $primary_name"
cancel "$first" 5 CHECKPOINT

say "a cancel stops the checkpoint, and the replica goes on"
cancel "$primary" 3 CHECKPOINT
let_go
wait_for 30 grep -q 'a checkpoint was stopped' "$DIR/$primary_name/logs/rustydb.log"
equal "checkpoints that the primary has finished" "$before" "$(checkpoints "$primary_name")"
answer 2
[[ $GOT == *"$first_name: vacuumed 1 table"*"$second_name: vacuumed 1 table"*VACUUM ]] || fail "VACUUM FULL said $GOT"

say "the next checkpoint has all that the cancelled one has left"
expect 3 CHECKPOINT NOTICE
for session in 1 2 3 4 5; do close_session $session; done
kill_node "$primary_name"
up_again
equal "rows" "2000|-6003000" "$(must "$primary" "SELECT count(*), sum(id) FROM u")"
expect_one_hash
