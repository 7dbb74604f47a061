#!/usr/bin/env bash
# repair_alone_test.sh: a node without other members repairs indexes, row maps and page maps.
# For lost rows it names the table and stops; its scrubber only reports them.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/repair_lib.sh"

up 1
make_rows "$P"
wanted=$(content "$P")

say "a backup meets a page that is good in memory: it fails, the scrubber writes the page anew, and no row is lost"
backup() { RUSTYDB_HOME=$WORK/no-instance "$BIN/rusty-db-backup" --port "$P" --type full --output "$WORK/one.backup" --verify 2>&1; }
must "$P" CHECKPOINT
spoil n1 page 'row number 3001.'
said=$(backup) && fail "the backup succeeds: $said"
[[ $said == *"fails its check"*scrubber* ]] || fail "the backup says: $said"
wait_for 30 says "$P" "SELECT result FROM v_scrub_status" rewritten
said=$(backup) || fail "the second backup says: $said"

say "a statement meets a page of an index"
stop_node n1
spoil n1 page "$IN_INDEX"
up_again
equal "the statement's error" XX001 "$(sqlstate_of "$P" "SELECT id FROM t WHERE upper(md5(what)) = upper(md5('row number 77.'))")"
expect_repair n1 1 "0 tables rewritten, 1 indexes rebuilt, 0 rows fetched; page [0-9]+ of space [0-9]+ \(index "
equal "rows" "$wanted" "$(content "$P")"

say "the scrubber starts by itself, at its rate, and finds pages of a row map and a page map"
stop_node n1
spoil n1 row-map 'row number 3001.'
spoil n1 page-map "$IN_LONG_VALUE"
printf '[storage]\nscrub_interval_s = 1\nscrub_rate_mb = 1\n' >>"$DIR/n1/conf/rustydb.toml"
launch n1
expect_repair n1 2 "repaired 2 bad pages: 1 tables rewritten, 2 indexes rebuilt, 0 rows fetched"
equal "rows" "$wanted" "$(content "$P")"
# The rate is 256 pages a second. The last 64 pages are not waited for, and the rate limiter gives a tenth of a second's credit.
wait_for 30 says "$P" "SELECT result, extract(epoch FROM finished_at - started_at) >= (pages_read - 64) / 256.0 - 0.1 FROM v_scrub_status" 'clean|t'

say "a heap page: the scrubber reports it, and the node goes on until a statement needs the page"
stop_node n1
sed -i /^scrub_/d "$DIR/n1/conf/rustydb.toml"
spoil n1 page 'row number 3001.'
up_again
said=$(cluster scrub --wait) && fail "scrub succeeds: $said"
[[ $said == 'n1: unrepaired; '*'1 bad; page '*'(heap of table '* ]] || fail "scrub says: $said"
wait_for 30 says "$P" "SELECT status, alarm FROM v_cluster_nodes" 'degraded|bad pages'
said=$(cluster --status)
[[ $said == *'n1 has bad pages'*'restore a backup'* ]] || fail "status says: $said"
equal "a row of another page" 'row number 9.' "$(must "$P" 'SELECT what FROM t WHERE id = 9')"
table=$(must "$P" "SELECT 't'::regclass::oid")
equal "the statement's error" XX001 "$(sqlstate_of "$P" 'SELECT what FROM t WHERE id = 3001')"
wait_for 30 test -e "$DIR/n1/data/raft/damaged"
wait_for 30 stopped n1
grep -q "table $table has lost rows .* no other member to fetch them from: restore a backup" "$DIR/n1/logs/rustydb.log" ||
    fail "the log does not name the table"
