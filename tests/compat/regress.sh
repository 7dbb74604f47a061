#!/usr/bin/env bash
# regress.sh [--show] [--table] [FILE ...]: PostgreSQL 15's regression files (default: all of its schedule)
# put to PostgreSQL and to a RustyDB node; prints how many statements each answers alike. Run as root.
#
# The files come from Debian's source package at run time and are kept in build/regress, as PostgreSQL's
# answers are; a second run is faster. Nothing of them belongs into this repository.
# Status 1 if a node ended. SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/both.sh"
OURS=${OURS:-15965} THEIRS=${THEIRS:-15996}
CACHE=${CACHE:-$ROOT/build/regress}
SUITE=$CACHE/postgresql/src/test/regress

# Debian's source package, by an apt that has lists of its own: those of the machine stay as they are.
fetch_source() {
    local apt=$WORK/apt
    mkdir -p "$CACHE" "$apt/lists/partial"
    echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(debian_uri) bookworm main" >"$apt/sources.list"
    (
        cd "$apt" || exit
        options=(-o "Dir::Etc::SourceList=$apt/sources.list" -o Dir::Etc::SourceParts=/dev/null -o "Dir::State::Lists=$apt/lists" -o APT::Sandbox::User=root)
        apt-get "${options[@]}" update -qq && apt-get "${options[@]}" source -qq --download-only postgresql-15
    ) >"$WORK/log" 2>&1 || { cat "$WORK/log" >&2; exit 2; }
    mkdir -p "$CACHE/postgresql"
    tar -C "$CACHE/postgresql" --strip-components=1 -xf "$apt"/postgresql-15_*.orig.tar.* --wildcards '*/src/test/regress/*' '*/unsafe_tests/sql/rolenames.sql'
    mv "$SUITE/../modules/unsafe_tests/sql/rolenames.sql" "$SUITE/sql" # not in the schedule; it runs when it is named
}

debian_uri() {
    apt-get indextargets --format '$(REPO_URI)|$(ORIGIN)|$(CODENAME)' | awk -F'|' '$2 == "Debian" && $3 == "bookworm" { print $1; exit }'
}

# What regress.py asks of the node: an empty one, one as it was kept, whether it is alive.
cat >"$WORK/node" <<END
#!/bin/bash
exec >>"$WORK/node.log" 2>&1
up() { timeout 60 "$BIN/rusty-db-cluster" local up --nodes 1 --dir "$WORK/cluster" --port $OURS; }
down() { [ ! -e "$WORK/cluster" ] || timeout 60 "$BIN/rusty-db-cluster" local down --dir "$WORK/cluster"; }
case \$1 in
empty) down; rm -rf "$WORK/cluster"; up ;;
keep) down && rm -rf "$WORK/kept" && cp -r "$WORK/cluster" "$WORK/kept" ;;
again) down; rm -rf "$WORK/cluster" && cp -r "$WORK/kept" "$WORK/cluster" && up ;;
alive) timeout 20 psql -X -q -p $OURS -c 'SELECT 1' ;;
esac
END
chmod +x "$WORK/node"

[ -e "$SUITE/parallel_schedule" ] || fetch_source
start_theirs -c fsync=off -c max_prepared_transactions=10
mkdir -p "$CACHE/answers"
python3 "$HERE/../compat/regress.py" --source "$SUITE" --answers "$CACHE/answers" --theirs "$THEIRS" --ours "$OURS" --node "$WORK/node" "$@"
