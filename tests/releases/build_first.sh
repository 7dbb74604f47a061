#!/usr/bin/env bash
# build_first.sh [format-1]: builds release 0.6.0 from the git history into $RUSTYDB_BUILD/releases/0.6.0/bin, unless it is there.
# With format-1, it builds the server of commit f8acc5d, from before that release, into releases/format-1/bin.
# The exit status is 77 where the history lacks its commit, as in a shallow clone or a tarball.
set -euo pipefail
NAME=${1:-0.6.0}
case $NAME in
0.6.0) COMMIT=6d2598db28b0a880f2a5ac4e20523d9c83505eb8 PROGRAMS=(rusty-db-{backup,cli,cluster,export,restore,server,upgrade}) ;;
format-1) COMMIT=f8acc5d7c5a6df31d439ee07cfb8619c646701a5 PROGRAMS=(rusty-db-server) ;;
*) echo "usage: build_first.sh [format-1]" >&2; exit 2 ;;
esac
ROOT=$(cd "$(dirname "$0")/../.." && pwd)
RELEASES=${RUSTYDB_BUILD:-$ROOT/build}/releases
SOURCE=$RELEASES/$NAME-source

mkdir -p "$RELEASES"
exec 9>"$RELEASES/$NAME.lock"
flock 9 # tests run side by side
[ ! -d "$RELEASES/$NAME/bin" ] || exit 0

history() { git --git-dir="$ROOT/.git" "$@"; }
if ! history cat-file -e "$COMMIT^{tree}" 2>/dev/null; then
    echo "SKIPPED: the git history lacks commit $COMMIT ($NAME)"
    exit 77
fi

rm -rf "$SOURCE"
mkdir -p "$SOURCE" "$RELEASES/$NAME"
history archive "$COMMIT" | tar -x -C "$SOURCE"
launcher=()
! command -v ccache >/dev/null || launcher=(-DCMAKE_C_COMPILER_LAUNCHER=ccache)
# Without optimization and debug information, the build takes a fraction of the time.
{
    cmake -S "$SOURCE" -B "$SOURCE/build" -G Ninja -DCMAKE_BUILD_TYPE=None "${launcher[@]}" &&
        cmake --build "$SOURCE/build" --target "${PROGRAMS[@]}"
} >"$SOURCE/build.log" 2>&1 || { tail -n 40 "$SOURCE/build.log" >&2; exit 1; }
mv "$SOURCE/build/bin" "$RELEASES/$NAME/bin"
rm -rf "$SOURCE"
