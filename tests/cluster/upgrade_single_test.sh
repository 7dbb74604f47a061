#!/usr/bin/env bash
# upgrade_single_test.sh: a node alone, on a small tmpfs (as root or with sudo). Its upgrade needs room on the disk and
# --accept-downtime. Once finalize is in its log, an older binary names the version it needs, also without a checkpoint.
source "$(dirname "$0")/upgrade_lib.sh"
CLUSTER=$BIN/rusty-db-cluster
mkdir -p "$DIR"
as_root=()
[ "$(id -u)" = 0 ] || as_root=(sudo)
"${as_root[@]}" mount -t tmpfs -o "size=600m,uid=$(id -u)" none "$DIR" || fail "no tmpfs can be mounted"
also_clean_up() {
    timeout 60 "$CLUSTER" local down --dir "$DIR" >/dev/null 2>&1
    "${as_root[@]}" umount -l "$DIR"
}
up_installed 1
must "$P" "CREATE TABLE kept AS SELECT 42 AS n"

refused 'only 0 of 1 voters are ready.*--accept-downtime' "$CLUSTER" upgrade --to 0.6.2
"${as_root[@]}" mount -o remount,size=250m "$DIR" || fail "the tmpfs cannot shrink"
refused 'too little room for a restart.*Free [0-9]+ MiB' "$CLUSTER" upgrade --to 0.6.2 --accept-downtime --dry-run
"${as_root[@]}" mount -o remount,size=700m "$DIR" || fail "the tmpfs cannot grow"
pid=$(node_pid n1)
cluster upgrade --to 0.6.2 --accept-downtime >/dev/null || fail "the upgrade"
equal "the process" "$pid" "$(node_pid n1)"

# The pages are put back to a checkpoint from before finalize, as a kill right after it leaves them.
cluster local stop n1 >/dev/null || fail "stopping n1"
cp -r "$DIR/n1/data/pages" "$WORK/pages"
up_again
cluster finalize >/dev/null || fail "finalize"
must "$P" "INSERT INTO kept VALUES (43)"
kill_node n1
rm -r "$DIR/n1/data/pages" "$DIR/n1/current"
cp -r "$WORK/pages" "$DIR/n1/data/pages"
refused 'the cluster needs RustyDB 0.6.2 or newer, and this is RustyDB 0.6.1' "$BIN/rusty-db-server" --home "$DIR/n1"
start_as n1 0.6.2
wait_for 30 versions_are "0.6.2 0.6.2 1"
equal "rows" 85 "$(must "$P" "SELECT sum(n) FROM kept")"
