#!/usr/bin/env bash
# damage_test.sh: damage beyond repair in a data file, in the log, in a copy of the root. It is found,
# named with its place, never served; the node stops and stays stopped; the others go on.
source "$(dirname "$0")/lib.sh"

# flip FILE NEEDLE: changes one byte behind each place where NEEDLE is; fails if it is nowhere.
flip() {
    python3 - "$1" "$2" <<'PY'
import sys
path, needle = sys.argv[1], sys.argv[2].encode()
data = bytearray(open(path, "rb").read())
at, count = data.find(needle), 0
while at >= 0:
    data[at + len(needle) - 1] ^= 0x20
    count += 1
    at = data.find(needle, at + len(needle))
open(path, "r+b").write(data)
sys.exit(0 if count > 0 else 1)
PY
}

# refuses NODE TEXT: its start ends, and one of its logs says TEXT.
refuses() {
    cluster local start "$1" --dir "$DIR" >/dev/null 2>&1
    wait_for 20 grep -qE "$2" -r "$DIR/$1/logs"
    wait_for 20 stopped "$1"
}

up 3
must "$P" "CREATE TABLE t (id int PRIMARY KEY, what text);
    INSERT INTO t SELECT g, CASE g WHEN 5 THEN 'forge behind this: 12345' ELSE 'row number ' || g END FROM generate_series(1, 20000) g"
wait_for 20 all_healthy
primary=$(primary_name)
read -r first second <<<"$(node_names | grep -vx "$primary" | paste -sd' ')"
others() { must "$(port_of "$primary")" "INSERT INTO t VALUES ($1, 'written by the others')"; }

say "a byte of a heap page of what becomes the primary; a second row is wrong, so the repair fails its proof"
port=$(port_of "$first")
must "$port" "CHECKPOINT"
cluster local stop "$first" --dir "$DIR" >/dev/null || fail "local stop"
flip "$DIR/$first/data/pages/slots.0000" 'row number 10000' || fail "the row is not in the slot file"
python3 "$ROOT/tests/cluster/spoil.py" "$DIR/$first" forge 'forge behind this: ' || fail "forging a row"
cluster local start "$first" --dir "$DIR" >/dev/null || fail "local start"
wait_for 20 answers "$port"
wait_for 20 all_healthy
cluster --switchover --from "$primary" --to "$first" --dir "$DIR" >/dev/null || fail "switchover"
said=$(psql -X -v VERBOSITY=verbose -p "$port" -c "SELECT count(*), max(what) FROM t" 2>&1)
[[ $said == *"XX001: page "*"fails its check"* ]] || fail "the damage is not named: $said"
[[ $said =~ "DETAIL:  Page "[0-9]+" of space "[0-9]+" (heap of table "[0-9]+"), slot "[0-9]+ ]] ||
    fail "the place is not named: $said"
[[ $said != *'('*' row'* ]] || fail "rows were served: $said"
wait_for 20 stopped "$first"
wait_for 20 a_primary_that_is_not "$first"
primary=$(primary_name)
second=$(node_names | grep -vx -e "$primary" -e "$first")
others 30001

say "it does not come back"
refuses "$first" 'this data directory was found damaged: the pages cannot be repaired: the rows do not add up'

say "one copy of the root, then both"
cluster local stop "$second" --dir "$DIR" >/dev/null || fail "local stop"
root=$DIR/$second/data/pages/root
printf 'x' | dd of="$root" bs=1 seek=100 conv=notrunc status=none
printf 'x' | dd of="$root" bs=1 seek=8292 conv=notrunc status=none # first copies of both pairs
cluster local start "$second" --dir "$DIR" >/dev/null || fail "local start"
wait_for 20 answers "$(port_of "$second")"
others 30002
equal "rows after the root's first copy was lost" 20002 "$(must "$(port_of "$primary")" 'SELECT count(*) FROM t')"
kill_node "$second"
cp "$root" "$WORK/root"
for at in 100 4196 8292 12388; do
    printf 'y' | dd of="$root" bs=1 seek=$at conv=notrunc status=none
done
refuses "$second" 'no copy of the newest checkpoint root can be read'
cp "$WORK/root" "$root"

say "a byte of the log"
wal=$(ls "$DIR/$second/data/wal/"* | head -n 1)
cp "$wal" "$WORK/wal"
flip "$wal" 'row number 777' || fail "the row is not in the log"
refuses "$second" 'log segment [0-9a-f]+ is damaged'
cp "$WORK/wal" "$wal"
cluster local start "$second" --dir "$DIR" >/dev/null || fail "local start with the log as it was"
wait_for 20 answers "$(port_of "$second")"
others 30003

say "the damaged node comes back by resync, and no other does by mistake"
wait_for 20 answers "$(port_of "$second")"
cluster resync "$second" --dir "$DIR" >/dev/null 2>"$WORK/refused" && fail "resync of a node that runs"
grep -q 'runs: --force stops it' "$WORK/refused" || fail "resync of a node that runs: $(cat "$WORK/refused")"
kill_node "$second"
cluster resync "$first" --dir "$DIR" >/dev/null 2>"$WORK/refused" && fail "resync though the copy may be needed"
[ -e "$DIR/$first/data/raft/damaged" ] || fail "the refused resync touched the data"
cluster resync "$second" --dir "$DIR" >/dev/null 2>"$WORK/refused" && fail "resync of a sound node"
grep -q 'not known to be damaged' "$WORK/refused" || fail "resync of a sound node: $(cat "$WORK/refused")"
cluster local start "$second" --dir "$DIR" >/dev/null || fail "local start"
two_healthy() { [ "$(must "$(port_of "$primary")" "SELECT count(*) FROM v_cluster_nodes WHERE status = 'healthy'")" = 2 ]; }
wait_for 30 two_healthy
flock "$DIR" "$BIN/rusty-db-cluster" resync "$first" 2>/dev/null && fail "two resyncs at once"
mv "$DIR/$first/data" "$WORK/volume" && ln -s "$WORK/volume" "$DIR/$first/elsewhere"
printf '[paths]\ndata_dir = "elsewhere"\n' >>"$DIR/$first/conf/rustydb.toml"
said=$(cluster resync "$first" --dir "$DIR" -o json) || fail "resync $first"
[[ $said == *'"voter": true'* ]] || fail "resync says: $said"
[ -e "$(sed -n 's/.*"old_data": "\(.*\)".*/\1/p' <<<"$said")/raft/damaged" ] || fail "the old data is not where resync says: $said"
[ -d "$WORK/volume/wal" ] || fail "the new data is not where the old was"
wait_for 30 all_healthy
expect_one_hash
cluster local stop "$first" >/dev/null || fail "local stop"
mv "$WORK/volume/raft" "$WORK/raft" && ln -s "$WORK/raft" "$WORK/volume/raft"
theirs=("$WORK"/volume/{notes,wal/a.seg,pages/slots.txt,raft/notes,{pages,temp}/lost+found/1})
mkdir "$WORK"/volume/{pages,temp}/lost+found && touch "${theirs[@]}"
cluster resync "$first" --force --discard >/dev/null || fail "resync --discard"
ls "${theirs[@]}" >/dev/null || fail "the resync has removed files of others"
expect_one_hash
