#!/usr/bin/env bash
# runbooks_test.sh: the runbooks for members, disks and outages work as printed. While members
# change, pgbench runs on a node that stays and loses no transaction; the ledger checks all nodes.
source "$(dirname "$0")/runbook_lib.sh"
up 3
timeout 60 pgbench -q -i -s 1 -p "$P" >"$WORK/init.log" 2>&1 || fail "pgbench -i"
voters() { must "$(port_of n3)" "SELECT string_agg(node_name, ' ' ORDER BY node_name) FROM v_cluster_nodes WHERE membership = 'voter'"; }

load_start "$(port_of n3)"
TARGET=n2 run_runbook switchover
equal "the primary" n2 "$(primary_name)"
NODE=n4 ADDRESS=127.0.0.1:$((P + 2003)) run_runbook add-node
equal "voters" "n1 n2 n3 n4" "$(voters)"
removed=$(node_pid n2)
NODE=n2 run_runbook remove-node
wait_for 30 test ! -e "/proc/$removed/fd/0"
equal "voters" "n1 n3 n4" "$(voters)"
NODE=n1 ADDRESS=127.0.0.1:$((P + 2004)) run_runbook replace-node
equal "the new n1" $((P + 4)) "$(port_of n1)"
equal "voters" "n1 n3 n4" "$(voters)"
load_end

cluster switchover --from "$(primary_name)" --to n3 >/dev/null 2>&1
P=$(port_of n3) ledger_start
kill_node n4
rm -r "$DIR/n4/data"
NODE=n4 run_runbook lost-disk
kill_node n1 n3 n4
run_runbook full-outage
ledger_end
bank_agrees
rows=$HISTORY_ROWS

kill_node n3 n4
has_noticed() { [ "$(cluster status -o json | jq .primary)" = null ]; }
wait_for 30 has_noticed
LOST="n3 n4" run_runbook lost-quorum
bank_agrees
equal "transactions of pgbench" "$rows" "$HISTORY_ROWS"
