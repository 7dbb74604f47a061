# guide_machine.sh: a machine of its own for the maintenance guide's blocks, with the guide's paths, ports and user. Source it
# first. The script that sources it is run again inside: in namespaces of its own, below a root whose /usr and /etc are overlays
# of this machine's. So dpkg, mkfs and mount are real, and change nothing here. It is skipped where that is refused.
# shellcheck shell=bash
export PATH=$PATH:/usr/sbin:/sbin
TESTS=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# enter_machine FOLDER SCRIPT: in new namespaces.
enter_machine() {
    local root=$1/root changes=$1/changes folder device
    mkdir -p "$root"/{dev,proc,run,tmp,opt,root,backups,archive/logs,var/lib,var/log} "$changes" && chmod 1777 "$root/tmp"
    mount -t tmpfs changes "$changes" && mount -t proc proc "$root/proc" && ip link set lo up || return 77
    for folder in /usr /etc /var/lib/dpkg; do
        mkdir -p "$root$folder" "$changes$folder"/{upper,work}
        mount -t overlay overlay -o "lowerdir=$folder,upperdir=$changes$folder/upper,workdir=$changes$folder/work" "$root$folder" || return 77
    done
    cp -P /bin /sbin /lib* "$root" 2>/dev/null
    for folder in "$(dirname "$TESTS")" "${RUSTYDB_BUILD:-$TESTS/../build}"; do
        mkdir -p "$root$folder" && mount --bind "$folder" "$root$folder" || return 77
    done
    mount -t tmpfs -o mode=755 dev "$root/dev" && mkdir -m 1777 "$root/dev/shm" && ln -s /proc/self/fd "$root/dev/fd" || return 77
    ln -s fd/0 "$root/dev/stdin" && ln -s fd/1 "$root/dev/stdout" && ln -s fd/2 "$root/dev/stderr"
    losetup --find >/dev/null 2>&1 # makes a loop device if all are in use
    for device in /dev/{null,zero,random,urandom,loop*}; do
        [ ! -e "$device" ] || { touch "$root$device" && mount --bind "$device" "$root$device"; } || return 77
    done
    mount --rbind "$root" "$root" || return 77 # df and mount look for the root among the mounts
    IN_GUIDE_MACHINE=yes TMPDIR=/tmp HOME=/root chroot "$root" bash "$2"
}

if [ -z "${IN_GUIDE_MACHINE:-}" ]; then
    machine=$(mktemp -d "${TMPDIR:-/tmp}/rustydb-machine.XXXXXX") && chmod 755 "$machine" || exit 2
    trap 'rm -rf --one-file-system "$machine"' EXIT
    apart=(unshare --mount --net --pid --fork --kill-child)
    status=77
    if "${apart[@]}" true; then
        TESTS=$TESTS "${apart[@]}" bash -c "umask 022; $(declare -f enter_machine); enter_machine \"\$@\"" - "$machine" "$(realpath "$0")"
        status=$?
    fi
    [ $status != 77 ] || echo "$(basename "$0" .sh): SKIPPED: no namespaces or overlays here; it needs root"
    exit $status
fi
