# access_lib.sh: lib.sh, and what the tests of TLS and logins share.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export PGPASSFILE=$WORK/pgpass

# logged NODE PATTERN
logged() { wait_for 30 grep -q "$2" "$DIR/$1/logs/rustydb.log"; }

# refused WORDS COMMAND...
refused() {
    local words=$1
    shift
    ! "$@" >"$WORK/said" 2>&1 </dev/null && grep -qE "$words" "$WORK/said" || fail "$*: $(cat "$WORK/said")"
}

# http URL [arguments of curl]: the status of the answer.
http() { curl -s --noproxy '*' -m 60 -o /dev/null -w '%{http_code}' "$@"; }

# post SERVER [arguments of curl]: the status of an empty switchover, which is 400 after a good login.
post() { http "$1/api/v1/cluster/switchover" -H 'Content-Type: application/json' -d '{}' "${@:2}"; }

reloads() { grep -cE 'reloaded|configuration stays' "$DIR/$1/logs/rustydb.log"; }
has_reloaded() { [ "$(reloads "$1")" -gt "$2" ]; }
reload() {
    local before
    before=$(reloads "$1")
    kill -HUP "$(node_pid "$1")"
    wait_for 30 has_reloaded "$1" "$before"
}

# rules NODE RULE...: replaces the rules of a running node. [auth] must be its last section.
rules() {
    local file=$DIR/$1/conf/rustydb.toml
    sed -i '/^rules = /d' "$file"
    echo "rules = [$(printf '"%s", ' "${@:2}")]" >>"$file"
    reload "$1"
}
