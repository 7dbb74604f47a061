#!/usr/bin/env bash
# long_call_test.sh: function calls that run for long and look at no clock, more of them than cores:
# others are served meanwhile, and the node stops when it is told to.
source "$(dirname "$0")/lib.sh"
up 1
must "$P" "CREATE TABLE t (a int)"

# A regular expression asks now and then whether it is to end, also on its way through one long text.
begun=$SECONDS
equal "a regular expression" 57014 "$(PGOPTIONS='-c statement_timeout=1000' sqlstate_of "$P" \
    "SELECT length(regexp_replace(repeat('ab', 20000000), '(?=.*c)', 'x'))")"
[ $((SECONDS - begun)) -lt 15 ] || fail "a regular expression ended $((SECONDS - begun)) s after its start"

for ((i = 0; i <= $(nproc); i++)); do
    timeout 100 psql -XAtq -p "$P" -c "SELECT 'begins'" \
        -c "SELECT length(translate(repeat('a', 100000000), repeat('b', 1000) || 'a', 'x'))" >"$WORK/long.$i" 2>&1 &
    HELPERS+=($!)
    wait_for 20 grep -q begins "$WORK/long.$i"
done
for ((i = 0; i < 20; i++)); do # the connections go to all lanes in turn
    must "$P" "INSERT INTO t VALUES ($i)"
done
kill -TERM "$(node_pid n1)"
wait_for 25 stopped n1
up_again
equal "rows after the stop" 20 "$(must "$P" 'SELECT count(*) FROM t')"
