#!/usr/bin/env bash
# upgrade_test.sh: the runbooks take a cluster from the real 0.6.0 to this release and back, under load on all nodes; an upgrade
# that is interrupted is repeated, and finalized. No statement fails, and only a restarting node ends connections. The history
# has every step. LOAD_RATE=N sets the transactions a second at each node.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
CLUSTER=$BIN/rusty-db-cluster
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"
BIN=$OPT/0.6.0/bin up_installed 3
wait_for 30 versions_are "0.6.0 0.6.0 1"
# The input and output functions of types cannot be called.
functions() { must "$P" "SELECT DISTINCT proname FROM pg_proc WHERE oid < 16384 AND proname !~ '(_|^aclitem)(in|out|recv|send)\$'" | sort; }
functions >"$WORK/functions"
steady_load_start

# The programs on an operator's PATH are still the old ones.
BIN=$OPT/0.6.0/bin VERSION=0.6.1 FINALIZE=no run_runbook rolling-upgrade
wait_for 30 versions_are "0.6.1 0.6.0 1"
[[ $(must "$P" 'SELECT version()') == *'RustyDB 0.6.1'* ]] || fail "version() names another version"
refused 'upgrade to 0.6.1, which node "n." runs, is not finalized.*--rollback' "$CLUSTER" upgrade --to 1.0.0
equal "new functions that sql/func/added.def lacks" "" \
    "$(functions | comm -13 "$WORK/functions" - | grep -vxFf <(cut -s -d '"' -f 2 "$ROOT/sql/func/added.def"))"
refused 'timeofday.. in a definition needs cluster version 0.6.1.*finalize' psql -Xp "$P" -c 'CREATE TABLE t (a text DEFAULT timeofday())'
refused 'needs cluster version 0.6.1' psql -Xp "$P" -c 'CREATE VIEW v AS WITH w AS (SELECT * FROM pg_get_keywords()) TABLE w'
await_steady_load
for definition in 'TABLE t (a oidvector DEFAULT ARRAY[1]::oidvector)' 'VIEW v AS SELECT EXISTS (TABLE v_refused_statements)' \
    "FUNCTION f() RETURNS int LANGUAGE sql SET work_mem = 64 AS 'SELECT 1'" \
    "PROCEDURE p(int, int, int, int, int, int, int, int, int) LANGUAGE sql AS ''" \
    "FUNCTION f() RETURNS SETOF pg_roles LANGUAGE sql AS 'TABLE pg_roles'" \
    "FUNCTION f() RETURNS int LANGUAGE sql LEAKPROOF AS 'SELECT 1'" \
    'AGGREGATE a (text) (sfunc = textcat, stype = text, combinefunc = textcat)' \
    "FUNCTION f(int, int) RETURNS bool LANGUAGE sql AS 'SELECT true'; CREATE OPERATOR === (function = f, leftarg = int, rightarg = int, commutator = ===)" \
    "FUNCTION f(json, json) RETURNS bool LANGUAGE sql AS 'SELECT true'; CREATE OPERATOR = (function = f, leftarg = json, rightarg = json); CREATE VIEW v AS SELECT CASE '1'::json WHEN '2' THEN 1 END" \
    "FUNCTION f(json, json) RETURNS bool LANGUAGE sql AS 'SELECT true'; CREATE OPERATOR = (function = f, leftarg = json, rightarg = json); CREATE VIEW v AS SELECT nullif('1'::json, '2')" \
    'AGGREGATE a (ORDER BY text) (sfunc = textcat, stype = text)' \
    'DOMAIN pg_temp.d AS int' \
    'AGGREGATE sum (text) (sfunc = textcat, stype = text)' \
    'AGGREGATE a (text) (sfunc = textcat, stype = text, finalfunc = pg_column_size)'; do
    refused 'needs cluster version 0.6.1' psql -Xp "$P" -c "CREATE $definition"
done
refused 'COMMENT on a routine .*needs cluster version 0.6.1' psql -Xp "$P" \
    -c "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'; COMMENT ON FUNCTION f IS 'one'"
must "$P" 'CREATE TYPE pair AS (a int, b int); CREATE VIEW half AS SELECT b FROM unnest(NULL::pair[])' >/dev/null
refused 'view half depends on column a.*finalize' psql -Xp "$P" -c 'ALTER TYPE pair DROP ATTRIBUTE a'

run_runbook rollback
wait_for 30 versions_are "0.6.0 0.6.0 1"
await_steady_load

# The command is killed while its first node restarts.
restarts() { cat "$DIR"/*/logs/rustydb.log | grep -c 'restarts as RustyDB'; }
has_begun() { [ "$(restarts)" -gt 6 ]; }
"$CLUSTER" upgrade --to 0.6.1 >"$WORK/interrupted.out" 2>&1 &
HELPERS+=($!)
wait_for 60 has_begun
{ kill -9 $! && wait $!; } 2>/dev/null
cluster --upgrade --to 0.6.1 -o json >"$WORK/repeated.json" || fail "the repeated upgrade: $(cat "$WORK/repeated.json")"
grep -q '"cluster_version": "0.6.0"' "$WORK/repeated.json" || fail "-o json: $(cat "$WORK/repeated.json")"
equal "restarts" 9 "$(restarts)"

wait_for 30 versions_are "0.6.1 0.6.0 1"
cluster finalize --dry-run >/dev/null || fail "finalize --dry-run"
versions_are "0.6.1 0.6.0 1" || fail "a dry run has changed the versions"
cluster finalize || fail "finalize"
wait_for 30 versions_are "0.6.1 0.6.1 1"
must "$P" 'CREATE TABLE t (a text DEFAULT timeofday())'
cluster finalize | grep -q already || fail "a second finalize"
refused 'cluster version is 0.6.1, so no node can go back to 0.6.0' "$CLUSTER" upgrade --to 0.6.0
steady_load_end 3

history_is() {
    [ "$(sql "$P" "SELECT string_agg(event || ': ' || reason, ', ' ORDER BY event_time) FROM v_cluster_history
                   WHERE kind = 'version' AND node_name = '$1'")" = "$2" ]
}
for name in $(node_names); do
    wait_for 30 history_is "$name" \
        "runs 0.6.0: first start, runs 0.6.1: upgrade from 0.6.0, runs 0.6.0: rollback from 0.6.1, runs 0.6.1: upgrade from 0.6.0"
done
wait_for 30 history_is "(cluster)" "has cluster version 0.6.1: finalize by postgres"

cluster local stop n3 >/dev/null || fail "stopping n3"
rm "$DIR/n3/current"
refused 'needs RustyDB 0.6.1 or newer, and this is RustyDB 0.6.0' "$OPT/0.6.0/bin/rusty-db-server" --home "$DIR/n3"
