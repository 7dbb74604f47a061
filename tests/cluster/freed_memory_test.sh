#!/usr/bin/env bash
# freed_memory_test.sh: what a session has freed goes back to the system, also if the node last gave
# memory back while that session still held it. Two sessions hold 120 MB each in a cursor and close
# it, one after the other. Each cursor is followed by a small one, which keeps malloc() from
# shrinking its heap by itself.
source "$(dirname "$0")/lib.sh"
if grep -q __asan_init "$BIN/rusty-db-server" || grep -q __tsan_init "$BIN/rusty-db-server"; then
    say "a sanitizer has an allocator of its own: nothing to test"
    exit 0
fi
up 1
pid=$(node_pid "$(node_names)")
resident_mb() { echo $(($(sed -n 's/^VmRSS:[^0-9]*\([0-9]*\).*/\1/p' "/proc/$pid/status") >> 10)); }
below() { [ "$(resident_mb)" -lt "$1" ]; }

before=$(resident_mb)
for session in 1 2; do
    open_session $session "$P"
    expect $session "DECLARE large CURSOR WITH HOLD FOR
        SELECT repeat(lpad(g::text, 10), 1000) FROM generate_series(1, 12000) g" "DECLARE CURSOR"
    expect $session "DECLARE small CURSOR WITH HOLD FOR
        SELECT repeat(lpad(g::text, 10), 1000) FROM generate_series(1, 200) g" "DECLARE CURSOR"
done
below $((before + 200)) && fail "the cursors hold too little: $before MB, then $(resident_mb) MB"
expect 1 "CLOSE large" "CLOSE CURSOR"
wait_for 30 below $((before + 190))
expect 2 "CLOSE large" "CLOSE CURSOR"
wait_for 30 below $((before + 80))
