#!/usr/bin/env bash
# relay_upgrade_test.sh: a replica of this release gives the answers of 0.6.0 while its primary still runs that release.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/lib.sh"
BIN=$BUILD/releases/0.6.0/bin up 2
old=$(primary_name)
replica=$(node_names | grep -vx "$old")
cluster local stop "$replica" --dir "$DIR" >/dev/null || fail "stopping $replica"
cluster local start "$replica" --dir "$DIR" >/dev/null || fail "starting $replica"
wait_for 30 all_healthy
# A slow restart costs the primary its majority, and either node may win the election.
primary_is "$old" || cluster switchover --from "$replica" --to "$old" --allow-older >/dev/null || fail "switchover to $old"

converse() {
    PYTHONPATH=$ROOT/tests/cluster python3 -B -c 'import sys, conversations_client as c; print(c.converse(int(sys.argv[1]), sys.argv[2:]))' \
        "$(port_of "$replica")" "$@"
}
equal "EXECUTE behind the ROLLBACK of a failed block" "1 Z[I] C[BEGIN] Z[T] E[22P02] Z[E] C[ROLLBACK] T D[1] C[SELECT 1] Z[I]" \
    "$(converse "P:r SELECT \$1::int" S "Q BEGIN" "B:r x" S "Q ROLLBACK; EXECUTE r(1)")"
equal "the same of a statement that the primary lacks" "1 Z[I] C[BEGIN] Z[T] E[22012] Z[E] C[ROLLBACK] E[26000] Z[I]" \
    "$(converse "P:r SELECT 1" S "Q BEGIN" "Q SELECT 1 / 0" "Q ROLLBACK; EXECUTE r")"
equal "a portal before a write" "C[PREPARE] Z[I] 2 1 2 C[CREATE TABLE] E[34000] Z[I]" \
    "$(converse "Q PREPARE e AS SELECT 1" B:e@p H "W 2" "P CREATE TABLE written ()" R E@p S)"
equal "a SET before a write" "1 2 C[SET] 1 2 D[a] C[SELECT 1] Z[I]" \
    "$(converse "P SET app.v = a" R H "W C" "P SELECT current_setting('app.v') FOR UPDATE" R S)"
must "$(port_of "$replica")" "CREATE TABLE kept ()"
equal "a PREPARE behind a SET" "1 2 C[SET] 1 2 C[PREPARE] 1 2 C[DELETE 0] 1 2 C[SELECT 0] Z[I]" \
    "$(converse "P SET search_path = information_schema" R "P PREPARE v AS SELECT FROM schemata LIMIT 0" R H "W C" "W C" \
        "P DELETE FROM public.kept" R "P EXECUTE v" R S)"

# A router of 0.6.0 passes on the bytes behind a Close, so the primary must not take them for a router's.
cluster --switchover --from "$old" --to "$replica" --dir "$DIR" >/dev/null || fail "switchover to $replica"
replica=$old
equal "the option of a router from its client" f "$(PGOPTIONS='-c _pq_.rustydb.tls=on' must "$(port_of "$replica")" \
    "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid() AND EXISTS (SELECT FOR UPDATE)")"
equal "bytes behind a Close" "C[BEGIN] Z[T] E[22012] Z[E] 3 E[25P02] Z[E]" \
    "$(converse "Q BEGIN" "Q SELECT 1 / 0" "C:a P" "P:a SELECT 1" S)"

# Release 0.6.0 can neither serve a block that stays on a former primary nor keep its link to one.
say "a reader is waited for, and never goes on with another snapshot"
must "$(port_of "$old")" "CREATE TABLE counter AS SELECT 0 AS n"
for count in 0 1; do
    from=$(primary_name)
    to=$(node_names | grep -vx "$from")
    open_session 1 "$(port_of "$from")"
    open_session 2 "$(port_of "$to")"
    for n in 1 2; do expect $n "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE counter" "BEGIN; n; $count"; done
    said=$(cluster switchover --from "$from" --to "$to" --allow-older --drain-timeout 0 --dir "$DIR" 2>&1)
    [[ $said == *40001* ]] || fail "the readers at $from were not waited for: $said"
    must "$(port_of "$to")" "UPDATE counter SET n = n + 1"
    expect 1 "TABLE counter" "n; $count"
    expect 2 "TABLE counter" "ERROR:  40001"
    for n in 1 2; do
        expect $n "ROLLBACK; TABLE counter" "ROLLBACK; n; $((count + 1))"
        close_session $n
    done
done
