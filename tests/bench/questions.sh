# questions.sh: queries put to a RustyDB node and to a PostgreSQL 15 with one thread in turn. A script sources
# it, defines `fill PORT`, and calls compare_questions. SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/../compat/both.sh"
OURS=${OURS:-15965} THEIRS=${THEIRS:-15995}

# ask PORT QUERY: the answer to $WORK/PORT; to standard output the ms of processor time that it took the server, the
# second time in its session. Time on the clock says little on a machine that others use: a query that ends within
# one slice does not queue, a longer one does, again and again.
ask() {
    local server="pg_backend_pid()"
    [ "$1" != "$OURS" ] || server=$(cat "$WORK"/cluster/n1/run/rustydb.pid)
    psql -X -q -A -t -p "$1" >"$WORK/$1" 2>&1 <<SQL
SET statement_timeout = '60s';
SET work_mem = '64MB';
SET max_parallel_workers_per_gather = 0;
SELECT $server AS server \gset
\setenv SERVER :server
$2 \g /dev/null
\! cat /proc/\$SERVER/task/*/schedstat >"$WORK/before"
$2;
\! cat /proc/\$SERVER/task/*/schedstat >"$WORK/after"
SQL
    awk 'FNR == NR { ns -= $1; next } { ns += $1 } END { printf "%.2f\n", ns / 1e6 }' "$WORK/before" "$WORK/after"
}

# compare_questions FILE RUNS: each query behind the first paragraph of FILE. Fails if an answer differs.
compare_questions() {
    start_both -c max_parallel_workers_per_gather=0 -c jit=off -c shared_buffers=256MB -c work_mem=64MB
    fill "$OURS" && fill "$THEIRS" || exit 2
    local number=0 differ=0 query ours theirs same mean i
    while IFS= read -r -d ';' query; do
        ours=99999999 theirs=99999999
        for ((i = 0; i < $2; i++)); do # in turn: what else the machine does hits both
            ours=$(printf '%s\n' "$ours" "$(ask "$OURS" "$query")" | sort -g | sed '/^$/d' | head -n 1)
            theirs=$(printf '%s\n' "$theirs" "$(ask "$THEIRS" "$query")" | sort -g | sed '/^$/d' | head -n 1)
        done
        number=$((number + 1)) same=""
        ! grep -q ERROR "$WORK/$THEIRS" && [ -s "$WORK/$THEIRS" ] || { cat "$WORK/$THEIRS"; echo "question $number asks for nothing" >&2; exit 2; }
        cmp -s "$WORK/$OURS" "$WORK/$THEIRS" || { same=" DIFFERS" differ=$((differ + 1)); diff "$WORK/$OURS" "$WORK/$THEIRS" | head -n 6 >&2; }
        awk -v n="$number" -v o="$ours" -v t="$theirs" -v q="$(sed -n 's/^-- //p' <<<"$query" | tail -n 1)" -v s="$same" \
            'BEGIN { printf "%2d %9.1f ms %9.1f ms %6.2f  %s%s\n", n, o, t, t / o, q, s }' | tee -a "$WORK/table"
    done < <(sed '1,/^$/d' "$1")
    mean=$(awk '{ sum += log($6); if (NR == 1 || $6 < least) least = $6 } END { printf "%.2f, least %.2f", exp(sum / NR), least }' "$WORK/table")
    echo "$number questions, $differ differ; PostgreSQL's time / ours: $mean"
    [ "$differ" = 0 ]
}
