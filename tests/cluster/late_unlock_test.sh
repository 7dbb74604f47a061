#!/usr/bin/env bash
# late_unlock_test.sh: a session that releases an advisory lock during a handover keeps its other locks, and can take
# that one again.
source "$(dirname "$0")/replay_lib.sh"
up 3
choose_nodes
printf '%s\n' '\if :is_new' 'SELECT pg_advisory_lock(1, :client_id);' '\set is_new 0' '\endif' \
    'SELECT pg_advisory_lock(:client_id);' 'SELECT pg_sleep(random() * 0.02), pg_advisory_unlock(:client_id);' >"$WORK/locks.sql"
PGOPTIONS='-c lock_timeout=30s' pgbench -n -c 30 -T 8 -D is_new=1 -f "$WORK/locks.sql" -p "${others% *}" >"$WORK/pgbench.out" 2>&1 &
clients=$!
printf '%s\n' 'SELECT pg_advisory_lock(2, :client_id);' 'DISCARD ALL;' >"$WORK/discards.sql"
PGOPTIONS='-c lock_timeout=30s' pgbench -n -c 30 -T 8 -f "$WORK/discards.sql" -p "${others% *}" >"$WORK/discards.out" 2>&1 &
discarding=$!
HELPERS+=("$discarding")
HELPERS+=("$clients")
for node in $(node_names); do [[ $(port_of "$node") != "${others#* }" ]] || third=$node; done
for to in "$third" "$primary" "$third"; do
    sleep 2
    wait_for 60 cluster switchover --to "$to" --drain-timeout 0 --dir "$DIR"
done
wait "$clients" || fail "pgbench: $(head -n 5 "$WORK/pgbench.out")"
wait "$discarding" || fail "pgbench: $(head -n 5 "$WORK/discards.out")"
