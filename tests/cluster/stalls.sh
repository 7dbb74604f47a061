#!/usr/bin/env bash
# stalls.sh [--ms N] [--every N] TEST...: runs process tests (held_up for held_up_test.sh) on a machine
# that stands still now and then, to find checks that a timing decides. About every 4 seconds (--every),
# either the disk or all processes of the test stand still for up to 1500 ms (--ms).
# Not a stage of tests/run.sh. It needs root, a loop device and the freezer of cgroup v2.
set -uo pipefail
here=$(cd "$(dirname "$0")" && pwd)
longest_ms=1500 every=4
while [[ ${1:-} == --* ]]; do
    case $1 in
        --ms) longest_ms=$2 ;;
        --every) every=$2 ;;
        *) sed -n '2,5p' "$0" >&2; exit 2 ;;
    esac
    shift 2
done

work=$(mktemp -d "${TMPDIR:-/tmp}/rustydb-stalls.XXXXXX")
disk=$work/disk
group=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)/rustydb-stalls.$$
staller=

clean_up() {
    touch "$work/over"
    [ -z "$staller" ] || wait "$staller"
    rmdir "$group"
    umount "$disk" && rm -rf "$work"
}
trap clean_up EXIT

random_sleep() { sleep "$(($1 * RANDOM / 32768))e-3"; }

stall() {
    trap '' INT # nothing may stay frozen
    until [ -e "$work/over" ]; do
        random_sleep $((every * 2000))
        if ((RANDOM % 2)); then
            fsfreeze --freeze "$disk"
            random_sleep "$longest_ms"
            fsfreeze --unfreeze "$disk"
        else
            echo 1 >"$group/cgroup.freeze"
            random_sleep "$longest_ms"
            echo 0 >"$group/cgroup.freeze"
        fi
    done
}

chmod 755 "$work" && mkdir "$disk" "$group" && truncate -s 16G "$work/image" && mkfs.ext4 -q "$work/image" &&
    mount -o loop,discard "$work/image" "$disk" && chmod 1777 "$disk" || exit 2
stall &
staller=$!
failed=0
for test in "$@"; do
    begin=$SECONDS
    if (echo $BASHPID >"$group/cgroup.procs" && TMPDIR=$disk exec timeout 900 bash "$here/${test}_test.sh") >"$work/log" 2>&1; then
        echo "ok: $test, $((SECONDS - begin)) s"
    else
        cat "$work/log"
        echo "failed: $test"
        failed=$((failed + 1))
    fi
done
[ $failed = 0 ]
