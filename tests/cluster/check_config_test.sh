#!/usr/bin/env bash
# check_config_test.sh: --check-config finds keys that do not fit the machine or the data directory,
# a listener that other machines cannot reach, and files that the home's owner cannot read.
source "$(dirname "$0")/backup_lib.sh"
up 1
api=http://127.0.0.1:$(sql "$P" 'SELECT api_port FROM v_cluster_nodes')/api/v1
equal "a REST body with a byte order mark" 200 "$(curl -sm 60 -o /dev/null -w '%{http_code}' -H 'Content-Type: application/json' \
    "$api/query" -d $'\xef\xbb\xbf{"sql": "SELECT $1::numeric", "params": [1.5]}')"
check=(rusty-db-server --home "$DIR/n1" --check-config)
equal "beside its own server" "$DIR/n1/conf/rustydb.toml: ok" "$("${check[@]}" 2>&1)"
RUSTYDB_PATHS_DATA_DIR=other ok "${check[@]}"
said "WARNING: a start would fail now: port $P"
stop_all
RUSTYDB_CLUSTERING_CLUSTER_NAME=other refused 'belongs to node "n1"' "${check[@]}"
RUSTYDB_STORAGE_PAGE_SIZE=8192 refused 'pages are of 4096 bytes' "${check[@]}"
(umask 077 && new_key >"$WORK/master")
RUSTYDB_STORAGE_ENCRYPTION_ENABLED=true RUSTYDB_STORAGE_ENCRYPTION_KEY_FILE=$WORK/master refused 'has no file "key"' "${check[@]}"
RUSTYDB_PATHS_LOGS_DIR=no/such refused 'No such file' "${check[@]}"
RUSTYDB_PATHS_RUN_DIR=conf/rustydb.toml refused 'Not a directory' "${check[@]}"
RUSTYDB_SERVER_INSECURE=true RUSTYDB_SERVER_LISTEN_HOST=192.0.2.1 refused 'an address of this machine' "${check[@]}"

home=$WORK/home
check=(rusty-db-server --home "$home" --check-config)
mkdir -p "$home/conf"
# write_configuration LISTEN_HOST SEEDS
write_configuration() {
    printf '[instance]\nname = "n1"\n[server]\ninsecure = true\nlisten_host = "%s"\n[clustering]\nseeds = [%s]\n' "$@" >"$home/conf/rustydb.toml"
}
write_configuration 127.0.0.1 '"n1=192.0.2.1:7432", "n2=192.0.2.2:7432"'
refused 'is loopback, so other machines cannot reach this node at "192.0.2.1"' "${check[@]}"
ok rusty-db-server --home "$home" --check-upgrade 0.6.0
RUSTYDB_RELOADING=1 ok "${check[@]}"
said 'WARNING: [server] listen_host'
# The resolver reads 127.1 as it reads a name that /etc/hosts gives a loopback address.
write_configuration 127.1 '"n1=127.1:7432", "n2=192.0.2.2:7432"'
refused 'is loopback' "${check[@]}"
write_configuration 127.1 '"n1=127.1:7432", "n2=127.2:7432"'
ok "${check[@]}"
write_configuration '*' '"n1=192.0.2.1:7432", "n2=192.0.2.2:7432"'
ok "${check[@]}"

say "keys behind a comment with a bare CR stay ignored, as in release 0.6.0, but not silently"
printf '# mine\r[paths]\rdata_dir = "other"\r' >"$home/conf/rustydb.toml"
refused_keys='line 1: the keys behind this comment are ignored'
! "${check[@]}" >"$WORK/said" 2>&1 || fail "ignored keys pass the check"
said "$refused_keys"
ok rusty-db-server --home "$home" --show-config
said "$refused_keys"
said "paths.data_dir=$home/data"

say "a node's own certificate may have the name of the public one"
ok rusty-db-cluster init --cluster-name rustydb-cluster --node default=localhost --out "$WORK/ca"
mv "$WORK/ca/node-default/server.crt" "$WORK/ca/public.crt"
printf '[tls]\nenabled = true\ncert_path = "%s"\nkey_path = "%s"\nca_path = "%s"\n' \
    "$WORK"/ca/{public.crt,node-default/server.key,ca.crt} >"$home/conf/rustydb.toml"
ok "${check[@]}"

say "a server with a listener on loopback starts, and warns"
export RUSTYDB_SERVER_LISTEN_PORT=$P RUSTYDB_SERVER_API_PORT=$((P + 1000)) RUSTYDB_CLUSTERING_LISTEN_PORT=$((P + 2000))
write_configuration 127.0.0.1 "\"n1=192.0.2.1:$((P + 2000))\""
rusty-db-server --home "$home" 2>"$WORK/said" &
HELPERS+=($!)
wait_for 30 answers "$P"
said 'WARNING: [server] listen_host'
kill $! && wait $!
rm -r "$home/data"

[ "$(id -u)" = 0 ] || exit 0
say "root checks as the owner"
chmod go+x "$WORK"
printf '[clustering]\nsecret_file = "conf/secret"\n' | tee "$WORK/draft.toml" >"$home/conf/rustydb.toml"
chown -R nobody "$home"
new_key >"$home/conf/secret"
for draft in '' "$WORK/draft.toml"; do
    ! "${check[@]}" ${draft:+"$draft"} >"$WORK/said" 2>&1 || fail "a secret that only root can read"
    said 'Permission denied'
done
chown nobody "$home/conf/secret"
ok "${check[@]}"
ok "${check[@]}" "$WORK/draft.toml"
