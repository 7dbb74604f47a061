#!/usr/bin/env bash
# rusty-db-diag: packs what is needed to diagnose a node into one file. It also works while the server is down or hangs:
# a part that cannot be collected holds the reason. SPDX-License-Identifier: Apache-2.0
set -uo pipefail
umask 077
BIN=$(dirname "$(realpath "$0")")
PATIENCE_S=10
ROWS_MAX=10000

usage() {
    cat <<'TEXT'
Usage: rusty-db-diag [--home DIR] [--output FILE.tar.gz] [--lines N]

  --home DIR      the instance (default: $RUSTYDB_HOME, else /var/lib/rustydb/instances/default)
  --output FILE   the file to write (default: rustydb-diag-TIME.tar.gz)
  --lines N       of each log (1000)

The file holds the configuration, the ends of the logs, facts of the machine, and the v$ views.
It holds no rows of tables, keys or commands. Statement texts in logs and views may show values.
PGUSER, PGPASSWORD, ~/.pgpass and the PGSSL variables count as for psql.
TEXT
}

die() { printf 'rusty-db-diag: %s\n' "$2" >&2; exit "$1"; }

home=${RUSTYDB_HOME:-/var/lib/rustydb/instances/default}
name=rustydb-diag-$(date -u +%Y%m%dT%H%M%SZ)
output=$name.tar.gz
lines=1000
options=$(getopt -n rusty-db-diag -o '' -l home:,output:,lines:,version,help -- "$@") || { usage >&2; exit 2; }
eval "set -- $options"
while [ "$1" != -- ]; do
    case $1 in
    --home) home=$2 ;;
    --output) output=$2 ;;
    --lines) lines=$2 ;;
    --version) "$BIN/rusty-db-server" --version | sed 's/server/diag/' && exit ;;
    --help) usage && exit ;;
    esac
    shift 2
done
[ $# = 1 ] || die 2 "\"$2\" is no option; see --help"
[[ $lines =~ ^[0-9]+$ ]] || die 2 "--lines takes a number, not \"$lines\""
[ -r "$home/conf/rustydb.toml" ] || die 2 "cannot read $home/conf/rustydb.toml; give --home, and run as the server's user"
[ ! -e "$output" ] || die 1 "$output exists; give another --output"

stage=$(mktemp -d) || die 1 "cannot make a temporary folder; set TMPDIR"
unfinished=
trap 'rm -rf -- "$stage" ${unfinished:+"$unfinished"}' EXIT
set -o noclobber
{ command exec 3>"$output"; } 2>/dev/null || die 1 "cannot create \"$output\"; give --output in a folder that you may write"
set +o noclobber
unfinished=$output
out=$stage/$name
mkdir -p "$out"/{logs,machine,views}

# collect FILE COMMAND...
collect() {
    timeout $PATIENCE_S "${@:2}" >"$out/$1" 2>&1 </dev/null && return
    echo "rusty-db-diag: \`${*:2}\` ended with status $?" >>"$out/$1"
    return 1
}

# key NAME DEFAULT: the default serves if the configuration is wrong.
key() { sed -n "s/^$1=//p" "$out/configuration" | grep . || echo "$2"; }

collect version "$BIN/rusty-db-server" --version
collect configuration "$BIN/rusty-db-server" --home "$home" --show-config
data=$(key paths.data_dir "$home/data")
for log in rustydb.log slow-query.log; do
    collect logs/$log tail -n "$lines" "$(key paths.logs_dir "$home/logs")/$log"
done
collect machine/kernel uname -a
collect machine/facts tail -n +1 /etc/os-release /proc/{uptime,loadavg,meminfo,diskstats}
collect machine/processors lscpu
collect machine/disk df -hT "$data"
collect machine/files find "$data" -ignore_readdir_race -printf '%M %u %12s %T+ %P\n'
pid=$(cat "$(key paths.run_dir "$home/run")/rustydb.pid" 2>/dev/null)
[ -z "$pid" ] || collect machine/process tail -n +1 "/proc/$pid"/{status,limits,io}

host=$(key server.listen_host 127.0.0.1)
[[ ! $host =~ ^(\*|0\.0\.0\.0|::)$ ]] || host=127.0.0.1
if [[ ${PGSSLMODE:-} == verify-full && -n ${PGHOST:-} && $host =~ ^[0-9.]+$|: ]]; then
    export PGHOSTADDR=$host # this instance is asked, under the name that its certificate has
    host=$PGHOST
fi
port=$(key server.listen_port "${PGPORT:-5432}")
cli=("$BIN/rusty-db-cli" --host "$host" --port "$port" --output csv)
# A node without a primary still answers local reads.
export PGOPTIONS="${PGOPTIONS:-} -c rustydb.read_consistency=local -c search_path=pg_catalog"
if collect view-names "${cli[@]}" --tuples-only --command "SELECT relname FROM pg_class WHERE relname LIKE 'v\$%' AND oid < 16384"; then
    while read -r view; do
        collect "views/${view/\$/_}.csv" "${cli[@]}" --command "SELECT * FROM pg_catalog.$view LIMIT $ROWS_MAX"
    done <"$out/view-names"
else
    {
        echo "rusty-db-diag: the file has no views, because they could not be read at port $port of $host:"
        sed '$d; s/^/    /' "$out/view-names" | grep . || echo "    The server did not answer within $PATIENCE_S s."
        echo "If the login was refused, run the tool as root with a role's certificate in ~/.postgresql, or set PGUSER and PGPASSWORD."
        echo "PGPORT counts if the configuration is unreadable."
    } >&2
fi

tar -C "$stage" -czf - "$name" >&3 || die 1 "cannot write $output; give another --output"
unfinished=
echo "$output"
