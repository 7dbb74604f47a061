#!/usr/bin/env bash
# tls_test.sh: three nodes with TLS and client certificates serve, relay, cancel and switch over.
# Wrong and revoked certificates are turned away, and SIGHUP renews a node's own.
source "$(dirname "$0")/access_lib.sh"
up 3
id=$(must "$P" "SELECT DISTINCT cluster_id FROM v_cluster_nodes")
cluster local down --dir "$DIR" >/dev/null || fail "local down"
CA=$WORK/ca
# issue DIRECTORY ARGUMENTS...
issue() { cluster init --cluster-name rustydb-cluster --cluster-id "$id" --out "$@" >/dev/null || fail "init $*"; }
secrets() { echo "$DIR/$1/conf/secrets/tls"; }
# give NODE DIRECTORY
give() { mkdir -p "$(secrets "$1")" && cp "$2"/server.* "$CA/ca.crt" "$(secrets "$1")"; }
# as CERTIFICATE: logs in as postgres with it.
as() { PGSSLCERT=$1.crt PGSSLKEY=$1.key sql "$P" "SELECT 1"; }

for name in $(node_names); do
    issue "$CA" --node "$name=$name.example.org" # loopback is always named
    give "$name" "$CA/node-$name"
    printf '[tls]\nenabled = true\nrequire_client_cert = true\n' >>"$DIR/$name/conf/rustydb.toml"
done
equal "files that others may read" "" "$(find "$CA" -perm /077)"
admin=$CA/user-postgres
export PGSSLMODE=verify-full PGSSLROOTCERT=$CA/ca.crt PGSSLCERT=$admin/postgresql.crt PGSSLKEY=$admin/postgresql.key
up_again
wait_for 30 all_healthy

say "clients"
equal "ssl" on "$(must "$P" "SHOW ssl")"
issue "$CA" --user alice --node postgres=localhost
issue "$WORK/foreign" --node n1=localhost
PGSSLMODE=disable refused "no encryption" sql "$P" "SELECT 1"
for certificate in "$WORK/none" "$CA/user-alice/postgresql" "$CA/node-postgres/server"; do
    refused "certificate authentication failed" as "$certificate"
done
PGSSLCERT=$WORK/none refused "HINT: Check PGSSLROOTCERT" "$BIN/rusty-db-cli" --port "$P" -c "SELECT 1"
refused "SSL|closed" as "$WORK/foreign/user-postgres/postgresql"
logged n1 'login failed service=sql address=127.0.0.1 .*TLS with .*\(issuer\|self-signed\|signature\)'
issue "$CA" --user bob --days 29
must "$P" "CREATE ROLE bob LOGIN"
warning() { PGSSLCERT=$CA/user-$1/postgresql.crt PGSSLKEY=$CA/user-$1/postgresql.key cluster status -p "$P" -U "$1" 2>&1 | grep -c "WARNING: .*expires"; }
wait_for 30 warning bob
equal "a warning for a new certificate" 0 "$(warning postgres)"
python3 "$ROOT/tests/cluster/tls_client.py" "$P" "$admin" || fail "tls_client.py"
# A client that polls libpq's socket would hang if an answer ended with a record that libpq reads only in part.
for size in $(seq 16000 1500 70000); do
    echo "SELECT repeat('x', 3000) FROM generate_series(1, $((size / 3000))) UNION ALL SELECT repeat('y', $((size % 3000)));"
done | timeout 60 "$BIN/rusty-db-cli" -o csv >/dev/null || fail "answers of many sizes"

say "REST"
rest=https://127.0.0.1:$((P + 1000))
export CURL_CA_BUNDLE=$CA/ca.crt
post_as() { post "$rest" --cert "$1.crt" --key "$1.key" "${@:2}"; }
equal "health" 200 "$(http "$rest/api/v1/health")"
equal "without TLS" 400 "$(http "${rest/https/http}/api/v1/health")"
mkdir -p "$WORK/home" && ln -s "$admin" "$WORK/home/.postgresql"
for number in 05 17 23 40; do # the guide's calls are told what works
    call=$(sed -n '/^curl/,/^$/p' "$ROOT"/tests/guide/$number-* | sed "s/8080/$((P + 1000))/")
    hint=$(no_proxy='*' bash -c "$call" 2>/dev/null | jq -r .hint)
    [[ $hint == curl*"'https://localhost:$((P + 1000))/api/v1/"* ]] || fail "block $number is told: $hint"
done
call=$(curl -s --noproxy '*' "http://localhost:$((P + 1000))/api/v1/a\$b?c=d@e" | jq -r .hint)
equal "the end of the call" "v1/a\$b?c=d@e'" "${call##*/api/}"
HOME=$WORK/home no_proxy='*' bash -c "$hint -s" | grep -q cache_hit_ratio || fail "$hint"
equal "a long body without TLS" 400 "$(head -c 200000 /dev/zero | http "${rest/https/http}/api/v1/query" --data-binary @-)"
equal "without a certificate" 401 "$(post "$rest")"
equal "the administrator" "400 400" "$(post_as "$admin/postgresql") $(post_as "$admin/postgresql" --tls-max 1.2)"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -sha1 -subj /CN=postgres -CA "$CA/ca.crt" -CAkey "$CA/ca.key" \
    -keyout "$WORK/weak.key" -out "$WORK/weak.crt" 2>/dev/null || fail "openssl req"
python3 "$ROOT/tests/cluster/http_client.py" $((P + 1000)) "$CA/ca.crt" weak "$WORK/weak" || fail "a weak signature"
for certificate in "$CA/user-alice/postgresql" "$CA/node-postgres/server" "$WORK/foreign/user-postgres/postgresql"; do
    equal "$certificate" 401 "$(post_as "$certificate")"
done
python3 "$ROOT/tests/cluster/http_client.py" $((P + 1000)) "$CA/ca.crt" crowd || fail "a crowd"

rest_warning() { curl -si --noproxy '*' -u "$1:" --cert "$CA/user-$1/postgresql.crt" --key "$CA/user-$1/postgresql.key" \
    "$rest/api/v1/cluster/config" | grep -c '^Warning: .*expires'; }
equal "warnings of REST" "1 0" "$(rest_warning bob) $(rest_warning postgres)"

PGSSLCERT=$WORK/none "$BIN/rusty-db-diag" --home "$DIR/n1" --output "$WORK/diag.tar.gz" 2>&1 | grep -c "certificate authentication failed" >/dev/null ||
    fail "rusty-db-diag does not name the refusal"

say "a company's certificate for clients; all that follows runs beside it"
new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
"${new[@]}" -subj /CN=Company -keyout "$WORK/company.key" -out "$WORK/company.crt" 2>/dev/null || fail "the company's authority"
for name in $(node_names); do
    "${new[@]}" -subj /CN=db.example.com -CA "$WORK/company.crt" -CAkey "$WORK/company.key" -addext basicConstraints=CA:FALSE \
        -addext subjectAltName=DNS:db.example.com -addext extendedKeyUsage=serverAuth \
        -keyout "$(secrets "$name")/public.key" -out "$(secrets "$name")/public.crt" 2>/dev/null || fail "the company's certificate"
    reload "$name"
done
by_name() { PGHOST=db.example.com PGHOSTADDR=127.0.0.1 PGSSLROOTCERT=$WORK/company.crt "$@"; }
for name in $(node_names); do
    by_name psql -Xq -p "$(port_of "$name")" -c "CREATE TABLE by_$name ()" || fail "a write by the public name on $name"
done
by_name "$BIN/rusty-db-backup" --host db.example.com --port "$P" --type full --output "$WORK/by-name" >/dev/null || fail "a tool by the public name"
equal "REST by the public name" 400 "$(post "https://db.example.com:$((P + 1000))" --resolve "db.example.com:$((P + 1000)):127.0.0.1" \
    --cacert "$WORK/company.crt" --cert "$PGSSLCERT" --key "$PGSSLKEY")"
mkdir "$WORK/public" && mv "$(secrets n1)"/public.* "$WORK/public"
for end in crt key; do cp "$CA/node-n2/server.$end" "$(secrets n1)/public.$end"; done
refused "certificate of a member" sql "$P" "SELECT pg_reload_conf()"
mv "$WORK"/public/* "$(secrets n1)"

say "relayed sessions"
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | head -n 1)
port=$(port_of "$replica")
must "$port" "CREATE TABLE t (words text)"
SSL="SELECT ssl, version, bits >= 128, client_dn ~ '/CN=postgres', client_serial, issuer_dn <> client_dn FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
serial=$(python3 -c "print(0x$(openssl x509 -in "$PGSSLCERT" -noout -serial | cut -d= -f2))")
for query in "$SSL" "BEGIN; $SSL; COMMIT"; do # the link between the nodes has TLS 1.3
    equal "$query" "t|TLSv1.2|t|t|$serial|t" "$(PGSSLMAXPROTOCOLVERSION=TLSv1.2 must "$port" "$query")"
done
seq -f '%0500.0f' 10000 >"$WORK/rows"
must "$port" "COPY t FROM STDIN" <"$WORK/rows"
must "$port" "BEGIN; SELECT * FROM t ORDER BY 1; COMMIT" | cmp - "$WORK/rows" || fail "rows differ"
psql -X -p "$port" -c BEGIN -c "SELECT pg_advisory_xact_lock(1), pg_sleep(100)" >"$WORK/cancelled" 2>&1 &
sleeper=$!
HELPERS+=($sleeper)
sleeps() { [ "$(sql "$(port_of "$primary")" "SELECT pg_try_advisory_xact_lock(1)")" = f ]; }
wait_for 30 sleeps
kill -INT $sleeper
wait_for 30 grep -q "canceling statement" "$WORK/cancelled"

say "a switchover and a backup by the administrator's certificate"
cluster --switchover --from "$primary" --to "$replica" --dir "$DIR" || fail "switchover"
"$BIN/rusty-db-backup" --type full --output "$WORK/backup" --verify || fail "backup over TLS"
expect_one_hash

say "revocation"
revoke() { cluster revoke --authority "$CA" "$@"; }
# spread NODE...
spread() { for name in "$@"; do cp "$CA/ca.crl" "$(secrets "$name")" && reload "$name"; done; }
bob=$CA/user-bob/postgresql stolen=$WORK/stolen/postgresql
cp -r "$CA/user-bob" "$WORK/stolen"
issue "$CA" --user bob
revoke >/dev/null && cp "$CA/ca.crl" "$(secrets n1)" || fail "an empty list"
must "$P" "SELECT pg_reload_conf()" >/dev/null
refused "knows no certificate" revoke --node bob
refused "not a certificate that this authority" revoke --certificate "$WORK/foreign/user-postgres/postgresql.crt"
revoke --user bob | grep -q "new: 2" || fail "the earlier and the present certificate"
issue "$CA" --user bob
PGUSER=bob PGSSLCERT=$stolen.crt PGSSLKEY=$stolen.key open_session 1 "$P"
expect 1 "RESET ALL" "WARNING"
spread n1
send 1 "SELECT 'served'"
last_words 1
[[ $GOT != *served* ]] || fail "a session with a revoked certificate: $GOT"
PGUSER=bob refused "revoked|closed" as "$stolen"
logged n1 "login failed .*certificate revoked"
equal "the new certificate" 1 "$(PGUSER=bob as "$bob")"
equal "REST" 403 "$(http "$rest/api/v1/cluster/config" -u bob: --cert "$stolen.crt" --key "$stolen.key")"
cluster revoke --authority "$WORK/foreign" --node n1 >/dev/null || fail "revoke"
for wrong in "$WORK/foreign/ca.crl" "$CA/ca.crt" /dev/null ""; do
    rm "$(secrets n1)/ca.crl" && [ -z "$wrong" ] || cp "$wrong" "$(secrets n1)/ca.crl"
    refused "ca.crl" sql "$P" "SELECT pg_reload_conf()"
done
PGUSER=bob refused "revoked|closed" as "$stolen"

victim=$(node_names | grep -vx -e n1 -e "$(primary_name)" | head -n 1)
revoke --node "$victim" >/dev/null || fail "revoke"
spread $(node_names | grep -vx "$victim")
logged n1 "TLS with member=$victim failed: certificate revoked"
PGSSLCRL=$CA/ca.crl refused "certificate verify failed" sql "$(port_of "$victim")" "SELECT 1"
spread "$victim"
at_victim() { PGSSLMODE=require PGSSLROOTCERT=$WORK/none sql "$(port_of "$victim")" "$1"; }
explains() { grep -q "refuse the certificate of node .*$1" <(at_victim "DELETE FROM t" 2>&1); }
wait_for 30 explains revoked
refused "certificate revoked" "$BIN/rusty-db-server" --home "$DIR/$victim" --check-config
issue "$CA" --node "$victim=127.0.0.1"
give "$victim" "$CA/node-$victim"
reload "$victim"
wait_for 30 all_healthy

say "expiry"
printf '[d]\ndatabase = %s\nserial = %s\npolicy = p\nunique_subject = no\n[p]\n' "$WORK/index" "$WORK/serial" >"$WORK/ca.conf"
openssl x509 -x509toreq -in "$CA/node-$victim/server.crt" -key "$CA/node-$victim/server.key" -out "$WORK/request" && : >"$WORK/index" || fail "openssl"
# On a slow machine the certificate may expire before the node has read it.
for seconds in 2 4 8 16 32; do
    openssl ca -batch -name d -config "$WORK/ca.conf" -cert "$CA/ca.crt" -keyfile "$CA/ca.key" -preserveDN -create_serial -md sha256 -outdir "$WORK" -notext \
        -enddate "$(date -ud "$seconds seconds" +%Y%m%d%H%M%SZ)" -in "$WORK/request" -out "$(secrets "$victim")/server.crt" 2>"$WORK/said" ||
        fail "$(cat "$WORK/said")"
    at_victim "SELECT pg_reload_conf()" >/dev/null 2>&1 && break
done
logged "$victim" "certificate or its authority has expired"
has_alarm() { [ "$(at_victim "SELECT status, alarm FROM v_cluster_nodes WHERE node_name = '$victim'")" = "degraded|certificate not valid" ]; }
wait_for 30 has_alarm
explains expired || [ "$(at_victim "SELECT pg_is_in_recovery()")" = f ] || fail "the error does not name the certificate"
give "$victim" "$CA/node-$victim"
reload "$victim"
restart_with n3 tls # which may have logged as many refusals as it will in this minute
wait_for 30 all_healthy

say "renewal"
served() { openssl s_client -connect "127.0.0.1:$1" "${@:2}" </dev/null 2>/dev/null | openssl x509; }
open_session 1 "$P"
expect 1 "RESET ALL" "RESET"
issue "$CA" --node n1=127.0.0.1 --days 10
give n1 "$CA/node-n1"
kill -HUP "$(node_pid n1)"
logged n1 "expires soon"
expect 1 "RESET ALL" "RESET"
close_session 1
give n1 "$CA/node-n2"
kill -HUP "$(node_pid n1)"
logged n1 "the certificate stays as it was"
refused "not the certificate of this node" sql "$P" "SELECT pg_reload_conf()"
equal "the certificate" "$(cat "$CA/node-n1/server.crt")" "$(served "$P" -starttls postgres)"
equal "that of REST" "$(cat "$CA/node-n1/server.crt")" "$(served $((P + 1000)))"

say "a handshake that does not go on"
sed -i '/^\[server\]/a authentication_timeout_ms = 1000' "$DIR/n1/conf/rustydb.toml"
reload n1
exec 3<>"/dev/tcp/127.0.0.1/$P" 4<>"/dev/tcp/127.0.0.1/$((P + 2000))"
printf '\0\0\0\10\4\322\26\57' >&3 # SSLRequest
exec 5<>"/dev/tcp/127.0.0.1/$((P + 1000))"
printf '\26\3\1\2\0\1' >&5
timeout 30 cat <&3 >/dev/null && timeout 30 cat <&4 || fail "the connection stays"
http_sleeps() { ! grep -q '(MHD.*) R' "/proc/$(node_pid n1)"/task/*/stat; }
wait_for 30 http_sleeps
python3 "$ROOT/tests/cluster/http_client.py" $((P + 1000)) "$CA/ca.crt" trickle || fail "a request that trickles"

say "certificates of another node, cluster or authority"
check() { "$BIN/rusty-db-server" --home "$DIR/n1" --check-config; }
refused "not the certificate of this node" check
issue "$CA" --cluster-name other --node n1=localhost
give n1 "$CA/node-n1"
refused "not the certificate of this node" check
give n1 "$WORK/foreign/node-n1"
refused "issuer" check
for file in "$(secrets n1)"/{server.key,server.crt,ca.crt,ca.crl}; do
    [ ! -e "$file" ] || mv "$file" "$file.kept"
    mkfifo -m 600 "$file"
    refused "is a pipe" timeout -s KILL 30 "$BIN/rusty-db-server" --home "$DIR/n1" --check-config
    rm "$file"
    [ ! -e "$file.kept" ] || mv "$file.kept" "$file"
done
chmod 644 "$(secrets n1)/server.key"
refused "may be read by others" check
kill_node n1
issue "$CA" --cluster-id 0123abcd --node n1=localhost
chmod 600 "$(secrets n1)/server.key"
give n1 "$CA/node-n1"
refused "init --cluster-id $id" timeout 30 "$BIN/rusty-db-server" --home "$DIR/n1"
for impostor in "$CA/node-n2" "$CA/node-n1" "$WORK/foreign/node-n1"; do
    openssl s_server -www -accept "127.0.0.1:$((P + 2000))" -cert "$impostor/server.crt" -key "$impostor/server.key" \
        >"$WORK/impostor" 2>&1 &
    server=$!
    HELPERS+=($server)
    wait_for 30 grep -qE "alert (bad certificate|unknown ca)" "$WORK/impostor"
    kill $server
    wait $server
    rm "$WORK/impostor"
done
issue "$CA" --node n1=localhost
issue "$CA" --cluster-id 0123abcd --node n2=localhost
issue "$WORK/foreign" --node n2=localhost
python3 "$ROOT/tests/cluster/impostor_client.py" $((P + 2000)) "$DIR/n3/logs/rustydb.log" \
    "$CA"/node-{n1,n1,n2} "$WORK/foreign/node-n2" || fail "impostor_client.py"
