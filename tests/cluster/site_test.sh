#!/usr/bin/env bash
# site_test.sh: a standby site of learners serves reads and slows no commit. A planned change of
# site loses no transaction. When the primary site is lost, promote-site says what it gives up, and
# the old site returns by difference, without the commits that only it had. A restored cluster keeps its sites.
source "$(dirname "$0")/runbook_lib.sh"
up 3
timeout 60 pgbench -q -i -s 1 -p "$P" >"$WORK/init.log" 2>&1 || fail "pgbench -i"
for i in 1 2; do
    cluster add-node dr-$i --address "127.0.0.1:$((P + 2002 + i))" --site dr -o json | jq -r .token |
        cluster join --token - >/dev/null && cluster local start dr-$i || fail "adding dr-$i"
done
whole() { cluster wait --timeout 60 >"$WORK/summary" || fail "the cluster is not whole"; }
voters() { must "$(port_of "$(primary_name)")" "SELECT string_agg(node_name, ' ' ORDER BY node_name) FROM v_cluster_nodes WHERE membership = 'voter'"; }
whole
grep -q "site dr can take over" "$WORK/summary" || fail "status: $(cat "$WORK/summary")"
equal "voters" "n1 n2 n3" "$(voters)"
equal "the guide's check" 2 "$(must "$P" "SELECT count(lag_seconds) FROM v_replication_status WHERE standby_name LIKE 'dr-%'")"

cluster resync dr-1 --force --wait 30 >/dev/null || fail "resync of a learner"
whole

say "a planned change of site, there and back"
load_start "$(port_of dr-2)"
[[ $(cluster promote-site dr --dry-run) == *"HINT: With 2 voters"* ]] || fail "no warning of two voters"
equal "voters after a dry run" "n1 n2 n3" "$(voters)"
cluster promote-site dr -o json | jq -e .proof.state_hash >/dev/null || fail "promote-site dr"
equal "voters" "dr-1 dr-2" "$(voters)"
cluster promote-site main | grep -q "lost nothing" || fail "promote-site main"
equal "voters" "n1 n2 n3" "$(voters)"
load_end

say "the primary site is lost, with commits and checkpoints that the standby site has not got"
must "$P" "CREATE TABLE marks (what text PRIMARY KEY); INSERT INTO marks VALUES ('known')"
whole
# No commit waits for a learner, and a learner may apply an entry before it has written it.
position=$(acknowledged_position) || fail "no position"
has_written() { [ "$(sql "$(port_of "$1")" "SELECT flushed_lsn - '0/0' >= $position FROM pg_stat_wal_receiver")" = t ]; }
for name in dr-1 dr-2; do wait_for 30 has_written $name; done
kill_node dr-1 dr-2
for round in 1 2 3; do
    must "$P" "INSERT INTO marks VALUES ('lost $round'); UPDATE pgbench_branches SET bbalance = bbalance + 1"
    must "$P" CHECKPOINT
done
has_lost_rows() { [ "$(sql "$(port_of "$1")" "SELECT count(*) FROM marks")" = 4 ]; }
for name in n1 n2 n3; do wait_for 30 has_lost_rows $name; done # a commit needs only two of them
cluster local stop n2 >/dev/null || fail "stopping n2" # with a checkpoint
kill_node n1 n3
cluster local start dr-1 && cluster local start dr-2 || fail "starting the standby site"
asks_consent() { [ "$(cluster promote-site dr </dev/null 2>&1 | grep -cE '(known|uncertain|lost) commits:|nothing was changed')" = 4 ]; }
wait_for 30 asks_consent
SITE=dr OLD_SITE=main OLD_NODES="n1 n2 n3" run_runbook lost-site
equal "voters" "n1 n2 n3" "$(voters)"
for name in $(node_names); do
    equal "marks on $name" known "$(must "$(port_of "$name")" "SELECT string_agg(what, ' ') FROM marks")"
done
bank_agrees
for name in n1 n2 n3; do
    equal "lost commits of $name" 3 "$(wc -l <"$DIR/$name/data/lost-commits.1")"
    ! grep -q "took the place of" "$DIR/$name/logs/rustydb.log" || fail "$name came back by a full copy"
done
cluster history | grep "forced recovery.*lost commits" >/dev/null || fail "history: $(cluster history)"
undoers_are() { [ "$(sql "$P" "SELECT string_agg(node_name, ' ' ORDER BY node_name) FROM v_cluster_history WHERE event = 'undid 3 commits and follows'")" = "$1" ]; }
wait_for 30 undoers_are "n1 n2 n3"
equal "directories that were not lost" 0 "$(must "$P" "SELECT count(*) FROM v_cluster_history WHERE node_name ~ '^n' AND event ~ 'directory'")"

say "the old site is only cut off, and goes on beside the promoted one"
paused=$SECONDS
for name in n1 n2 n3; do cluster local pause $name && await_pause "$(node_pid $name)"; done
can_promote() { echo "accept loss" | cluster promote-site dr --home "$DIR/dr-1" -p "$(port_of dr-1)"; }
wait_for 60 can_promote
must "$(port_of dr-1)" "INSERT INTO marks VALUES ('after')"
lag=$(must "$(port_of dr-1)" "SELECT max(lag_seconds)::int FROM v_replication_status")
[ "$lag" -le $((SECONDS - paused + 3)) ] || fail "a lag of $lag s after a silence of $((SECONDS - paused)) s"
for name in n1 n2 n3; do cluster local resume $name; done
whole
equal "marks on n1" "after known" "$(must "$P" "SELECT string_agg(what, ' ' ORDER BY what) FROM marks")"

say "a restore keeps the sites, and moves the votes only to the site of the restored node"
"$BIN/rusty-db-backup" --type full --port "$P" --output "$WORK/full" >/dev/null || fail "the backup"
for plan in "dr-2:dr-1 dr-2" "n2:n1 n2 n3"; do
    cluster local down >/dev/null || fail "local down"
    rm -r "$DIR"/*/data
    [ "${plan%:*}" != n2 ] || rm "$DIR"/*/sites.toml # as on new machines
    "$BIN/rusty-db-restore" --input "$WORK/full" --data-dir "$DIR/${plan%:*}/data" >/dev/null || fail "the restore"
    up_again
    whole
    equal "voters" "${plan#*:}" "$(voters)"
    equal "site dr" "dr-1 dr-2" "$(must "$P" "SELECT string_agg(node_name, ' ' ORDER BY node_name) FROM v_cluster_nodes WHERE site = 'dr'")"
done
