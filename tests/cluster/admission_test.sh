#!/usr/bin/env bash
# admission_test.sh: what one client may take: connections, the superusers' reserve, memory, REST requests.
source "$(dirname "$0")/access_lib.sh"
up 1
must "$P" "CREATE ROLE ann LOGIN CONNECTION LIMIT 0; CREATE ROLE boss LOGIN SUPERUSER CONNECTION LIMIT 0"
PGUSER=ann refused 'too many connections for role "ann"' sql "$P" "SELECT 1"
must "$P" "CREATE ROLE bob LOGIN; ALTER DATABASE postgres CONNECTION LIMIT 0"
PGUSER=bob refused "too many connections for database" sql "$P" "SELECT 1"
PGUSER=bob PGDATABASE=template1 must "$P" "SELECT"
must "$P" "ALTER DATABASE postgres CONNECTION LIMIT -1"
PGUSER=bob must "$P" "SELECT"
must "$P" "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC; GRANT CONNECT ON DATABASE postgres TO ann"
metrics_as() { http "http://127.0.0.1:$((P + 1000))/api/v1/metrics" -u "$1:"; }
equal "REST without and with CONNECT" "403 200" "$(metrics_as bob) $(metrics_as ann)"

restart_with n1 server 'max_connections = 10' 'superuser_reserved_connections = 9' 'session_memory_mb = 16' \
    'api_requests_per_second = 1'
open_session 1 "$P"
expect 1 "SET rustydb.statement_memory = '1GB'" "SET"
PGUSER=ann refused "reserved for" "$BIN/rusty-db-cli" -p "$P" -c "SELECT 1"
equal "the reserve" 9 "$(PGUSER=boss must "$P" "SHOW superuser_reserved_connections")"

expect 1 "SELECT length(repeat('x', 20000000))" "ERROR:  53200: out of memory; DETAIL:  A session may use 16 MiB"
expect 1 "SELECT length(repeat('x', 2000000))" "length; 2000000"
close_session 1

health=http://127.0.0.1:$((P + 1000))/api/v1/health
[[ $(http "$health?[1-20]") == *429* ]] || fail "twenty requests at once were served"
[[ $(curl -sm 60 "$health?[1-20]") == *'"code":"NET_RATE_LIMIT_EXCEEDED"'* ]] || fail "no code for the rate"
equal "another address" 200 "$(http "$health" --interface 127.0.0.9)"
