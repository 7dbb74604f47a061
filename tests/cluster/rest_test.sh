#!/usr/bin/env bash
# rest_test.sh: the REST calls through a replica: SQL (values, errors, limits, roles, cancel), statistics,
# configuration, backups, members and the switchover.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | head -n 1)
primary_port=$(port_of "$primary")
api_of() { echo "http://127.0.0.1:$(($(port_of "$1") + 1000))/api/v1"; }
api=$(api_of "$replica")

# call PATH FILTER [options of curl]: the HTTP status, and what jq's filter makes of the answer.
call() {
    local status
    status=$(curl -sm 60 -o "$WORK/answer" -w '%{http_code}' -H 'Content-Type: application/json' "$api/$1" "${@:3}")
    echo "$status $(jq -rc "$2" "$WORK/answer")"
}
body() { jq -nc --arg sql "$1" "{\$sql} + ${2:-{\}}"; }
# query TEXT FILTER [other fields [options of curl]]
query() { call query "$2" -d "$(body "$1" "${3:-}")" "${@:4}"; }

# ---- POST /query ----

equal "DDL" "200 CREATE TABLE" "$(query 'CREATE TABLE t (id int PRIMARY KEY, note text NOT NULL)' .data.command)"
equal "parameters" '200 [true,2]' \
    "$(query 'INSERT INTO t VALUES ($1, $2), (2, $3)' '[.success, .data.rows_affected]' '{params: [1, "é\"", {a: 1}]}')"
equal "the commit" '1|é" 2|{"a":1}' "$(must "$primary_port" 'SELECT * FROM t ORDER BY id' | paste -sd' ')"
equal "values" '200 [[1,1.5,2.5,"0.12345678901234567890","NaN",true,null,{"a":[1]},"{1,2}",""]]' \
    "$(query "SELECT 1, 1.5::float8, 2.50, 0.12345678901234567890, 'NaN'::float8, true, \$1::int, '{\"a\":[1]}'::jsonb, ARRAY[1,2], ''" \
        .data.rows '{params: [null]}')"
equal "numbers keep their digits" '200 [["12345678901234.56","{\"a\": [0.12345678901234567890]}","]"]]' "$(call query .data.rows \
    -d '{"options": {}, "params" : [ 12345678901234.56 ,{"a":[0.12345678901234567890]},"]"], "sql": "SELECT $1::text, $2::jsonb::text, $3"}')"
query "SELECT 0.1::float8 + 0.2::float8, '[0.12345678901234567891]'::jsonb" . >/dev/null
grep -qF '[[0.30000000000000004,[0.12345678901234567891]]]' "$WORK/answer" || fail "results were rounded: $(cat "$WORK/answer")"
equal "a number beyond int8" '400 Write that parameter as a string.' "$(call query .hint -d '{"sql": "", "params": [12345678901234567890]}')"
equal "columns" '200 [{"name":"id","type":"int4"}]' "$(query 'SELECT id FROM t' .data.columns)"
equal "a notice" '200 NOTICE' "$(query 'DROP TABLE IF EXISTS none_such' '.data.notices[0].severity')"
equal "a long error" '400 2041' "$(query "SELECT repeat(chr(120), 2000)::int" '.message | length')"
equal "no statement" '200 []' "$(query '' .data.rows)"

equal "a field beside a body" '400 this method takes no query string' "$(call 'query?dry_run=true' .message -d '{"sql": "SELECT 1"}')"
equal "a body that would be ignored" '400 this method takes no body' "$(call cluster/nodes/nobody .message -X DELETE -d '{"dry_run": true}')"
for fields in 'dry_run=true&dry_run=false' 'dry%A0run=true' name=somebody; do
    equal "a field that would be ignored" '400 Give each field once.' "$(call "cluster/nodes/nobody?$fields" .hint -X DELETE)"
done
equal "an unknown field" '400 Its fields are: sql, params' "$(call query '.hint[:27]' -d '{"query": ""}')"
equal "a backup into the data directory" '400 Name a folder outside of it.' \
    "$(call admin/backup .hint -d "{\"backup_type\": \"full\", \"destination\": \"$DIR/$replica/data/temp\"}")"
equal "broken JSON" '400 Line 1, column 8' "$(call query '.details[:16]' -d '{"sql": ')"

fails() { equal "$1" "$2 true" "$(query "$1" '"\(.code) \(.hint | length > 0)"' "${@:3}")"; }
fails 'SELEC 1' '400 SQL_PARSE_ERROR'
fails 'SELECT 1; SELECT 2' '400 SQL_PARSE_ERROR'
fails 'SELECT $1' '400 INVALID_INPUT'
fails 'SELECT * FROM none_such' '404 DB_TABLE_NOT_FOUND'
fails "INSERT INTO t VALUES (1, '')" '409 DB_UNIQUE_VIOLATION'
fails 'INSERT INTO t VALUES (3, NULL)' '422 DB_NOT_NULL_VIOLATION'
fails 'DELETE FROM t' '403 DB_READ_ONLY' '{options: {default_transaction_read_only: true}}'
fails 'SELECT pg_sleep(60)' '408 TXN_TIMEOUT' '{options: {statement_timeout: "500ms"}}'
fails 'SELECT id FROM t, t AS u' '400 SQL_AMBIGUOUS_COLUMN'
fails 'SELECT id, count(*) FROM t' '400 SQL_INVALID_STATEMENT'
for kind in '08006 503 NET_CONNECTION_FAILED' '08007 503 CLU_NO_QUORUM' '28000 401 SEC_AUTHENTICATION_FAILED' \
    '28P01 401 SEC_INVALID_CREDENTIALS' '40001 409 TXN_SERIALIZATION_FAILURE' '40P01 409 TXN_DEADLOCK_DETECTED' \
    '53100 507 DB_FULL' '55P03 423 TXN_LOCK_NOT_AVAILABLE' '72000 409 TXN_SNAPSHOT_TOO_OLD'; do
    api=$(api_of "$primary") fails "DO 'BEGIN RAISE SQLSTATE ''${kind%% *}''; END'" "${kind#* }"
done
equal "a long body" '413 NET_MESSAGE_TOO_LARGE' "$(call query .code -H 'Content-Length: 1000000' -H 'Expect: 100-continue' -d '')"
fails 'SELECT 1' '404 NOT_FOUND' '{options: {none_such: 1}}'
fails 'SELECT 1' '404 NOT_FOUND' '{options: {user: "postgres"}}'
equal "an option" '200 [["a -c b\\"]]' "$(query 'SHOW application_name' .data.rows '{options: {application_name: "a -c b\\"}}')"
fails 'BEGIN' '501 NOT_SUPPORTED'
fails 'COPY t FROM STDIN' '501 NOT_SUPPORTED'
fails 'COPY t TO STDOUT' '501 NOT_SUPPORTED'
fails 'SELECT generate_series(1, 1000000)' '400 LIMIT_REACHED'
fails "SELECT ('[' || repeat('0,', 300000) || '0]')::json" '400 LIMIT_REACHED'
fails 'SELECT repeat(chr(1), 3000000)' '400 LIMIT_REACHED'
fails "DELETE FROM t RETURNING repeat('x', 9000000)" '400 LIMIT_REACHED'
equal "rows after a result that was too large" 2 "$(must "$primary_port" 'SELECT count(*) FROM t')"

query 'CREATE ROLE reader LOGIN' . >/dev/null
wait_for 30 curl -sf -u reader: -H 'Content-Type: application/json' "$api/query" -d "$(body 'SELECT 1')"
equal "the role" '200 [["reader"]]' "$(query 'SELECT current_user' .data.rows '' -u reader:)"
fails 'DELETE FROM t' '403 FORBIDDEN' '' -u reader:
fails 'SELECT 1' '403 FORBIDDEN' '' -u nobody:
for credentials in 'Bearer token' 'Basic !' "Basic $(printf reader | base64)"; do
    fails 'SELECT 1' '401 SEC_AUTHENTICATION_FAILED' '' -H "Authorization: $credentials"
done
credentials="Basic $(printf reader: | base64)"
for lines in "Authorization : $credentials" $'Authorization: Basic\r\n'" ${credentials#* }" \
    "Authorization: $credentials"$'\r\n'"Authorization: $credentials"; do
    fails 'SELECT 1' '400 INVALID_INPUT' '' -H "$lines"
done
fails 'SELECT 1' '403 FORBIDDEN' '' -H 'Origin: http://127.0.0.1:1'
fails 'SELECT 1' '403 FORBIDDEN' '' -H 'Origin: http://evil.example' -H 'Host: evil.example'
fails 'SELECT 1' '403 FORBIDDEN' '' -H 'Sec-Fetch-Site: same-site'
equal "the node's own page" '200 true' "$(query 'SELECT 1' .success '' -H "Origin: ${api%/api/v1}")"

# ---- calls that only read ----

says() { [ "$(call "${@:2}")" = "$1" ]; }
wait_for 30 all_healthy
equal "performance" '200 [9,true,true]' \
    "$(call stats/performance '[(map(numbers) | length), .memory_usage_bytes > 1e6, .cache_hit_ratio <= 1]')"
equal "health" '200 ["healthy","number",true]' \
    "$(call admin/health '[.checks.database.status, (.uptime_seconds | type), (.version | length > 0)]')"
equal "sessions" '200 true' "$(call stats/sessions 'any(.username == "postgres" and .status == "active")')"
equal "the buffer pool" '200 true' "$(call storage/buffer-pool '.used_pages > 0')"
equal "pools" '200 500' "$(call pools '.[0].max_connections')"
equal "roles" '200 [true,false]' "$(call admin/roles '.[] | select(.role_name == "reader") | [.can_login, .superuser]')"
equal "users" '200 true' "$(call admin/users '.[] | select(.username == "reader") | .enabled')"
wait_for 30 says '200 true' stats/queries 'any(.query_text | contains("current_user"))'
equal "a login" "200 {\"username\":\"reader\",\"superuser\":false,\"node_name\":\"$replica\"}" "$(call auth/login . -X POST -u reader:)"
equal "the log" '200 [2,true]' "$(call 'logs?limit=2' '[length, all(test("^2[0-9]{3}-"))]')"
equal "the log for a role" '403 FORBIDDEN' "$(call logs .code -u reader:)"
equal "a GET after DNS rebinding" '403 FORBIDDEN' "$(call logs .code -H 'Host: evil.example')"
equal "nodes" "200 [3,\"$primary\"]" "$(call cluster/nodes '[length, (.[] | select(.role == "leader") | .node_id)]')"
equal "topology" "200 [\"$primary\",2,3,3]" "$(call cluster/topology '[.leader_node, .quorum_size, .total_nodes, (.nodes | length)]')"
wait_for 30 says '200 ["synchronous",["streaming","streaming"]]' cluster/replication '[.sync_state, [.replicas[].state]]'
equal "a checkpoint" '200 {}' "$(call storage/checkpoint . -X POST)"
equal "a checkpoint for a role" '403 FORBIDDEN' "$(call storage/checkpoint .code -X POST -u reader:)"
for path in $(curl -s "$api/openapi.json" | jq -r '.paths | to_entries[] | select(.value.get and all(.value.get.parameters[]; .required | not)) |
        .key | ltrimstr("/api/v1/")' | grep -v ^/); do
    equal "GET $path" 200 "$(curl -sm 60 -o /dev/null -w '%{http_code}' "$api/$path")"
done

# fits PATH METHOD [ARGUMENTS OF CURL]: the answer has only fields that its schema names, with their types.
fits() {
    curl -sm 60 "${@:3}" "${api%/api/v1}$1" | jq -e --slurpfile all "$WORK/openapi.json" --arg path "$1" --arg method "$2" '
        def fits($schema): if $schema.type == null then $schema != null elif . == null then $schema.nullable == true
            elif type == "array" then $schema.type == "array" and all(fits($schema.items))
            elif type == "object" and $schema.properties then to_entries | all(.key as $key | .value | fits($schema.properties[$key]))
            else type == ($schema.type | sub("integer"; "number")) end;
        $all[0] as $api | fits(if type == "object" and .sqlstate then $api.components.responses.error
            else $api.paths[$path][$method].responses["2XX"] end | .content["application/json"].schema)' >/dev/null ||
        fail "the answer of $2 $1 does not fit its schema"
}
curl -s "$api/openapi.json" >"$WORK/openapi.json"
equal "calls without a described result, or with a required field in an optional body" '[]' "$(jq -c '[.paths[][] |
    select(.responses["2XX"] == null or (.requestBody | . != null and .required != (.content[].schema.required != null))) |
    .summary]' "$WORK/openapi.json")"
for path in $(jq -r '.paths | to_entries[] | select(.value.get.responses["2XX"].content["application/json"]) | .key' "$WORK/openapi.json"); do
    fits "$path" get
done
fits /api/v1/query post -H 'Content-Type: application/json' -d '{"sql": "SELECT 1, NULL"}'
fits /api/v1/admin/config/reload post -H 'Content-Type: application/json' -d '{}'

values='{"a": 123456789012345678901234567890, "b": 1e400, "c": "\u0000"}'
curl -sm 60 -H 'Content-Type: application/json' "$api/query" \
    -d "$(jq -n --arg sql "SELECT '$values'::json, 'NaN'::float8, '-Infinity'::numeric, -1.5::real" '{$sql}')" |
    grep -qF "[[$values,\"NaN\",\"-Infinity\",-1.5]]" || fail "values that a JSON library may refuse"

# ---- configuration ----

put() { call "$1" "$2" -X PUT -d "$3"; }
equal "a change" '200 3' "$(put admin/config '.outcomes.scrub_rate_mb | length' '{"settings": {"scrub_rate_mb": 17}}')"
equal "the changed key" '200 17' "$(call admin/config '.settings["storage.scrub_rate_mb"]')"
equal "a reset" '200 3' "$(put admin/config '.outcomes.scrub_rate_mb | length' '{"settings": {"scrub_rate_mb": null}}')"
equal "defaults of sessions" '200 true' "$(put admin/config 'has("outcomes")' \
    '{"settings": {"search_path": "App, \"A, \"\"b\",public", "default_transaction_read_only": true}}')"
equal "an array" '400 INVALID_INPUT' "$(put admin/config .code '{"settings": {"search_path": ["a"]}}')"
equal "a list of schemas" 'app, "A, ""b", public' "$(must "$primary_port" 'SHOW search_path')"
equal "they are not in the way" '200 true' "$(put admin/config 'has("outcomes")' '{"settings": {"search_path": null, "default_transaction_read_only": null}}')"
equal "the reset key" '200 16' "$(call admin/config '.settings["storage.scrub_rate_mb"]')"
for wrong in '"max_connections": 0' '"none_such": 1' '"page_size": 8192' '"a\"; DROP TABLE t; --": 1' "\"work_mem\": \"'; --\""; do
    equal "$wrong" '400 INVALID_INPUT' "$(put admin/config .code "{\"settings\": {$wrong}}")"
done
for timers in '100, "heartbeat_interval_ms": 10' '1000, "heartbeat_interval_ms": 40'; do
    equal "both timers" '200 2' "$(put cluster/config '.outcomes | length' "{\"election_timeout_ms\": $timers}")"
done
equal "the cluster's timers" '200 ["clustering.heartbeat_ms"]' "$(put cluster/config '.outcomes | keys' '{"heartbeat_interval_ms": 40}')"
equal "the cluster's configuration" '200 [true,3]' "$(call cluster/config '[.sync_replication, .replication_factor]')"
mkdir -p "$DIR/$replica/conf/overrides.d"
printf '[storage]\nscrub_rate_mb = 0\n' >"$DIR/$replica/conf/overrides.d/rate.toml"
equal "a reload that is refused" '400 true' "$(call admin/config/reload '.message | contains("scrub_rate_mb")' -X POST)"
sed -i 's/= 0/= 18/' "$DIR/$replica/conf/overrides.d/rate.toml"
equal "a reload" '200 reloaded' "$(call admin/config/reload .message -X POST)"
printf '[server]\nlanes = 7\n[logging]\nmax_files = 3\n' >"$DIR/$replica/conf/overrides.d/lanes.toml"
equal "what waits for a restart" '200 true' \
    "$(call admin/config/reload '.restart_needed_for | any(. == "server.lanes") and all(. != "logging.max_files")' -X POST)"
equal "the reloaded key" '200 18' "$(call admin/config '.settings["storage.scrub_rate_mb"]')"

# ---- backups ----

for type in full incremental; do
    equal "a backup" '202 in_progress' "$(call admin/backup .status -d "{\"backup_type\": \"$type\", \"compression\": true}")"
    file=$(jq -r .location "$WORK/answer")
    wait_for 60 says "200 $type completed $file" admin/backups '.[0] | "\(.backup_type) \(.status) \(.location)"'
done
"$BIN/rusty-db-backup" --verify "$file" >"$WORK/verified" 2>&1 || fail "the backup: $(cat "$WORK/verified")"
for wrong in '"destination": "here"' '"destination": "/dev/null/x"' '"encryption": true'; do
    equal "$wrong" '400 INVALID_INPUT' "$(call admin/backup .code -d "{\"backup_type\": \"full\", $wrong}")"
done
equal "retention" '501 NOT_SUPPORTED' "$(call admin/backup .code -d '{"backup_type": "full", "retention_days": 7}')"

# ---- members and roles ----

at_primary() { api=$(api_of "$primary") call "$@"; }
equal "a new node" '200 n4' "$(at_primary cluster/nodes .name -d '{"name": "n4", "address": "127.0.0.1:9"}')"
equal "its removal" '200 n4' "$(at_primary cluster/nodes/n4 .name -X DELETE)"
equal "an unknown node" '404 CLU_NODE_NOT_FOUND' "$(at_primary cluster/nodes/n4 .code -X DELETE)"
equal "the local node" '403 FORBIDDEN' "$(at_primary "cluster/nodes/$primary" .code -X DELETE)"
equal "an unknown target" '404 CLU_NODE_NOT_FOUND' "$(call cluster/failover .code -d '{"target_node": "n9"}')"
third=$(node_names | grep -vx -e "$primary" -e "$replica")
equal "a switchover through a replica" '200 true' "$(call cluster/failover '.message | contains("is the primary now")' -d "{\"target_node\": \"$third\"}")"
wait_for 30 primary_is "$third"
primary=$third
primary_port=$(port_of "$primary")

# ---- calls that end early ----

# The statement of a caller that hangs up ends, on the primary too, and gives up its lock.
locking_says() { [ "$(sqlstate_of "$primary_port" 'SELECT FROM t FOR UPDATE NOWAIT')" = "$1" ]; }
hold_lock() {
    curl -sm 100 -H 'Content-Type: application/json' "$api/query" -o "$WORK/held" \
        -d "$(body 'DELETE FROM t RETURNING pg_sleep(600)')" &
    caller=$!
    HELPERS+=("$caller")
    wait_for 30 locking_says 55P03
}
hold_lock
kill "$caller"
wait_for 30 locking_says ok

# A role takes its share of the threads. Another role and a superuser's call still get one.
sleepers=()
for _ in {1..12}; do
    curl -sm 100 --retry 20 --retry-delay 1 -H 'Content-Type: application/json' "$api/query" -o /dev/null -d '{"sql": "SELECT pg_sleep(600)"}' &
    sleepers+=($!)
done
HELPERS+=("${sleepers[@]}")
sleepers_are() { [ "$(sql "$(port_of "$replica")" "SELECT count(*) FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(600)'")" = "$1" ]; }
wait_for 60 sleepers_are 12
fails 'SELECT 1' '503 NET_TOO_MANY_CONNECTIONS'
equal "another role" '200 true' "$(query 'SELECT 1' .success '' -u reader:)"
equal "a reserved thread" '200 1' "$(call 'logs?limit=1' length)"
kill "${sleepers[@]}"
wait_for 30 sleepers_are 0

# A node stops while a call runs.
hold_lock
timeout 60 "$BIN/rusty-db-cluster" local stop "$replica" --dir "$DIR" >/dev/null || fail "stopping $replica"
wait_for 30 locking_says ok
equal "rows of cancelled calls" 2 "$(must "$primary_port" 'SELECT count(*) FROM t')"
wait_for 30 eval '[ "$(at_primary cluster/failover .code -d "{\"target_node\": \"$replica\", \"dry_run\": true}")" = "503 CLU_STANDBY_NOT_READY" ]'

# Without a majority a node still describes the cluster.
kill_node "$(node_names | grep -vx -e "$primary" -e "$replica")"
api=$(api_of "$primary")
wait_for 30 says '200 2' cluster/nodes 'map(select(.status == "unhealthy")) | length'
wait_for 30 says '503 CLU_LEADER_NOT_FOUND' cluster/failover .code -d "{\"target_node\": \"$replica\", \"dry_run\": true}"
