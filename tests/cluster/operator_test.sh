#!/usr/bin/env bash
# operator_test.sh: what operators and web pages do to a node that runs: SIGHUP after a change of the
# configuration or of the log's name, other signals, half requests and foreign pages at the REST port.
source "$(dirname "$0")/lib.sh"
up 1
home=$DIR/n1
pid=$(node_pid n1)
rest=http://127.0.0.1:$((P + 1000))
[[ $(cluster --failover --target n1 2>&1) == *'a failover is automatic'* ]] || fail "--failover names no fix"

mv "$home/logs/rustydb.log" "$home/logs/rustydb.log.1"
sed -i 's/^\[server\]$/[server]\nmax_connections = 20\nauthentication_timeout_ms = 1000/' "$home/conf/rustydb.toml"
kill -HUP "$pid"
wait_for 30 grep -q 'max_connections has changed' "$home/logs/rustydb.log"
equal "a silent connection after the change" "" "$(timeout 20 bash -c "cat </dev/tcp/127.0.0.1/$P")"
sed -i /^authentication_timeout_ms/d "$home/conf/rustydb.toml" # the calls below need not be done in a second
for signal in USR1 USR2 ALRM HUP; do kill -$signal "$pid"; done
must "$P" "SELECT 1" >"$WORK/one"
equal "the process" "$pid" "$(node_pid n1)"
equal "files that others can read" "" "$(find "$home/data" "$home/logs" -perm /077)"

python3 -c "
import socket, time
ones = []
for _ in range(400):
    ones.append(socket.create_connection(('127.0.0.1', $((P + 1000)))))
    ones[-1].send(b'GET /primary HTTP/1.1\r\n')
print('open', flush=True)
time.sleep(60)" >"$WORK/half" 2>&1 &
HELPERS+=($!)
wait_for 60 grep -q . "$WORK/half" # on a busy machine an interpreter may take 20 s to start
equal "/primary beside half requests" '{"role":"primary"}' "$(curl -sm 10 "$rest/primary")"

post() { curl -sm 10 -o "$WORK/said" -w '%{http_code}' "$rest/api/v1/cluster/switchover" -d '{"from": "n1", "to": "n2"}' "$@"; }
for sign in 'User-Agent: Mozilla/5.0' "Origin: $rest" 'Referer: http://evil.example/' 'Sec-Fetch-Site: same-origin'; do
    equal "a form with $sign" 403 "$(post -H "$sign")"
done
equal "a script without the content type" 404 "$(post)"
equal "another call without the content type" 403 "$(curl -sm 10 -o /dev/null -w '%{http_code}' "$rest/api/v1/query" -d '{"sql": "SELECT 1"}')"
equal "a foreign page" 403 "$(post -H 'Content-Type: application/json' -H 'Origin: http://evil.example')"
equal "a foreign name" 403 "$(post -H 'Content-Type: application/json' -H 'Host: 127.0.0.1.evil.example')"
equal "a foreign name behind an address" 403 "$(post -H 'Content-Type: application/json' -H 'Host: [::1].evil.example')"
equal "an operator" 404 "$(post -H 'Content-Type: application/json')"

# Every call is validated by its row, and every error is JSON with a code and a hint.
error_of() { curl -sm 10 -H 'Content-Type: application/json' "$rest$1" "${@:2}" | python3 -c '
import json, sys
error = json.load(sys.stdin)
print(error["code"], error["message"], bool(error["hint"]))'; }
call=/api/v1/cluster/switchover
equal "a missing field" 'INVALID_INPUT field "to" is missing True' "$(error_of $call -d '{"from": "n1"}')"
equal "a wrong type" 'INVALID_INPUT field "from" has the wrong type True' "$(error_of $call -d '{"from": 1}')"
equal "no JSON" 'INVALID_INPUT the body is not a JSON object True' "$(error_of $call -d '{')"
equal "an unknown field" 'INVALID_INPUT /api/v1/logs has no field "log" True' "$(error_of '/api/v1/logs?log=1')"
for name in dryrun dry-run dryRun DRY_RUN; do
    equal "a misspelled field" "INVALID_INPUT $call has no field \"$name\" True" "$(error_of $call -d "{\"$name\": true}")"
done
[[ $(error_of $call -d '{"from": "n1", "to": "n2", "reason": "patching"}') == CLU_NODE_NOT_FOUND* ]] || fail "a foreign field"
for probe in /primary /liveness /readiness /api/v1/health /replica; do
    status_of() { curl -sm 10 -o /dev/null -w '%{http_code}' "$rest$probe$1"; }
    for query in '?x=1' '?1700000000' '?x=1&x=2' '?%ff=%ff' '?'; do
        equal "$probe$query" "$(status_of '')" "$(status_of "$query")"
    done
done
equal "a lag given twice" 'INVALID_INPUT a field is given twice, or its name is not UTF-8 True' "$(error_of '/replica?lag=1s&lag=2s')"
equal "a wrong lag" 'INVALID_INPUT lag "1MB" is not a duration True' "$(error_of '/replica?lag=1MB')"
equal "a wrong method" 'METHOD_NOT_ALLOWED the resource has no such method True' "$(error_of $call)"
# A long value is cut in a message, here once within a character.
for long in {,a}"$(printf 'é%.0s' {1..400})"; do
    equal "a message about a long field" true "$(curl -sm 10 -H 'Content-Type: application/json' "$rest/api/v1/query" -d "{\"$long\": 1}" | jq '.message != null')"
    sql "$P" "SELECT '$long'::int" 2>"$WORK/error"
    grep -aq 'invalid input' "$WORK/error" && iconv -f utf8 -t utf8 "$WORK/error" >/dev/null || fail "an error that is not UTF-8"
done
curl -sf "$rest/api/v1/openapi.json" | grep '"required":\["from","to"\]' >/dev/null || fail "openapi.json"
curl -sf "$rest/liveness" >/dev/null && curl -sf "$rest/readiness" >/dev/null || fail "probes"
