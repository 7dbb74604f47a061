#!/usr/bin/env bash
# fresh.sh [quickstart|run]: proves the two set-up commands in a Debian 12 that has nothing but
# its base system: debootstrap into a folder, clone the committed tree, run there. As root.
# Not part of tests/run.sh. The archive is the one that serves bookworm here.
set -euo pipefail
cd "$(dirname "$0")/.."

what=${1:-quickstart}
case $what in
quickstart | run) ;;
*) echo "usage: fresh.sh [quickstart|run]" >&2; exit 2 ;;
esac
root=${FRESH_ROOT:-/var/tmp/rustydb-fresh}
[ "$(id -u)" = 0 ] || { echo "fresh.sh needs root" >&2; exit 2; }
source tests/deploy/debian_tree.sh

# What an earlier run left that was killed: its mounts, and perhaps half a system.
for place in proc sys dev/pts dev; do
    ! mountpoint -q "$root/$place" || umount "$root/$place"
done
make_debian_tree "$root" --include=ca-certificates,git
rm -rf "$root/src"
git clone -q . "$root/src"
trap 'umount "$root/proc" "$root/sys" "$root/dev/pts" "$root/dev" 2>/dev/null || true' EXIT
mount --bind /proc "$root/proc" 2>/dev/null || mount -t proc proc "$root/proc"
mount --bind /sys "$root/sys"
mount --bind /dev "$root/dev"
mount --bind /dev/pts "$root/dev/pts"
case $what in
quickstart)
    chroot "$root" bash -c 'cd /src && deploy/quickstart.sh && deploy/quickstart.sh && deploy/quickstart.sh --stop'
    ;;
run) chroot "$root" bash -c 'cd /src && tests/run.sh' ;;
esac
echo "fresh: $what works on a fresh Debian 12"
