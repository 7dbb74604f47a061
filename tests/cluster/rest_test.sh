#!/usr/bin/env bash
# rest_test.sh: the REST calls that run SQL, through a replica: values, errors, limits, roles, cancel.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | head -n 1)
primary_port=$(port_of "$primary")
api=http://127.0.0.1:$(($(port_of "$replica") + 1000))/api/v1

# call PATH FILTER [options of curl]: the HTTP status, and what jq's filter makes of the answer.
call() {
    local status
    status=$(curl -sm 60 -o "$WORK/answer" -w '%{http_code}' -H 'Content-Type: application/json' "$api/$1" "${@:3}")
    echo "$status $(jq -rc "$2" "$WORK/answer")"
}
body() { jq -n --arg sql "$1" "{\$sql} + ${2:-{\}}"; }
# query TEXT FILTER [other fields [options of curl]]
query() { call query "$2" -d "$(body "$1" "${3:-}")" "${@:4}"; }

# ---- POST /query ----

equal "DDL" "200 CREATE TABLE" "$(query 'CREATE TABLE t (id int PRIMARY KEY, note text NOT NULL)' .data.command)"
equal "parameters" '200 [true,2]' \
    "$(query 'INSERT INTO t VALUES ($1, $2), (2, $3)' '[.success, .data.rows_affected]' '{params: [1, "é\"", {a: 1}]}')"
equal "the commit" '1|é" 2|{"a": 1}' "$(must "$primary_port" 'SELECT * FROM t ORDER BY id' | paste -sd' ')"
equal "values" '200 [[1,1.5,2.5,"0.12345678901234567890","NaN",true,null,{"a":[1]},"{1,2}",""]]' \
    "$(query "SELECT 1, 1.5::float8, 2.50, 0.12345678901234567890, 'NaN'::float8, true, \$1::int, '{\"a\":[1]}'::jsonb, ARRAY[1,2], ''" \
        .data.rows '{params: [null]}')"
equal "columns" '200 [{"name":"id","type":"int4"}]' "$(query 'SELECT id FROM t' .data.columns)"
equal "a notice" '200 NOTICE' "$(query 'DROP TABLE IF EXISTS none_such' '.data.notices[0].severity')"
equal "no statement" '200 []' "$(query '' .data.rows)"

fails() { equal "$1" "$2 true" "$(query "$1" '"\(.code) \(.hint | length > 0)"' "${@:3}")"; }
fails 'SELEC 1' '400 SQL_PARSE_ERROR'
fails 'SELECT 1; SELECT 2' '400 SQL_PARSE_ERROR'
fails 'SELECT $1' '400 INVALID_INPUT'
fails 'SELECT * FROM none_such' '404 DB_TABLE_NOT_FOUND'
fails "INSERT INTO t VALUES (1, '')" '409 DB_UNIQUE_VIOLATION'
fails 'INSERT INTO t VALUES (3, NULL)' '422 DB_NOT_NULL_VIOLATION'
fails 'DELETE FROM t' '403 DB_READ_ONLY' '{options: {default_transaction_read_only: true}}'
fails 'SELECT pg_sleep(60)' '408 TXN_TIMEOUT' '{options: {statement_timeout: "500ms"}}'
fails 'SELECT 1' '400 NOT_FOUND' '{options: {none_such: 1}}'
fails 'SELECT 1' '404 NOT_FOUND' '{database: "none_such"}'
fails 'BEGIN' '501 NOT_SUPPORTED'
fails 'COPY t FROM STDIN' '501 NOT_SUPPORTED'
fails 'COPY t TO STDOUT' '501 NOT_SUPPORTED'
fails 'SELECT generate_series(1, 1000000)' '400 LIMIT_REACHED'
fails "DELETE FROM t RETURNING repeat('x', 9000000)" '400 LIMIT_REACHED'
equal "rows after a result that was too large" 2 "$(must "$primary_port" 'SELECT count(*) FROM t')"

query 'CREATE ROLE reader LOGIN' . >/dev/null
wait_for 30 curl -sf -u reader: -H 'Content-Type: application/json' "$api/query" -d "$(body 'SELECT 1')"
equal "the role" '200 [["reader"]]' "$(query 'SELECT current_user' .data.rows '' -u reader:)"
fails 'DELETE FROM t' '403 FORBIDDEN' '' -u reader:
fails 'SELECT 1' '403 FORBIDDEN' '' -u nobody:
fails 'SELECT 1' '403 FORBIDDEN' '' -H 'Origin: http://127.0.0.1:1'
fails 'SELECT 1' '403 FORBIDDEN' '' -H 'Origin: http://evil.example' -H 'Host: evil.example'
fails 'SELECT 1' '403 FORBIDDEN' '' -H 'Sec-Fetch-Site: same-site'
equal "the node's own page" '200 true' "$(query 'SELECT 1' .success '' -H "Origin: ${api%/api/v1}")"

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

# A node stops while a call runs.
hold_lock
timeout 60 "$BIN/rusty-db-cluster" local stop "$replica" --dir "$DIR" >/dev/null || fail "stopping $replica"
wait_for 30 locking_says ok
equal "rows of cancelled calls" 2 "$(must "$primary_port" 'SELECT count(*) FROM t')"
