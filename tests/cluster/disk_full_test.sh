#!/usr/bin/env bash
# disk_full_test.sh: a disk that fills up (a small tmpfs: as root or with sudo). Growth
# is refused early with 53100, reads, deletes and drops go on, nothing acknowledged is lost, and it
# recovers by itself when there is room.
source "$(dirname "$0")/lib.sh"
mkdir -p "$DIR"
as_root=()
[ "$(id -u)" = 0 ] || as_root=(sudo)
"${as_root[@]}" mount -t tmpfs -o "size=160m,uid=$(id -u)" none "$DIR" || fail "no tmpfs can be mounted"
also_clean_up() {
    timeout 60 "$BIN/rusty-db-cluster" local down --dir "$DIR" >/dev/null 2>&1
    cp "$DIR/cluster.json" "$WORK/" 2>/dev/null
    "${as_root[@]}" umount -l "$DIR"
}
P=${PORT:-$(free_base)} || fail "no free ports"
mkdir -p "$DIR/n1/conf"
cat >"$DIR/n1/conf/rustydb.toml" <<EOF
[instance]
name = "n1"
[server]
listen_port = $P
api_port = $((P + 1000))
[clustering]
listen_port = $((P + 2000))
seeds = ["n1=127.0.0.1:$((P + 2000))"]
[storage]
buffer_pool_pages = 1024
[wal]
max_segment_mb = 8
keep_mb = 64
EOF
PORT=$P up 1
must "$P" "CREATE TABLE t (a serial PRIMARY KEY, b text); CREATE TABLE other (a int); CREATE INDEX its_only ON other (a); INSERT INTO other VALUES (1)"
must "$P" "CREATE TABLE days (a int) PARTITION BY LIST (a); CREATE TABLE day1 PARTITION OF days FOR VALUES IN (1); INSERT INTO days VALUES (1)"
for ((i = 0; i < 400; i++)); do
    said=$(sqlstate_of "$P" "INSERT INTO t (b) SELECT repeat('x', 1000) FROM generate_series(1, 1000)")
    [ "$said" = ok ] || break
done
equal "what a disk that fills up says" 53100 "$said"
say "$i times 1000 rows went in; $(df --output=avail -m "$DIR" | tail -n 1 | xargs) MiB are left"
rows=$((i * 1000))
equal "rows" $rows "$(must "$P" 'SELECT count(*) FROM t')"
equal "an update" 53100 "$(sqlstate_of "$P" "UPDATE other SET a = 2")"
equal "a delete" ok "$(sqlstate_of "$P" "DELETE FROM other")"
equal "a checkpoint" ok "$(sqlstate_of "$P" "CHECKPOINT")"
# These change more pages than the disk has room for.
equal "a delete on most pages" ok "$(sqlstate_of "$P" "DELETE FROM t WHERE a % 4 = 0")"
equal "its vacuum" ok "$(sqlstate_of "$P" "VACUUM t")"
rows=$((rows * 3 / 4))
kill_node n1
cluster local start n1 --dir "$DIR" || fail "start"
wait_for 30 answers "$P"
equal "rows after kill -9" $rows "$(must "$P" 'SELECT count(*) FROM t')"
"${as_root[@]}" mount -o remount,size=400m "$DIR" || fail "remount"
wait_for 30 sql "$P" "INSERT INTO other VALUES (3)"
equal "a row again" 3 "$(must "$P" 'SELECT a FROM other')"

used_mb() { df --output=used -m "$DIR" | tail -n 1 | xargs; }
# leave_mb N: writers are refused below 32 MiB, and admitted again from 40 MiB on.
leave_mb() { "${as_root[@]}" mount -o "remount,size=$(($(used_mb) + $1))m" "$DIR" || fail "remount"; }
uses_less() { [ "$(used_mb)" -lt "$1" ]; }

say "the reserve of free slots goes back when the disk is nearly full"
must "$P" "CREATE TABLE small AS SELECT * FROM t LIMIT 5000; CHECKPOINT"
must "$P" "DROP TABLE small"
must "$P" "VACUUM FULL other"
before_mb=$(used_mb)
leave_mb 30
wait_for 30 uses_less $((before_mb - 3))

say "the statements that make room may change the catalogs"
leave_mb 20
refuses_growth() { [ "$(sqlstate_of "$P" "BEGIN; CREATE TABLE more (); ROLLBACK")" = 53100 ]; }
wait_for 30 refuses_growth
mkdir "$WORK/volume"
for statement in "DROP INDEX its_only" "ALTER TABLE days DETACH PARTITION day1" "CREATE TABLESPACE volume LOCATION '$WORK/volume'" \
    "ALTER TABLE day1 SET TABLESPACE volume" "ALTER SYSTEM SET maintenance_mode = read_only" "ALTER SYSTEM RESET ALL"; do
    must "$P" "$statement"
done
equal "rows after a DROP" 53100 "$(sqlstate_of "$P" "DROP TABLE days; INSERT INTO other VALUES (4)")"

say "VACUUM FULL needs no room for a second copy of the dropped values"
leave_mb 56
wait_for 30 sql "$P" "ALTER TABLE t DROP b"
before_mb=$(used_mb)
must "$P" "VACUUM FULL t"
uses_less $((before_mb - rows / 2000)) || fail "$(used_mb) of $before_mb MiB are still used"
must "$P" "DROP TABLE t"

say "a DROP frees room on a disk that is full to the byte"
# fill_up: after the node has seen the disk nearly full, and has given its free slots back.
fill_up() {
    leave_mb 28
    wait_for 30 refuses_growth
    must "$P" CHECKPOINT
    must "$P" CHECKPOINT
    cat /dev/zero >"$DIR/filler" 2>/dev/null
    before_mb=$(used_mb)
}
for statement in "DROP TABLE t" "DROP SNAPSHOT s"; do
    leave_mb 150
    wait_for 30 sql "$P" "CREATE TABLE t AS SELECT repeat('x', 1000) FROM generate_series(1, 10000)"
    [ "$statement" = "DROP TABLE t" ] || for first in "CREATE SNAPSHOT s" CHECKPOINT "DROP TABLE t"; do must "$P" "$first"; done
    fill_up
    must "$P" "$statement"
    wait_for 60 uses_less $((before_mb - 8))
    rm "$DIR/filler"
done
