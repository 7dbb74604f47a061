#!/usr/bin/env bash
# alerts_test: the port for Prometheus; and each rule of deploy/monitoring/alerts.yml fires on the scrapes of nodes on which its condition
# was caused, and none fires before. The nodes lie on a tmpfs (as root or with sudo), and libfaketime moves their wall clocks.
source "$(dirname "$0")/access_lib.sh"
source "$(dirname "$0")/repair_lib.sh"
as_root=()
[ "$(id -u)" = 0 ] || as_root=(sudo -n)
mkdir -p "$DIR"
"${as_root[@]}" mount -t tmpfs -o "size=4g,uid=$(id -u)" none "$DIR" || fail "no tmpfs can be mounted"
also_clean_up() {
    cluster local down --dir "$DIR" >/dev/null 2>&1
    "${as_root[@]}" umount -l "$DIR"
}

up 3
must "$P" "CREATE TABLE t (what text, n int8); INSERT INTO t VALUES ('forge behind this', 1), ('another row', 2)"
expect_one_hash
id=$(must "$P" "SELECT DISTINCT cluster_id FROM v_cluster_nodes")
cluster local down --dir "$DIR" >/dev/null || fail "local down"
spoil n3 forge 'forge behind this'
metrics_port() { echo $((P + 1004 + ${1#n})); }
for name in $(node_names); do
    sed -i 's/^\[server\]$/&\nmax_connections = 10/' "$DIR/$name/conf/rustydb.toml"
    printf '[metrics]\nlisten_port = %s\n[wal]\nmax_segment_mb = 8\narchive_timeout_ms = 100\narchive_command = "%s"\n' \
        "$(metrics_port "$name")" "test ! -e $WORK/archive-fails # %p %f" >>"$DIR/$name/conf/rustydb.toml"
done
echo +0 >"$WORK/clock"
for name in $(node_names); do
    LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME_TIMESTAMP_FILE=$WORK/clock FAKETIME_CACHE_DURATION=1 \
        FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 launch "$name"
done
make_primary n1

declare -A SCHEME
scrape() { curl -sf --noproxy '*' -m 30 "${SCHEME[$1]:-http}://127.0.0.1:$(metrics_port "$1")/metrics"; }
# measures NODE NAME CONDITION: the condition is awk's, about the value v.
measures() { scrape "$1" | awk "\$1 == \"rustydb_$2\" { v = \$2; is = ($3) } END { exit !is }"; }
# caused ALERT...: keeps a scrape of all nodes for these alerts.
caused() {
    local name alert
    mkdir -p "$WORK/scrapes/$1"
    for name in n1 n2 n3; do scrape "$name" >"$WORK/scrapes/$1/$name"; done
    for alert in "${@:2}"; do cp -r "$WORK/scrapes/$1" "$WORK/scrapes/$alert"; done
}

say "the port"
scrape n2 | promtool check metrics || fail "promtool finds fault with the text"
equal "another path" 404 "$(http "http://127.0.0.1:$(metrics_port n2)/")"
equal "after DNS rebinding" 403 "$(http "http://127.0.0.1:$(metrics_port n2)/metrics" -H 'Host: evil.example')"
equal "a call of the REST port" 404 "$(http "http://127.0.0.1:$(metrics_port n2)/api/v1/logs")"
equal "another method" 405 "$(http "http://127.0.0.1:$(metrics_port n2)/metrics" -X POST)"
names() { sed -n 's/^# TYPE //p'; }
equal "the REST call" "$(scrape n2 | names)" "$(curl -sf --noproxy '*' "http://127.0.0.1:$((P + 1001))/api/v1/metrics" | names)"
RUSTYDB_HOME=$WORK/none "$BIN/rusty-db-backup" --port "$(port_of n2)" --type full --output "$WORK/backup" >/dev/null || fail "backup"
wait_for 30 measures n1 last_backup_age_seconds 'v >= 0'
is_calm() {
    caused calm
    [ "$(cat "$WORK"/scrapes/calm/* | grep -cE '^rustydb_(cluster_unhealthy_members 0|replication_lag_seconds [0-2](\..*)?)$')" = 6 ]
}
wait_for 30 is_calm

say "clients"
touch "$WORK/archive-fails"
for _ in {1..12}; do PGUSER=stranger refused 'does not exist' sql "$P" "SELECT 1"; done
for session in {1..9}; do open_session "$session" "$P"; done
for session in 3 4 5 6; do send "$session" "SELECT pg_sleep(1.1)"; done
expect 1 "BEGIN; SELECT 1 FROM pg_advisory_xact_lock(1)" BEGIN
expect 2 "BEGIN; SELECT 1 FROM pg_advisory_xact_lock(2); SAVEPOINT s" BEGIN
send 1 "SELECT 1 FROM pg_advisory_xact_lock(2)"
wait_for 30 measures n1 blocked_sessions 'v == 1'
expect 2 "SELECT 1 FROM pg_advisory_xact_lock(1)" "ERROR:  40P01"
expect 7 "INSERT INTO t VALUES ('for the archive', 3)" INSERT
echo +2d >"$WORK/clock.new" && mv "$WORK/clock.new" "$WORK/clock"
for session in 3 4 5 6; do answer "$session"; done
for name in n1 n2 n3; do wait_for 30 measures "$name" last_backup_age_seconds 'v > 86400'; done
wait_for 30 measures n1 archive_failures 'v > 0'
wait_for 30 measures n1 active_connections 'v >= 9'
caused FailedLogins ConnectionsNearLimit SlowRequests BlockedSessions Deadlocks LongTransaction NoRecentBackup ArchiveFailing
for session in {1..9}; do close_session "$session"; done
rm "$WORK/archive-fails"

say "members"
for name in n2 n1 n2 n1; do make_primary "$name"; done
caused FrequentElections
must "$P" "DELETE FROM t WHERE what LIKE 'forge%'"
wait_for 30 measures n1 state_hash_alarms 'v > 0'
caused StateHashDiffers
kill_node n3
must "$P" "INSERT INTO t VALUES ('n3 lacks this', 4)"
wait_for 30 measures n1 replication_lag_seconds 'v > 3.1'
caused NodeDown MemberUnhealthy Trouble
say "a living standby lags beside the dead one"
hang_thread n2 apply futex
must "$P" "INSERT INTO t VALUES ('n2 does not apply this', 5)"
wait_for 30 measures n1 replication_reached_lag_seconds 'v > 3.1'
caused ReplicationLag
let_go
kill_node n2
wait_for 30 measures n1 cluster_has_primary 'v == 0'
caused NoPrimary
kill_node n1

say "a member finds its list of dropped commits"
touch "$DIR/n1/data/doubtful-commits.0000000000000001"
launch n1
wait_for 30 measures n1 lost_log_alarms 'v > 0'
caused LogLost NodeRestarting
kill_node n1

say "a single node whose disk fills up"
rm -r "${DIR:?}"/*
PORT=$P up 1
id=$(must "$P" "SELECT cluster_id FROM v_cluster_nodes")
restart_with n1 metrics "listen_port = $(metrics_port n1)"
must "$P" "CREATE TABLE t AS SELECT md5(n::text) FROM generate_series(1, 30000) n"
resize() { "${as_root[@]}" mount -o "remount,size=$1" "$DIR"; }
# The node may take or free room meanwhile, so this is tried until it works. A node that has seen the full disk refuses changes,
# so each try changes pages while there is room.
checkpoint_lacks_room() {
    resize 4g && wait_for 30 sql "$P" "UPDATE t SET md5 = md5(md5) WHERE random() < 0.1" &&
        resize "$(df --output=used "$DIR" | tail -n 1 | tr -d ' ')k" && ! sql "$P" CHECKPOINT
}
wait_for 30 checkpoint_lacks_room
wait_for 30 measures n1 disk_refuses_growth 'v == 1'
caused DiskFilling DiskFull CheckpointFailing
resize 4g || fail "remount"

say "its certificate; and a port that is taken does not keep it from starting"
stop_node n1
CA=$WORK/ca
cluster init --cluster-name rustydb-cluster --cluster-id "$id" --out "$CA" --node n1=127.0.0.1 --days 10 >/dev/null || fail "init"
printf '[tls]\nenabled = true\nca_path = "%s"\ncert_path = "%s"\nkey_path = "%s"\n' \
    "$CA/ca.crt" "$CA"/node-n1/server.{crt,key} >>"$DIR/n1/conf/rustydb.toml"
launch n1
SCHEME[n1]=https
export CURL_CA_BUNDLE=$CA/ca.crt
wait_for 30 scrape n1
caused CertificateExpires
mkdir -p "$DIR/other/conf" "$DIR/other/logs"
printf '[server]\nlisten_port = %s\napi_port = %s\n[clustering]\nlisten_port = %s\n[metrics]\nlisten_port = %s\n' \
    $((P + 1)) $((P + 1001)) $((P + 2001)) "$(metrics_port n1)" >"$DIR/other/conf/rustydb.toml"
launch other
wait_for 30 answers $((P + 1))
logged other 'could not listen for Prometheus'

say "promtool"
python3 "$ROOT/tests/cluster/alert_cases.py" "$ROOT/deploy/monitoring" "$WORK/scrapes" >"$WORK/cases.yml" || fail "alert_cases.py"
promtool test rules "$WORK/cases.yml" >"$WORK/said" 2>&1 || fail "$(cat "$WORK/said")"
