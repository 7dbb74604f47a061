#!/usr/bin/env bash
# full_primary_test.sh: the volume of the primary's log fills up (a small tmpfs: as root or with sudo) while the others
# have room: it hands over, growth goes on there, and it comes back when it has room again. A checkpoint
# of another member can be moved onto that volume. A replica without room for its log or its vote waits for room.
source "$(dirname "$0")/lib.sh"
small=$DIR/n1/data/wal
mkdir -p "$small"
as_root=()
[ "$(id -u)" = 0 ] || as_root=(sudo)
"${as_root[@]}" mount -t tmpfs -o "size=900m,uid=$(id -u)" none "$small" || fail "no tmpfs can be mounted"
also_clean_up() {
    timeout 60 "$BIN/rusty-db-cluster" local down --dir "$DIR" >/dev/null 2>&1
    "${as_root[@]}" umount -l "$small" "$DIR/n1/data/raft" 2>/dev/null
}
up 3
now=$(primary_name)
[ "$now" = n1 ] || cluster --switchover --from "$now" --to n1 --dir "$DIR" >/dev/null || fail "switchover to n1"
must "$P" "CREATE TABLE t (a text)"
left_mb=$(df --output=avail -m "$small" | tail -n 1)
head -c "$((left_mb - 4))M" /dev/zero >"$small/filler"
wait_for 30 a_primary_that_is_not n1
grep -q 'hands over.*its disk is nearly full' "$DIR/n1/logs/rustydb.log" || fail "n1 does not say why"
must "$(port_of n2)" "INSERT INTO t SELECT repeat('x', 1000) FROM generate_series(1, 2000)"
rm "$small/filler"
wait_for 30 all_healthy
expect_one_hash

for name in n1 n2 n3; do restart_with $name wal "keep_mb = 64" "max_segment_mb = 8"; done
cluster local stop n1 --dir "$DIR" >/dev/null || fail "local stop"
rm -rf "${small:?}"/* "$DIR/n1/data/pages" "$DIR/n1/data/raft"
mkdir "$DIR/n1/data/raft"
"${as_root[@]}" mount -t tmpfs -o "size=1m,uid=$(id -u)" none "$DIR/n1/data/raft" || fail "no tmpfs can be mounted"
log_has_begun_anew() {
    sql "$(port_of n2)" "TRUNCATE t; INSERT INTO t SELECT repeat('x', 1000) FROM generate_series(1, 20000)"
    ! ls "$DIR"/n[23]/data/wal/0000000000000001.seg
}
wait_for 120 log_has_begun_anew
up_again
wait_for 60 all_healthy
grep -q 'took the place of what this data directory had' "$DIR/n1/logs/rustydb.log" || fail "n1 came back without a checkpoint"
expect_one_hash

resize_log_volume_to_its_use() { "${as_root[@]}" mount -o "remount,size=$(df --output=used -k "$small" | tail -n 1 | xargs)k" "$small" || fail "remount"; }
advises() { [[ $(sql "$(port_of n2)" "SELECT advice FROM v_cluster_troubles WHERE trouble = '$1'") == "$2"* ]]; }
say "a replica has no room for its log for longer than other shortages may last"
primary_is n2 || cluster switchover --from "$(primary_name)" --to n2 >/dev/null || fail "switchover to n2"
resize_log_volume_to_its_use
must "$(port_of n2)" "INSERT INTO t SELECT repeat('x', 1000) FROM generate_series(1, 20000)"
wait_for 30 grep -q 'the log waits' "$DIR/n1/logs/rustydb.log"
sleep 11 # SHORTAGE_PATIENCE_MS
advises 'log write hangs' 'make room on the disk of n1' || fail "the next step is not to make room"
! grep 'this member stops' "$DIR/n1/logs/rustydb.log" || fail "n1 has not waited"
"${as_root[@]}" mount -o remount,size=900m "$small" || fail "remount"
wait_for 60 all_healthy

say "a replica has no room for a new term"
cat /dev/zero >"$DIR/n1/data/raft/filler" 2>/dev/null
resize_log_volume_to_its_use
wait_for 30 advises 'disk full' 'make room on the disk of n1'
cluster switchover --from n2 --to n3 -p "$(port_of n2)" >/dev/null || fail "switchover to n3"
wait_for 30 grep -q 'waits for room' "$DIR/n1/logs/server.out"
wait_for 30 advises 'not reached' 'make room on the disk of n1'
"${as_root[@]}" mount -o remount,size=900m "$small" || fail "remount"
rm "$DIR/n1/data/raft/filler"
wait_for 60 all_healthy
expect_one_hash
