#!/usr/bin/env bash
# programs.sh NAME [--record]: installs the program of programs/NAME.sh and runs it unchanged, in a database and under a role of its
# own: on PostgreSQL 15 as control, and then through a replica of three nodes. It must work without an error while the
# primary is switched back and forth, and work again after a kill of the primary. Run as root.
# With --record it runs only on PostgreSQL, and keeps its statements and its data for program_cliffs.sh.
#
# README.md says what the file of a program holds. Packages are kept in build/programs; nothing of them belongs into this
# repository. Status 77 if the program cannot be installed, or meets its known refusal.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/../cluster/lib.sh"
unset RUSTYDB_MAINTENANCE_STATISTICS_CHANGE_PERCENT
PROGRAMS=$ROOT/tests/compat/programs
NAME=${1:?the name of a program} MODE=${2:-}
PACKAGES=$BUILD/programs/$NAME
export PGUSER=postgres DO_NOT_TRACK=1 LC_ALL=C.UTF-8 NODE_PATH=$PACKAGES/node_modules:$PROGRAMS
PATH=$PACKAGES/node_modules/.bin:$PACKAGES/conda/bin:$PATH
DEBIAN=() DEBCONF='' UNPACKED=() NPM=() CONDA=() REFUSAL='' SERVER=''

# ---- for the file of a program ----

prepare() { :; }
work() { http /; }

# http PATH [arguments of curl]: a request to the program's server, which must succeed.
http() { curl -sS --noproxy '*' --max-time 120 --fail-with-body "http://127.0.0.1:$HTTP_PORT$1" "${@:2}"; }

# post PATH JSON [arguments of curl]
post() { http "$1" -H 'Content-Type: application/json' -d "${@:2}"; }

# shows TEXT COMMAND...: the command succeeds and prints the text.
shows() {
    local said
    if ! said=$("${@:2}" 2>&1) || [[ $said != *"$1"* ]]; then
        printf '%s\n%s does not show "%s"\n' "${said:0:4000}" "${*:2}" "$1"
        return 1
    fi
}

# shellcheck source=/dev/null
source "$PROGRAMS/$NAME.sh" || exit 2

skip() {
    say "SKIPPED: $1"
    exit 77
}

# ---- installation ----

is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" = installed ]; }

install_packages() {
    [ -z "$DEBCONF" ] || is_installed "${DEBIAN[@]}" || debconf-set-selections <<<"$DEBCONF" || return
    [ ${#DEBIAN[@]} = 0 ] || is_installed "${DEBIAN[@]}" ||
        DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends "${DEBIAN[@]}" || return
    local wanted="${UNPACKED[*]} ${NPM[*]} ${CONDA[*]}" package
    [ "$(cat "$PACKAGES/installed" 2>/dev/null)" != "$wanted" ] || return 0
    mkdir -p "$PACKAGES" && cd "$PACKAGES" || return
    for package in "${UNPACKED[@]}"; do
        apt-get download -qq "$package" && dpkg-deb -x "$package"_*.deb . && rm "$package"_*.deb || return
    done
    [ ${#NPM[@]} = 0 ] || npm install --prefix . --ignore-scripts --no-audit --no-fund --legacy-peer-deps "${NPM[@]}" || return
    [ ${#CONDA[@]} = 0 ] || micromamba create -q -y -p "$PACKAGES/conda" --override-channels -c conda-forge "${CONDA[@]}" || return
    echo "$wanted" >installed
}

# ---- the program at one server ----

# step FUNCTION: a function of the program, in which every command must succeed. ROUND is a new number each time. Bash
# ignores `set -e` below a condition, so the function runs in a shell of its own.
step() {
    ROUND=${EPOCHREALTIME/[.,]/} timeout 900 bash -euo pipefail -c "$(declare -f); $1" >"$HOME/$1.log" 2>&1
}

# must_step FUNCTION WHEN
must_step() {
    step "$1" && return
    [ -z "$REFUSAL" ] || ! grep -qF "$REFUSAL" "$HOME/$1.log" || skip "$REFUSAL"
    tail -n 40 "$HOME"/*.log >&2
    fail "$1 $2"
}

listens_or_ended() { ! port_is_free "$HTTP_PORT" || ! process_lives "$SERVER"; }

# start_program PORT WHERE: makes the role, the database and a home, prepares the program, and runs its first round.
start_program() {
    PGUSER=postgres PGDATABASE=postgres psql -Xq -v ON_ERROR_STOP=1 -p "$1" -c "CREATE ROLE app LOGIN CREATEDB PASSWORD 'secret'" \
        -c 'CREATE DATABASE app OWNER app' || fail "no database $2"
    export PGPORT=$1 PGUSER=app PGPASSWORD=secret PGDATABASE=app DATABASE_URL=postgres://app:secret@127.0.0.1:$1/app
    export HOME=$WORK/home$1
    mkdir "$HOME" && cd "$HOME" || exit 2
    must_step prepare "$2"
    if declare -F serve >/dev/null; then
        setsid bash -euo pipefail -c "$(declare -f); serve" >"$HOME/serve.log" 2>&1 &
        SERVER=$!
        wait_for 600 listens_or_ended
    fi
    must_step work "$2"
}

stop_program() {
    ! is_child "$SERVER" || { kill -9 -- "-$SERVER" && wait "$SERVER"; } 2>/dev/null
    SERVER=
}

as_postgres() { (cd "$WORK/pg" && runuser -u postgres -- "$@"); }
stop_postgres() { [ ! -e "$WORK/pg/data/postmaster.pid" ] || as_postgres pg_ctl -D data -m immediate -w stop >/dev/null; }
also_clean_up() {
    stop_program
    stop_postgres
}

keep_record() {
    stop_program
    cat "$WORK"/pg/data/sent/*.json >"$PACKAGES/sent.json" && pg_dump --no-owner --no-acl -f "$PACKAGES/dump.sql" || fail "no record"
}

on_postgres() {
    local options="-p $((PORT + 3)) -k '' -c listen_addresses=127.0.0.1 -c fsync=off"
    [ "$MODE" != --record ] || options+=' -c logging_collector=on -c log_destination=jsonlog -c log_statement=all -c log_directory=sent'
    chmod 711 "$WORK" && mkdir "$WORK/pg" && chown postgres "$WORK/pg" || exit 2
    as_postgres initdb -D data -N -A trust -U postgres --locale=C.UTF-8 >"$WORK/pg.log" 2>&1 &&
        as_postgres pg_ctl -D data -l log -w -o "$options" start >"$WORK/pg.log" 2>&1 || fail "PostgreSQL does not start: $(cat "$WORK/pg.log")"
    start_program $((PORT + 3)) "on PostgreSQL"
    must_step work "on PostgreSQL, a second time"
    [ "$MODE" != --record ] || keep_record
    also_clean_up
    say "works on PostgreSQL"
}

# The cluster's own tools and views are used as the superuser.
as_operator() { PGUSER=postgres PGDATABASE=postgres PGPASSWORD='' "$@"; }

# The program's node n3 stays a replica.
switch_over() {
    local next=n1
    [ "$PRIMARY" != n1 ] || next=n2
    as_operator cluster switchover --from "$PRIMARY" --to $next >"$WORK/switchover.log" 2>&1 ||
        fail "switchover: $(cat "$WORK/switchover.log")"
    PRIMARY=$next
}

# Rounds follow each other until two switchovers are done, and switchovers go on until the last round has ended.
work_through_switchovers() {
    local rounds count=0
    (
        trap - EXIT
        until [ -e "$WORK/switched" ]; do must_step work "during a switchover"; done
    ) &
    rounds=$!
    HELPERS+=("$rounds")
    while sleep 0.5 && process_lives "$rounds"; do
        switch_over
        [ $((++count)) -lt 2 ] || touch "$WORK/switched"
    done
    wait "$rounds" || exit 1
    must_step work "after a switchover"
    say "works through $count switchovers"
}

# A server of the program is not restarted. It may report the failover to the first two rounds.
work_after_kill() {
    kill_node "$PRIMARY"
    as_operator wait_for 60 a_primary_that_is_not "$PRIMARY"
    step work || step work || must_step work "after a kill of the primary"
    say "works after a kill of the primary"
}

(install_packages) >"$WORK/install.log" 2>&1 || skip "it cannot be installed: $(tail -n 1 "$WORK/install.log")"
PORT=${PORT:-$(free_base)} || fail "no free ports"
export PACKAGES PROGRAMS HTTP_PORT=$((PORT + 4))
on_postgres
[ "$MODE" != --record ] || exit 0
as_operator up 3
PRIMARY=$(as_operator primary_name)
[ "$PRIMARY" != n3 ] || switch_over
start_program "$(port_of n3)" "through a replica"
say "works through a replica"
work_through_switchovers
work_after_kill
stop_program
as_operator up_again
as_operator expect_one_hash
