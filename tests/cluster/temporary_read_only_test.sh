#!/usr/bin/env bash
# temporary_read_only_test.sh: a read-only transaction writes temporary tables through every node, and nothing else.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
up 3
switch() { cluster switchover --to "$(node_names | grep -vx "$(primary_name)" | head -n 1)" >/dev/null || fail "switchover"; }
answers() {
    ask "$1" "$2"
    [[ $GOT == *"$3"* ]] || fail "session $1, $2: $GOT"
}
must "$P" "CREATE TABLE kept (n int)" >/dev/null

say "a block, and the mode as the session's default"
for n in 1 2 3; do
    open_session $n "$(port_of n$n)"
    ask $n "CREATE TEMP TABLE t (id serial, n int)"
    ask $n "BEGIN READ ONLY"
    answers $n "INSERT INTO t (n) VALUES (10) RETURNING id, n" "1|10"
    ask $n "COMMIT"
    ask $n "BEGIN READ ONLY"
    answers $n "INSERT INTO kept VALUES (1)" 25006
    ask $n "ROLLBACK"
    ask $n "SET default_transaction_read_only = on; SET rustydb.read_consistency = local"
    answers $n "UPDATE t SET n = n + 1 RETURNING id, n" "1|11"
    ask $n "BEGIN"
    answers $n "INSERT INTO t (n) VALUES (20) RETURNING id, n" "2|20"
    ask $n "COMMIT"
done

say "the rows follow their session, also those of an open block"
for n in 1 2 3; do
    ask $n "BEGIN READ ONLY"
    ask $n "INSERT INTO t (n) VALUES (30)"
done
switch
for n in 1 2 3; do
    ask $n "COMMIT"
    [[ $GOT != *ERROR* ]] || fail "session $n: $GOT"
    answers $n "SELECT count(*), sum(n) FROM t" "3|61"
done
