#!/usr/bin/env bash
# backup_test.sh: on one node, the guide's backup and rollback blocks work; full, incremental and differential backups
# restore to their state hash; what is wrong with a file or a directory is refused and harms nothing.
source "$(dirname "$0")/backup_lib.sh"
source "$(dirname "$0")/guide_lib.sh"
up 1
HOME1=$DIR/n1 DATA=$DIR/n1/data
history() { must "$P" "SELECT $1 FROM v\$backup_history WHERE ${2:-true} ORDER BY start_time"; }
restores() {
    stop_all
    ok rusty-db-restore --input "$B/$1" --data-dir "$DATA" --force
    up_again
    wait_for 20 has_hash "$P" "$(info "$B/$1" state_hash)"
}
# The blocks name the folders of a real installation; sudo stands for the steps around them.
block() {
    sed "s|/backups|$B|; s|/var/lib/rustydb/instances/default|$HOME1|" "$ROOT/tests/guide/$1" |
        grep -E "$2" >"$WORK/block"
    (cd "$WORK" && ok env BASH_ENV="$WORK/profile.sh" bash -e block) || exit 1
}
sudo() {
    case $* in
    'systemctl stop rustydb') rusty-db-cluster local down ;;
    'systemctl start rustydb') rusty-db-cluster local up ;;
    esac
}
export -f sudo
# overflow_history DATA: adds 1,000 failed backups (docs/format/backup.md).
overflow_history() {
    python3 -c 'import struct, sys
with open(sys.argv[1], "r+b") as f:
    magic, records, crc = f.read(8), f.read()[8:], 0xffffffff
    records += b"".join(struct.pack("<IQ8xB56xB11x", 85, n + 1, 1, 2) for n in range(1000))
    head = magic + struct.pack("<I", len(records))
    for byte in head + records:
        crc ^= byte
        for _ in range(8): crc = crc >> 1 ^ (crc & 1) * 0x82f63b78
    f.seek(0); f.write(head + struct.pack("<I", crc ^ 0xffffffff) + records)' "$1/backup-history"
}

say "the guide's blocks, while transactions are open"
fill "$P" 3000
open_session 1 "$P"
expect 1 "CREATE TEMP TABLE mine AS SELECT 1 AS n" SELECT
expect 1 "BEGIN; DELETE FROM t WHERE id < 10; CREATE TABLE never AS SELECT md5(g::text) FROM generate_series(1, 40000) g" BEGIN
block 44-major-upgrade-steps.sh '^rusty-db-(backup|export)'
close_session 1
grep -q 'CREATE TABLE public.t' "$WORK/schema-0.6.sql" || fail "the schema was not exported"
parts_of() { rusty-db-export "$1" | grep -oE '^(CREATE TABLE|COPY) public\.t ' | xargs; }
equal "the parts of an export" "CREATE TABLE public.t COPY public.t, COPY public.t" "$(parts_of --all), $(parts_of --data-only)"
first=$B/pre-major-upgrade-1.0.backup
equal "files" "${first##*/}" "$(ls "$B")"
equal "state hash" "$(state_hash "$P")" "$(info "$first" state_hash)"
must "$P" "DELETE FROM t; DROP TABLE long_values"
stop_all
# As in the guide, the programs of the new release convert the directory and then restore it for the old one.
NEW=$BUILD/releases/1.0.0/bin
[ -x "$NEW/rusty-db-restore" ] || fail "build the target releases"
ok "$NEW/rusty-db-upgrade" --from 0.6 --to 1.0 --data-dir "$DATA" --config "$HOME1/conf/rustydb.toml"
PATH=$NEW:$PATH block 45-major-upgrade-rollback.sh ''
wait_for 20 has_hash "$P" "$(info "$first" state_hash)"
equal "rows" "3000|" "$(must "$P" "SELECT count(*), to_regclass('never') FROM t")"
equal "deletions that the old database counted" 0 "$(must "$P" "SELECT n_tup_del FROM pg_stat_user_tables WHERE relname = 't'")"
block 02-daily-backup-verification.sh ''
said completed
equal "history" "full|t|$(stat -c %s "$first")|$first" "$(history 'backup_type, verified, size_bytes, location')"

say "incremental and differential"
refused 'has no base' rusty-db-backup --type incremental --output "$B/i0"
ok rusty-db-backup --type full --output "$B/full" --compress --threads 3
must "$P" "INSERT INTO t (words) VALUES ('one'); DROP TABLE long_values"
ok rusty-db-backup --type incremental --output "$B/i1" --compress
must "$P" "UPDATE t SET words = 'two' WHERE id % 500 = 0"
must "$P" "VACUUM t"
kill_node n1
up_again
ok rusty-db-backup --type incremental --output "$B/i2" --verify
ok rusty-db-backup --type differential --output "$B/d"
equal "base of i2" "$(info "$B/i1" backup_id)" "$(info "$B/i2" base_backup_id)"
equal "base of d" "$(info "$B/full" backup_id)" "$(info "$B/d" base_backup_id)"
[ $((2 * $(stat -c %s "$B/i2"))) -lt "$(stat -c %s "$first")" ] || fail "the incremental backup is not small"
[ $((3 * $(stat -c %s "$B/full") / 2)) -lt "$(stat -c %s "$first")" ] || fail "--compress saves nothing"
equal "lines of --list" 4 "$(rusty-db-backup --list "$B/i2" | wc -l)"
refused "because \"$B/i2\" builds on it" rusty-db-backup --type incremental --output "$B/i1"
refused "because \"$B/i2\" builds on it" rusty-db-backup --type full --output "$B/i1"
mv "$B/i2" "$WORK"
refused "because backup $(info "$WORK/i2" backup_id) builds on it" rusty-db-backup --type incremental --output "$B/i1"
mv "$WORK/i2" "$B"
refused 'the new backup builds on it' rusty-db-backup --type incremental --output "$B/i2" --base-backup "$B/i2"
refused 'of the same type' rusty-db-backup --type differential --output "$B/i2"
cp "$B/d" "$WORK/old-d"
refused --key-file rusty-db-backup --type incremental --output "$B/x" --key-file "$B/none" # it does not hold d
ok rusty-db-backup --type differential --output "$B/d"
refused 'has no base' rusty-db-backup --type incremental --output "$B/x" --base-backup "$WORK/old-d"
refused 'has no base' rusty-db-backup --type differential --output "$B/x" --base-backup "$B/i1"
# With an older copy of the pages, the node passes the checkpoints of later backups anew.
stop_all
cp -a "$DATA/pages" "$WORK/old-pages"
up_again
must "$P" "CREATE TABLE after_the_copy AS SELECT 1 AS n"
ok rusty-db-backup --type incremental --output "$WORK/later"
stop_all
rm -r "$DATA/pages" && mv "$WORK/old-pages" "$DATA/pages"
up_again
refused 'has no base' rusty-db-backup --type incremental --output "$B/x" --base-backup "$WORK/later"
restores i2
head -c 5000 "$B/full" >"$B/copy-cut-short"
ok rusty-db-backup --verify "$B/d"
said 'Verification completed successfully'
mv "$B/i1" "$WORK"
refused 'not in its folder' rusty-db-backup --verify "$B/i2"
ok rusty-db-backup --type pitr-base --output "$WORK/elsewhere"
ok rusty-db-backup --type incremental --output "$B/i3"
said 'which is not in its folder'
refused 'after its last restore' rusty-db-backup --type differential --output "$B/d"
# A file that can be restored does not give way to one that cannot.
ok rusty-db-backup --type incremental --output "$WORK/nightly" --base-backup "$WORK/elsewhere"
refused 'could not be restored there' rusty-db-backup --type incremental --output "$WORK/nightly"
ok rusty-db-backup --type differential --output "$WORK/damaged"
flip "$WORK/damaged" 2000
refused 'damaged" is damaged' rusty-db-backup --type incremental --output "$WORK/nightly"
# A backup that counts as failed keeps its base, for the node cannot know that it has no file.
ok rusty-db-backup --type incremental --output "$WORK/kept" --base-backup "$WORK/elsewhere"
refused 'needs a key' rusty-db-backup --type incremental --output "$B/x" --encrypt
refused 'its file may be whole' rusty-db-backup --type incremental --output "$WORK/kept"
ok rusty-db-backup --type full --output "$WORK/elsewhere"
said 'builds on the replaced backup'
# The warning about a damaged neighbour must not go into the new file.
head -c 40 "$B/full" >"$WORK/headless"
refused 'may build on' rusty-db-backup --type incremental --output "$WORK/headless"
rusty-db-backup --type differential --output "$WORK/quiet" --verify >/dev/null 2>&- ||
    fail "a backup without standard error"
ok rusty-db-backup --info "$WORK/quiet"
! rusty-db-export --no-roles --schema-only >&- 2>/dev/null || fail "an export to nowhere succeeded"

say "a full backup, then a differential one over it"
ok rusty-db-restore --input "$B/d" --data-dir "$WORK/second" --dry-run
said "log position $(info "$B/d" log_position)"
[ ! -e "$WORK/second" ] || fail "a dry run has written"
ok rusty-db-restore --input "$B/full" --data-dir "$WORK/second"
refused --force rusty-db-restore --input "$B/d" --data-dir "$WORK/second" --dry-run
# A soft limit on open files does not stop it.
ok prlimit --nofile=8: rusty-db-restore --input "$B/d" --data-dir "$WORK/second" --incremental --threads 3 --verify
refused --force rusty-db-restore --input "$B/d" --data-dir "$DATA" --incremental --dry-run

say "a role's comment is no statement"
must "$P" "CREATE ROLE \"o'dd\"; COMMENT ON ROLE \"o'dd\" IS E'-- \"a\nCREATE ROLE postgres;\n'"
equal "the lines around CREATE ROLE postgres" "COMMENT ON ROLE \"o'dd\" IS '-- \"a|CREATE ROLE postgres;|';" \
    "$(rusty-db-export --schema-only | grep -xC 1 'CREATE ROLE postgres;' | paste -sd '|')"

say "refusals"
must "$P" "CREATE ROLE reader LOGIN"
refused superuser rusty-db-backup --type full --output "$B/x" --user reader
refused 'must exist' rusty-db-backup --type full --output "$B/no/x"
refused 'needs a key' rusty-db-backup --type full --output "$B/x" --encrypt
refused 'database "shop" does not exist' rusty-db-backup --type full --output "$B/x" --database shop
refused 'not supported' rusty-db-export --input-dir "$DATA"
refused 'whole number' rusty-db-backup --type full --output "$B/x" --threads 1.5
refused 'needs a value' rusty-db-backup --type full --output --verify
refused 'only once' rusty-db-backup --type full --output "$B/x" --output "$B/y"
refused 'no effect' rusty-db-backup --info "$first" --compress
refused 'must name a file' rusty-db-restore --input "$B" --data-dir "$DATA"
refused 'is not a backup' rusty-db-backup --type full --output "$HOME1/conf/rustydb.toml"
refused 'is not an export' rusty-db-export --output "$first"
# refused_after TEXT STEP OPTION...: the export is refused if the shell runs STEP while pg_dump waits for a lock.
refused_after() {
    expect 1 "BEGIN; LOCK t" BEGIN
    refused "$1" rusty-db-export --no-roles "${@:3}" &
    HELPERS+=($!)
    wait_for 60 is_a_lock_wanted "$P"
    "$2"
    expect 1 COMMIT COMMIT
    wait $! || exit 1
}
begin_partial_anew() { rm "$WORK/y.partial" && touch "$WORK/y.partial"; }
add_partition() { must "$P" "CREATE TABLE late PARTITION OF parted DEFAULT"; }
must "$P" "CREATE TABLE parted (a int) PARTITION BY LIST (a)"
open_session 1 "$P"
refused_after 'was removed while' begin_partial_anew --table t --output "$WORK/y"
refused_after 'changed while' add_partition --table t --table parted # pg_dump locks the older table first
close_session 1
printf -- '-----BEGIN PRIVATE KEY-----\n%s\n' "$(new_key)" >"$WORK/precious"
refused 'is not an export' rusty-db-restore --input "$first" --table t --output "$WORK/precious"
cp "$first" "$WORK/z.partial"
refused 'is in the way' rusty-db-restore --input "$WORK/z.partial" --table t --output "$WORK/z"
ok cmp "$first" "$WORK/z.partial"
ln -f "$WORK/schema-0.6.sql" "$WORK/z.partial"
ok rusty-db-export --data-only --table parted --output "$WORK/z"
grep -q 'CREATE TABLE public.t' "$WORK/schema-0.6.sql" || fail "the export wrote over a file with a second name"
refused 'unfinished file' rusty-db-backup --type full --output "$B/x.partial"
refused 'not a data directory' rusty-db-restore --input "$first" --data-dir "$B" --force
refused 'is running' rusty-db-restore --input "$first" --data-dir "$DATA" --force
[ ! -e "$B/x" ] && [ ! -e "$B/x.partial" ] || fail "a refused backup left a file"
equal "failed backups" 4 "$(history 'backup_id' "status = 'failed'" | wc -l)"
hash=$(state_hash "$P")
stop_all
bad() { refused "$1" rusty-db-restore --input "$WORK/bad" --data-dir "$DATA" --force; }
refused --force rusty-db-restore --input "$first" --data-dir "$DATA"
refused 'home of an instance' rusty-db-restore --input "$first" --data-dir "$HOME1" --force
head -c -1 "$first" >"$WORK/bad" && bad truncated
cp "$first" "$WORK/bad" && flip "$WORK/bad" $((1000 + RANDOM * 20)) && bad "bad\" is "
refused 'bad" is ' rusty-db-restore --input "$WORK/bad" --data-dir "$DATA" --force --dry-run --threads 2
cp "$WORK/schema-0.6.sql" "$WORK/bad" && bad 'not a RustyDB backup'
up_again
wait_for 20 has_hash "$P" "$hash"

say "the log stays until it is archived"
stop_all
# This command fails, and takes the file away.
configure n1 wal "archive_command = \"rm %p; cp $B/nothing %f\"" 'keep_mb = 64' 'max_segment_mb = 8'
configure n1 logging 'audit_enabled = true'
ok rusty-db-restore --input "$first" --data-dir "$DATA" --force
up_again
grep -q '"action":"restore"' "$HOME1/logs/audit.log" || fail "the audit log lacks the restore"
ok rusty-db-backup --type full --output "$B/base"
must "$P" "CREATE TABLE ballast AS SELECT v || g FROM long_values, generate_series(1, 600) g"
must "$P" "CREATE SNAPSHOT s"
must "$P" "DELETE FROM t"
must "$P" "RESTORE SNAPSHOT s" 2>/dev/null # the replay below must pass it
must "$P" CHECKPOINT
hash=$(state_hash "$P")
equal "archived" t "$(must "$P" "SELECT archived_position < $(info "$B/base" log_position) FROM v\$archive_status")"
wait_for 60 grep -q "archive_command for .*cp: .*$B/nothing" "$HOME1/logs/rustydb.log"
mkdir "$B/log"
sed -i "/^archive_command/c $(archive_into "$B/log")" "$HOME1/conf/rustydb.toml"
ok curl -fsX POST -H 'Content-Type: application/json' "http://127.0.0.1:$((P + 1000))/api/v1/admin/config/reload"
must "$P" CHECKPOINT
stop_all
[ -n "$(ls "$B/log")" ] || fail "the new command was not taken"
cp -r "$B/log" "$B/stale"
overflow_history "$DATA" # the base of the next backup must stay
up_again
ok rusty-db-backup --type incremental --output "$B/late"
equal "a full history" 1000 "$(history backup_id | wc -l)"
ln "$B/late" "$B/stale/$(info "$B/late" cluster_id).backup" # that is no log
ok rusty-db-restore --input "$B/late" --data-dir "$WORK/third" --archive-dir "$B/stale" --dry-run
said 'ends before the backup'
lets_go() { [ "$(sql "$P" "SELECT first_index > $(info "$B/base" log_position) + 9 FROM v\$raft_status")" = t ]; }
wait_for 60 lets_go
stop_all
# A dry run knows that it cannot read the pages of a newer release.
ok "$NEW/rusty-db-upgrade" --from 0.6 --to 1.0 --data-dir "$DATA" --config "$HOME1/conf/rustydb.toml"
"$NEW/rusty-db-server" --home "$HOME1" >>"$HOME1/logs/server.out" 2>&1 &
HELPERS+=($!)
wait_for 60 answers "$P"
ok rusty-db-backup --type full --output "$B/newer"
refused 'use its programs' rusty-db-restore --input "$B/newer" --data-dir "$WORK/third" --dry-run
kill -9 $! && wait $! 2>/dev/null
ok rusty-db-restore --input "$B/base" --data-dir "$DATA" --force --archive-dir "$B/log" --no-start --integrity-check --verify-encryption
said "$hash"

if [ "$(id -u)" = 0 ]; then
    say "root leaves files of the directory's owner"
    chmod 711 "$WORK" && mkdir "$WORK/theirs" && chown nobody "$WORK/theirs"
    ok rusty-db-restore --input "$first" --data-dir "$WORK/theirs/data"
    equal "files of others" "" "$(find "$WORK/theirs" ! -user nobody)"
    mkdir "$WORK/theirs/conf" "$WORK/theirs/by-root" && touch "$WORK/theirs/conf/rustydb.toml"
    (cd "$WORK/theirs/by-root" && ok rusty-db-restore --input "$first" --data-dir .) || exit 1
    said 'chown -R'
    # A last file that is left out would end the restore early.
    rm -r "$WORK/theirs/conf" && cp -r "$B/log" "$WORK/theirs" && chown -R nobody "$WORK/theirs/log"
    chown root "$(find "$WORK/theirs/log" -type f | sort | tail -n 1)"
    refused 'Permission denied' rusty-db-restore --input "$B/base" --data-dir "$WORK/theirs/data" --force --archive-dir "$WORK/theirs/log"
fi
