#!/usr/bin/env bash
# interfaces_test.sh [--record]: the programs have exactly the interfaces that tests/releases/interfaces lists, and the
# lists have lost no line in the git history. --record first adds the new interfaces to the list of the programs' version.
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 all_healthy
primary_is n1 || cluster switchover --from "$(primary_name)" --to n1 >/dev/null || fail "switchover"
expect_one_hash
python3 "$ROOT/tests/releases/interfaces.py" "$BIN" "$DIR" >"$WORK/interfaces" || fail "listing the interfaces"

lists=$ROOT/tests/releases/interfaces
# unlisted: the lines of standard input that no list has.
unlisted() { grep -vxFf <(cat "$lists"/*.txt); }

if [ "${1:-}" = --record ]; then
    list=$lists/$("$BIN/rusty-db-server" --version | cut -d ' ' -f 2).txt
    unlisted <"$WORK/interfaces" >"$WORK/new"
    cat "$WORK/new" >>"$list" && LC_ALL=C sort -o "$list" "$list" || fail "writing $list"
fi
for list in "$lists"/*.txt; do
    grep -vxFf "$WORK/interfaces" "$list" >&2
    [ $? = 1 ] || fail "these interfaces of $(basename "$list" .txt) are gone or have changed"
done
! unlisted <"$WORK/interfaces" >&2 || fail "these interfaces are on no list: add them with $0 --record"
# A tarball has no history, and so nothing to compare.
git -C "$ROOT" log --no-color --patch --format= -- "$lists" 2>/dev/null | sed -n 's/^+\([a-z]\)/\1/p' >"$WORK/once_listed"
! unlisted <"$WORK/once_listed" >&2 || fail "these lines were removed from the lists, which may only grow"
