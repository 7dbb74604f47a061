#!/usr/bin/env bash
# machine_releases.sh: after machine_service.sh and a loss of power: the start at boot, upgrades, a second instance, removal.
source "$(dirname "$0")/machine_lib.sh"
cd /root || fail "cd"
has_rows() { gives 'SELECT count(*) FROM large_table' 5001; }

say "the service starts with the machine"
wait_for has_rows
equal "starts before the volume was mounted" 0 "$(property rustydb NRestarts)"

say "the guide's minor upgrade"
block 41 && block 42
wait_for version_is 0.6.2
timeout 600 bash --login /files/tests/guide/43-*.sh >$SAID 2>&1 </dev/null &
wait_for grep 'RustyDB 0.6.2 serves SQL' $SAID
kill $!

say "a newer package restarts nothing"
pid=$(property rustydb MainPID)
ok apt_do install /files/debs/rustydb-1.0.0_*.deb /files/debs/rustydb_1.0.0_all.deb
equal "the service" "$pid enabled /opt/rustydb/0.6.2" \
    "$(property rustydb MainPID) $(property rustydb UnitFileState) $(readlink /opt/rustydb/current)"

say "the guide's major upgrade, and its rollback"
ln -sfn 1.0.0 /opt/rustydb/current # the guide has no step for this
block 44
version_is 1.0.0 && has_rows || fail "block 44"
ok sql "TRUNCATE large_table"
block 45
wait_for version_is 0.6.1
has_rows || fail "block 45"
ln -sfn 0.6.1 /opt/rustydb/current
refused apt_do remove rustydb-0.6.1 && said 'is in use'

say "a second instance joins"
(umask 077 && echo 'a secret of this cluster' >"$INSTANCE/secret") && chown rustydb "$INSTANCE/secret"
printf '[clustering]\nsecret_file = "secret"\n' >"$INSTANCE/conf/overrides.d/test.toml"
ok systemctl restart rustydb
ok rusty-db-cluster add-node second --address 127.0.0.1:7433 -o json
jq -r .token $SAID | sudo -u rustydb rusty-db-cluster join --token - --home "$INSTANCES/second" --sql-port 5433 --rest-port 8081 >/dev/null ||
    fail "the second node cannot join"
ok systemctl enable --now rustydb@second
ok rusty-db-cluster wait --timeout 300

say "a purge stops the services, and leaves data and user"
ok apt_do purge rustydb rustydb-0.6.1 rustydb-1.0.0
equal "servers" "" "$(pgrep -u rustydb)"
equal "files" "" "$(find /etc /usr /lib/ -name 'rusty*' ! -name '*.service.d')"
for name in default second; do
    grep -q 'node: stopped' <(tail -n 1 "$INSTANCES/$name/logs/rustydb.log") && [ -e "$INSTANCES/$name/data/pages/root" ] || fail "$name"
done
