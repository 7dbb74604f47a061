#!/usr/bin/env bash
# symbols_test.sh: no function of ours has the name of a function in a shared library. The linker would
# silently call ours in its place.
source "$(dirname "$0")/lib.sh"
functions() { nm -D --defined-only "$@" | awk '$2 == "T" { sub(/@.*/, "", $3); print $3 }' | sort -u; }

for program in "$BIN"/rusty-db-*; do
    mapfile -t libraries < <(ldd "$program" | awk '$2 == "=>" { print $3 }')
    equal "names that $program hides" "" "$(comm -12 <(functions "$program") <(functions "${libraries[@]}"))"
done
