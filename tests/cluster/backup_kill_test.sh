#!/usr/bin/env bash
# backup_kill_test.sh [--rounds N]: kill -9 of a backup, of the node behind it, or of a restore at the steps
# that change a name, leaves a directory that starts with what it had or with the new data; and the command can be repeated.
# The restore has all that one can have: encryption, a tablespace, an incremental backup, and log up to a target.
# The long form adds N kills at random moments of backups of all types, N of restores, and one at each step and sync of a restore.
source "$(dirname "$0")/backup_lib.sh"
rounds=${2:-2}
DATA=$DIR/n1/data VOLUME=$WORK/volume CHAIN=$WORK/chain LOG=$DIR/n1/logs/rustydb.log
up 1
fill "$P" 300
# The history shows a backup a moment before that is on disk, and the log a moment after.
running() { [ "$(grep -c 'full backup .* begins' "$LOG")" = "$1" ]; }
slow_backup() {
    rusty-db-backup --type full --output "$B/full" --max-rate 1 >/dev/null 2>&1 &
    HELPERS+=($!)
    wait_for 30 running "$1"
}
# is_killed_at CALL NUMBER COMMAND...: false if the command has ended before that system call.
is_killed_at() {
    strace -fo /dev/null -e "inject=/^$1:signal=KILL:when=$2" "${@:3}" >"$WORK/said" 2>&1 &
    ! wait $! 2>/dev/null
}
id_of() { info "$1" backup_id; }
history_of() { must "$P" "SELECT $2 FROM v_backup_history WHERE backup_id = '$1'"; }
change_rows() { must "$P" "UPDATE t SET words = words || 'x' WHERE id % 7 = $((RANDOM % 7))"; }
# is_up_to_date FILE: with its bases it restores to the rows that the node has now.
is_up_to_date() {
    ok rusty-db-backup --verify "$1"
    said "The rows have the state hash $(state_hash "$P")"
    equal "leftovers" "" "$(find "$CHAIN" -name '*.partial' -o -name '*.scratch')"
}

say "a backup, killed when all is done and when only the node is not told"
mkdir "$CHAIN"
ok rusty-db-backup --type full --output "$CHAIN/full"
last=(rusty-db-backup --type incremental --output "$CHAIN/last")
is_killed_at exit_group 1 "${last[@]}" || fail "the backup was not killed"
first=$(id_of "$CHAIN/last")
# The sync of the folder comes when the file has its name.
(strace -fo /dev/null -P "$CHAIN" -e inject=fsync,fdatasync:signal=KILL "${last[@]}"; :) &>/dev/null
second=$(id_of "$CHAIN/last")
equal "the second run" t "$(history_of "$second" "status <> 'completed'")"

say "a backup, killed while it reads"
must "$P" "CREATE TABLE ballast AS SELECT repeat(md5(g::text), 30) FROM generate_series(1, 12000) g"
slow_backup 2
kill -9 $! && wait $! 2>/dev/null
slow_backup 3
kill_node n1
! wait $! || fail "the backup succeeded without its node"
equal "files" "" "$(ls "$B")"
up_again
equal "history" "failed|3" "$(must "$P" "SELECT status, count(*) FROM v_backup_history WHERE status <> 'completed' GROUP BY 1")"

say "its repeat has the newest commits, and no backup builds on a file that is gone"
change_rows
ok "${last[@]}"
said "it replaces backup $second"
is_up_to_date "$CHAIN/last"
equal "the base" "$(id_of "$CHAIN/full")" "$(info "$CHAIN/last" base_backup_id)"
equal "the first run" "completed|$second" "$(history_of "$first" 'status, replaced_by')"

say "a backup that overlaps a full one does not prolong the replaced chain"
# The check for leaks cannot run under strace.
ASAN_OPTIONS=detect_leaks=0 strace -Do "$WORK/calls" -e trace=/^rename -e inject=/^rename:signal=STOP \
    rusty-db-backup --type full --output "$CHAIN/full" &>/dev/null &
HELPERS+=($!)
wait_for 60 grep -q 'stopped by' "$WORK/calls"
ok rusty-db-backup --type differential --output "$WORK/meanwhile"
kill -CONT $!
wait $! || fail "the full backup"
ok "${last[@]}"
equal "the base" "$(id_of "$CHAIN/full")" "$(info "$CHAIN/last" base_backup_id)"

# Each round kills the program or its node, while it writes a new file or replaces that of the round before.
# What was there stays whole, and the repeat has the commits that followed the kill.
declare -A took=([full]=500000 [incremental]=100000 [differential]=500000)
types=("${!took[@]}") type=incremental file=$CHAIN/last
for ((kills = 0, round = 0; kills < ${2:-0}; round++)); do
    before=$file
    if ((RANDOM % 2)); then type=${types[RANDOM % 3]} file=$CHAIN/$round; fi
    backup=(rusty-db-backup --type "$type" --output "$file" --compress)
    [ "$type" = incremental ] || backup+=(--verify)
    change_rows
    "${backup[@]}" >/dev/null 2>&1 &
    sleep_part_of "${took[$type]}"
    if ((RANDOM % 2)); then
        kill_was_in_time $! && kills=$((kills + 1))
    else
        ! kill -0 $! 2>/dev/null || kills=$((kills + 1))
        kill_node n1
        up_again
        wait $!
    fi
    ok rusty-db-backup --verify "$before"
    change_rows
    took_us ok "${backup[@]}"
    took[$type]=$TOOK_US
    is_up_to_date "$file"
done
must "$P" "DROP TABLE ballast"
ok rusty-db-backup --type full --output "$WORK/plain"
stop_all
mkdir "$VOLUME" "$B/log"
new_key >"$WORK/master.key"
configure n1 storage 'encryption_enabled = true' "encryption_key_file = \"$WORK/master.key\""
configure n1 wal "$(archive_into "$B/log")"
ok rusty-db-restore --input "$WORK/plain" --data-dir "$DATA" --force
up_again
must "$P" "CREATE TABLESPACE other LOCATION '$VOLUME'"
ok rusty-db-backup --type full --output "$B/full"
must "$P" "ALTER TABLE t SET TABLESPACE other"
ok rusty-db-backup --type incremental --output "$B/more"
must "$P" "DELETE FROM t WHERE id > 200"
IFS='|' read -r position new < <(must "$P" 'SELECT log_position, state_hash FROM v_state_hash')
must "$P" "DELETE FROM t WHERE id > 5"
old=$(state_hash "$P")
stop_all
sed -i /^archive_command/d "$DIR/n1/conf/rustydb.toml"

# A state is the data directory with the volume. Links are enough while no server starts: a restore changes no file in place.
save() { rm -rf "${WORK:?}/$1" && mkdir "$WORK/$1" && cp -al "$DATA" "$VOLUME" "$WORK/$1"; }
put_back() { rm -rf "$DATA" "$VOLUME" && cp "-a${2-l}" "$WORK/$1/data" "$DATA" && cp "-a${2-l}" "$WORK/$1/volume" "$VOLUME"; }
save old
mkdir -p "$WORK/empty/data" "$WORK/empty/volume"

restore=(rusty-db-restore --input "$B/more" --data-dir "$DATA" --archive-dir "$B/log" --recovery-target-position "$position")
has_no_leftovers() {
    equal "folders on the volume" "$(cat "$DATA"/pages/*.link 2>/dev/null)" "$(find "$VOLUME" -mindepth 1 -maxdepth 1)"
    [ ! -e "$DATA/restoring" ] || fail "the stage is left"
}
restores() { ok "${restore[@]}" "$@" && said "state hash $new" && has_no_leftovers; }
answers_or_ended() { answers "$P" || ! kill -0 "$1"; }
# starts_whole BEFORE: a server starts on the new data, or on what the directory had: `old` or `empty`.
starts_whole() {
    local server hash staged
    staged=$(ls "$DATA/restoring" 2>/dev/null)
    : >"$LOG"
    rusty-db-server --home "$DIR/n1" >"$WORK/said" 2>&1 &
    server=$!
    HELPERS+=("$server")
    wait_for 60 answers_or_ended $server
    hash=$(sql "$P" 'SELECT state_hash FROM v_state_hash') || fail "the directory does not start: $(cat "$WORK/said")"
    if [ "$hash" = "$new" ]; then
        equal rows 200 "$(must "$P" 'SELECT count(words) FROM t')"
    elif [ "$1" = old ]; then
        equal "state hash" "$old" "$hash"
        equal rows 5 "$(must "$P" 'SELECT count(words) FROM t')"
        [ -z "$staged" ] || grep -q 'starts with the data that it had before' "$LOG" || fail "the log does not warn"
    else
        equal "the table" 42P01 "$(sqlstate_of "$P" 'TABLE t')"
        [ -z "$staged" ] || grep -q 'starts WITHOUT ANY DATA.*--force' "$LOG" || fail "the log does not warn"
    fi
    kill -9 $server
    wait $server 2>/dev/null
    has_no_leftovers
}
# recovers BEFORE [OPTION]: the same command is repeated at once; or a server starts, after which it takes --force.
recovers() {
    save killed
    restores "${@:2}"
    put_back killed ''
    starts_whole "$1"
    restores --force
}
# kill_at_each CALLS BEFORE [OPTION]: a call written as unlink/4 is taken each fourth time, from a random one on.
kill_at_each() {
    local call n stride steps=0
    for call in $1; do
        IFS=/ read -r call stride <<<"$call"
        for ((n = 1 + RANDOM % ${stride:=1}; ; n += stride)); do
            put_back "$2"
            is_killed_at "$call" $n "${restore[@]}" "${@:3}" || break
            [ $n -lt 500 ] || { cat "$WORK/said" >&2; fail "the restore never ends"; }
            recovers "${@:2}"
            steps=$((steps + 1))
        done
    done
    [ $steps -ge 5 ] || fail "only $steps steps were interrupted"
    say "  $steps steps"
}
more_calls=${1:+mkdir rmdir unlink rename fsync fdatasync pwrite/16}

say "a restore over a database"
kill_at_each "${more_calls:-unlink/5 rename/4}" old --force
say "a restore into an empty directory"
kill_at_each "${more_calls:-rename} exit_group" empty

say "only the same restore is repeated without --force, and only until a server starts"
refused --force "${restore[@]:0:5}"
put_back killed ''
starts_whole empty
refused --force "${restore[@]}"

say "no server starts on half of the data, even if somebody removes the stage"
for ((n = 1, halves = 0; ; n++)); do
    put_back empty
    is_killed_at rename $n "${restore[@]}" || break
    if [ -e "$DATA/raft/restored" ] && rm -r "$DATA/restoring" 2>/dev/null; then
        refused 'has not finished' rusty-db-server --home "$DIR/n1"
        halves=$((halves + 1))
    fi
done
[ $halves -ge 3 ] || fail "only $halves installations were interrupted"
put_back old
is_killed_at unlink 3 "${restore[@]}" --force && rm -r "$DATA/restoring" || fail "no restore was under way"
refused 'has not finished' rusty-db-server --home "$DIR/n1"
took_us ok "${restore[@]}"

say "at $rounds random moments"
for ((kills = 0; kills < rounds; )); do
    if ((kills % 2)); then before=(old --force); else before=(empty); fi
    put_back "${before[0]}"
    "${restore[@]}" "${before[@]:1}" >/dev/null 2>&1 &
    sleep_part_of "$TOOK_US"
    if kill_was_in_time $! || [ $# = 0 ]; then kills=$((kills + 1)); fi
    recovers "${before[@]}"
done
restores --verify
up_again
wait_for 20 has_hash "$P" "$new"
