# turns_lib.sh: starts three nodes, names them by their places in a tour, and asks about their jobs.
# shellcheck shell=bash
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 all_healthy
primary_name=$(primary_name)
read -r first_name second_name < <(node_names | grep -vx "$primary_name" | paste -sd' ')
primary=$(port_of "$primary_name") first=$(port_of "$first_name") second=$(port_of "$second_name")
export PGOPTIONS='-c rustydb.read_consistency=strong'

quietly() { must "$@" 2>/dev/null; }
is() { [ "$(sql "$1" "$2")" = "$3" ]; }
# newest OPERATION NODE COLUMNS: of the node's row in its newest such job.
newest() { echo "SELECT $3 FROM v_maintenance_jobs WHERE operation = '$1' AND node_name = '$2' ORDER BY job_id DESC LIMIT 1"; }
# shows OPERATION NODE MESSAGE: of the node's part, while it runs.
shows() { wait_for 30 is "$primary" "$(newest "$1" "$2" "status, message")" "running|$3"; }
checkpoints() { grep -c 'checkpoint at position' "$DIR/$1/logs/rustydb.log"; }
# A table whose vacuum, index and checkpoint are not light.
fill() { must "$primary" "CREATE TABLE $1 AS SELECT g AS id, repeat(md5(g::text), 28) AS note FROM generate_series(1, 6000) g"; }

# hang NODE THREAD CALLS COMMAND...: the command causes one of these system calls in the thread. It hangs until let_go.
hang() {
    hang_thread "$1" "$2" "$3"
    "${@:4}"
    wait_for 30 grep -qE "${3//,/|}" "$HUNG"
}
# hang_next_checkpoint NODE COMMAND...: in its first write.
hang_next_checkpoint() { hang "$1" checkpoint pwritev,pwrite64 "${@:2}"; }
