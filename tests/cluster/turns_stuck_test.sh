#!/usr/bin/env bash
# turns_stuck_test.sh: a replica that does not get on keeps no other one from its turn.
source "$(dirname "$0")/turns_lib.sh"

has_completed() { is "$primary" "$(newest "$1" "$2" status)" completed; }
# needs_no_vacuum PORT TABLE: the dead rows are within the default threshold of auto-vacuum (20 % and 50 rows more). They need
# not reach 0: a vacuum that begins before a write commits keeps the dead rows on its first pages, and none follows for so few.
needs_no_vacuum() { is "$1" "SELECT n_dead_tup <= 50 + n_live_tup / 4 FROM pg_stat_user_tables WHERE relname = '$2'" t; }

quietly "$primary" "ALTER SYSTEM SET checkpoint_interval_ms = 600000"
fill t

say "its disk hangs in a checkpoint that has the turn"
hang_next_checkpoint "$second_name" quietly "$primary" "CREATE SNAPSHOT s"
hang "$second_name" log-writer fdatasync must "$primary" "CREATE INDEX ON t (id)"
wait_for 60 has_completed "BUILD INDEX" "$first_name"
let_go
wait_for 30 has_completed "BUILD INDEX" "$second_name"

say "it does not get to a move, while auto-vacuum takes turns"
# New dead rows come only when auto-vacuum has removed the last ones: with ever more of them it would take no turn.
moves_beside_vacuum() {
    ! needs_no_vacuum "$second" hot || must "$primary" "UPDATE hot SET id = -id WHERE id % 2 = 0"
    has_completed "MOVE PAGES" "$second_name"
}
fill hot
mkdir "$WORK/volume"
quietly "$primary" "ALTER SYSTEM SET turn_timeout = 3"
for session in 1 2; do open_session $session "$primary"; done
hang "$first_name" tablespaces pwritev,pwrite64 send 1 "CREATE TABLESPACE elsewhere LOCATION '$WORK/volume'"
wait_for 30 is "$primary" "SELECT count(*) FROM pg_tablespace WHERE spcname = 'elsewhere'" 1
send 2 "ALTER TABLE t SET TABLESPACE elsewhere"
wait_for 60 moves_beside_vacuum
wait_for 30 needs_no_vacuum "$second" hot
let_go
for session in 1 2; do
    answer $session
    close_session $session
done

say "busy small tables do not keep auto-vacuum from a large one"
must "$primary" "CREATE TABLE queue (id int) PARTITION BY HASH (id);
    $(for no in {0..31}; do echo "CREATE TABLE queue$no PARTITION OF queue FOR VALUES WITH (MODULUS 32, REMAINDER $no);"; done)"
churn="INSERT INTO queue SELECT generate_series(1, 6000); DELETE FROM queue"
vacuums_beside_queue() {
    must "$primary" "$churn"
    needs_no_vacuum "$primary" t
}
must "$primary" "$churn; DELETE FROM t WHERE id % 4 = 0"
wait_for 30 vacuums_beside_queue
expect_one_hash
