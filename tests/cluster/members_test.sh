#!/usr/bin/env bash
# members_test.sh: members change at run time, by verb or by flag and through any node. A dry run
# and every refusal change nothing, and a refusal names the command that would work. --status,
# history and watch tell the operator what happened.
source "$(dirname "$0")/access_lib.sh"
up 3
restart_with n1 logging "audit_enabled = true"
primary_is n1 || cluster switchover --from "$(primary_name)" --to n1 >/dev/null || fail "switchover"
must "$P" "CREATE TABLE kept AS SELECT generate_series(1, 1000) AS n"
list() { must "$(port_of n3)" "SELECT string_agg(concat_ws(':', node_name, membership, role, peer_port, site), ' ' ORDER BY node_name) FROM v_cluster_nodes"; }
membership_is() { [ "$(sql "$(port_of n3)" "SELECT membership FROM v_cluster_nodes WHERE node_name = '$1'")" = "$2" ]; }
summary_has() { cluster --status -p "$(port_of n3)" | sed -n 1p | grep -qF "$1"; }
peer() { echo "127.0.0.1:$((P + 2000 + $1))"; }
change() { cluster "$@" >"$WORK/said" 2>&1 || fail "$*: $(cat "$WORK/said")"; }
token_of() { cluster "$@" -o json | jq -er .token || fail "$*"; }

# refuses REASON REMEDY ARGUMENTS...
refuses() {
    local before
    before=$(list)
    refused "$1" cluster "${@:3}"
    grep -q "^HINT: .*$2" "$WORK/said" || fail "${*:3}: no hint at \"$2\" in: $(cat "$WORK/said")"
    equal "members after the refusal of ${*:3}" "$before" "$(list)"
}

say "dry runs"
wait_for 30 summary_has "survives the loss of any 1 of its 3 voters; nothing needs to be done"
before=$(list)
for words in "add-node n4 --address $(peer 3)" "remove-node n1" "demote n2" "promote n2" "replace n3" "move-node n2 --site far"; do
    for dashes in '' --; do
        # shellcheck disable=SC2086
        cluster $dashes$words --dry-run -o json -p "$(port_of n2)" | jq -e .dry_run >/dev/null || fail "$dashes$words"
    done
done
equal "members after dry runs" "$before" "$(list)"

say "refusals"
for verb in remove-node promote demote replace; do
    refuses 'node "nosuch" is not in the cluster' "rusty-db-cluster status" $verb nosuch
done
refuses 'is not the primary' "switchover --from n1 --to n3" switchover --from n2 --to n3
refuses 'is not the primary' '"n1" is the primary already' switchover --from n2 --to n1
refuses 'is not the primary' "switchover --from n1 --to n[23]" switchover --from n2 --to nosuch
refuses 'is not in the cluster' "switchover --from n1 --to n" switchover --from n1 --to nosuch
refuses 'is a member already' "replace n2" add-node n2 --address "$(peer 3)"
refuses 'has this address' "replace n2" add-node n4 --address "$(peer 1)"
refuses 'is no valid name' "letter" add-node ../n4 --address "$(peer 3)"
refuses 'has no host:port' "peer port" add-node n4 --address nowhere
refuses 'nothing needs to be forced' "remove-node" recover --accept-loss
equal "a forced recovery without the key" 403 "$(http "http://127.0.0.1:$((P + 1000))/api/v1/cluster/recover" -H 'Content-Type: application/json' -d '{"key": "guess"}')"

say "tokens"
expired=$(token_of add-node n4 --address "$(peer 3)" --token-seconds 1) || exit 1
wait_for 30 membership_is n4 invited
equal "the outcome of an empty seat" "WARNING:  n4: has not joined the cluster yet" "$(sql "$P" "VACUUM kept" 2>&1 | grep n4)"
has_expired() { ! cluster join --token "$expired" --dry-run; }
wait_for 30 has_expired
refuses 'has expired' "replace n4" join --token "$expired"
wait_for 30 summary_has 'has expired, so run `rusty-db-cluster replace n4`'
token=$(token_of replace n4) || exit 1
refuses 'is not valid' "add-node" join --token "$expired"
refuses 'is not a whole join token' "add-node" join --token "${token:0:40}"
refuses 'voters change one at a time' "remove-node n4" add-node n5 --address "$(peer 4)"
refuses 'voters change one at a time' "remove-node n4" demote n2
change join --token "$token"
wait_for 30 membership_is n4 learner
refuses 'has used its join token' "replace n4" join --token "$token" --home "$WORK/thief"
refuses 'cannot be reached' "promote n4" promote n4
change local start n4
change wait --timeout 60
wait_for 30 membership_is n4 voter
equal "rows on the new node" 1000 "$(must "$(port_of n4)" "SELECT count(*) FROM kept")"

for action in join recover; do
    grep -q "\"42501\",\"address\":\"127.0.0.1\",\"detail\":\"POST /api/v1/cluster/$action" "$DIR/n1/logs/audit.log" ||
        fail "the audit log lacks the address of a refused $action"
done

say "a learner, and a new address"
change --demote n1 -p "$(port_of n4)"
wait_for 30 membership_is n1 learner
primary=$(primary_name)
refuses 'is a learner and cannot lead' "promote n1" switchover --from "$primary" --to n1
change local stop n1
rm -f "$DIR/n1/members.toml" # as on a founder that has seen no change: its seeds name the old port
change move-node n1 --address "$(peer 5)"
sed -i "s/^listen_port = $((P + 2000))\$/listen_port = $((P + 2005))/" "$DIR/n1/conf/rustydb.toml"
change local start n1
change wait --timeout 60
must "$P" "INSERT INTO kept VALUES (0)"

say "the quorum"
[ "$primary" = n3 ] || change switchover --from "$primary" --to n3
kill_node n2
wait_for 30 summary_has "does not survive the loss of a voter; start n2"
must "$(port_of n3)" "CREATE TABLE more AS SELECT repeat('x', 100) FROM generate_series(1, 1000)"
equal "the lag of a node that is down" t "$(must "$(port_of n3)" "SELECT lag_bytes > 100000 AND estimated_data_loss_mb > 0.09 FROM v_replication_status WHERE standby_name = 'n2'")"
refuses 'would lose its quorum' "remove-node n2" remove-node n4
refuses 'cannot be reached' "--to n4" switchover --from n3 --to n2
refused 'start n2' cluster wait --timeout 0
change promote n1
change remove-node n2

say "a removed node that comes back stops"
timeout 60 "$BIN/rusty-db-server" --home "$DIR/n2" >>"$DIR/n2/logs/server.out" 2>&1 || fail "the removed node ended with $?"
logged n2 "was removed from its cluster"
change wait --timeout 60

if [ "$(id -u)" = 0 ]; then
    say "a join by root leaves files of the home's owner"
    chmod 711 "$WORK" && mkdir "$WORK/theirs" && chown nobody "$WORK/theirs"
    token=$(token_of add-node n5 --learner --address "$(peer 4)") || exit 1
    change join --token "$token" --home "$WORK/theirs"
    equal "files of others" "" "$(find "$WORK/theirs" ! -user nobody)"
    change remove-node n5
fi

say "history, on a node that joined later"
history_has() { cluster history -o json -p "$(port_of n4)" | jq -e "any(.[]; $1)"; }
wait_for 30 history_has '.node == "n2" and .event == "is removed" and .reason == "remove-node by postgres" and .cost == "voters: 3 instead of 4"'
wait_for 30 history_has '.node == "n1" and .kind == "version"'
wait_for 30 history_has '.kind == "primary" and (.reason | startswith("switchover from n1: demote")) and .pause_ms >= 0'
kill_node n3
wait_for 30 history_has '.kind == "primary" and (.reason | startswith("n3 ")) and .pause_ms >= 0'
equal "watch" 2 "$(cluster watch --count 2 --interval 0.1 | grep -c '^The cluster')"

say "no quorum"
kill_node n1
no_primary() { [ "$(cluster status -o json | jq .primary)" = null ]; }
wait_for 30 no_primary
refused 'has no primary' cluster add-node n5 --address "$(peer 4)"
says_recover() { cluster status | sed -n 1p | grep -q 'no quorum.*rusty-db-cluster recover'; }
wait_for 30 says_recover
refused 'nothing was changed' cluster recover
equal "the timeline" 0 "$(PGOPTIONS='-c rustydb.read_consistency=local' sql "$(port_of n4)" "SELECT timeline FROM v_raft_status")"
