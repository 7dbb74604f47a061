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
