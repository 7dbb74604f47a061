#!/usr/bin/env bash
# work_mem_test.sh [MIB]: a sort, a hash join and an aggregate over more than ten times work_mem (MIB, 4) give the
# right answer, while the peak of the node's resident memory grows by less than three times work_mem.
source "$(dirname "$0")/lib.sh"
mib=${1:-4}
up 1
node=$(node_names)
memory_kb() { sed -n "s/^$1:[^0-9]*\([0-9]*\).*/\1/p" "/proc/$(node_pid "$node")/status"; }

# within_bounds WHAT ANSWER QUERY. The node is started anew, so that no memory of an earlier query is used again.
within_bounds() {
    local before grown
    kill_node "$node"
    up_again
    wait_for 30 sql "$P" "SELECT count(*) FROM generate_series(1, 10)"
    before=$(memory_kb VmRSS)
    equal "$1" "$2" "$(must "$P" "SET work_mem = '${mib}MB'; $3")"
    grown=$(($(memory_kb VmHWM) - before))
    say "$1: $grown KiB, $((grown * 100 / (mib << 10))) % of work_mem"
    [ "$grown" -lt $((3 * mib << 10)) ] || fail "$1 took too much memory"
}

# The rows come from a function: pages of a table would fill the buffer pool. Narrow rows have the most overhead.
for shape in "200 lpad((g * 7919::bigint)::text, 200)" "8 g * 7919::bigint % 2147483647"; do
    bytes=${shape%% *}
    count=$(((10 * mib << 20) / bytes + 1))
    rows="(SELECT ${shape#* } AS k FROM generate_series(1, $count) g OFFSET 0)"
    within_bounds "sort, $bytes bytes a row" "$count" "SELECT count(k) FROM (SELECT k FROM $rows a ORDER BY k OFFSET 0) s"
    within_bounds "hash join, $bytes bytes a row" "$count" "SELECT count(*) FROM $rows a JOIN $rows b USING (k)"
    within_bounds "aggregate, $bytes bytes a row" "$count" "SELECT sum(n) FROM (SELECT count(*) AS n FROM $rows a GROUP BY k) s"
done

count=$(((10 * mib << 20) / 200))
rows="(SELECT g, lpad(g::text, 200) AS k FROM generate_series(1, $count) g OFFSET 0)"
within_bounds "states that grow" "$count" "SELECT sum(length(x)) / 200 FROM (SELECT string_agg(k, '') AS x FROM $rows a GROUP BY g % 2000) s"
within_bounds "a percentile" "$count" "SELECT percentile_disc(1) WITHIN GROUP (ORDER BY k)::int FROM $rows a"
within_bounds "NOT IN" 0 "SELECT count(*) FROM (SELECT k FROM $rows a LIMIT 5000) s WHERE k NOT IN (SELECT k FROM $rows b)"
within_bounds "mode" 1 "SELECT mode() WITHIN GROUP (ORDER BY k)::int FROM $rows a"
within_bounds "sort of long values" $((200 * mib)) \
    "SELECT count(k) FROM (SELECT lpad(g::text, 53000) AS k FROM generate_series(1, 200 * $mib) g ORDER BY 1 OFFSET 0) s"
