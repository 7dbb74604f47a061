#!/usr/bin/env bash
# machine_service.sh: the packages are installed, and systemd runs the service in its sandbox. The node still runs at the end.
source "$(dirname "$0")/machine_lib.sh"

say "the packages start nothing"
ok apt_do install /files/debs/rustydb-0.6.1_*.deb /files/debs/rustydb_0.6.1_all.deb
equal "the service" "inactive disabled" "$(property rustydb ActiveState) $(property rustydb UnitFileState)"

say "a wrong configuration is not tried again"
install -d -o rustydb -g rustydb "$INSTANCE/conf/overrides.d" /archive /archive/{wal,logs} /backups /srv/open /home/open
echo '[server] wrong' >"$INSTANCE/conf/overrides.d/test.toml"
refused systemctl start rustydb
equal "the service" "failed 2 0" "$(property rustydb ActiveState) $(property rustydb ExecMainStatus) $(property rustydb NRestarts)"
wait_for journal_has 'test.toml, line '

say "a start returns when the node listens"
cat >"$INSTANCE/conf/overrides.d/test.toml" <<'TOML'
[wal]
archive_timeout_ms = 1000
archive_command = "touch /srv/open/x /home/open/x /tmp/x 2>/dev/null; cp %p /archive/wal/%f"
TOML
ok systemctl enable --now rustydb
ok curl --silent http://127.0.0.1:8080/api/v1/health
ok sql "CREATE TABLE customers AS SELECT 1 AS n; CREATE TABLE orders (); CREATE TABLE large_table AS SELECT generate_series(1, 5000) AS n"

say "the sandbox"
wait_for compgen -G '/archive/wal/*'
equal "files outside" "" "$(ls /srv/open/x /home/open/x /tmp/x 2>/dev/null)"
ok cat "/proc/$(property rustydb MainPID)/status" && said '^Seccomp:.2' && said '^NoNewPrivs:.1' && said '^CapBnd:.0+$'
mkdir /etc/systemd/system/rustydb.service.d
printf '[Service]\nReadWritePaths=/srv/open\nMemoryMax=2G\n' >/etc/systemd/system/rustydb.service.d/override.conf
ok systemctl daemon-reload && ok systemctl restart rustydb
ok sql "INSERT INTO customers VALUES (2)"
wait_for test -e /srv/open/x
equal "the limit of memory" 2048 "$(sql "SELECT limit_value::int FROM v_resource_usage WHERE resource_type = 'memory'")"

say "reload"
printf '[maintenance]\nvacuum_threshold_percent = 33\n' >"$INSTANCE/conf/overrides.d/reload.toml"
ok systemctl reload rustydb
wait_for gives "SELECT value FROM v_configuration WHERE name = 'vacuum_threshold_percent'" 33

say "the guide's routine, with the profile"
ok sh -lc 'rusty-db-cli --command "SELECT node_name FROM v$cluster_nodes"' && said default
block 01 && said 'completed successfully'
block 54 && said 'connections'
block 02 && said 'full *\| *completed'
block 03 -u && equal "lines with the word error" "" "$(grep -i error $SAID)" # grep fails when it finds nothing
block 39 && block 40 -u && said 'cache_hit_ratio' && equal "lines with the word error" 1 "$(grep -ci error $SAID)"

say "a volume that is mounted while the service runs"
block 53
equal "the tablespace" data2 "$(sql "SELECT tablespace FROM pg_tables WHERE tablename = 'large_table'")"

say "the journal has priorities"
echo wrong >"$INSTANCE/conf/overrides.d/reload.toml"
! systemctl reload rustydb 2>/dev/null || fail "the reload of a wrong configuration succeeds"
wait_for journal_has 'configuration stays'
! journal_has ' INFO ' || fail "routine lines among the warnings"
rm "$INSTANCE/conf/overrides.d/reload.toml"

say "a server that is killed comes back"
ok systemctl kill --signal KILL rustydb
wait_for gives 'SELECT count(*) FROM large_table' 5000
equal "restarts" 1 "$(property rustydb NRestarts)"

sync # for the packages and the configuration; the next commit must survive by itself
ok sql "INSERT INTO large_table VALUES (0)"
