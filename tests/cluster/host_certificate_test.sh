#!/usr/bin/env bash
# host_certificate_test.sh: a node alone serves clients with a certificate that names only its host. It takes no further
# member with it, and still refuses the certificate of another node.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
up 1
tls=$DIR/n1/conf/secrets/tls
umask 077
mkdir -p "$tls"
new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
"${new[@]}" -subj /CN=Authority -keyout "$WORK/ca.key" -out "$tls/ca.crt" 2>/dev/null || fail "the authority"
issue() {
    "${new[@]}" -subj "$1" -CA "$tls/ca.crt" -CAkey "$WORK/ca.key" -addext basicConstraints=CA:FALSE \
        -addext subjectAltName=IP:127.0.0.1 -addext "extendedKeyUsage=$2" \
        -keyout "$tls/server.key" -out "$tls/server.crt" 2>/dev/null || fail "issuing $1"
}
check() { "$BIN/rusty-db-server" --home "$DIR/n1" --check-config >/dev/null 2>&1; }

issue /CN=db.example.com serverAuth
export PGSSLROOTCERT=$tls/ca.crt
restart_with n1 tls 'enabled = true'
equal "ssl" on "$(PGSSLMODE=verify-full must "$P" "SHOW ssl")"
check || fail "--check-config"
said=$(cluster add-node n2 --address "127.0.0.1:$((P + 2001))" --dry-run -o json 2>&1)
[[ $said == *F0000* ]] || fail "add-node says: $said"

issue /O=rustydb-cluster/OU=node/CN=n2/serialNumber=0123abcd serverAuth,clientAuth
! check || fail "the certificate of another node is taken"
equal "a reload" F0000 "$(sqlstate_of "$P" "SELECT pg_reload_conf()")"
