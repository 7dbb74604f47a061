#!/usr/bin/env bash
# upgrade_checks_test.sh: what upgrade, finalize and switchover refuse, each with its reason and with nothing changed. On
# the way the guide's manual upgrade (blocks 46 to 49) runs byte for byte.
source "$(dirname "$0")/upgrade_lib.sh"
source "$(dirname "$0")/guide_lib.sh"
CLUSTER=$BIN/rusty-db-cluster
up_installed 3 --names primary,standby-1,standby-2
primary_is primary || cluster switchover --from "$(primary_name)" --to primary >/dev/null || fail "switchover"
must "$P" "CREATE TABLE kept AS SELECT 42 AS n"

# The calls behind single steps.
POST=(curl -sS --noproxy '*' --fail-with-body -u postgres: -H 'Content-Type: application/json' -d)
url() { echo "http://127.0.0.1:$(($(port_of "$1") + 1000))/api/v1/cluster/$2"; }

refused 'either --to or --rollback' "$CLUSTER" upgrade
refused 'is not a version' "$CLUSTER" upgrade --to ../0.6.2
refused "0.7.0 is not installed on node \"standby-1\".*$OPT/0.7.0" "$CLUSTER" upgrade --to 0.7.0
ln -s 0.6.2 "$OPT/0.6.3"
refused '0.6.3 is not installed.*rusty-db-server 0.6.2' "$CLUSTER" upgrade --to 0.6.3
refused 'cannot upgrade from cluster version 0.5.0' "$OPT/1.0.0/bin/rusty-db-server" --check-upgrade 0.5.0

# The last node's trouble is found before the first node restarts.
cp "$DIR/primary/conf/rustydb.toml" "$WORK/good.toml"
echo 'no_such_key = 1' >>"$DIR/primary/conf/rustydb.toml"
refused '0.6.2 would not start on node "primary".*no_such_key' "$CLUSTER" upgrade --to 0.6.2
cp "$WORK/good.toml" "$DIR/primary/conf/rustydb.toml"

cluster local stop standby-2 >/dev/null || fail "stopping standby-2"
refused 'node "standby-2" is unhealthy.*remove-node' "$CLUSTER" upgrade --to 0.6.2 --timeout 1
refused 'only 1 of 3 voters are ready.*standby-2.. does not answer' "${POST[@]}" '{"version":"0.6.2"}' "$(url standby-1 upgrade-node)"
refused 'node "standby-2" does not answer' "$CLUSTER" finalize
up_again
wait_for 30 all_healthy

cluster upgrade --to 0.6.2 --dry-run >"$WORK/plan" || fail "a dry run"
equal "the plan" "restart standby-1,restart standby-2,switchover from,restart primary" \
    "$(awk '$1 == "planned:" { print $2, $3 }' "$WORK/plan" | paste -sd,)"
wait_for 30 versions_are "0.6.1 0.6.1 1"
! ls "$DIR"/*/current 2>/dev/null || fail "a refusal has left a link"

# ---- the guide's way ----

export AFTER_STOP="ln -sfn 0.6.2 $OPT/current" # "Install new version"
MACHINE=$(machine_of standby-1 "$OPT") run_block 46
block_shows standby-1 'standby-2.*streaming'
wait_for 60 all_healthy
run_block 47
wait_for 30 primary_is standby-1
must "$P" "INSERT INTO kept VALUES (43)"
refused 'node "(primary|standby-2)" runs 0.6.1, and the primary 0.6.2.*upgrade --to 0.6.2' "$CLUSTER" finalize
refused 'older version than the primary.*--from standby-1 --to standby-2 --allow-older' "$CLUSTER" switchover --from standby-1 --to standby-2
cluster switchover --from standby-1 --to standby-2 --allow-older --dry-run >/dev/null || fail "--allow-older"
MACHINE=$(machine_of primary "$OPT") run_block 48
wait_for 60 all_healthy
run_block 49
equal "nodes that run 0.6.2" 2 "$(grep -c '0\.6\.2.*healthy' "$WORK/block.out")"
equal "routine lines with the word error" "" "$(grep -i error "$DIR"/*/logs/rustydb.log)"

# One step at a time. An open transaction keeps standby-2 in its step; the transaction may end.
open_session 1 "$(port_of standby-2)"
expect 1 "BEGIN; INSERT INTO kept VALUES (44)" BEGIN
"${POST[@]}" '{"version":"0.6.2"}' "$(url standby-2 upgrade-node)" >/dev/null || fail "the restart of standby-2"
refused 'standby-2.. is in a step of an upgrade' "${POST[@]}" '{}' "$(url standby-1 finalize)"
expect 1 COMMIT COMMIT
close_session 1
wait_for 60 versions_are "0.6.2 0.6.1 1"
cluster finalize >/dev/null || fail "finalize"
equal "rows" 129 "$(must "$P" "SELECT sum(n) FROM kept")"
expect_one_hash
