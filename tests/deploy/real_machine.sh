#!/usr/bin/env bash
# real_machine.sh [service|container]...: installs the Debian packages under a real systemd, and runs the container image under
# podman. Both happen in a Debian 12 that qemu emulates, which reaches no network. As root; not part of tests/run.sh.
# It needs the packages qemu-system-x86, openssh-client and buildah. RUSTYDB_BUILD names the build folder (build), MACHINE_DIR the
# folder for the machine, and PORT the port of its ssh. With KEEP=1 a machine on which a check has failed goes on running.
set -euo pipefail
ROOT=$(cd "$(dirname "$0")/../.." && pwd)
BUILD=${RUSTYDB_BUILD:-$ROOT/build}
DIR=${MACHINE_DIR:-/var/tmp/rustydb-real-machine}
TREE=$DIR/system RUN=$DIR/run
PORT=${PORT:-14922}
source "$ROOT/tests/deploy/debian_tree.sh"

say() { printf 'real_machine: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }

[ $# -gt 0 ] || set -- service container
[[ "$* " =~ ^((service|container)\ )+$ ]] || die "usage: real_machine.sh [service|container]..."
[ "$(id -u)" = 0 ] || die "it needs root"
for program in qemu-system-x86_64 ssh buildah; do command -v $program >/dev/null || die "$program is missing"; done
# The mounts of debootstrap and buildah end with this script.
[ -n "${HAS_OWN_MOUNTS:-}" ] || HAS_OWN_MOUNTS=yes exec unshare --mount "$0" "$@"

# ---- what is put on the machine ----

# The tests' later releases have only the programs that differ.
make_packages() {
    local version
    for version in 0.6.2 1.0.0; do
        mkdir "$RUN/$version" && cp "$BUILD"/bin/* "$RUN/$version" && cp "$BUILD/releases/$version"/bin/* "$RUN/$version"
        "$ROOT/deploy/package.sh" deb "$RUN/$version" "$RUN/files/debs"
    done
    "$ROOT/deploy/package.sh" tar "$RUN/0.6.2" "$RUN/files/download"
    "$ROOT/deploy/package.sh" deb "$BUILD/bin" "$RUN/files/debs"
} >/dev/null

# The tree of the machine is kept for the next run.
make_system() {
    [ -e "$TREE" ] || { rm -rf "$TREE.new" && cp -a "$DIR/base" "$TREE.new" && mv "$TREE.new" "$TREE"; }
    mount -t proc proc "$TREE/proc"
    DEBIAN_FRONTEND=noninteractive chroot "$TREE" sh -ec 'apt-get update; apt-get satisfy -y --no-install-recommends "$@"' - \
        'systemd-sysv, dbus, udev, linux-image-cloud-amd64, openssh-server, sudo, procps, iproute2, e2fsprogs, curl, jq' \
        'podman, crun, netavark, iptables, postgresql-client-15' "$(dpkg-deb -f "$RUN"/files/debs/rustydb-0.6.1_*.deb Depends)"
    umount "$TREE/proc"
    printf '[Match]\nName=e*\n[Network]\nAddress=10.0.2.15/24\n' >"$TREE/etc/systemd/network/all.network"
    mkdir -p "$TREE/etc/systemd/system.conf.d" # emulation on a busy host is slow
    printf '[Manager]\nDefaultDeviceTimeoutSec=900\nDefaultTimeoutStartSec=900\n' >"$TREE/etc/systemd/system.conf.d/slow.conf"
    echo machine >"$TREE/etc/hostname"
    echo '127.0.0.1 localhost machine' >"$TREE/etc/hosts"
    systemctl --root "$TREE" enable systemd-networkd
    ssh-keygen -q -t ed25519 -N '' -f "$RUN/key"
    install -D -m 600 "$RUN/key.pub" "$TREE/root/.ssh/authorized_keys"
    rm -rf "$TREE/var/lib/containers"
} >"$RUN/system.log" 2>&1

# The base image is the bare tree, so the build fails if the package lacks a dependency. The image is built right in the
# storage of the machine's podman, because loading it under emulation takes minutes.
make_image() {
    local buildah=(buildah --root "$TREE/var/lib/containers/storage" --runroot "$RUN/buildah" --storage-driver overlay) container
    container=$("${buildah[@]}" from scratch)
    "${buildah[@]}" add --quiet "$container" "$DIR/base" /
    "${buildah[@]}" config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
    "${buildah[@]}" commit --quiet --rm "$container" localhost/base
    "${buildah[@]}" build --isolation chroot --pull-never --build-arg BASE=localhost/base -t rustydb \
        -f "$ROOT/deploy/Containerfile" "$RUN/files/debs"
} >"$RUN/image.log" 2>&1

# ---- the machine ----

on_machine() {
    ssh -F none -i "$RUN/key" -p "$PORT" -o BatchMode=yes -o ConnectTimeout=10 -o StrictHostKeyChecking=no \
        -o UserKnownHostsFile=/dev/null -o LogLevel=error root@127.0.0.1 "$@"
}

# The guide's new volume is /dev/sdb, so the machine has two SCSI disks. Linux may swap their names at a boot, so both are
# the same file; nothing uses /dev/sda.
power_on() {
    local disk disks=() end=$((SECONDS + 900))
    truncate -s 256M "$RUN/volume.img"
    for disk in a b; do
        disks+=(-drive "id=$disk,if=none,format=raw,file=$RUN/volume.img,file.locking=off" -device "scsi-hd,drive=$disk")
    done
    qemu-system-x86_64 -nodefaults -display none -cpu max -smp 2 -m 4G -serial "file:$RUN/console.log" \
        -kernel "$TREE/vmlinuz" -initrd "$TREE/initrd.img" \
        -append 'root=/dev/vda rw console=ttyS0 quiet mitigations=off scsi_mod.scan=sync' \
        -drive "if=virtio,format=raw,cache=unsafe,file=$RUN/root.img" -device virtio-scsi-pci "${disks[@]}" -device virtio-rng-pci \
        -nic "user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:$PORT-:22" >"$RUN/qemu.log" 2>&1 </dev/null &
    QEMU=$!
    until on_machine 'systemctl is-system-running --wait; true' >/dev/null 2>&1; do
        kill -0 $QEMU 2>/dev/null && [ $SECONDS -lt $end ] || die "the machine does not start: see $RUN/console.log and qemu.log"
        sleep 2
    done
}

cut_power() { kill -9 $QEMU && wait $QEMU 2>/dev/null || true; }

clean_up() {
    local status=$?
    if [ $status != 0 ] && [ -n "${KEEP:-}" ] && [ -n "${QEMU:-}" ]; then
        say "the machine runs as process $QEMU: ssh -i $RUN/key -p $PORT root@127.0.0.1"
        return
    fi
    [ -z "${QEMU:-}" ] || cut_power
    if [ $status = 0 ]; then rm -rf "$RUN" && say ok; else say "FAILED; the logs are in $RUN"; fi
}

# check SCRIPT [ARGUMENT]: runs that script of this folder on the machine.
check() { on_machine "/files/tests/deploy/$*"; }

trap clean_up EXIT
rm -rf "$RUN" && mkdir -p "$RUN/files"
say "building the machine"
make_debian_tree "$DIR/base"
make_packages
make_system
[[ $* != *container* ]] || make_image
mkfs.ext4 -q -d "$TREE" "$RUN/root.img" 8G >/dev/null
power_on
tar -c -C "$RUN/files" . -C "$ROOT" tests/deploy tests/guide | on_machine 'mkdir /files && tar -x -C /files'
if [[ $* == *container* ]]; then
    check machine_container.sh
fi
if [[ $* == *service* ]]; then
    check machine_service.sh
    say "the power fails"
    cut_power
    power_on
    check machine_releases.sh
fi
