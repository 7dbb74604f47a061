#!/usr/bin/env bash
# replace_all_test.sh: on hosts in network namespaces, with TLS, and with the archive set for the cluster, every node is replaced by a
# new host under load, with no edited file. A restore from the first backup has every acknowledged commit. This is done twice: the
# second time the archive fails meanwhile. The test is skipped where namespaces are refused.
# Not a stage of tests/run.sh: its stage "trials" calls it.
# shellcheck source=tests/cluster/hosts_lib.sh
source "$(dirname "$0")/hosts_lib.sh"
own_network true
# shellcheck source=tests/cluster/backup_lib.sh
source "$(dirname "$0")/backup_lib.sh"
CA=$WORK/ca
declare -A HOST=([n1]=10.77.0.1 [n2]=10.77.0.2 [n3]=10.77.0.3)
mkdir "$B/log"
add_bridge 99
for number in {1..9}; do add_host "10.77.0.$number" "$number"; done
start() {
    mkdir -p "$DIR/$1/logs"
    ip netns exec "${HOST[$1]}" "$BIN/rusty-db-server" --home "$DIR/$1" >>"$DIR/$1/logs/server.out" 2>&1 &
    HELPERS+=($!)
    disown
}
at() { PGHOST=${HOST[$1]} must 5432 "$2"; }
says() { [ "$(at "$1" "$2")" = "$3" ]; }
status_says() { cluster status --host "${HOST[$1]}" >"$WORK/status" && grep -q "$2" "$WORK/status"; }

for name in n1 n2 n3; do
    ok rusty-db-cluster init --out "$CA" --cluster-name far --node "$name=${HOST[$name]}"
    mkdir -p "$DIR/$name/conf/secrets"
    cp -r "$CA/node-$name" "$DIR/$name/conf/secrets/tls"
    cat >"$DIR/$name/conf/rustydb.toml" <<TOML
[instance]
name = "$name"
[server]
listen_host = "*"
[clustering]
cluster_name = "far"
seeds = ["n1=10.77.0.1:7432", "n2=10.77.0.2:7432", "n3=10.77.0.3:7432"]
[wal]
keep_mb = 64
max_segment_mb = 8
[tls]
enabled = true
[auth]
rules = ["hostssl all postgres all cert"]
TOML
    start $name
done
export PGSSLMODE=verify-full PGSSLROOTCERT=$CA/ca.crt SSL_CERT_FILE=$CA/ca.crt RUSTYDB_DIR=''
export PGSSLCERT=$CA/user-postgres/postgresql.crt PGSSLKEY=$CA/user-postgres/postgresql.key
wait_for 60 status_says n1 'nothing needs to be done'
# The log loses its beginning, so a new node starts from a checkpoint.
at n1 "CREATE TABLE much AS SELECT repeat('x', 1000) FROM generate_series(1, 80000)"
at n1 "DROP TABLE much; CREATE TABLE t (n int, filler text)"
has_dropped_log() { at "$1" CHECKPOINT && says "$1" "SELECT first_index > 1 FROM v_raft_status" t; }
for name in n1 n2 n3; do wait_for 60 has_dropped_log $name; done
at n1 "ALTER SYSTEM SET archive_command = 'cp %p $B/log/%f.partial && mv $B/log/%f.partial $B/log/%f'"
at n1 "ALTER SYSTEM SET archive_timeout_ms = 2000"
ok rusty-db-backup --type full --host "${HOST[n1]}" --output "$B/first"

# load FIRST: inserts numbers at any host that answers, and notes those that were acknowledged.
load() {
    local number=$1 hosts
    trap - EXIT
    hosts=$(echo 10.77.0.{1..9} | tr ' ' ,)
    until [ -e "$WORK/load.stop" ]; do
        number=$((number + 1))
        ! PGHOST=$hosts sql 5432 "INSERT INTO t SELECT $number, repeat(md5(g::text), 20) FROM generate_series(1, 50) g" 2>/dev/null ||
            echo $number >>"$WORK/acknowledged"
    done
}
has_written() { [ "$(wc -l <"$WORK/acknowledged")" -ge "$1" ]; }

# replace NAME VIA: kills the node, whatever its role, and makes it anew on the next host.
last_host=3
replace() {
    local token
    wait_for 60 has_written $(($(wc -l <"$WORK/acknowledged") + 10))
    kill_node "$1"
    rm -r "${DIR:?}/$1"
    HOST[$1]=10.77.0.$((++last_host))
    wait_for 60 says "$2" "SELECT primary_name <> '$1' FROM v_cluster_status" t
    token=$(cluster replace "$1" --address "${HOST[$1]}:7432" --authority "$CA" --host "${HOST[$2]}" -o json | jq -er .token) || fail "replace $1"
    ok ip netns exec "${HOST[$1]}" env -i "$BIN/rusty-db-cluster" join --token "$token" --home "$DIR/$1"
    start "$1"
    ok rusty-db-cluster wait --timeout 120 --host "${HOST[$2]}"
    grep -q "took the place of what this data directory had" "$DIR/$1/logs/rustydb.log" || fail "$1 has got no checkpoint"
}

: >"$WORK/acknowledged"
for round in 1 2; do
    say "round $round"
    [ $round = 1 ] || mv "$B/log" "$B/away"
    rm -f "$WORK/load.stop"
    load $((round * 1000000)) &
    loader=$!
    HELPERS+=("$loader")
    replace n1 n2
    replace n2 n3
    replace n3 n1
    touch "$WORK/load.stop"
    wait "$loader"
    if [ $round = 2 ]; then
        wait_for 30 status_says n3 'cannot archive its log'
        mv "$B/away" "$B/log"
    fi
    position=$(at n1 "SELECT coalesce(pg_last_wal_replay_lsn(), pg_current_wal_lsn()) - '0/0'")
    for name in n1 n2 n3; do
        wait_for 90 says $name "SELECT archived_position >= $position FROM v_archive_status" t
        wait_for 60 status_says $name 'nothing needs to be done'
    done
    ok rusty-db-restore --input "$B/first" --archive-dir "$B/log" --table t --output "$B/t$round.sql"
    grep -P '^\d+\t' "$B/t$round.sql" | cut -f 1 | sort >"$WORK/restored"
    at n1 "SELECT n FROM t" | sort | cmp - "$WORK/restored" || fail "the restore has other rows than the cluster"
    equal "acknowledged commits that the restore lacks" "" "$(sort "$WORK/acknowledged" | comm -23 - "$WORK/restored" | xargs)"
    say "$(wc -l <"$WORK/acknowledged") commits are restored"
done
