#!/usr/bin/env bash
# size_metrics_test.sh: the node remembers the size of its tables, and notices each way in which that changes.
source "$(dirname "$0")/lib.sh"
up 1
data_bytes() { must "$P" "SELECT value::int8 FROM v\$metrics WHERE name = 'data_bytes'"; }
# moves OPERATOR STATEMENT: the new size compares so with the old one.
moves() {
    local before after
    before=$(data_bytes)
    must "$P" "$2"
    after=$(data_bytes)
    test "$after" "$1" "$before" || fail "$2: from $before to $after bytes"
}
rows="SELECT generate_series(1, 50000)"
must "$P" "CREATE TABLE t (n int)"
moves -gt "INSERT INTO t $rows"
moves -eq "SELECT FROM t LIMIT 0"
must "$P" "DELETE FROM t"
before=$(data_bytes)
is_smaller() { must "$P" "VACUUM FULL t" && must "$P" CHECKPOINT && [ "$(data_bytes)" -lt "$before" ]; }
wait_for 30 is_smaller
moves -gt "CREATE TABLE u AS $rows"
moves -lt "DROP TABLE u"
