#!/usr/bin/env bash
# advisory_locks_test.sh: an advisory lock that was taken through one node counts on all of them, goes with its
# session, and a deadlock is found. A session whose lock was lost with the primary does not go on.
source "$(dirname "$0")/lib.sh"

ask() { timeout 60 psql -XAtq -p "$@" 2>&1; }
try="SELECT pg_try_advisory_xact_lock_shared(7)"
is_free() { [ "$(ask "$P" -c "$try")" = t ]; }
is_taken() { [ "$(ask "$P" -c "$try")" = f ]; }
until_file() { echo "\\! for i in \$(seq 500); do [ -e $WORK/$1 ] && break; sleep 0.1; done"; }

up 3
for holder in $(all_ports); do
    for port in $(all_ports); do
        equal "held through $holder, asked through $port" "t f" \
            "$(ask "$holder" -c "SELECT pg_try_advisory_lock(7)" -c "\\! psql -XAtq -p $port -c '$try'" | xargs)"
        wait_for 30 is_free
    done
done

ask "$P" -c "SELECT pg_advisory_lock(7)" -c "$(until_file both)" -c "SELECT pg_advisory_lock(8)" >"$WORK/first" &
wait_for 30 is_taken
ask "$P" -c "SELECT pg_advisory_lock(8)" -c "\\! touch $WORK/both" -c "SELECT pg_advisory_lock(7)" >"$WORK/second"
wait $!
equal "deadlocks" 1 "$(cat "$WORK/first" "$WORK/second" | grep -c 'deadlock detected')"
wait_for 30 is_free

for port in $(all_ports); do
    [ "$(ask "$port" -c "SELECT pg_is_in_recovery()")" = f ] || replica=$port
done
ask "$replica" -c "SELECT pg_advisory_lock(7)" -c "\\! touch $WORK/held" -c "$(until_file killed)" \
    -c "SELECT 'went' || ' on'" >"$WORK/holder" &
holder=$!
wait_for 30 test -e "$WORK/held" # without its answer, the replica would take the lock anew on the next primary
wait_for 30 is_taken
kill_node "$(primary_name)"
up_again
wait_for 30 all_healthy
touch "$WORK/killed"
wait "$holder"
! grep -q 'went on' "$WORK/holder" || fail "a session went on without its lock"
wait_for 30 is_free
