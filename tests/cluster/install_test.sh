#!/usr/bin/env bash
# install_test.sh: cmake --install writes the files of the tarball into its prefix, and a node runs from there.
source "$(dirname "$0")/lib.sh"
prefix="$WORK/a prefix"

files_in() { find "$1" -mindepth 1 -printf '%P %m\n' | sort; }

mkdir "$prefix" "$WORK/tarball"
install -m 600 /dev/null "$prefix/foreign"
cmake --install "$BUILD" --prefix "$prefix" || fail "cmake --install"
equal "the mode of a file that was there" 600 "$(stat -c %a "$prefix/foreign")"
rm "$prefix/foreign"
tar -xpzf "$("$ROOT/deploy/package.sh" tar "$BIN" "$WORK")" -C "$WORK/tarball" --strip-components=1 || fail "the tarball"
diff <(files_in "$WORK/tarball") <(files_in "$prefix") || fail "the files differ from those of the tarball"
equal "the programs" "$(ls "$BIN")" "$(ls "$prefix/bin")"

DESTDIR=$WORK/root cmake --install "$BUILD" --prefix /opt/release || fail "cmake --install with DESTDIR"
diff -r "$prefix" "$WORK/root/opt/release" || fail "the files below DESTDIR"

BIN=$prefix/bin
up 1
equal "the running server" "$(realpath "$BIN/rusty-db-server")" "$(readlink "/proc/$(node_pid n1)/exe")"
must "$P" "CREATE TABLE t AS SELECT 42 AS n"
equal "the row" 42 "$(must "$P" "TABLE t")"
