#!/usr/bin/env bash
# applications.sh [NAME ...]: loads the schemas of real applications (applications/list.txt; default: all) into
# PostgreSQL 15 and a RustyDB node, and compares the errors. Where they agree, it compares what pg_dump --schema-only
# writes, and restores RustyDB's own dump. Run as root.
#
# The packages are fetched at run time and kept in build/applications. Nothing of them belongs into this repository.
# Status 1 if an application that waits for no feature does not pass. SPDX-License-Identifier: Apache-2.0
set -uo pipefail
shopt -s extglob
source "$(dirname "$0")/both.sh"
OURS=${OURS:-15966} THEIRS=${THEIRS:-15995}
CACHE=${CACHE:-$ROOT/build/applications}
PROGRAMS=$ROOT/tests/compat/applications

# fetch SOURCE PACKAGE: into the current directory. No script of the package runs.
fetch() {
    [ ! -e fetched ] || return 0
    case $1 in
    deb) xargs apt-get download -qq <<<"$2" && find . -maxdepth 1 -name "*.deb" -exec dpkg-deb -x {} . ";" -delete ;;
    npm) npm install --prefix . --ignore-scripts --no-audit --no-fund --legacy-peer-deps "$2" ;;
    esac >"$WORK/log" 2>&1 && touch fetched
}

empty() {
    psql -X -q -p "$1" >/dev/null 2>&1 <<'END'
SELECT format('DROP SCHEMA %I CASCADE', nspname) FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema)' \gexec
CREATE SCHEMA public;
END
}

# load PORT FILES: prints the errors. A failed statement does not end its transaction, so that later ones count, too.
load() {
    empty "$1"
    if [ -x "$PROGRAMS/$2" ]; then
        PGPORT=$1 timeout 600 "$PROGRAMS/$2" >"program.$1" 2>&1 || echo "ERROR: see $PWD/program.$1"
    else
        # shellcheck disable=SC2086 # patterns
        { zcat -f $2 | psql -X -q -o /dev/null -p "$1" -v ON_ERROR_ROLLBACK=on -f - || echo "ERROR: not run"; } 2>&1 |
            sed -n "s/ERROR: not run/& at $1/; /ERROR: /p"
    fi
}

# dump PORT [option]: without comments and psql's random keys.
dump() { "$PG_BIN/pg_dump" -p "$@" 2>&1 | grep -vE '^(--|\\(un)?restrict|$)'; }

# try FILES: prints one line about the application in the current directory, where the details stay.
try() {
    load "$THEIRS" "$1" >errors.theirs
    load "$OURS" "$1" >errors.ours
    if grep -vxFf errors.theirs errors.ours >errors; then
        echo "$(wc -l <errors) errors, first: $(sed 's/.*ERROR: *//; q' errors)"
        return 1
    fi
    dump "$THEIRS" --schema-only >dump.theirs
    dump "$OURS" --schema-only >dump.ours
    printf 'loads whole, %s tables; ' "$(grep -c '^CREATE TABLE' dump.theirs)"
    cmp -s dump.theirs dump.ours || { echo "pg_dump differs"; return 1; }
    "$PG_BIN/pg_dump" -p "$OURS" --no-owner --no-acl >dump.sql 2>errors && load "$OURS" dump.sql >errors
    [ ! -s errors ] || { echo "its dump does not restore: $(head -n 1 errors)"; return 1; }
    echo "pg_dump is the same, and restores"
}

start_both -c fsync=off
status=0
while IFS='|' read -r -u 3 name source package files waits; do
    [[ $name != \#* && ($# = 0 || " $* " = *" $name "*) ]] || continue
    mkdir -p "$CACHE/$name" && cd "$CACHE/$name" || exit 2
    fetch "$source" "$package" || { cat "$WORK/log" >&2; exit 2; }
    printf '%s%s: ' "$name" "${waits:+ (waits for $waits)}"
    try "$files" || [ -n "$waits" ] || status=1
done 3<"$PROGRAMS/list.txt"
exit "$status"
