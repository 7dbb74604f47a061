#!/usr/bin/env bash
# unwritable_primary_test.sh: a primary that cannot write its pages (here: it can open no file) hands
# over, and is not damaged. It cannot write the new term either, and so it ends.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(primary_name)
pid=$(node_pid "$primary")
open_session 1 "$(port_of "$primary")"
# The files of the data directory are open already. A new tablespace gets its first file at the next checkpoint.
mkdir "$WORK/space"
must "$P" "CREATE TABLESPACE space LOCATION '$WORK/space'" >/dev/null
must "$P" CHECKPOINT >/dev/null # None is under way afterwards that could open that file early.
expect 1 "CREATE TABLE t TABLESPACE space AS SELECT 1 AS a" "SELECT 1"
prlimit --pid "$pid" --nofile=3:
expect 1 "CHECKPOINT" "ERROR:  53"
wait_for 30 grep -q 'hands over.*it cannot write a checkpoint' "$DIR/$primary/logs/rustydb.log"
has_ended() { ! grep -q '^State:.[^Z]' "/proc/$pid/status"; }
wait_for 30 has_ended
wait_for 30 a_primary_that_is_not "$primary"
close_session 1
up_again
wait_for 30 all_healthy
expect_one_hash
