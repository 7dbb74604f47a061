#!/usr/bin/env bash
# set_config_test.sh: what set_config() computes holds for the whole session, wherever its statements run.
source "$(dirname "$0")/lib.sh"
up 2
must "$P" "CREATE TABLE t (a text)"
# both_have SESSION VALUE: in a read and in a write.
both_have() {
    expect "$1" "SHOW app.tenant" "app.tenant; $2;"
    expect "$1" "INSERT INTO t VALUES (current_setting('app.tenant')) RETURNING a" "a; $2;"
}
for n in 1 2; do
    open_session $n "$(port_of n$n)"
    ask $n "SET app.tenant = 'old'; INSERT INTO t VALUES (set_config('app.tenant', 'it''s', false))"
    both_have $n "it's"
    ask $n "BEGIN; SELECT set_config('app.tenant', lower('UNDONE'), false); ROLLBACK"
    both_have $n "it's"
    ask $n "BEGIN READ ONLY; SELECT set_config('app.tenant', lower('READ'), false); COMMIT"
    both_have $n read
    ask $n "BEGIN; SET app.tenant = 'first'; SELECT set_config('App.Tenant', lower('LAST'), false); COMMIT"
    both_have $n last
    ask $n "DO 'BEGIN SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY; END'"
    expect $n "SHOW default_transaction_read_only" "default_transaction_read_only; on;"
    ask $n "RESET default_transaction_read_only"
    # Strong reads must not keep the replica from taking a value over.
    ask $n "SELECT set_config('rustydb.read_consistency', 'strong', false)"
    expect $n "SHOW rustydb.read_consistency" "rustydb.read_consistency; strong;"
    ask $n "SELECT set_config('app.tenant', 'strong', false)"
    both_have $n strong
    ask $n "SELECT set_config('app.tenant', 'last', false); RESET rustydb.read_consistency"
done
primary=$(primary_name)
equal "strong reads within a block on the replica" ok "$(sqlstate_of "$(port_of "$(node_names | grep -vx "$primary")")" \
    "BEGIN READ ONLY; SET rustydb.read_consistency = strong; SELECT * FROM t")"
cluster --switchover --from "$primary" --to "$(node_names | grep -vx "$primary")" >/dev/null || fail "switchover"
both_have 1 last
both_have 2 last
