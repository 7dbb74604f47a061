#!/usr/bin/env bash
# machine_container.sh: the image of deploy/Containerfile under podman, with the commands of docs/ops/install.md.
source "$(dirname "$0")/machine_lib.sh"
sql() { podman exec n1 rusty-db-cli --tuples-only --output csv --command "$1"; }
run_node() { ok podman run -d --name n1 --network host --stop-timeout 35 -v n1:/var/lib/rustydb "$@" rustydb && wait_for sql 'SELECT'; }

say "a node, and the tools beside it"
run_node
ok sql "CREATE TABLE kept AS SELECT 42 AS n"
equal "a client outside" 42 "$(psql -XAt -h 127.0.0.1 -U postgres -c 'TABLE kept')"
ok podman logs n1 && said '^[0-9T:.-]+Z INFO default node: RustyDB .* serves SQL'
ok podman exec n1 sh -ec 'id -un; rusty-db-export; rusty-db-diag; rusty-db-backup --type full --output full.backup --verify'
said '^rustydb$' && said 'CREATE TABLE public.kept'

say "a stop is clean, and the volume outlives its container"
ok podman stop n1
equal "the exit status" 0 "$(podman inspect --format '{{.State.ExitCode}}' n1)"
ok podman logs n1 && said 'node: stopped'
ok podman rm n1
run_node --memory 1g --env RUSTYDB_SERVER_MAX_CONNECTIONS=77
equal "the data, the key and the limit" 42,77,1024 "$(sql "SELECT n, current_setting('max_connections'), limit_value::int
    FROM kept, v_resource_usage WHERE resource_type = 'memory'")"

say "a kill loses no commit"
ok sql "INSERT INTO kept VALUES (1)"
ok podman kill n1 && ok podman wait n1 && ok podman start n1
wait_for gives 'SELECT sum(n) FROM kept' 43
ok podman stop n1
