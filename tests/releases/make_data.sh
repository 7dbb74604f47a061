#!/usr/bin/env bash
# make_data.sh: writes data/VERSION.tar.xz with the programs of $RUSTYDB_BUILD/bin. Run it once for each release.
# README.md describes the content. The answers in the archive are those of the release that wrote the data.
source "$(dirname "$0")/../cluster/backup_lib.sh"
DATA=$ROOT/tests/releases/data
OUT=$WORK/out
VOLUME=$WORK/volume
PORT=12000 # The member list stores the peer ports. No other test uses ports below 15000.

run_script() { ok psql -Xq -v ON_ERROR_STOP=1 -v volume="$VOLUME" -p "$P" -f "$SCRIPTS/$1.sql"; }
record() { PGOPTIONS='-c rustydb.read_consistency=strong' psql -XAt -p "$P" -f "$SCRIPTS/$1.sql" >"$SET/$1.out" 2>"$WORK/said"; }
is_archived() { [ "$(sql "$(port_of "$(primary_name)")" 'SELECT archived_position = applied_position FROM v_archive_status')" = t ]; }

# keep_homes NAME: copies the stopped cluster and its tablespace, without the settings that name folders of this run.
keep_homes() {
    mkdir -p "$SET/homes"
    cp -a "$DIR" "$SET/homes/$1" && cp -a "$VOLUME" "$SET/homes/$1/volume" || fail "copying the homes"
    rm -rf "$SET/homes/$1"/n?/{logs,run}
    sed -i '/^archive_/d' "$SET/homes/$1"/n?/conf/rustydb.toml
}

# found NODES [encrypted]: a new cluster with small log segments, which archives its log.
found() {
    local name
    up "$1"
    stop_all
    for name in $(node_names); do
        rm -r "$DIR/$name/data"
        configure "$name" wal 'max_segment_mb = 8' 'checkpoint_interval_ms = 600000' 'archive_timeout_ms = 500' "$(archive_into "$SET/log")"
        if [ "${2:-}" = encrypted ]; then
            new_key >"$DIR/$name/master.key"
            configure "$name" storage 'encryption_enabled = true' 'encryption_key_file = "master.key"'
        fi
    done
    up_again
    wait_for 30 all_healthy
}

# write_set NAME NODES
write_set() {
    local port
    SET=$OUT/$1 SCRIPTS=$DATA/$1
    rm -rf "$DIR" "$VOLUME"
    mkdir -p "$SET/log" "$VOLUME"
    echo "$VOLUME" >"$SET/location"
    found "$2" "$1"
    run_script before
    expect_one_hash
    for port in $(all_ports); do ok psql -X -p "$port" -c CHECKPOINT; done
    ok rusty-db-backup --type full --compress --output "$SET/full.backup"
    run_script after
    record check
    record snapshot
    expect_one_hash
    # shellcheck disable=SC2046
    kill_node $(node_names)
    keep_homes killed
    up_again
    ok rusty-db-backup --type incremental --compress --base-backup "$SET/full.backup" --home "$DIR/n1" --output "$SET/incremental.backup"
    stop_all
    [ "$1" = encrypted ] || keep_homes stopped # Encrypted pages do not compress.
    up_again
    must "$P" "SELECT clock_timestamp()" >"$SET/target-time"
    record write
    wait_for 60 is_archived
    stop_all
}

write_set plain 3
write_set encrypted 1
version=$(rusty-db-server --version | grep -oE '[0-9]+\.[0-9]+\.[0-9]+')
tar -C "$OUT" --sparse --sort=name --owner=0 --group=0 -c plain encrypted | xz --lzma2=preset=6,dict=32MiB >"$DATA/$version.tar.xz" || fail "packing"
chmod 644 "$DATA/$version.tar.xz"
