#!/usr/bin/env bash
# unwritable_primary_test.sh: a primary that cannot write its pages (here: it can open no file) hands
# over, and is healthy again when it can.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(primary_name)
pid=$(node_pid "$primary")
open_session 1 "$(port_of "$primary")"
expect 1 "CREATE TABLE t AS SELECT 1 AS a" "SELECT 1"
prlimit --pid "$pid" --nofile=3:
expect 1 "CHECKPOINT" "ERROR:  53"
wait_for 30 grep -q 'hands over.*it cannot write a checkpoint' "$DIR/$primary/logs/rustydb.log"
prlimit --pid "$pid" --nofile=1024:
wait_for 30 a_primary_that_is_not "$primary"
wait_for 30 all_healthy
close_session 1
expect_one_hash
