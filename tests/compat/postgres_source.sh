# postgres_source.sh: fetches PostgreSQL 15's regression files and isolation specs into $CACHE/postgresql, once.
# Source it after $ROOT and $WORK are set. Nothing of these files belongs into this repository.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
CACHE=${CACHE:-$ROOT/build/regress}

# Debian's source package, by an apt that has lists of its own: those of the machine stay as they are.
need_postgres_tests() {
    [ ! -e "$CACHE/postgresql/src/test/isolation/specs" ] || return 0
    local apt=$WORK/apt
    mkdir -p "$CACHE" "$apt/lists/partial"
    echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(debian_uri) bookworm main" >"$apt/sources.list"
    (
        cd "$apt" || exit
        options=(-o "Dir::Etc::SourceList=$apt/sources.list" -o Dir::Etc::SourceParts=/dev/null -o "Dir::State::Lists=$apt/lists" -o APT::Sandbox::User=root)
        apt-get "${options[@]}" update -qq && apt-get "${options[@]}" source -qq --download-only postgresql-15
    ) >"$WORK/log" 2>&1 || { cat "$WORK/log" >&2; exit 2; }
    mkdir -p "$CACHE/postgresql"
    tar -C "$CACHE/postgresql" --strip-components=1 -xf "$apt"/postgresql-15_*.orig.tar.* --wildcards \
        '*/src/test/regress/*' '*/src/test/isolation/specs/*' '*/unsafe_tests/sql/rolenames.sql'
    # This file is not in the schedule; regress.sh runs it when it is named.
    mv "$CACHE/postgresql/src/test/modules/unsafe_tests/sql/rolenames.sql" "$CACHE/postgresql/src/test/regress/sql"
}

debian_uri() {
    apt-get indextargets --format '$(REPO_URI)|$(ORIGIN)|$(CODENAME)' | awk -F'|' '$2 == "Debian" && $3 == "bookworm" { print $1; exit }'
}
