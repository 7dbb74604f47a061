#!/usr/bin/env bash
# read_only_moves_test.sh: a READ ONLY block of a replica goes on at the primary when a statement needs that.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
up 3
replica=$(all_ports | grep -vx "$P" | head -n 1)
must "$P" "CREATE TABLE t AS SELECT 1 AS n; CREATE INDEX t_n ON t (n); CREATE FUNCTION tell() RETURNS int LANGUAGE plpgsql AS 'BEGIN NOTIFY c; RETURN 7; END'"

# answers SESSION TEXT PATTERN
answers() {
    ask "$1" "$2"
    # shellcheck disable=SC2053 # it is a pattern
    [[ $GOT == $3 ]] || fail "session $1, $2: $GOT"
}
# converse STEP...: the replica's answers, in the notation of conversations.txt.
converse() {
    PYTHONPATH=$ROOT/tests/cluster python3 -B -c \
        'import sys, conversations_client as c; print(c.converse(int(sys.argv[1]), sys.argv[2:]))' "$replica" "$@"
}
WHERE="SELECT 'on ' || CASE WHEN pg_is_in_recovery() THEN 'replica' ELSE 'primary' END"
open_session 1 "$replica"

say "under READ COMMITTED its earlier answers do not count, and it keeps its modes and its now()"
for text in "NOTIFY c" "SELECT tell()" "SELECT txid_current()" "SELECT txid_current_snapshot()" "SELECT pg_advisory_xact_lock(1)" \
    "SELECT lo_create(0)" "ANALYZE t" "REINDEX TABLE t" "CLUSTER t USING t_n"; do
    answers 1 "BEGIN READ ONLY; SELECT n, clock_timestamp() FROM t; $WHERE" "*on replica*"
    answers 1 "SELECT now()" "*"
    began=$GOT
    must "$P" "UPDATE t SET n = n + 1"
    ask 1 "$text"
    [[ $GOT != *ERROR* ]] || fail "$text: $GOT"
    answers 1 "$WHERE" "*on primary*"
    answers 1 "SELECT now()" "*"
    equal "now() behind $text" "$began" "$GOT"
    answers 1 "DELETE FROM t" "*25006*read-only transaction*"
    answers 1 "ROLLBACK" ROLLBACK
done

say "its locks count on the primary, and its notification is sent once, at its commit"
open_session 2 "$P"
expect 2 "LISTEN c" LISTEN
answers 1 "BEGIN READ ONLY; SELECT pg_advisory_lock(2); NOTIFY c, 'moved'" "*NOTIFY"
equal "a try of the lock" f "$(must "$P" "SELECT pg_try_advisory_lock(2)")"
expect 1 COMMIT COMMIT
answers 1 "SELECT 'unlocked ' || pg_advisory_unlock(2)" "*unlocked true*"
ask 2 "SELECT 1"
equal "notifications" 1 "$(grep -o '"moved"' <<<"$GOT" | wc -l)"
close_session 2

say "its descriptor of a large object moves with it, and its change is committed"
must "$P" "SELECT lo_from_bytea(7, 'abc')" >/dev/null
answers 1 "SET rustydb.read_consistency = strong; BEGIN READ ONLY; $WHERE; SELECT loread(lo_open(7, 393216), 1)" "*on replica*"
answers 1 "SELECT lowrite(0, 'x'); COMMIT; RESET ALL" "*COMMIT*"
equal "the object" axc "$(must "$P" "SELECT encode(lo_get(7), 'escape')")"

say "a block with a snapshot, settings, a savepoint or a cursor is replayed"
kept="SET LOCAL work_mem = '7MB'; SAVEPOINT s; DECLARE k CURSOR FOR VALUES (11), (22); FETCH k; SELECT n FROM t"
answers 1 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; $kept; NOTIFY c" "*NOTIFY"
answers 1 "FETCH k; SHOW work_mem; SHOW transaction_isolation; ROLLBACK TO s; COMMIT" "*22*7MB*repeatable read*ROLLBACK; COMMIT"
answers 1 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT n FROM t" "*1 row*"
must "$P" "UPDATE t SET n = n + 1"
answers 1 "NOTIFY c" "*40001*could not move the transaction to the primary*"
answers 1 "SELECT 1; ROLLBACK" "*25P02*ROLLBACK"
answers 1 "BEGIN READ ONLY; LISTEN own; NOTIFY own, 'heard'; COMMIT; SELECT 1; UNLISTEN own" '*"heard"*'

say "a chained block and the extended protocol"
answers 1 "BEGIN READ ONLY; COMMIT AND CHAIN \\; NOTIFY c; SHOW transaction_read_only; COMMIT" "*NOTIFY*on*COMMIT"
equal "a Bind behind a read" "1 Z[I] C[BEGIN] Z[T] 1 2 D[1] C[SELECT 1] 2 D[7] C[SELECT 1] Z[T] C[COMMIT] Z[I]" \
    "$(converse "P:a SELECT tell()" S "Q BEGIN READ ONLY" "P SELECT 1" R R:a S "Q COMMIT")"
equal "a Bind behind a Flush" "C[BEGIN] Z[T] 1 Z[T] 1 2 D[1] C[SELECT 1] 2 D[7] C[SELECT 1] Z[T] C[COMMIT] Z[I]" \
    "$(converse "Q BEGIN READ ONLY" "P:a SELECT tell()" S "P SELECT 1" R H "W C" R:a S "Q COMMIT")"
equal "a Query that goes on behind its COMMIT" "C[BEGIN] Z[T] C[NOTIFY] C[COMMIT] C[INSERT 0 1] Z[I] T D[1] C[SELECT 1] Z[I]" \
    "$(converse "Q BEGIN READ ONLY" "Q NOTIFY c; COMMIT; INSERT INTO t VALUES (0)" "Q SELECT count(*) FROM t WHERE n = 0")"

say "a block that cannot be replayed asks for no retry"
answers 1 "BEGIN READ ONLY; SELECT pg_reload_conf() \\; NOTIFY c; ROLLBACK" "*25006*"
answers 1 "SET rustydb.replay_limit = 0; BEGIN READ ONLY; NOTIFY c; ROLLBACK; RESET ALL" "*25006*"
equal "counts of lost primaries" "" "$(fates "$replica")"

say "a block that has moved is not replayed again"
answers 1 "BEGIN READ ONLY; NOTIFY c" "*NOTIFY"
old=$(primary_name)
kill_node "$old"
wait_for 60 a_primary_that_is_not "$old"
answers 1 "SELECT 1; ROLLBACK" "*40001*ROLLBACK"
close_session 1
