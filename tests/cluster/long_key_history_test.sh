#!/usr/bin/env bash
# long_key_history_test.sh: a unique key stays usable and unique when its dead entries fill more leaves than the buffer pool holds.
source "$(dirname "$0")/lib.sh"
up 1
restart_with n1 storage 'buffer_pool_pages = 64'
must "$P" "CREATE TABLE t (k text UNIQUE); CREATE TABLE wide AS SELECT string_agg(md5(g::text), '') AS k FROM generate_series(1, 23) g"
open_session 1 "$P"
expect 1 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t' BEGIN
must "$P" 'DO $$BEGIN FOR i IN 1..500 LOOP INSERT INTO t TABLE wide; DELETE FROM t; END LOOP; END$$'

say "of two writers, one gets the key"
open_session 2 "$P"
open_session 3 "$P"
expect 2 'BEGIN; INSERT INTO t TABLE wide' 'BEGIN; INSERT 0 1'
send 3 'INSERT INTO t TABLE wide'
expect 2 COMMIT COMMIT
answer 3
[[ $GOT == *23505* ]] || fail "the second writer: $GOT"

say "and so it is when they race"
racer() { for _ in 1 2 3 4 5; do sql "$P" 'INSERT INTO t TABLE wide ON CONFLICT DO NOTHING' || return; done; }
for round in 1 2 3; do
    must "$P" 'DELETE FROM t'
    racer &
    other=$!
    racer && wait "$other" || fail "a writer has failed"
    equal "rows after round $round" 1 "$(must "$P" 'SELECT count(*) FROM t')"
done
