#!/usr/bin/env bash
# backup_interrupt_test.sh: a signal ends a verification or a restore, and neither a scratch folder nor an unfinished file stays.
source "$(dirname "$0")/backup_lib.sh"
up 1
fill "$P" 300
ok rusty-db-backup --type full --output "$B/full"
# interrupted SIGNAL FILE ARGUMENTS...
interrupted() {
    signal_at "$B/$2.scratch/pages" "$1" rusty-db-backup "${@:3}"
    equal "the status after SIG$1" "$1" "$(kill -l $?)"
    equal "the files after SIG$1" full "$(ls "$B")"
}
interrupted INT full --verify "$B/full"
interrupted HUP full --verify "$B/full"
interrupted TERM next --type full --output "$B/next" --verify
signal_at "$B/full.scratch" TERM rusty-db-backup --verify "$B/full"
equal "the files after a signal at the making of the scratch folder" full "$(ls "$B")"
signal_at "$B/next.partial" TERM rusty-db-backup --type full --output "$B/next" --verify
equal "the files after a signal at the making of the unfinished file" full "$(ls "$B")"
ok rusty-db-backup --verify "$B/full"

say "a signal at the renaming of a finished file"
strace -Do "$WORK/calls" -e trace=rename -e inject=rename:delay_enter=2s rusty-db-backup --type full --output "$B/next" >/dev/null 2>&1 &
HELPERS+=($!)
wait_for 60 grep -q next.partial "$WORK/calls"
kill "${HELPERS[-1]}"
wait "${HELPERS[-1]}" 2>/dev/null
equal "the files" "full next" "$(cd "$B" && echo *)"

say "a restore is called off, until its data is put in place"
restore=(rusty-db-restore --input "$B/full" --data-dir "$WORK/data")
signal_at "$WORK/data/restoring/pages" INT "${restore[@]}" && fail "the restore went on"
equal "the files of the restore" "" "$(find "$WORK/data" -mindepth 1)"
signal_at "$WORK/data/pages" INT "${restore[@]}" || fail "$(cat "$WORK/said")"
said "goes on"
[ -f "$WORK/data/pages/root" ] && [ ! -e "$WORK/data/restoring" ] || fail "the restore has not finished"

say "the conversion by a later release ends with the command that has started it"
mkdir -p "$WORK"/opt/{old,1.0.0}/bin && cp "$BIN/rusty-db-upgrade" "$WORK/opt/old/bin" && ln -s old "$WORK/opt/current"
printf '#!/bin/sh\necho $$ >"%s"\nexec sleep 30\n' "$WORK/pid" | install /dev/stdin "$WORK/opt/1.0.0/bin/rusty-db-upgrade"
"$WORK/opt/current/bin/rusty-db-upgrade" --from 0.6 --to 1.0 --data-dir "$WORK/data" --config "$DIR/n1/conf/rustydb.toml" &
HELPERS+=($!)
wait_for 30 test -s "$WORK/pid"
kill "${HELPERS[-1]}"
wait_for 10 process_is_gone "$(cat "$WORK/pid")"
