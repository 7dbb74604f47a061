#!/usr/bin/env bash
# removed_files_test.sh: files of a running node are replaced or removed. A primary hands over and ends, and comes back
# by resync. A node alone refuses commits, and keeps its rows readable.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
logged() { grep -q " ERROR .*$2" "$DIR/$1/logs/rustydb.log"; }

say "the log of the primary is replaced"
up 3
must "$P" "CREATE TABLE t AS SELECT 1 AS n"
hurt=$(primary_name) || fail "no primary"
wal=$DIR/$hurt/data/wal
mkdir "$WORK/log" && touch "$WORK/log/notes" "$WORK/log/0000000000000001.seg"
mv "$wal" "$WORK/former" && ln -s "$WORK/log" "$wal"
wait_for 30 logged "$hurt" "$wal/"
wait_for 30 stopped "$hurt"
wait_for 30 a_primary_that_is_not "$hurt"

say "a resync keeps the link and the files of others, and sets the old log aside"
wait_for 30 cluster resync "$hurt" --force --wait 0
[ -L "$wal" ] && [ -e "$wal/notes" ] || fail "the link or the notes are gone"
ls "$DIR/$hurt"/data.*/wal/0000000000000001.seg >/dev/null || fail "the old log is not with the old data"
wait_for 60 all_healthy
expect_one_hash

say "an older copy is written over the log of one node, and the pages of another are cut short"
read -r first second < <(node_names | grep -vx "$hurt" | xargs)
cp -r "$DIR/$first/data/wal" "$WORK/older"
must "$P" "INSERT INTO t VALUES (2)"
expect_one_hash
for file in "$WORK"/older/*.seg; do dd if="$file" of="$DIR/$first/data/wal/${file##*/}" bs=1M conv=notrunc status=none; done
truncate -s 4096 "$DIR/$second/data/pages/slots.0000"
wait_for 30 logged "$first" 'seg" was overwritten'
wait_for 30 logged "$second" 'slots.0000" was overwritten'
wait_for 30 stopped "$first"
wait_for 30 stopped "$second"

say "the vote of the third node is removed"
notices_vote() { rm -f "$DIR/$hurt/data/raft/state" && logged "$hurt" 'raft/state" was removed'; } # an election writes it anew
wait_for 30 notices_vote
cluster local down >/dev/null || fail "local down"

say "the data directory of a node alone is removed"
rm -r "$DIR"
up 1
must "$P" "CREATE TABLE t AS SELECT 1 AS n"
open_session 1 "$P"
expect 1 "BEGIN; UPDATE t SET n = 2" "BEGIN"
mv "$DIR/n1/data" "$WORK/removed"
wait_for 30 logged n1 "$DIR/n1/data/"
export PGOPTIONS='-c rustydb.read_consistency=local'
has_stepped_down() { [ "$(sql "$P" "SELECT value FROM v_metrics WHERE name = 'is_primary'")" = 0 ]; }
wait_for 30 has_stepped_down
expect 1 "COMMIT" "ERROR"
close_session 1
equal "the node" "unhealthy|t" "$(sql "$P" "SELECT status, alarm IS NOT NULL FROM v_cluster_nodes")"
equal "the rows" 1 "$(sql "$P" "SELECT n FROM t")"
said=$(cluster status)
[[ $said != *recover* ]] || fail "status advises a forced recovery: $said"
for statement in CHECKPOINT "INSERT INTO t VALUES (3)"; do
    said=$(sql "$P" "$statement" 2>&1) && fail "$statement succeeds"
    [[ $said == *"Save the rows"* ]] || fail "$statement does not name the way out: $said"
done
PGOPTIONS=''
kill_node n1

# older_copy_is_noticed FILE [restart]: the copy keeps the inode and the size.
older_copy_is_noticed() {
    say "an older copy is written over $*"
    rm -r "$DIR"
    up 1
    local file
    file=$(compgen -G "$DIR/n1/data/$1" | head -1)
    must "$P" "CREATE TABLE t AS SELECT 1 AS n"
    must "$P" CHECKPOINT
    cp "$file" "$WORK/copy"
    must "$P" "UPDATE t SET n = 2"
    must "$P" CHECKPOINT
    if [ $# = 2 ]; then
        kill_node n1
        up_again
    fi
    truncate -r "$file" "$WORK/copy"
    dd if="$WORK/copy" of="$file" bs=1M conv=notrunc status=none
    wait_for 30 logged n1 "$file\" was overwritten"
    kill_node n1
}
older_copy_is_noticed pages/slots.0000
older_copy_is_noticed pages/slots.0000 restart
older_copy_is_noticed pages/root
older_copy_is_noticed 'wal/*.seg' restart
older_copy_is_noticed raft/identity restart

say "an older copy that differs in one page is put right from memory"
rm -r "$DIR"
up 1
mkdir "$WORK/space"
must "$P" "CREATE TABLESPACE space LOCATION '$WORK/space'"
must "$P" "CREATE TABLE t TABLESPACE space AS SELECT 0 AS n"
must "$P" CHECKPOINT
file=$(compgen -G "$WORK/space/*/slots.*")
for n in 1 2 3 4 5; do
    cp "$file" "$WORK/copy"
    must "$P" "UPDATE t SET n = $n"
    must "$P" CHECKPOINT
done
dd if="$WORK/copy" of="$file" bs=1M conv=notrunc status=none
wait_for 30 logged n1 "good copies replace them"
must "$P" CHECKPOINT
kill_node n1
up_again
equal "the row" 5 "$(must "$P" "TABLE t")"
kill_node n1

say "the list of members is cut short"
rm -r "$DIR"
up 1
: >"$DIR/n1/data/raft/members"
wait_for 30 logged n1 'members" was overwritten'
