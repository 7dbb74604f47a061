#!/usr/bin/env bash
# interfaces_test.sh [--record FILE]: the programs have every interface that a release had (tests/releases/interfaces).
# With --record, the test writes the list of these programs to FILE instead.
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 all_healthy
primary_is n1 || cluster switchover --from "$(primary_name)" --to n1 >/dev/null || fail "switchover"
expect_one_hash
python3 "$ROOT/tests/releases/interfaces.py" "$BIN" "$DIR" >"$WORK/interfaces" || fail "listing the interfaces"

if [ "${1:-}" = --record ]; then
    cp "$WORK/interfaces" "$2" || fail "writing $2"
    exit 0
fi
for list in "$ROOT"/tests/releases/interfaces/*.txt; do
    grep -vxFf "$WORK/interfaces" "$list" >&2
    [ $? = 1 ] || fail "these interfaces of $(basename "$list" .txt) are gone or have changed"
done
