#!/usr/bin/env bash
# package_test.sh: the Debian packages and the tarball, unpacked into a scratch root and run from there by a stand-in
# for systemd: units, user, notifications, journal, archive, log rotation, and both ways to change the version. Blocks 03, 08
# and 42 of the guide run with that root before their paths, and from this release to the tests' next one. Nothing is installed on this machine.
[ "$(id -u)" = 0 ] || { echo "package_test: SKIPPED: only root can give files to the service's user"; exit 77; }
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/guide_lib.sh"
export MACHINE=$WORK/machine
INSTANCE=$MACHINE/var/lib/rustydb/instances/default
LOGS=$INSTANCE/logs
P=${PORT:-$(free_base)} || fail "no free ports"
export PGPORT=$P RUSTYDB_DIR=
chmod 755 "$WORK"

systemctl() { timeout 100 "$STAND_INS/systemctl" "$@"; }
also_clean_up() {
    [ -e "$MACHINE/journal" ] || return 0
    systemctl stop rustydb
    systemctl stop rustydb@second
    [ -n "${PASSED:-}" ] || tail -n 20 "$MACHINE/events" "$MACHINE/journal" >&2
}
# maintainer_script PACKAGE SCRIPT ACTION
maintainer_script() { DPKG_ROOT=$MACHINE "$WORK/control/$1/$2" "$3" >"$WORK/script.out" 2>&1; }
# run_block_in_machine NUMBER [SHELL OPTIONS]
run_block_in_machine() {
    sed -E "s# (/opt/|/var/|/archive/)# $MACHINE\\1#g; s/0\.6\.1/0.6.2/g; s/0\.6\.0/0.6.1/g" "$ROOT"/tests/guide/"$1"-*.sh >"$WORK/block-$1.sh"
    run_script "$WORK/block-$1.sh" "${2:--eu}"
}
events_are() { [ "$(sed -n "s/^$1 //p" "$MACHINE/events" | paste -sd' ')" = "$2" ]; }
version_is() { [ "$(sql "$P" 'SELECT version FROM v_cluster_nodes')" = "$1" ]; }
# configure HOME PORT
configure() {
    printf '[server]\nlisten_port = %d\napi_port = %d\n[clustering]\nlisten_port = %d\n' "$2" $(($2 + 1000)) $(($2 + 2000))
    printf '[paths]\ninstall_dir = "%s"\n[logging]\nmax_files = 8\nmax_file_size_mb = 1\n' "$MACHINE/opt/rustydb"
} >>"$1/conf/rustydb.toml"

# ---- the packages ----
"$ROOT/deploy/package.sh" tar "$BUILD/releases/0.6.2/bin" "$WORK/download" >/dev/null &
tar_pid=$!
"$ROOT/deploy/package.sh" deb "$BIN" "$WORK/debs" >"$WORK/debs.list" && wait $tar_pid || fail "package.sh"
mkdir -p "$WORK/control" "$MACHINE"/{etc,archive/logs}
while read -r deb; do
    dpkg-deb -x "$deb" "$MACHINE" && dpkg-deb -e "$deb" "$WORK/control/$(dpkg-deb -f "$deb" Package)" || fail "unpacking $deb"
done <"$WORK/debs.list"
python3 "$ROOT/tools/check_docs.py" "$MACHINE/opt/rustydb/0.6.1" || fail "the links in the packaged manual"
grep -q '^Depends: .*libpq5 (>= .*libuv1' "$WORK/control/rustydb-0.6.1/control" || fail "the libraries are not among the dependencies"
equal "the programs" "$(ls "$BIN")" "$(ls "$MACHINE/opt/rustydb/0.6.1/bin")"
equal "the programs on the PATH" "$(ls "$BIN")" "$(ls "$MACHINE/usr/bin")"
cmp "$WORK/profile.sh" "$MACHINE/etc/profile.d/rustydb.sh" || fail "the profile snippet"
maintainer_script rustydb postinst configure || fail "postinst: $(cat "$WORK/script.out")"
owner=$(awk -F: '$1 == "rustydb" { print $3 ":" $4 }' "$MACHINE/etc/passwd")
equal "the owner of the home" "$owner" "$(find "$MACHINE/var/lib/rustydb" -printf '%U:%G\n' | sort -u)"
BIN=$MACHINE/opt/rustydb/0.6.1/bin

# systemd's own judgement. It looks for the programs of a unit on this machine.
mkdir "$WORK/units"
for unit in rustydb.service rustydb@.service; do
    sed "s#=/opt/#=$MACHINE/opt/#" "$MACHINE/lib/systemd/system/$unit" >"$WORK/units/$unit"
done
equal "systemd-analyze verify" "" "$(systemd-analyze verify --man=no "$WORK"/units/rustydb{,@second}.service 2>&1 || echo failed)"
systemd-analyze security --offline=yes --threshold=20 "$WORK/units/rustydb.service" >"$WORK/security" || fail "$(cat "$WORK/security")"

# ---- the service ----
configure "$INSTANCE" "$P"
install -d -o "${owner%:*}" "$MACHINE/archive/wal"
printf '[wal]\narchive_command = "cp %%p %s/%%f && sync %s/%%f"\n' "$MACHINE/archive/wal"{,} >>"$INSTANCE/conf/rustydb.toml"
systemctl start rustydb || fail "start"
pid=$(cat "$INSTANCE/run/rustydb.pid")
port_is_free "$P" && fail "the server was ready before it listened"
equal "the server's user" "$owner" "$(stat -c %u:%g "$LOGS/slow-query.log")"
grep -q '^Seccomp:.*2' "/proc/$pid/status" || fail "the server runs without the filter of system calls"
wait_for 30 answers "$P"
must "$P" "CREATE TABLE kept AS SELECT 42 AS n"
systemctl reload rustydb || fail "reload"
wait_for 30 grep -qx '<6>INFO default node: reloaded' "$MACHINE/journal"

# A second instance. A wrong configuration ends its start with the status that prevents restarts.
second=$INSTANCE/../second
mkdir -p "$second/conf" && echo 'wrong' >"$second/conf/rustydb.toml" && chown -R "$owner" "$second"
! systemctl start rustydb@second 2>/dev/null || fail "a start with a wrong configuration"
grep -q 'EXIT=2$' "$MACHINE/events" || fail "the status of a wrong configuration"
: >"$second/conf/rustydb.toml"
configure "$second" $((P + 1))
systemctl start rustydb@second && wait_for 30 answers $((P + 1)) && systemctl stop rustydb@second || fail "the second instance"

# ---- rotation ----
# By size. The oldest of eight files goes.
for n in 1 2 3 4 5 6 7 8; do echo "old $n" >"$LOGS/rustydb.log.$n"; done
rotations_are() { [ "$(grep -c 'rotated rustydb.log' "$MACHINE/journal")" = "$1" ]; }
generations() { (cd "$LOGS" && grep -H '^old' rustydb.log.* | sed 's/rustydb.log.//; s/old //' | paste -sd' '); }
truncate -s 1M "$LOGS/rustydb.log"
wait_for 30 rotations_are 1
equal "after a rotation" "2:1 3:2 4:3 5:4 6:5 7:6 8:7" "$(generations)"
grep -q 'node: reloaded' "$LOGS/rustydb.log.1" && grep -q 'rotated rustydb.log' "$LOGS/rustydb.log" || fail "the lines around a rotation"

# The guide takes a file away. A rotation that fails changes nothing, and the next one fills the gap.
run_block_in_machine 08
equal "the archived log" "old 6" "$(zcat "$MACHINE/archive/logs/rustydb.log.7.gz")"
mkdir "$LOGS/rustydb.log.new"
truncate -s 1M "$LOGS/rustydb.log"
wait_for 30 grep -q '^<4>WARNING .*rustydb.log cannot be rotated' "$MACHINE/journal"
rmdir "$LOGS/rustydb.log.new"
wait_for 30 rotations_are 2
equal "after the gap" "3:1 4:2 5:3 6:4 7:5 8:7" "$(generations)"

# By the age of the first line. A statement above may have been slow, so the file begins anew.
echo '2020-01-01T00:00:00.000Z [SLOW QUERY] of another day' >"$LOGS/slow-query.log"
wait_for 30 grep -q 'rotated slow-query.log' "$MACHINE/journal"
grep -q 'of another day' "$LOGS/slow-query.log.1" || fail "the slow queries of another day"
must "$P" "SET log_min_duration_statement = 0; SELECT 'of today'" >/dev/null

# ---- versions ----
# The guide's way, with the tarball.
cd "$WORK" || fail "cd"
DOWNLOADS=$WORK/download run_block_in_machine 42
wait_for 30 events_are "$pid" "READY=1 STOPPING=1 EXIT=0"
[ -n "$(ls "$MACHINE/archive/wal")" ] || fail "the stop has archived no log"
wait_for 30 version_is 0.6.2

# Configuring the package again keeps the operator's version and configuration.
maintainer_script rustydb postinst configure || fail "postinst again: $(cat "$WORK/script.out")"
equal "the chosen version" "$MACHINE/opt/rustydb/0.6.2" "$(readlink "$MACHINE/opt/rustydb/current")"
grep -q "listen_port = $P" "$INSTANCE/conf/rustydb.toml" || fail "postinst replaced the configuration"

# In place: the same process reports twice that it is ready, and never that it stops. A client stays.
open_session 1 "$P"
expect 1 "SET work_mem = '7MB'" SET
pid=$(cat "$INSTANCE/run/rustydb.pid")
timeout 100 "$BIN/rusty-db-cluster" upgrade --rollback --accept-downtime >"$WORK/rollback" 2>&1 || fail "$(cat "$WORK/rollback")"
wait_for 30 version_is 0.6.1
wait_for 30 events_are "$pid" "READY=1 READY=1"
expect 1 "SHOW work_mem" "work_mem; 7MB"
close_session 1
equal "the data" 42 "$(must "$P" 'SELECT n FROM kept')"

# All of that was routine: the guide's search for errors finds nothing, and the slow query is there.
run_block_in_machine 03 -u # grep fails when it finds nothing
block_shows "SLOW QUERY.*of today"
equal "lines with the word error" "" "$(grep -i error "$WORK/block.out")"

# ---- removal ----
! maintainer_script rustydb-0.6.1 prerm remove || fail "the running release could be removed"
grep -q 'instances/default/current points to it' "$WORK/script.out" || fail "$(cat "$WORK/script.out")"
systemctl stop rustydb || fail "stop"
maintainer_script rustydb prerm remove && maintainer_script rustydb-0.6.1 prerm remove || fail "removal: $(cat "$WORK/script.out")"
[ -d "$INSTANCE/data/pages" ] || fail "the removal took the data"
PASSED=yes
