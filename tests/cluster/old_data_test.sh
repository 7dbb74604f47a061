#!/usr/bin/env bash
# old_data_test.sh: the homes, backups and archived log that each release wrote (tests/releases/data) open, and give the answers
# of that release on every node. Their pages, rows and indexes are sound, and they take writes.
source "$(dirname "$0")/backup_lib.sh"
DATA=$ROOT/tests/releases/data

# answers_as_recorded SCRIPT PORT
answers_as_recorded() {
    PGOPTIONS='-c rustydb.read_consistency=strong' timeout 60 psql -XAt -p "$2" -f "$DATA/${SET##*/}/$1.sql" >"$WORK/got" 2>"$WORK/said"
    diff "$SET/$1.out" "$WORK/got" >&2 || { cat "$WORK/said" >&2; fail "$1.sql has other answers at port $2"; }
}

# place_homes FOLDER: the homes become the test's cluster. Their links name the new place of the tablespace's folders.
place_homes() {
    rm -rf "$DIR"
    cp -a "$1" "$DIR" || fail "copying $1"
    sed -i "s#$(cat "$SET/location")#$DIR/volume#" "$DIR"/n?/data/pages/*.link || fail "the links of the tablespace"
    P=$(port_of n1)
    port_is_free "$P" || fail "port $P is in use, and the stored homes cannot take another"
}

open_homes() {
    local port
    say "${1#"$WORK"/}"
    place_homes "$1"
    up_again
    wait_for 60 all_healthy
    for port in $(all_ports); do
        answers_as_recorded check "$port"
        answers_as_recorded snapshot "$port"
    done
    timeout 60 pg_dump -s -p "$P" >/dev/null || fail "pg_dump before finalize"
    must "$P" 'BEGIN; CREATE VIEW over_catalogs AS SELECT FROM pg_aggregate, pg_depend; ROLLBACK' >/dev/null
    ok rusty-db-cluster scrub --wait
    ok rusty-db-backup --type full --output "$B/verified" --verify
    rm "$B/verified"
    answers_as_recorded write "$P"
    expect_one_hash
    stop_all
}

# restore FILE [OPTIONS]: into a new node, which then runs.
restore() {
    local key=$SET/homes/killed/n1/master.key keys=()
    say "${SET#"$WORK"/}/$*"
    [ ! -e "$key" ] || keys=(--key-file "$key")
    ok rusty-db-restore --input "$SET/$1" --data-dir "$DIR/n1/data" --force --verify "${keys[@]}" \
        --tablespace-mapping "$(cat "$SET/location")=$DIR/volume" "${@:2}"
    up_again
}

restore_backups() {
    rm -rf "$DIR"
    up 1
    stop_all
    mkdir "$DIR/volume"
    restore incremental.backup
    answers_as_recorded check "$P"
    answers_as_recorded write "$P"
    stop_all
    restore full.backup --archive-dir "$SET/log" --recovery-target-time "$(cat "$SET/target-time")"
    answers_as_recorded check "$P"
    stop_all
    restore incremental.backup --archive-dir "$SET/log"
    equal "the last transaction of the archived log" 42 "$(must "$P" "TABLE last_change")"
    stop_all
}

for archive in "$DATA"/*.tar.xz; do
    release=$WORK/$(basename "$archive" .tar.xz)
    mkdir "$release" && tar -xJf "$archive" -C "$release" --no-same-owner || fail "unpacking $archive"
    for SET in "$release"/{plain,encrypted}; do
        for homes in "$SET"/homes/*; do open_homes "$homes"; done
        restore_backups
    done
done
