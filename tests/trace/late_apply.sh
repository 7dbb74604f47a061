#!/usr/bin/env bash
# late_apply.sh [TEST...]: runs tests of tests/cluster (default: all) with replicas that apply late.
# A test that fails here takes for granted that a node has applied what another node has committed.
# It would fail now and then on any machine. By hand; RUSTYDB_BUILD names a build without sanitizers.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
cc -D_GNU_SOURCE -shared -fPIC -O2 tests/trace/late_apply.c -o "$work/late_apply.so" || exit 2

tests=("$@")
[ $# -gt 0 ] || mapfile -t tests < <(grep -L '^# Not a stage' tests/cluster/*_test.sh | sed 's|.*/||; s|_test.sh||')
failed=0
for test in "${tests[@]}"; do
    LD_PRELOAD=$work/late_apply.so timeout 600 bash "tests/cluster/${test}_test.sh" >"$work/log" 2>&1 && continue
    failed=$((failed + 1))
    printf -- '--- %s failed ---\n' "$test"
    tail -n 60 "$work/log"
done
echo "$((${#tests[@]} - failed)) passed, $failed failed"
[ $failed = 0 ]
