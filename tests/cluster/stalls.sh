#!/usr/bin/env bash
# stalls.sh [--lag] [--ms N] [--every N] TEST...: runs process tests (held_up for held_up_test.sh) on a machine
# that stands still now and then, to find checks that a timing decides. About every 4 seconds (--every),
# either the disk or all processes of the test stand still for up to 1500 ms (--ms). With --lag, one server after
# the other stands still for up to 200 ms instead, which finds checks that expect a member to have caught up.
# Not a stage of tests/run.sh. It needs root, a loop device and the freezer of cgroup v2.
set -uo pipefail
here=$(cd "$(dirname "$0")" && pwd)
disturb=stall longest_ms=1500 every=4
while [[ ${1:-} == --* ]]; do
    case $1 in
        --lag) disturb=lag longest_ms=200 ;;
        --ms) longest_ms=$2 && shift ;;
        --every) every=$2 && shift ;;
        *) sed -n '2,6p' "$0" >&2; exit 2 ;;
    esac
    shift
done

work=$(mktemp -d "${TMPDIR:-/tmp}/rustydb-stalls.XXXXXX")
disk=$work/disk
group=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)/rustydb-stalls.$$
staller=

clean_up() {
    touch "$work/over"
    [ -z "$staller" ] || wait "$staller"
    rmdir "$group/lagging" "$group"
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

# The freezer does not undo a SIGSTOP of the test, as SIGCONT would. A server may end at any moment.
lag() {
    local pid
    trap '' INT
    until [ -e "$work/over" ]; do
        pid=$(ps -o pid=,comm= -p "$(paste -sd, "$group/cgroup.procs")" | awk '$2 == "rusty-db-server" { print $1 }' | shuf -n 1)
        [ -z "$pid" ] || echo "$pid" >"$group/lagging/cgroup.procs"
        echo 1 >"$group/lagging/cgroup.freeze"
        random_sleep "$longest_ms"
        echo 0 >"$group/lagging/cgroup.freeze"
        while read -r pid; do echo "$pid" >"$group/cgroup.procs"; done <"$group/lagging/cgroup.procs"
        random_sleep "$longest_ms"
    done 2>/dev/null
}

chmod 755 "$work" && mkdir "$disk" "$group" "$group/lagging" && truncate -s 16G "$work/image" && mkfs.ext4 -q "$work/image" &&
    mount -o loop,discard "$work/image" "$disk" && chmod 1777 "$disk" || exit 2
$disturb &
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
