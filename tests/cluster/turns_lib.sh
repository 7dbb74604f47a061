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
# hang_next_checkpoint NODE COMMAND...: the command causes it. Its first write hangs until release_checkpoint.
hang_next_checkpoint() {
    local task
    task=$(dirname "$(grep -lx checkpoint "/proc/$(node_pid "$1")"/task/*/comm)")
    : >"$WORK/writes"
    strace -qq -o "$WORK/writes" -e trace=pwritev,pwrite64 -e inject=pwritev,pwrite64:delay_enter=100s -p "${task##*/}" &
    tracer=$!
    HELPERS+=($!)
    wait_for 20 grep -q '^TracerPid:.[1-9]' "$task/status"
    "${@:2}"
    wait_for 30 grep -q pwrite "$WORK/writes"
}
release_checkpoint() {
    kill -9 "$tracer"
    wait "$tracer" 2>/dev/null
}
