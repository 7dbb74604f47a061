# machine.sh: describes the machine of a measurement; sourced by the scripts beside it, after lib.sh.
# shellcheck shell=bash
unset RUSTYDB_MAINTENANCE_STATISTICS_CHANGE_PERCENT # a measurement includes the automatic ANALYZE

# What a write of 4 KiB that reaches the disk takes there: microseconds, the mean of 200.
sync_us() {
    LC_ALL=C dd if=/dev/zero of="$WORK/sync.try" bs=4096 count=200 oflag=dsync 2>&1 |
        awk -F', ' '/copied/ { printf "%.0f", $(NF - 1) * 1e6 / 200 }'
    rm -f "$WORK/sync.try"
}

machine() {
    printf '%s, %s cores, %s GiB, sync of 4 KiB %s us' "$(sed -n 's/^model name[^:]*: *//p' /proc/cpuinfo | head -n 1)" "$(nproc)" \
        "$(awk '/MemTotal/ { printf "%.0f", $2 / 1048576 }' /proc/meminfo)" "$(sync_us)"
}
