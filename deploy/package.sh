#!/usr/bin/env bash
# package.sh tar|deb|folder [BIN [OUT]]: packs the programs of BIN (build/bin) into OUT (build/packages), and prints
# the names of the files. Nothing is compiled or installed, and no privileges are needed.
#   tar     rustydb-VERSION-linux-MACHINE.tar.gz, whose folder is installed as /opt/rustydb/VERSION
#   deb     rustydb-VERSION_*.deb with that folder, and rustydb_*.deb with the service
#   folder  that folder itself, named rustydb, for cmake --install
set -euo pipefail
umask 022

SOURCE=$(cd "$(dirname "$0")/.." && pwd)
BIN=${2:-$SOURCE/build/bin}
OUT=${3:-$SOURCE/build/packages}

die() { printf 'package: %s\n' "$*" >&2; exit 1; }

is_script() { [ "$(head -c 2 "$1")" = '#!' ]; }

# stage_docs FOLDER: the manual. A link to a file that only the source tree has becomes plain text.
stage_docs() {
    local page target
    cp -r "$SOURCE"/{docs,CHANGELOG.md,SECURITY.md} "$1"
    while IFS=: read -r page target; do
        [ -e "${page%/*}/$target" ] || sed -Ei "s|\[([^]]*)\]\($target(#[^)]*)?\)|\1|g" "$page"
    done < <(grep -roP --include='*.md' '\]\(\K[\w./-]+(?=[#)])' "$1" | sort -u)
}

# stage_release FOLDER. The programs keep their symbols, for stack traces.
stage_release() {
    local program
    mkdir -p "$1"/{bin,conf,docs,deploy/systemd}
    for program in "$BIN"/rusty-db-*; do
        cp "$program" "$1/bin"
        is_script "$program" || strip --strip-debug "$1/bin/${program##*/}"
    done
    cp "$SOURCE/LICENSE" "$1"
    stage_docs "$1"
    cp -r "$SOURCE/deploy/monitoring" "$1/deploy"
    cp "$SOURCE/deploy/rustydb.toml" "$1/conf"
    cp "$SOURCE"/deploy/systemd/* "$1/deploy/systemd"
    sed 's/%i/default/g' "$SOURCE/deploy/systemd/rustydb@.service" >"$1/deploy/systemd/rustydb.service"
    "$SOURCE/deploy/profile_snippet.sh" >"$1/deploy/profile.sh"
    chmod -R u=rwX,go=rX "$1"
}

# stage_service ROOT RELEASE: what exists once on a machine, taken from the staged release.
stage_service() {
    local program
    install -D -m 644 -t "$1/lib/systemd/system" "$2"/deploy/systemd/*.service
    install -D -m 644 "$2/deploy/systemd/sysusers.conf" "$1/usr/lib/sysusers.d/rustydb.conf"
    install -D -m 644 "$2/deploy/systemd/tmpfiles.conf" "$1/usr/lib/tmpfiles.d/rustydb.conf"
    install -D -m 644 "$2/deploy/profile.sh" "$1/etc/profile.d/rustydb.sh"
    install -D -m 644 "$2/LICENSE" "$1/usr/share/doc/rustydb/copyright"
    mkdir "$1/usr/bin"
    for program in "$2"/bin/*; do
        ln -s "/opt/rustydb/current/bin/${program##*/}" "$1/usr/bin"
    done
}

# libraries_of PROGRAM...: as a Depends field. dpkg-shlibdeps insists on the folders of a package build.
libraries_of() {
    mkdir "$STAGE/debian" "$STAGE/rustydb-release/DEBIAN"
    : >"$STAGE/debian/control"
    (cd "$STAGE" && dpkg-shlibdeps --warnings=0 -O "$@") | sed -n 's/^shlibs:Depends=//p'
}

# build_deb NAME: from $STAGE/NAME and the control files of deploy/debian/NAME.
build_deb() {
    local root=$STAGE/$1 file
    cp -rT "$SOURCE/deploy/debian/$1" "$root/DEBIAN"
    chmod -R u=rwX,go=rX "$root/DEBIAN"
    sed -i "s/@VERSION@/$VERSION/g; s/@ARCHITECTURE@/$(dpkg --print-architecture)/; s/@LIBRARIES@/$LIBRARIES/" "$root"/DEBIAN/*
    file=$OUT/$(sed -n 's/^\(Package\|Version\|Architecture\): //p' "$root/DEBIAN/control" | paste -sd_).deb
    dpkg-deb --root-owner-group -Zzstd --build "$root" "$file" >/dev/null
    echo "$file"
}

make_deb() {
    local release=$STAGE/rustydb-release/opt/rustydb/$VERSION program programs
    command -v dpkg-shlibdeps >/dev/null || die "dpkg-shlibdeps is missing: install dpkg-dev"
    stage_release "$release"
    stage_service "$STAGE/rustydb" "$release"
    mapfile -t programs < <(for program in "$release"/bin/*; do is_script "$program" || echo "$program"; done)
    LIBRARIES=$(libraries_of "${programs[@]}")
    build_deb rustydb-release
    build_deb rustydb
}

make_tar() {
    local name
    name=rustydb-$VERSION-linux-$(uname -m)
    stage_release "$STAGE/$name"
    tar -C "$STAGE" --owner=0 --group=0 --sort=name -czf "$OUT/$name.tar.gz" "$name"
    echo "$OUT/$name.tar.gz"
}

make_folder() {
    stage_release "$OUT/rustydb"
    echo "$OUT/rustydb"
}

[[ ${1:-} =~ ^(tar|deb|folder)$ && $# -le 3 ]] || die "usage: package.sh tar|deb|folder [BIN [OUT]]"
[ -x "$BIN/rusty-db-server" ] || die "$BIN has no rusty-db-server: build first, with cmake --preset release && cmake --build --preset release"
VERSION=$("$BIN/rusty-db-server" --version | cut -d ' ' -f 2)
STAGE=$(mktemp -d "${TMPDIR:-/tmp}/rustydb-package.XXXXXX")
trap 'rm -rf "$STAGE"' EXIT
mkdir -p "$OUT"
"make_$1"
