#!/usr/bin/env bash
# wrong_input_test.sh: wrong input to a tool, a key or a REST call is refused with words that name the fix.
source "$(dirname "$0")/lib.sh"
up 1
PATH=$BIN:$PATH
cd "$WORK" || fail "cd"
mkdir -p home/conf/overrides.d && : >home/conf/rustydb.toml && : >empty

# names FIX COMMAND...: the command fails, and its output, as one line, matches the pattern.
names() {
    local said
    ! said=$(timeout 60 "${@:2}" 2>&1 </dev/null) && grep -qE -- "$1" <<<"${said//$'\n'/ }" ||
        fail "${*:2}: expected \"$1\", got \"$said\""
}

say "connections"
for tool in "cli -c ;" export "backup --type full --output b"; do
    read -ra words <<<"rusty-db-$tool"
    names 'HINT: Give --user' "${words[@]}" --port "$P" --user nobody
    names 'HINT: Leave --database out' "${words[@]}" --port "$P" --database other
done
names 'HINT: .*listen_port' rusty-db-cluster status --port $((P + 2000))
names 'HINT: Give --dir' rusty-db-cluster status --dir nowhere

say "options"
names 'PGPASSWORD' rusty-db-cli --password secret
names 'no subcommands' rusty-db-cli config validate
names 'standard stream' rusty-db-backup --type full --output -
names 'F0000: --key-file: "none"' rusty-db-backup --port "$P" --type full --output b --encrypt --key-file none
names 'none of these verbs' rusty-db-cluster statsu
names 'whole number' rusty-db-cluster watch --count 1.5
names 'Leave --authority out' rusty-db-cluster --add-node --name n2 --address 127.0.0.1:9 --authority ca --dry-run --port "$P"
names 'status. lists the nodes' rusty-db-cluster --remove-node --name n2 --port "$P"
names '--node takes NAME=HOST' rusty-db-cluster init --out ca --cluster-name c --node n1
names '--days takes 1 to 3650' rusty-db-cluster init --out ca --cluster-name c --days 0
names 'give --out and --cluster-name' rusty-db-cluster init --out ca
names 'HINT: Name a folder' rusty-db-cluster init --out empty/ca --cluster-name c
names 'HINT: Give --dir a new name' rusty-db-cluster local up --dir empty/cluster --port $((P + 10))
names 'the --out of' rusty-db-cluster revoke --authority none --node n1
names '64 hexadecimal digits' rusty-db-cluster verify-audit --after 12 empty
names 'files are empty' rusty-db-cluster verify-audit empty
names '--home is empty' rusty-db-cluster recover --home '' --dry-run
names '--home is empty' rusty-db-server --home '' --check-config
names 'only one action' rusty-db-server --home home --check-config --show-config
names 'a version like' rusty-db-server --home home --check-upgrade new
names 'HINT: --home must name' rusty-db-server --home empty --check-config
names 'HINT: Name a rustydb.toml' rusty-db-upgrade --from 0.6 --to "$(rusty-db-server --version | cut -d ' ' -f 2)" --data-dir home --config none
names 'unexpected argument "more"' rusty-db-upgrade --from 0.6 --to 0.6 --data-dir home --config empty more

say "keys"
# key FIX SECTION LINE
key() {
    printf '[%s]\n%s\n' "$2" "$3" >home/conf/overrides.d/one.toml
    names "$1" rusty-db-server --home home --check-config
}
key 'one.toml, line 2: .*without a unit' wal 'keep_mb = 1GB'
for host in 127.0.0.1:5432 '[::1]' 10.0.0.0/8; do key 'Give one host' server "listen_host = \"$host\""; done
rm home/conf/overrides.d/one.toml && mkfifo home/conf/overrides.d/pipe.toml
names 'is a pipe, and must be a file' rusty-db-server --home home --check-config
rm home/conf/overrides.d/pipe.toml
mkdir home/conf/rustydb.auto.toml
names 'rustydb.auto.toml' rusty-db-server --home home --check-config
rmdir home/conf/rustydb.auto.toml
names 'nearest known key is server.max_connections' rusty-db-cli --port "$P" -c "ALTER SYSTEM SET max_conections = 50"
names 'log_min_duration_statement' rusty-db-cli --port "$P" -c "ALTER SYSTEM SET slow_query_threshold_ms = 50"
names 'buffer_pool_pages' rusty-db-cli --port "$P" -c "ALTER SYSTEM SET shared_buffers = '1GB'"
names 'Leave the statement out. This session has "on"' rusty-db-cli --port "$P" -c "ALTER SYSTEM SET fsync = off"
names 'Give a value like "[0-9]+MB"' rusty-db-cli --port "$P" -c "ALTER SYSTEM SET work_mem = 'x'"
names 'lists the views' rusty-db-cli --port "$P" -c 'TABLE v$cluster_node'

say "REST"
# call FIX PATH [options of curl]
call() {
    names "$1" curl -si --fail-with-body --noproxy '*' -H 'Content-Type: application/json' "http://127.0.0.1:$((P + 1000))/api/v1/$2" "${@:3}"
}
call 'Allow: GET, PUT.*METHOD_NOT_ALLOWED.*Call it with GET, PUT' admin/config -X DELETE
call 'JSON integer' 'logs?limit=1.5'
call 'JSON integer' 'logs?limit=1%00x'
call 'no such resource' 'admin/config%00x'
raw_call() {
    exec 3<>"/dev/tcp/127.0.0.1/$((P + 1000))"
    printf '%b HTTP/1.0\r\n\r\n' "$1" >&3
    timeout 60 cat <&3
}
for line in 'GET /api/v1/health\0x' 'GET /api/v1/logs?\0limit=x' 'GET\0x /api/v1/health'; do
    [[ $(raw_call "$line") == *' 400 '*'zero byte'* ]] || fail "$line is not refused"
done
printf '{"params": [[1\0], 2], "sql": "SELECT $1, $2"}' >zero.json
call 'zero byte' query --data-binary @zero.json
call 'JSON integer' admin/maintenance/cancel -d '{"job_id": 1.5}'
call 'no such maintenance job' admin/maintenance/cancel -d '{"job_id": 7.0}'
call 'array of strings' admin/maintenance -d '{"operation": "vacuum", "tables": [1]}'
call 'CLU_NODE_NOT_FOUND' cluster/scrub -d '{"name": "n9"}'
call 'node that began the backup' backups/end -d '{"id": "0123456789abcdef"}'
