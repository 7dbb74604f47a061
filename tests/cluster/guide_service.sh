# guide_service.sh: after guide_machine.sh: lib.sh, guide_lib.sh, and the service rustydb from the Debian packages.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$ROOT/tests/cluster/guide_lib.sh"
export MACHINE='' RUSTYDB_DIR=''
DIR=/var/lib/rustydb/instances
INSTANCE=$DIR/default P=5432
cd "$WORK" || fail "cd"

systemctl() { timeout 100 "$STAND_INS/systemctl" "$@" || fail "systemctl $*"; }
also_clean_up() { [ -n "${PASSED:-}" ] || tail -n 5 /events /journal >&2; }

# install_packages FOLDER: packs and installs the programs of that folder.
install_packages() {
    "$ROOT/deploy/package.sh" deb "$1" debs >/dev/null || fail "package.sh"
    dpkg --force-unsafe-io -i debs/*.deb >dpkg.out 2>&1 || fail "dpkg: $(cat dpkg.out)"
    BIN=/usr/bin
}
