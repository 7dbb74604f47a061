#!/usr/bin/env bash
# systemd_upgrade.sh: three nodes under the shipped unit and this machine's systemd are upgraded and rolled back, and keep their
# connections, also over TLS. They also serve again by themselves while a client keeps sending a statement that crashes them.
# As root; not part of tests/run.sh. RUSTYDB_BUILD names the build folder (build).
# That systemd is the first process of namespaces of its own, with its own cgroup, network and copy-on-write root.
set -euo pipefail
ROOT=$(cd "$(dirname "$0")/../.." && pwd)
BUILD=${RUSTYDB_BUILD:-$ROOT/build}
INSTANCES=/var/lib/rustydb/instances
UNITS=(rustydb@n1 rustydb@n2 rustydb@n3)

say() { printf 'systemd_upgrade: %s\n' "$*"; }
die() { say "FAILED: $*" >&2; exit 1; }

# ---- the first process: boot FOLDER ----

# None of this machine's units is seen, but for the journal.
install_files() {
    local units=$1/etc/systemd/only name
    rm -rf "${1:?}/opt/rustydb" "${1:?}/var/lib/rustydb"
    mkdir -p "$units" "$1"/opt/rustydb/0.6.{1,2}/bin "$1/files"
    cp "$ROOT/deploy/systemd/rustydb@.service" /lib/systemd/system/systemd-journald.{service,socket} "$units"
    for name in sysinit network-online default; do printf '[Unit]\nWants=systemd-journald.socket\n' >"$units/$name.target"; done
    cp "$BUILD"/bin/rusty-db-{server,cluster} "$1/opt/rustydb/0.6.1/bin"
    cp "$BUILD/releases/0.6.2/bin/rusty-db-server" "$1/opt/rustydb/0.6.2/bin"
    ln -s 0.6.1 "$1/opt/rustydb/current"
    cp "$0" "$ROOT"/tests/cluster/*.py "$1/files"
    systemd-sysusers --root "$1" - <"$ROOT/deploy/systemd/sysusers.conf" 2>/dev/null
}

boot() {
    local new=$1/root name
    mount -t tmpfs tmpfs "$1"
    mkdir "$1"/{upper,work,root}
    mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$new"
    install_files "$new"
    for name in dev run tmp; do mount -t tmpfs -o mode=755 tmpfs "$new/$name"; done
    chmod 1777 "$new/tmp"
    for name in null zero full random urandom tty; do cp -a "/dev/$name" "$new/dev"; done
    mkdir "$new/dev/pts" && mount -t devpts devpts "$new/dev/pts" && ln -s pts/ptmx "$new/dev/ptmx"
    mount -t proc proc "$new/proc"
    mount --bind -o ro "$new/proc/sys" "$new/proc/sys"
    mount -t sysfs -o ro sysfs "$new/sys"
    mount -t cgroup2 cgroup2 "$new/sys/fs/cgroup"
    cd "$new"
    pivot_root . mnt
    umount --lazy /mnt
    mount --make-rshared /
    exec env -i container=test SYSTEMD_UNIT_PATH=/etc/systemd/only SYSTEMD_GENERATOR_PATH=/nonexistent \
        /lib/systemd/systemd --log-target=journal
}

# ---- beside it: check ----

make_homes() {
    local name id cluster=(runuser -u rustydb -- "$CLUSTER")
    install -d -o rustydb -g rustydb -m 750 /var/lib/rustydb "$INSTANCES"
    "${cluster[@]}" local up --nodes 3 --dir "$INSTANCES" --port "$PGPORT"
    id=$(psql -XAtc 'SELECT DISTINCT cluster_id FROM v_cluster_nodes')
    "${cluster[@]}" local down --dir "$INSTANCES"
    for name in n1 n2 n3; do
        "$CLUSTER" init --cluster-name rustydb-cluster --cluster-id "$id" --out /files/ca --node "$name=localhost"
        mkdir -p "$INSTANCES/$name/conf/secrets/tls"
        cp "/files/ca/node-$name"/server.* /files/ca/ca.crt "$INSTANCES/$name/conf/secrets/tls"
        printf '[tls]\nenabled = true\n[auth]\nrules = ["host all all 127.0.0.1/32 trust"]\n' >>"$INSTANCES/$name/conf/rustydb.toml"
    done
    chown -R rustydb:rustydb "$INSTANCES"
} >/dev/null

states() { systemctl show --property MainPID,ActiveState,NRestarts "${UNITS[@]}"; }

# The fault point is a preloaded library, whose cbrt() crashes.
outlast_crashes() {
    local ports restarts end=$((SECONDS + 120))
    cc -shared -fPIC -o /opt/rustydb/fault.so -x c - <<<'double cbrt(double x) { return x + *(volatile int *)8; }'
    mkdir /etc/systemd/only/rustydb@.service.d
    printf '[Service]\nEnvironment=LD_PRELOAD=/opt/rustydb/fault.so\n' >/etc/systemd/only/rustydb@.service.d/fault.conf
    systemctl daemon-reload
    systemctl start "${UNITS[@]}"
    for ports in 5432,5433,5434 5432 5433 5434; do
        until [[ $(psql -X -h "${ports//543?/localhost}" -p "$ports" -c "SELECT cbrt($RANDOM)" 2>&1) == *'it has crashed'* ]]; do
            [ $SECONDS -lt $end ] || die "the statement is not refused at $ports: $(states)"
        done
    done
    psql -Xq -c 'CREATE TABLE written_after_the_crashes ()'
    restarts=$(systemctl show --value --property NRestarts "${UNITS[@]}" | sort -n | tail -n 1)
    [ "$restarts" = 1 ] || die "the most restarts of a node are $restarts"
}

check() {
    local before CLUSTER=/opt/rustydb/current/bin/rusty-db-cluster
    export PGHOST=localhost PGPORT=5432 PGUSER=postgres
    cd /files
    make_homes
    export PGSSLROOTCERT=/files/ca/ca.crt PGSSLCERT=/files/ca/user-postgres/postgresql.crt PGSSLKEY=/files/ca/user-postgres/postgresql.key
    systemctl start "${UNITS[@]}"
    "$CLUSTER" wait --timeout 60 >/dev/null
    before=$(states)
    say "long work"
    for name in waits interrupts; do python3 upgrade_drain_client.py $name "$CLUSTER" n1=5432 n2=5433 n3=5434; done
    [ "$(states)" = "$before" ] || die "systemd has noticed: $(states)"
    say "a reload reaches the next binary"
    systemctl reload "${UNITS[@]}"
    say "sessions of every kind, and a stop of the services"
    STOP_COMMAND="systemctl stop ${UNITS[*]}" python3 handover_client.py rolling 2 "$CLUSTER" 5432 5433 5434
    [ "$(systemctl show --value --property Result,NRestarts "${UNITS[@]}" | sort -u | xargs)" = "0 success" ] ||
        die "a service has failed: $(states)"
    ! pgrep -a -u rustydb || die "processes are left"
    say "a client that keeps sending a statement that crashes nodes"
    outlast_crashes
}

# ---- outside ----

clean_up() {
    local status=$?
    [ $status = 0 ] || [ -z "${INIT:-}" ] || nsenter --all --target "$INIT" journalctl --no-pager --lines 40 >&2 || true
    [ -z "${UNSHARE:-}" ] || { kill -9 "$UNSHARE"; wait "$UNSHARE"; } 2>/dev/null || true # its child ends with it
    while grep -q 'populated 1' "$CGROUP/cgroup.events"; do sleep 0.1; done
    find "$CGROUP" -depth -type d -exec rmdir {} +
    rmdir "$FOLDER"
    [ $status != 0 ] || say ok
}

run() {
    local end=$((SECONDS + 120))
    [ "$(id -u)" = 0 ] || die "it needs root"
    CGROUP=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/rustydb-$$
    mkdir "$CGROUP"
    FOLDER=$(mktemp -d)
    trap clean_up EXIT
    (
        echo $BASHPID >"$CGROUP/cgroup.procs"
        exec unshare --mount --net --pid --ipc --uts --cgroup --kill-child "$0" boot "$FOLDER"
    ) </dev/null &
    UNSHARE=$!
    until INIT=$(pgrep -P $UNSHARE -x systemd) && nsenter --all --target "$INIT" systemctl is-active -q default.target 2>/dev/null; do
        kill -0 $UNSHARE 2>/dev/null && [ $SECONDS -lt $end ] || die "systemd does not start"
        sleep 0.2
    done
    nsenter --all --target "$INIT" env -i PATH=/usr/sbin:/usr/bin "/files/$(basename "$0")" check
}

case ${1:-run} in
run) run ;;
boot) [ $$ = 1 ] || die "only this script boots"; boot "$2" ;;
check) [ -d /etc/systemd/only ] || die "only this script checks"; check ;;
*) die "usage: systemd_upgrade.sh" ;;
esac
