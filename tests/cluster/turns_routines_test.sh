#!/usr/bin/env bash
# turns_routines_test.sh: auto-vacuum and the checkpoints that a node takes by itself wait for their turns, but not for ever.
# A cursor holds a replica in its work, and a write that hangs holds a node in its checkpoint.
source "$(dirname "$0")/turns_lib.sh"

# routine_is PORT JOB STATUS
routine_is() { wait_for 30 is "$1" "SELECT status FROM v_scheduled_jobs WHERE job_name = '$2'" "$3"; }
dead() { echo "SELECT n_dead_tup FROM pg_stat_user_tables WHERE relname = '$1'"; }
has_more_checkpoints() { [ "$(checkpoints "$1")" -gt "$2" ]; }
# Holds the first replica in a VACUUM FULL of a table in a session, until release_first SESSION.
hold_first() {
    expect 1 "BEGIN READ ONLY\\; DECLARE c CURSOR FOR SELECT id FROM $1\\; FETCH c" BEGIN
    send "$2" "VACUUM FULL $1"
    wait_for 30 is "$first" "SELECT phase FROM pg_stat_progress_vacuum WHERE relid = '$1'::regclass" "vacuuming heap"
}
release_first() {
    expect 1 COMMIT COMMIT
    answer "$1"
}

quietly "$primary" "ALTER SYSTEM SET auto_vacuum = false"
quietly "$primary" "ALTER SYSTEM SET checkpoint_interval_ms = 600000"
for table in held patient pressing; do fill $table; done
must "$primary" "CREATE TABLE light AS SELECT generate_series(1, 1000) AS id"
must "$primary" "DELETE FROM held WHERE id % 10 = 0; DELETE FROM patient WHERE id % 4 = 0;
    DELETE FROM pressing WHERE id % 2 = 0; DELETE FROM light WHERE id % 4 = 0"
for no in {1..16}; do # these are needier than the light one, and not pressing
    echo "CREATE TABLE crowd$no AS SELECT * FROM held LIMIT 2400; DELETE FROM crowd$no WHERE id % 3 = 0;"
done >"$WORK/crowd.sql"
must "$primary" "$(cat "$WORK/crowd.sql")"
open_session 1 "$first"
for session in 2 3; do open_session $session "$primary"; done
hold_first held 2

say "while a replica works, auto-vacuum does only what is light"
quietly "$primary" "ALTER SYSTEM SET auto_vacuum = true"
for port in "$primary" "$second"; do
    wait_for 30 is "$port" "$(dead light)" 0
    routine_is "$port" auto_vacuum waiting
    equal "dead rows that wait" 1500 "$(must "$port" "$(dead patient)")"
    equal "many dead rows that wait" 3000 "$(must "$port" "$(dead pressing)")"
done

say "and a table whose dead rows keep growing, also by rollbacks"
vacuums() { must "$1" "SELECT autovacuum_count FROM pg_stat_user_tables WHERE relname = '$2'"; }
# grows_until_vacuumed PORT STATEMENT
grows_until_vacuumed() {
    must "$primary" "$2"
    [ "$(vacuums "$1" pressing)" -gt 0 ]
}
wait_for 30 grows_until_vacuumed "$primary" "BEGIN; INSERT INTO pressing SELECT generate_series(1, 1000); ROLLBACK"
wait_for 30 grows_until_vacuumed "$second" "UPDATE pressing SET id = -id WHERE id % 3 = 0"
must "$primary" "DROP TABLE pressing"

say "the checkpoint of a snapshot waits, unless somebody reads the snapshot"
fill dirty
before=$(checkpoints "$second_name")
quietly "$primary" "CREATE SNAPSHOT s"
routine_is "$primary" checkpoint waiting
equal "rows of the snapshot" 6000 "$(must "$primary" "SELECT count(*) FROM dirty AS OF SNAPSHOT s")"
routine_is "$primary" checkpoint scheduled
routine_is "$second" checkpoint waiting
equal "checkpoints of the node that waits" "$before" "$(checkpoints "$second_name")"

say "it waits for turn_timeout at most"
quietly "$primary" "ALTER SYSTEM SET auto_vacuum = false"
quietly "$primary" "ALTER SYSTEM SET turn_timeout = 1"
wait_for 30 has_more_checkpoints "$second_name" "$before"
quietly "$primary" "ALTER SYSTEM RESET turn_timeout"
quietly "$primary" "ALTER SYSTEM SET auto_vacuum = true"

say "a timed checkpoint waits, too"
quietly "$primary" "ALTER SYSTEM SET checkpoint_interval_ms = 1000"
must "$primary" "INSERT INTO dirty SELECT * FROM patient"
routine_is "$second" checkpoint waiting
quietly "$primary" "ALTER SYSTEM SET checkpoint_interval_ms = 600000"

say "auto-vacuum follows when the replica has finished"
release_first 2
for port in "$primary" "$first" "$second"; do
    wait_for 30 is "$port" "$(dead patient)" 0
    routine_is "$port" auto_vacuum scheduled
done

say "a replica's auto-vacuum stops when a statement begins on the primary"
threshold() { quietly "$primary" "ALTER SYSTEM SET vacuum_threshold_percent = $1"; }
threshold 99
fill cold
must "$primary" "DELETE FROM cold WHERE id > 100"
equal "dead rows" 5900 "$(must "$second" "$(dead cold)")"
restart_with "$second_name" maintenance # now its vacuum must read the pages
wait_for 30 all_healthy
hang "$second_name" vacuum pread64,preadv threshold 90
threshold 99 # the table asks no more, as if the vacuum had removed most dead rows
must "$primary" "INSERT INTO dirty SELECT * FROM patient"
hang_next_checkpoint "$primary_name" send 3 CHECKPOINT
sleep 0.1 # so long a replica may work without asking
kill -9 "${TRACERS[0]}"
routine_is "$second" auto_vacuum waiting
equal "whole vacuums" 0 "$(vacuums "$second" cold)"
equal "failures" 0 "$(must "$second" "SELECT count(error_message) FROM v_scheduled_jobs")"

say "it is repeated, also if the table is below the threshold by then"
let_go 2>/dev/null
answer 3
wait_for 30 is "$second" "$(dead cold)" 0
threshold 20

# overlap_with_primary COMMAND...: it causes a checkpoint on the second replica. That one hangs, and then one of the primary.
overlap_with_primary() {
    must "$primary" "INSERT INTO dirty SELECT * FROM patient"
    hang_next_checkpoint "$second_name" "$@"
    must "$primary" "INSERT INTO dirty SELECT * FROM patient"
    hang_next_checkpoint "$primary_name" send 3 CHECKPOINT
}
say "a replica's checkpoint stops when a statement begins on the primary"
quietly "$primary" CHECKPOINT
overlap_with_primary quietly "$primary" "CREATE SNAPSHOT stopped"
kill -9 "${TRACERS[0]}"
wait_for 30 grep -q 'a checkpoint was stopped' "$DIR/$second_name/logs/rustydb.log"
routine_is "$second" checkpoint waiting
let_go 2>/dev/null
answer 3

say "a statement's checkpoint gives way, too, and is repeated"
overlap_with_primary send 2 CHECKPOINT
wait_for 30 is "$primary" "SELECT count(*) FROM v_maintenance_jobs WHERE message = 'waits for $primary_name'" 1
let_go
for session in 2 3; do
    answer $session
    [[ $GOT != *WARNING* && $GOT == *CHECKPOINT ]] || fail "CHECKPOINT said $GOT"
done

say "so does the checkpoint after a move"
mkdir "$WORK/volume"
quietly "$primary" "CREATE TABLESPACE elsewhere LOCATION '$WORK/volume'"
move_held() {
    send 2 "ALTER TABLE held SET TABLESPACE elsewhere"
    wait_for 30 is "$primary" "$(newest "MOVE PAGES" "$primary_name" status)" completed
}
overlap_with_primary move_held
shows "MOVE PAGES" "$second_name" "waits for $primary_name"
let_go
answer 3
answer 2
[[ $GOT != *WARNING* && $GOT == *"ALTER TABLE" ]] || fail "the move said $GOT"

say "a statement waits for the checkpoint that another node takes by itself"
fill more
hang_next_checkpoint "$second_name" quietly "$primary" "CREATE SNAPSHOT later"
routine_is "$second" checkpoint running
send 2 "VACUUM patient"
shows VACUUM "$first_name" "waits for $second_name"

say "a switchover waits neither for that statement nor for one that works on a replica"
quietly "$primary" "DROP SNAPSHOT later" # or VACUUM FULL would need a turn for the snapshot's checkpoint
must "$primary" "CREATE TABLE small AS SELECT * FROM held LIMIT 300; DELETE FROM small WHERE id % 10 = 1"
hold_first small 3
said=$(cluster --switchover --from "$primary_name" --to "$first_name" --drain-timeout 30 --dir "$DIR" 2>&1)
[[ $said == *"is the primary now"* && $said != *40001* ]] || fail "the switchover said $said"
let_go
release_first 3
answer 2
[[ $GOT == *"$second_name: vacuumed 1 table"*VACUUM ]] || fail "VACUUM said $GOT"
for session in 1 2 3; do close_session $session; done
expect_one_hash
