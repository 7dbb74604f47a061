#!/usr/bin/env bash
# build_first.sh: builds release 0.6.0 from the git history into $RUSTYDB_BUILD/releases/0.6.0/bin, unless it is there.
# The exit status is 77 where the history lacks its commit, as in a shallow clone or a tarball.
set -euo pipefail
COMMIT=6d2598db28b0a880f2a5ac4e20523d9c83505eb8
ROOT=$(cd "$(dirname "$0")/../.." && pwd)
RELEASES=${RUSTYDB_BUILD:-$ROOT/build}/releases
SOURCE=$RELEASES/0.6.0-source

mkdir -p "$RELEASES"
exec 9>"$RELEASES/0.6.0.lock"
flock 9 # tests run side by side
[ ! -d "$RELEASES/0.6.0/bin" ] || exit 0

history() { git --git-dir="$ROOT/.git" "$@"; }
if ! history cat-file -e "$COMMIT^{tree}" 2>/dev/null; then
    echo "SKIPPED: the git history lacks release 0.6.0 (commit $COMMIT)"
    exit 77
fi

rm -rf "$SOURCE"
mkdir -p "$SOURCE" "$RELEASES/0.6.0"
history archive "$COMMIT" | tar -x -C "$SOURCE"
launcher=()
! command -v ccache >/dev/null || launcher=(-DCMAKE_C_COMPILER_LAUNCHER=ccache)
# Without optimization and debug information, the build takes a fraction of the time.
{
    cmake -S "$SOURCE" -B "$SOURCE/build" -G Ninja -DCMAKE_BUILD_TYPE=None "${launcher[@]}" &&
        cmake --build "$SOURCE/build" --target rusty-db-{backup,cli,cluster,export,restore,server,upgrade}
} >"$SOURCE/build.log" 2>&1 || { tail -n 40 "$SOURCE/build.log" >&2; exit 1; }
mv "$SOURCE/build/bin" "$RELEASES/0.6.0/bin"
rm -rf "$SOURCE"
