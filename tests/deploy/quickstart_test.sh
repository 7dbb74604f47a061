#!/usr/bin/env bash
# quickstart_test.sh: a copy of deploy/quickstart.sh, with set-up and cmake played by scripts. It must build only the programs,
# report the progress in a few lines while the build runs, and show the compiler's words when the build fails.
set -uo pipefail
work=$(mktemp -d "${TMPDIR:-/tmp}/rustydb-quickstart.XXXXXX")
trap 'rm -rf "$work"' EXIT
fail() { cat "$work/output"; echo "quickstart_test: FAILED: $*"; exit 1; }

mkdir "$work/deploy" "$work/bin"
cp "$(dirname "$0")/../../deploy/quickstart.sh" "$work/deploy"
printf '#!/bin/sh\necho "setup: all is installed"\n' >"$work/deploy/setup.sh"
# This build goes on only when the output shows how far it has come.
cat >"$work/bin/cmake" <<'END'
#!/usr/bin/env bash
[ "$1" = --build ] || exit 0
echo "$*" >arguments
for step in {1..1000}; do
    echo "[$step/1000] Building C object $step.c.o"
    [ $((step % 500)) != 0 ] || timeout 60 sh -c "until grep -q 'step $step of 1000' output; do sleep 0.1; done" || exit 1
done
echo "1000.c: error: the last file is wrong"
exit 1
END
chmod +x "$work/deploy/setup.sh" "$work/bin/cmake"

! PATH=$work/bin:$PATH "$work/deploy/quickstart.sh" >"$work/output" 2>"$work/errors" || fail "it went on after a failed build"
grep -q 'setup: all is installed' "$work/output" || fail "the words of the set-up are missing"
grep -q 'step 500 of 1000' "$work/output" || fail "no progress was shown"
[ "$(wc -l <"$work/output")" -lt 50 ] || fail "too many lines"
grep -q 'the last file is wrong' "$work/errors" || fail "the compiler's error is missing"
grep -q -e '--target programs$' "$work/arguments" || fail "it builds more than the programs"
echo "quickstart_test: ok"
