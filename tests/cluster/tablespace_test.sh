#!/usr/bin/env bash
# tablespace_test.sh: three nodes share one volume (a small tmpfs: as root or with sudo), and one of them encrypts. Bytes
# move; a kill, a missing folder, a missing directory, a full volume, a bad page, a resync and a restore lose nothing.
source "$(dirname "$0")/backup_lib.sh"
VOLUME=$WORK/data2
as_root=()
[ "$(id -u)" = 0 ] || as_root=(sudo)
mount_volume() { "${as_root[@]}" mount -t tmpfs -o "size=$1,uid=$(id -u)" none "$VOLUME" || fail "no tmpfs can be mounted"; }
also_clean_up() { while "${as_root[@]}" umount -l "$VOLUME" 2>/dev/null; do :; done; }
tell() { ok psql -XAt -v ON_ERROR_STOP=1 -p "$P" -c "$1"; }
usage() { sql "$(port_of "$1")" "SELECT $2 FROM v_tablespace_usage WHERE tablespace_name = '${3:-data2}'"; }
usage_is() { [ "$(usage "$1" "$2" "${4:-data2}")" = "$3" ]; }
kib() { du -sk "$1" | cut -f1; }
folders() { find "$1" -mindepth 1 -maxdepth 1 -name 'rustydb_*' | wc -l; }
reads_here() { PGOPTIONS="-c rustydb.read_consistency=local" sql "$(port_of "$1")" "$2"; }
has_rows() { [ "$(reads_here "$1" "SELECT count(*), count(DISTINCT words) FROM t")" = "$ROWS|$ROWS" ]; }
holds_table() { sql "$(port_of "$1")" CHECKPOINT && usage_is "$1" 'used_bytes > 3e6' t; }
let_n1_lead() { [ "$(primary_name)" = n1 ] || ok rusty-db-cluster --switchover --from "$(primary_name)" --to n1; }
ROWS=4000
mkdir "$VOLUME" "$WORK/late" "$WORK/mapped"
mount_volume 64m
mkdir "$VOLUME/lost+found"
new_key >"$WORK/master.key"
up 3
wait_for 30 all_healthy
let_n1_lead

say "a node that is down, and then lacks the directory, keeps the pages until the directory comes"
refused 'n2: directory "/no/such" does not exist' psql -X -p "$P" -c "CREATE TABLESPACE data2 LOCATION '/no/such'"
refused 'inside the data directory' psql -X -p "$P" -c "CREATE TABLESPACE data2 LOCATION '$DIR/n2/data/wal'"
kill_node n3
tell "CREATE TABLESPACE late LOCATION '$WORK/late'"
said 'n2: created'
said 'n3: did not answer'
tell "CREATE TABLE small TABLESPACE late AS SELECT 1 AS n"
tell CHECKPOINT
# n1 and n2 follow their folders to another place, so that only n3 misses the directory.
stop_all
mv "$WORK/late" "$WORK/away"
sed -i "s|^$WORK/late/|$WORK/away/|" "$DIR"/n[12]/data/pages/*.link
up_again
wait_for 30 all_healthy
let_n1_lead
wait_for 30 grep -q 'keeps the pages of tablespace "late" in its data directory' "$DIR/n3/logs/rustydb.log"
wait_for 30 reads_here n3 "TABLE small"
tell CHECKPOINT
equal "status" 'no folder' "$(usage n3 status late)"
mkdir "$WORK/late"
wait_for 30 usage_is n3 'status, used_bytes > 0' 'online|t' late
tell "DROP TABLE small"

say "a move takes the bytes to the volume on every node, and returns their old space"
wait_for 30 all_healthy
tell "CREATE TABLESPACE data2 LOCATION '$VOLUME/'"
equal "folders" 3 "$(folders "$VOLUME")"
tell "CREATE TABLE t (id int PRIMARY KEY, words text);
    INSERT INTO t SELECT g, 'confidential ' || g || ' ' || repeat(md5(g::text), 25) FROM generate_series(1, $ROWS) g"
tell CHECKPOINT
before=$(kib "$DIR/n1/data/pages")
ok rusty-db-backup --port "$P" --type full --output "$B/full"
ok psql -X -p "$(port_of n2)" -c "ALTER TABLE t MOVE TABLESPACE data2"
for name in n1 n2 n3; do
    said "$name: moved the pages"
    [ "$(kib "$(usage $name folder)")" -gt 3000 ] || fail "the bytes of $name are not on the volume"
done
gave_back() { sql "$P" CHECKPOINT && [ "$(kib "$DIR/n1/data/pages")" -lt $((before - 2000)) ]; }
wait_for 30 gave_back
ok rusty-db-backup --port "$P" --type incremental --output "$B/more" --verify
equal "folders after --verify" 3 "$(folders "$VOLUME")"

say "a node is killed during a move, and does not find its folder"
folder=$(usage n2 folder)
timeout 60 psql -Xq -p "$P" -c "ALTER INDEX t_pkey SET TABLESPACE data2" -c "ALTER TABLE t SET TABLESPACE pg_default" \
    -c "ALTER TABLE t SET TABLESPACE data2" >"$WORK/moves" 2>&1 &
mover=$!
sleep "0.$((RANDOM % 3))$((RANDOM % 10))"
kill_node n2
wait $mover || fail "the moves: $(cat "$WORK/moves")"
mv "$folder" "$VOLUME/hidden" # an empty mount would also hide the files of the nodes that run
rusty-db-cluster local start n2 >/dev/null 2>&1
wait_for 20 grep -qrF "Mount the volume at \"$VOLUME\"" "$DIR/n2/logs"
wait_for 20 stopped n2
equal "folders without that of n2" 2 "$(folders "$VOLUME")"
mv "$VOLUME/hidden" "$folder"
ok rusty-db-cluster local start n2
tell "ALTER INDEX t_pkey SET TABLESPACE pg_default"
wait_for 30 holds_table n2

say "it repairs a bad page in its tablespace"
wait_for 30 all_healthy
tell "ALTER INDEX t_pkey SET TABLESPACE data2"
said 'n2: moved'
folder=$(usage n2 folder)
kill_node n2
python3 - "$folder" <<'PY' || fail "spoiling"
import glob, sys
for path in glob.glob(sys.argv[1] + "/slots.*"):
    data = open(path, "rb").read()
    open(path, "r+b").write(data.replace(b"confidential 2000 ", b"confidential 2ooo "))
PY
ok rusty-db-cluster local start n2
wait_for 60 has_rows n2
grep -q " repair: " "$DIR/n2/logs/rustydb.log" || fail "n2 has repaired nothing"
wait_for 30 holds_table n2

say "a resync fills a new folder, encrypted, and removes the old one"
configure n3 storage 'encryption_enabled = true' "encryption_key_file = \"$WORK/master.key\""
wait_for 30 all_healthy
let_n1_lead
ok rusty-db-cluster resync n3 --force --discard
wait_for 30 has_rows n3
wait_for 30 holds_table n3
equal "folders after the resync" 3 "$(folders "$VOLUME")"
! grep -qr confidential "$(usage n3 folder)" || fail "the encrypted node's tablespace shows a value"

say "a location that hangs is refused, and holds nothing else up"
mkdir "$WORK/hangs"
hang_thread n2 locations %file
refused 'node "n2" has not finished the check' psql -X -p "$P" -c "CREATE TABLESPACE hangs LOCATION '$WORK/hangs'"
tell "ALTER SYSTEM RESET scrub_rate_mb"
said "NOTICE:  n2"
let_go

say "a full volume refuses growth of its tables alone"
cat /dev/zero >"$VOLUME/filler" 2>/dev/null
for name in n1 n2 n3; do wait_for 30 usage_is $name status full; done
monitors_see_it() {
    [ "$(sql "$P" "SELECT status, a.value, b.value > 80 FROM v_database_health, v_metrics a, v_metrics b
        WHERE component = 'disk' AND a.name = 'disk_refuses_growth' AND b.name = 'disk_usage_percent'")" = "unhealthy|1|t" ]
}
wait_for 30 monitors_see_it
equal "an insert" 53100 "$(sqlstate_of "$P" "INSERT INTO t VALUES (0, 'no room')")"
tell "CREATE TABLE other AS SELECT 1 AS n"
equal "a move into it" 53100 "$(sqlstate_of "$P" "ALTER TABLE other SET TABLESPACE data2")"
tell "DELETE FROM t WHERE id = 1"
tell CHECKPOINT
rm "$VOLUME/filler"
wait_for 30 sql "$P" "INSERT INTO t VALUES (1, 'room again')"
expect_one_hash

say "a restore makes folders of its own, where the mapping says"
restore() { "$@" rusty-db-restore --input "$B/more" --data-dir "$WORK/restored" --force --verify "${mapping[@]}"; }
mapping=(--tablespace-mapping "$VOLUME=$WORK/none")
restore refused "$WORK/none"
mapping=(--tablespace-mapping "/mistyped=$WORK/mapped")
restore refused 'no tablespace at "/mistyped"'
mapping=()
restore ok
equal "folders beside the live ones" 4 "$(folders "$VOLUME")"
mapping=(--tablespace-mapping "$VOLUME=$WORK/mapped,$WORK/away=$WORK/mapped")
restore ok
equal "folders after the second restore" "3 2" "$(folders "$VOLUME") $(folders "$WORK/mapped")"
[ "$(kib "$WORK/mapped")" -gt 3000 ] || fail "the restored bytes are not in the new location"
ok rusty-db-export --port "$P" --schema-only
! grep -q data2 "$WORK/said" || fail "an export names the tablespace"
ok rusty-db-export --port "$P" --schema-only --tablespaces
said 'SET default_tablespace = data2'

say "the members of a restored cluster take its checkpoint, with its mapping"
stop_all
ok rusty-db-restore --input "$B/more" --data-dir "$DIR/n1/data" --force "${mapping[@]}"
for name in n2 n3; do xargs rm -r "$DIR/$name/data" < <(cat "$DIR/$name"/data/pages/*.link); done
up_again
for name in n1 n2 n3; do
    wait_for 30 has_rows $name
    equal "$name" "$WORK/mapped|t" "$(usage $name 'location, used_bytes > 3e6')"
done
! grep -qr confidential "$(usage n3 folder)" || fail "the encrypted node's tablespace shows a value"
equal "the old volume" lost+found "$(ls "$VOLUME")"

say "DROP TABLESPACE removes the folders, once no snapshot needs them"
wait_for 30 all_healthy
tell "CREATE SNAPSHOT kept"
tell CHECKPOINT # until one pins its pages, DROP TABLESPACE may move them out
tell "DROP TABLE t"
tell "DROP TABLESPACE data2"
said 'n1: keeps the folder'
equal "rows of the snapshot" $ROWS "$(must "$P" "SELECT count(*) FROM t AS OF SNAPSHOT kept")"
tell "DROP SNAPSHOT kept"
tell "DROP TABLESPACE late"
only_those_of_the_first_restore() { [ "$(folders "$WORK/mapped")" = 2 ]; }
wait_for 30 only_those_of_the_first_restore
