# machine_lib.sh: what the checks share that real_machine.sh runs on its machine. Their files are in /files.
# shellcheck shell=bash
set -uo pipefail
[ "$(hostname)" = machine ] && [ -d /files/debs ] || { echo "only real_machine.sh runs this script" >&2; exit 2; }
export DEBIAN_FRONTEND=noninteractive DOWNLOADS=/files/download
INSTANCES=/var/lib/rustydb/instances
INSTANCE=$INSTANCES/default
SAID=/tmp/said

say() { printf '%s: %s\n' "$(basename "$0" .sh)" "$*"; }
fail() { say "FAILED: $*" >&2; exit 1; }
equal() { [ "$2" = "$3" ] || fail "$1: expected \"$2\", got \"$3\""; }
# ok COMMAND..., refused COMMAND...: what it has printed is for said().
ok() { "$@" >$SAID 2>&1 </dev/null || fail "$*: $(cat $SAID)"; }
refused() { ! "$@" >$SAID 2>&1 </dev/null || fail "not refused: $*"; }
said() { grep -qE -- "$1" $SAID || fail "nothing says \"$1\" in: $(cat $SAID)"; }
# wait_for COMMAND...: the machine is emulated, and slow.
wait_for() {
    local end=$((SECONDS + 300))
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $end ] || fail "waited in vain for: $*"
        sleep 1
    done
}

sql() { rusty-db-cli --tuples-only --output csv --command "$1"; }
gives() { [ "$(sql "$1")" = "$2" ]; }
version_is() { gives 'SELECT version()' "PostgreSQL 15.0 (RustyDB $1)"; }
property() { systemctl show --value --property "$2" "$1"; }
# journal_has PATTERN: among the warnings and errors of the service.
journal_has() { journalctl --unit rustydb --priority warning | grep -E -- "$1" >/dev/null; }
apt_do() { apt-get --yes -o Dpkg::Use-Pty=0 "$@"; }

# block NUMBER [SHELL OPTIONS]: a block of the guide in a login shell. Only the web is played by stand-ins. The guide
# upgrades 0.6.0 to 0.6.1; here this release is upgraded to the tests' next one.
block() {
    mkdir -p /usr/local/bin && ln -sf /files/tests/guide/bin/{curl,wget} /usr/local/bin
    sed 's/0\.6\.1/0.6.2/g; s/0\.6\.0/0.6.1/g' /files/tests/guide/"$1"-*.sh >/tmp/block.sh
    ok bash --login -c 'exec bash "$1" "$0"' /tmp/block.sh "${2:--eu}"
}
