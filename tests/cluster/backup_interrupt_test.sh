#!/usr/bin/env bash
# backup_interrupt_test.sh: a signal ends a verification, and neither its scratch folder nor an unfinished file stays.
source "$(dirname "$0")/backup_lib.sh"
up 1
fill "$P" 300
ok rusty-db-backup --type full --output "$B/full"
# interrupted SIGNAL FILE ARGUMENTS...: the signal comes while the program is held up in FILE.scratch.
interrupted() {
    local pid
    env --default-signal strace -Do /dev/null -e trace=mkdir -e inject=mkdir:delay_exit=2s -P "$B/$2.scratch/pages" \
        rusty-db-backup "${@:3}" >"$WORK/said" 2>&1 &
    pid=$!
    HELPERS+=("$pid")
    wait_for 60 test -d "$B/$2.scratch/pages"
    kill "-$1" $pid
    wait $pid 2>/dev/null
    equal "the status after SIG$1" "$1" "$(kill -l $?)"
    equal "the files after SIG$1" full "$(ls "$B")"
}
interrupted INT full --verify "$B/full"
interrupted HUP full --verify "$B/full"
interrupted TERM next --type full --output "$B/next" --verify
ok rusty-db-backup --verify "$B/full"
