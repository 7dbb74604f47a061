#!/usr/bin/env bash
# restore_place_test.sh: a restore removes neither what it reads, nor its own result, nor files of anybody else.
source "$(dirname "$0")/backup_lib.sh"
DATA=$DIR/n1/data VOLUME=$WORK/volume NEW=$WORK/new
restore=(rusty-db-restore --input "$B/full" --data-dir)
stays() { [ -e "$1" ] || fail "$1 is gone"; }
mkdir "$VOLUME" "$WORK/fast"
up 1
must "$P" "CREATE TABLESPACE other LOCATION '$VOLUME'"
must "$P" "CREATE TABLE t TABLESPACE other AS SELECT 7"
ok rusty-db-backup --type full --output "$B/full"

say "a folder that the data directory links to is a part of it"
ln -s "$WORK/fast" "$DATA/coming"
refused 'inside the data directory' psql -X -p "$P" -c "CREATE TABLESPACE fast LOCATION '$WORK/fast'"
refused 'inside the data directory' psql -X -p "$P" -c "CREATE TABLESPACE nested LOCATION '$(cat "$DATA"/pages/*.link)'"
stop_all

say "mount points are no content, and a copy of the result does not own its tablespace"
mkdir -p "$NEW/pages" "$NEW/restoring/lost+found"
ln -s "$WORK/fast" "$NEW/wal"
ok "${restore[@]}" "$NEW"
cp -a "$NEW" "$WORK/copy"
ok "${restore[@]}" "$WORK/copy"
stays "$(cat "$NEW"/pages/*.link)"

say "tablespaces and inputs in the folders that are emptied"
for location in "$NEW/pages" "$WORK/fast" "$(cat "$NEW"/pages/*.link)"; do
    refused 'inside the data directory' "${restore[@]}" "$NEW" --force --tablespace-mapping "$VOLUME=$location"
done
mkdir "$WORK/two"$'\n'lines
refused 'line break' "${restore[@]}" "$NEW" --force --tablespace-mapping "$VOLUME=$WORK/two"$'\n'lines
equal "left in the location" "" "$(ls "$WORK/fast")"
mkdir "$WORK/fast/kept"
cp "$B/full" "$WORK/fast/kept"
refused 'the restore empties' rusty-db-restore --input "$WORK/fast/kept/full" --data-dir "$NEW" --force
refused 'the restore empties' "${restore[@]}" "$NEW" --force --archive-dir "$NEW/wal/kept"

rm -r "$WORK/fast/kept"

say "other things on a linked volume"
for entry in wal/master.key pages/root.old temp/full key raft/notes coming/pages/notes raft/archive/file; do
    mkdir -p "$(dirname "$NEW/$entry")" && new_key >"$NEW/$entry"
    refused "is not RustyDB's" "${restore[@]}" "$NEW" --force
    rm "$NEW/$entry" || fail "$entry is gone"
done
rmdir "$NEW/raft/archive" "$NEW/temp"
for make in mkdir mkfifo "ln -s $WORK/unmounted"; do
    $make "$NEW/key"
    refused "is not RustyDB's" "${restore[@]}" "$NEW" --force
    rm -d "$NEW/key"
done
for target in "$WORK/unmounted" "$WORK/fast"; do
    ln -s "$target" "$NEW/temp"
    refused 'not a folder of its own' "${restore[@]}" "$NEW" --force
    rm "$NEW/temp"
done

say "other things in the folder of a tablespace"
truncate -s 88 "$NEW/key" # as a killed restore leaves it
folder=$(cat "$NEW"/pages/*.link)
mkdir "$folder/kept" && touch "$folder/kept/file" "$folder/slots.txt"
ok "${restore[@]}" "$NEW" --force
equal "left in the old folder" "kept slots.txt" "$(ls "$folder" | xargs)"

say "the volume of the old tablespace fails"
lock=$(cat "$NEW"/pages/*.link)/lock
refused 'If it is lost, remove' strace -fo /dev/null -P "$lock" -e inject=openat:error=EIO "${restore[@]}" "$NEW" --force
stays "$NEW/pages/root"

if [ "$(id -u)" = 0 ]; then
    say "the location of the old tablespace belongs to root"
    mkdir -p "$WORK/theirs/volume" && chmod 711 "$WORK" && chown -R nobody "$WORK/theirs"
    ok "${restore[@]}" "$WORK/theirs/data" --tablespace-mapping "$VOLUME=$WORK/theirs/volume"
    chown root "$WORK/theirs/volume" && chmod 755 "$WORK/theirs/volume"
    ok "${restore[@]}" "$WORK/theirs/data" --force --no-tablespaces
    new_key >"$WORK/theirs/data/key"
    refused "is not RustyDB's" "${restore[@]}" "$WORK/theirs/data" --force --no-tablespaces
fi

say "pages/ is a volume that is too small"
as_root=()
[ "$(id -u)" = 0 ] || as_root=(sudo -n)
mkdir -p "$WORK/small/pages"
"${as_root[@]}" mount -t tmpfs -o "size=128k,uid=$(id -u)" none "$WORK/small/pages" || fail "no tmpfs can be mounted"
also_clean_up() { "${as_root[@]}" umount -l "$WORK/small/pages"; }
echo old >"$WORK/small/pages/root"
refused 'has room for' "${restore[@]}" "$WORK/small" --force
equal "the old data" old "$(cat "$WORK/small/pages/root")"
refused 'with --scratch-dir' rusty-db-restore --input "$B/full" --table t --output "$WORK/t.sql" --scratch-dir "$WORK/small/pages"

say "a data directory with the name of the stage"
ok "${restore[@]}" "$NEW/restoring"
refused 'not those of a restore' "${restore[@]}" "$NEW" --force

say "a folder with the name of the scratch folder"
mkdir "$B/full.scratch" && touch "$B/full.scratch/notes"
refused 'scratch folder' rusty-db-backup --verify "$B/full"
stays "$B/full.scratch/notes"

say "folders of other programs with our names"
for name in raft wal pages; do
    mkdir -p "$WORK/their-$name/$name"
    touch "$WORK/their-$name/$name/file"
    refused 'not a data directory' "${restore[@]}" "$WORK/their-$name" --force
done
cp -r "$WORK/their-wal/wal" "$WORK/their-raft"
refused 'not a data directory' "${restore[@]}" "$WORK/their-raft" --force
mv "$DATA/wal" "$WORK/log" && ln -s "$WORK/log" "$DATA/wal"
mkdir "$DATA/restoring"
cp "$B/full" "$DATA/restoring"
refused 'not those of a restore' "${restore[@]}" "$DATA" --force
up_again
stays "$DATA/restoring/full"
equal "the table" 7 "$(must "$P" 'TABLE t')"

say "a copy that shares the log of a running server"
mkdir "$WORK/twin" && cp -a "$DATA/wal" "$WORK/twin"
refused 'another data directory is using' "${restore[@]}" "$WORK/twin" --force
