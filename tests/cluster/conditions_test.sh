#!/usr/bin/env bash
# conditions_test.sh [COUNT [KIND...]]: causes COUNT random conditions in batches, on three hosts in network namespaces. `status` must name
# each on every node within 30 s, and no longer 30 s after its end. If it says that any one voter may be lost, one is killed,
# and writes must go on. conditions_client.py has the kinds. The test is skipped where namespaces are refused.
PATH=$PATH:/usr/sbin
if [ -z "${OWN_NETWORK:-}" ]; then
    apart=(unshare --map-root-user --net --mount)
    "${apart[@]}" sh -ec 'ip link add type veth; ip link add type bridge; ip rule add dport 1 blackhole; mount -t tmpfs run /run' ||
        { echo "conditions_test: SKIPPED: no network namespaces here"; exit 77; }
    OWN_NETWORK=1 exec "${apart[@]}" bash "$0" "$@"
fi
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
also_clean_up() { umount -l "$DIR"/n[123]; }
mount -t tmpfs run /run && ip link add name hub address 02:00:00:00:00:09 up type bridge && ip address add 10.77.0.9/24 dev hub ||
    fail "the bridge"
for number in 1 2 3 4; do # the fourth host is for copies
    ip netns add "n$number" && ip link add name "to-$number" up master hub type veth peer name eth0 netns "n$number" &&
        printf '%s\n' "link set lo up" "address add 10.77.0.$number/24 dev eth0" "link set eth0 up" | ip -n "n$number" -batch - ||
        fail "the network of n$number"
done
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
