#!/usr/bin/env bash
# network_test.sh: three nodes in three network namespaces, known by an IPv4 address, an IPv6 address and a host name,
# with TLS on every socket and a password for every client. The quickstart's tour, a switchover, kill -9 and the return
# of an emptied node work, a fourth node joins with a token alone, and a packet capture shows no plain text. It is skipped
# where namespaces are refused.
# shellcheck source=tests/cluster/hosts_lib.sh
source "$(dirname "$0")/hosts_lib.sh"
own_network 'ip address add fd77::9 dev lo'
WITH_IPV6=yes
source "$(dirname "$0")/access_lib.sh"
declare -A HOST=([n1]=10.77.0.1 [n2]=fd77::2 [n3]=third.test) LISTEN=([n1]='*' [n2]=:: [n3]=third.test)
CA=$WORK/ca
printf '127.0.0.1 localhost\n10.77.0.3 third.test\n' >"$WORK/hosts"
mount --bind "$WORK/hosts" /etc/hosts || fail "mount"
add_bridge 9
python3 "$ROOT/tests/cluster/capture.py" "$WORK/packets" &
HELPERS+=($!)
disown
wait_for 30 test -e "$WORK/packets"

start() {
    ip netns exec "$1" "$BIN/rusty-db-server" --home "$DIR/$1" >>"$DIR/$1/logs/server.out" 2>&1 &
    HELPERS+=($!)
    disown
}
for name in n1 n2 n3; do
    add_host $name "${name#n}"
    cluster init --out "$CA" --cluster-name far --node "$name=${HOST[$name]},10.77.0.${name#n}" >/dev/null || fail "init"
    mkdir -p "$DIR/$name"/{conf/secrets,logs}
    cp -r "$CA/node-$name" "$DIR/$name/conf/secrets/tls"
    cat >"$DIR/$name/conf/rustydb.toml" <<TOML
[instance]
name = "$name"
[server]
listen_host = "${LISTEN[$name]}"
[clustering]
cluster_name = "far"
seeds = ["n1=10.77.0.1:7432", "n2=[fd77::2]:7432", "n3=third.test:7432"]
[metrics]
listen_host = "${LISTEN[$name]}"
[logging]
audit_enabled = true
[wal]
keep_mb = 64
max_segment_mb = 8
[tls]
enabled = true
[auth]
rules = ["hostssl all postgres all cert", "host all all 10.77.0.0/24 scram-sha-256", "host all all fd77::/64 md5"]
TOML
    start $name
done

# at NODE TEXT; says NODE TEXT ANSWER
at() { PGHOST=${HOST[$1]} sql 5432 "$2"; }
says() { [ "$(at "$1" "$2")" = "$3" ]; }
whole() {
    local name
    for name in n1 n2 n3; do
        says $name "SELECT count(*) FROM v_cluster_nodes WHERE status = 'healthy' AND membership = 'voter'" 3 || return
    done
}
export PGSSLMODE=verify-full PGSSLROOTCERT=$CA/ca.crt SSL_CERT_FILE=$CA/ca.crt CURL_CA_BUNDLE=$CA/ca.crt
PGSSLCERT=$CA/user-postgres/postgresql.crt PGSSLKEY=$CA/user-postgres/postgresql.key \
    wait_for 60 at n1 "CREATE ROLE ann LOGIN SUPERUSER PASSWORD 'apple'"
export PGUSER=ann PGPASSWORD=apple PGCHANNELBINDING=require RUSTYDB_DIR=''
wait_for 30 whole
equal "the id" "$(cat "$CA/cluster-id")" "$(at n2 "SELECT DISTINCT cluster_id FROM v_cluster_nodes")"

say "logins"
PGPASSWORD=pear refused "password authentication failed" at n2 "SELECT 1"
logged n2 "login failed service=sql address=fd77::9"
equal "IPv4 at a listener for both" 10.77.0.9 "$(PGHOST=10.77.0.2 sql 5432 "SELECT host(inet_client_addr())")"
for name in n1 n2 n3; do
    equal "the address that was called" "${HOST[$name]/third.test/10.77.0.3}" "$(at $name "SELECT host(inet_server_addr())")"
done
equal "a node's name is looked up at PGHOST" fd77::2 "$(PGHOST=10.77.0.1 "$BIN/rusty-db-cli" --host n2 -t -c "SELECT host(inet_server_addr())" | xargs)"
refused "HINT: Check --host" "$BIN/rusty-db-cli" --host 10.77.0.77 -c "SELECT 1" # no host of the bridge has that address
refused "is no host name" cluster init --out "$CA" --cluster-name far --node 'n9=[fd77::9]'
python3 "$ROOT/tests/cluster/login_client.py" third.test 5432 tls || fail "login_client.py"
rules n1 'hostssl all all samenet scram-sha-256 clientcert=verify-ca'
refused "certificate authentication failed" at n1 "SELECT 1"
any=$CA/user-postgres/postgresql
PGSSLCERT=$any.crt PGSSLKEY=$any.key says n1 "SELECT current_user" ann || fail "the certificate of another user"
equal "the same for REST" "403 400" \
    "$(post https://10.77.0.1:8080 -u ann:apple) $(post https://10.77.0.1:8080 -u ann:apple --cert "$any.crt" --key "$any.key")"
rules n1 'hostssl all postgres all cert' 'host all all samenet scram-sha-256'
rules n1 'hostssl all all all trust'
logged n1 "stays as it was.*beyond loopback"

say "the tour, with each node as the primary"
at n1 "CREATE TABLE greeting (words text)" || fail "CREATE TABLE"
for name in n1 n2 n3; do
    from=$(at $name "SELECT node_name FROM v_cluster_nodes WHERE role = 'primary'")
    [ "$from" = $name ] || cluster --switchover --from "$from" --to $name --host third.test || fail "switchover to $name"
    wait_for 30 says n3 "SELECT node_name FROM v_cluster_nodes WHERE role = 'primary'" $name
    for through in n1 n2 n3; do
        says $through "INSERT INTO greeting VALUES ('confidential') RETURNING *" confidential || fail "a write at $through"
    done
done
cluster --status --host fd77::2 >/dev/null || fail "status"
equal "REST" "200 401" "$(http https://third.test:8080/primary) $(post 'https://[fd77::2]:8080')"
metrics=https://third.test:9100/metrics
equal "metrics" "401 200" "$(http $metrics) $(http $metrics -u ann:apple)"

say "kill -9; the node returns empty, and needs a checkpoint"
kill_node n3
wait_for 30 at n1 "CREATE TABLE much (filler text)"
at n1 "INSERT INTO much SELECT repeat('x', 1000) FROM generate_series(1, 80000)" && at n1 "DROP TABLE much" || fail "much log"
rm -r "$DIR/n3/data"
start n3
wait_for 60 whole
logged n3 "took the place of what this data directory had"
audited() { grep -c "\"action\":\"$1\"" "$DIR/n3/logs/audit.log"; }
equal "new directories in the audit log" 2 "$(audited new-directory)"
audited resync >/dev/null || fail "the audit log lacks the checkpoint"
equal "rows" 9 "$(at n3 "SELECT count(*) FROM greeting")"
wait_for 30 says n3 "SELECT count(state_hash), count(DISTINCT state_hash) FROM v_state_hash" "3|1"

say "a fourth machine joins"
add_host n4 4
HOST[n4]=10.77.0.4
refused "Add --authority" cluster add-node n4 --address 10.77.0.4:7432 --host 10.77.0.1
cluster revoke --authority "$CA" --user postgres >/dev/null || fail "revoke"
for name in n1 n2 n3; do cp "$CA/ca.crl" "$DIR/$name/conf/secrets/tls" && reload $name; done
cp -r "$CA" "$WORK/stolen" && for name in n1 n2 n3; do cluster revoke --authority "$WORK/stolen" --node $name >/dev/null; done
token=$(cluster add-node n4 --address 10.77.0.4:7432 --authority "$WORK/stolen" --host 10.77.0.1 -o json | jq -er .token) || fail "add-node"
refused "valid certificate" cluster join --token "$token" --home "$DIR/n4"
token=$(cluster replace n4 --authority "$CA" --host 10.77.0.1 -o json | jq -er .token) || fail "replace"
ip netns exec n4 env -i "$BIN/rusty-db-cluster" join --token "$token" --home "$DIR/n4" || fail "join"
start n4
cluster wait --timeout 60 --host 10.77.0.1 || fail "the fourth node"
says n4 "INSERT INTO greeting VALUES ('confidential') RETURNING *" confidential || fail "a write at n4"
PGSSLMODE=verify-ca ip netns exec n4 pg_isready -q -h 127.0.0.1 || fail "the tools of its own machine do not reach n4"
PGPASSWORD=pear refused "password authentication failed" at n4 "SELECT 1"
cmp "$CA/ca.crl" "$DIR/n4/conf/secrets/tls/ca.crl" || fail "the new node lacks the revocation list"
cluster revoke --authority "$CA" --node n4 | grep -q "new: 1" || fail "the authority does not know the token's certificate"

say "the capture"
shows_plain_text() { LC_ALL=C grep -qaF -e confidential -e greeting -e postgres -e xxxxxxxx -e HTTP/1.1 -e SCRAM-SHA "$WORK/packets"; }
! shows_plain_text || fail "plain text on the network"
capture_works() { PGSSLMODE=disable refused "needs TLS" at n1 "SELECT 1" && shows_plain_text; }
wait_for 30 capture_works
