#!/usr/bin/env bash
# guide_test.sh: what the maintenance guide prints about switchover and verification works as
# printed (tests/guide), on a cluster with the guide's node names; and the shell trap, with and without the profile snippet.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/guide_lib.sh"
export PATH=$BIN:$PATH
P=${PORT:-$(free_base)} || fail "no free ports"
PORT=$P up 3 --names primary,standby-1,standby-2 --rest-port $((P + 1000))
export RUSTYDB_DIR=$DIR

# The guide does not say a port: the programs take the local cluster's nodes from RUSTYDB_DIR.
run_block 47
wait_for 30 primary_is standby-1
run_block 49
block_shows 'node_name.*version.*status' primary standby-1 standby-2 healthy

# Without the snippet the shell eats the view's name. The error says so, and its advice works.
! bash "$ROOT"/tests/guide/49-*.sh >"$WORK/block.out" 2>&1 || fail "block 49 without the snippet"
block_shows 'A shell turns v\$name into v' 'HINT: +Write v_name or v\\\$name'
rusty-db-cli -c "SELECT 1 FROM v_cluster_nodes, v\$replication_lag" >/dev/null || fail "the hint's spellings"

# With the snippet all twelve calls of the guide arrive whole in a script, and every view does at the prompt.
for shell in bash dash; do
    got=$(grep -oh 'v\$[a-z_]*' "$ROOT"/tests/guide/*.sh | sed 's/.*/echo "&"/' | (. "$WORK/profile.sh" && $shell -u))
    equal "calls in $shell" 12 "$(grep -c '^v\$.' <<<"$got")"
done
for view in $(grep -o '"v\$[a-z_]*"' "$ROOT/node/views/views.def"); do
    equal "$view" "${view//\"/}" "$(dash -uc ". $WORK/profile.sh; echo $view")"
done
equal "a variable of the user's" mine "$(cluster_nodes=mine dash -c ". $WORK/profile.sh; echo \$cluster_nodes")"

# --host takes a node's name, and reaches that node.
for name in primary standby-1 standby-2; do
    recovery=t
    [ $name != standby-1 ] || recovery=f
    said=$(rusty-db-cli --host $name --output json --command 'SELECT pg_is_in_recovery() AS r')
    case $said in
    *true*) got=t ;;
    *false*) got=f ;;
    *) fail "--host $name: $said" ;;
    esac
    equal "--host $name" $recovery $got
done

# get PORT PATH: the whole answer of a REST server.
get() {
    exec 7<>"/dev/tcp/127.0.0.1/$1" || fail "REST at port $1"
    printf 'GET %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n' "$2" >&7
    timeout 10 cat <&7
    exec 7>&-
}

status_of() { get "$@" | sed -n '1s/^[^ ]* \([0-9]*\).*/\1/p'; }
probes_say() {
    [ "$(status_of "$1" /primary)/$(status_of "$1" /replica)" = "$2" ] && [[ $(get "$1" /api/v1/health) == *'"status":"healthy"'* ]]
}
# Load balancers: /primary is 200 on one node, /replica on the others.
for name in primary standby-1 standby-2; do
    rest=$(tr -d '\n' <"$DIR/cluster.json" | tr '{' '\n' | grep "\"name\": *\"$name\"" |
        sed 's/.*"rest_port": *\([0-9]*\).*/\1/')
    want=503/200
    [ $name != standby-1 ] || want=200/503
    wait_for 30 probes_say "$rest" $want
done
cluster --status -o json --dir "$DIR" | grep -q '"primary": "standby-1"' || fail "--status"
for view in v_cluster_nodes v_replication_status v_replication_lag v_state_hash; do
    rows=$(must "$P" "SELECT count(*) FROM $view")
    want=3
    [[ $view != v_replication_* ]] || want=2
    equal "rows of $view" $want "$rows"
    equal "rows of ${view/v_/v\$}" $want "$(must "$P" "SELECT count(*) FROM ${view/v_/v\$}")"
done
