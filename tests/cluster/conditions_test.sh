#!/usr/bin/env bash
# conditions_test.sh [COUNT [KIND...]]: causes COUNT random conditions in batches, on three hosts in network namespaces. `status` must name
# each on every node within 30 s, and no longer 30 s after its end. If it says that any one voter may be lost, one is killed,
# and writes must go on. conditions_client.py has the kinds. The test is skipped where namespaces are refused.
# shellcheck source=tests/cluster/hosts_lib.sh
source "$(dirname "$0")/hosts_lib.sh"
own_network 'ip rule add dport 1 blackhole' "$@"
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
also_clean_up() { umount -l "$DIR"/n[123]; }
add_bridge 9
for number in 1 2 3 4; do add_host "n$number" "$number"; done # the fourth host is for copies
(umask 077 && echo "the secret of this trial" >"$WORK/secret")
for name in n1 n2 n3; do
    mkdir -p "$DIR/$name" && mount -t tmpfs -o size=512m disk "$DIR/$name" && mkdir "$DIR/$name"/{conf,logs} || fail "the disk of $name"
    cat >"$DIR/$name/conf/rustydb.toml" <<TOML
[instance]
name = "$name"
[server]
listen_host = "*"
insecure = true
[clustering]
seeds = ["n1=10.77.0.1:7432", "n2=10.77.0.2:7432", "n3=10.77.0.3:7432"]
secret_file = "$WORK/secret"
[wal]
max_segment_mb = 8
keep_mb = 64
archive_timeout_ms = 500
archive_command = "test ! -e $WORK/$name.archive-fails # %p %f"
[auth]
rules = ["host all all all trust"]
TOML
done
python3 "$ROOT/tests/cluster/conditions_client.py" "$BIN" "$DIR" "$SEED" "$@" || fail "conditions_client.py"
