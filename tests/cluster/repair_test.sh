#!/usr/bin/env bash
# repair_test.sh: bytes are flipped in the slot files of a cluster under load. Apply, a statement or the scrubber meets
# them; the node repairs itself, and ends with the others' rows and hash. Nobody restarts or resyncs it.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/repair_lib.sh"

same_rows() { [ "$(content "$(port_of "$1")")" = "$WANTED" ]; }
all_agree() {
    wait_for 30 all_healthy
    for name in $(node_names); do wait_for 20 same_rows "$name"; done
    expect_one_hash
}
# scrub_says NODE TEXT
scrub_says() {
    local said
    said=$(cluster scrub "$1" --wait 2>"$WORK/scrub.err") || fail "scrub $1: $said $(cat "$WORK/scrub.err")"
    [[ $said == "$1: $2"* ]] || fail "scrub $1 says: $said"
}

up 3
make_rows "$P"
primary=$(primary_name)
read -r first second <<<"$(node_names | grep -vx "$primary" | paste -sd' ')"
WANTED=$(content "$(port_of "$primary")")
all_agree

say "the scrubber finds nothing, then a page that is still in memory"
must "$(port_of "$second")" CHECKPOINT
equal "clean nodes" 3 "$(cluster scrub --wait | grep -c ': clean; [1-9][0-9]* pages read, 0 bad$')"
said=$(cluster scrub n9 2>&1) && fail "scrub of an unknown node succeeds"
[[ $said == *'node "n9" is not in the cluster'* ]] || fail "scrub n9 says: $said"
spoil "$second" page 'row number 3001.'
scrub_says "$second" 'rewritten;'
scrub_says "$second" 'clean;'

say "apply meets a heap page and a long value; the log changes their rows, and makes an index"
stop_node "$first"
spoil "$first" page 'row number 3001.'
spoil "$first" page "$IN_LONG_VALUE"
must "$(port_of "$primary")" "UPDATE t SET n = 1 WHERE id % 3 = 0; DELETE FROM t WHERE id % 7 = 3; CREATE INDEX ON t (n, md5(doc))"
WANTED=$(content "$(port_of "$primary")")
launch "$first"
expect_repair "$first" 1 "1 tables rewritten, 3 indexes rebuilt, [1-9][0-9]* rows fetched from n.*heap of table"
all_agree

say "the primary's scrubber finds pages of an index, a row map and a page map: it hands over, and fetches no row"
# Work that is left from the last step would meet the pages before the scrubber does.
has_new_index() { [[ $(sql "$1" "SET enable_seqscan = off; EXPLAIN SELECT id FROM t WHERE n = 2") == *t_n_md5_idx* ]]; }
wait_for 60 has_new_index "$(port_of "$second")"
wait_for 60 says "$(port_of "$second")" "SELECT n_dead_tup FROM pg_stat_user_tables WHERE relname = 't'" 0
ledger_start --clients 2 --damage
stop_node "$second"
spoil "$second" page "$IN_INDEX"
spoil "$second" row-map 'row number 3001.'
spoil "$second" page-map 'row number 3001.'
launch "$second"
make_primary "$second"
scrub_says "$second" 'repair;'
wait_for 30 grep -q 'the primary hands over to' "$DIR/$second/logs/rustydb.log"
expect_repair "$second" 1 "repaired 3 bad pages.* 0 rows fetched;"
all_agree

say "a statement on the primary meets a heap page, while its table is written"
restart_with "$second" storage 'buffer_pool_pages = 64'
make_primary "$second"
while :; do
    sql "$(port_of "$first")" "UPDATE t SET n = n WHERE id = $((RANDOM % 2000))" && sleep 0.05
done >/dev/null 2>&1 &
HELPERS+=($!)
writer=$!
must "$(port_of "$second")" CHECKPOINT
must "$(port_of "$second")" "SELECT count(*) FROM t WHERE id < 2000 AND upper(md5(what)) > ''" >/dev/null
pid=$(node_pid "$second")
spoil "$second" page 'row number 5'
said=$(content "$(port_of "$second")" 2>/dev/null) && equal "rows that were served" "$WANTED" "$said"
expect_repair "$second" 2 "[1-9][0-9]* rows fetched from n"
equal "the server's process" "$pid" "$(node_pid "$second")"
kill "$writer"
ledger_end
all_agree

say "a repair waits for a member with the rows, serves nothing meanwhile, and outlives a kill"
others=$(node_names | grep -vx "$second")
waits() { grep -c 'rows are lacking' "$DIR/$second/logs/rustydb.log"; }
before=$(waits)
waits_again() { [ "$(waits)" -gt "$before" ]; }
make_primary "$first"
open_session 1 "$(port_of "$second")"
expect 1 "SET application_name = connected" SET
# shellcheck disable=SC2086
kill_node $others
spoil "$second" page 'row number 4'
send 1 "SELECT count(*) FROM t WHERE what <> ''"
wait_for 30 waits_again
close_session 1
refuses() { [[ $(content "$(port_of "$second")" 2>&1) == *'FATAL:  this node is repairing its pages'* ]]; }
wait_for 30 refuses
kill_node "$second"
cp "$DIR/$second/data/raft/repair" "$WORK/note"
for name in $(node_names); do launch "$name"; done
expect_repair "$second" 3 "[1-9][0-9]* rows fetched from n"
all_agree

say "all members lack rows at once, each other ones: a member gives its rows before it repairs"
# A deleted row would not do: its bytes may be only in slots that no checkpoint needs.
equal "rows to spoil" 3 "$(must "$P" "SELECT count(*) FROM t WHERE id IN (1500, 2500, 3500)")"
must "$P" CHECKPOINT 2>/dev/null
cluster local down >/dev/null || fail "local down"
for i in 1 2 3; do
    spoil n$i page "row number ${i}500."
    cp "$WORK/note" "$DIR/n$i/data/raft/repair" # as if a statement had met the page
done
for name in $(node_names); do launch "$name"; done
wait_for 90 all_healthy
all_agree
grep -q 'gives its rows first' "$DIR"/*/logs/rustydb.log || fail "no member has given its rows first"
[ -z "$(ls "$DIR"/*/data/raft/damaged 2>/dev/null)" ] || fail "a node is marked as damaged"
