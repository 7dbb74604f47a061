#!/usr/bin/env bash
# maintenance_kill_test.sh [--rounds N (3)]: kill -9 of the primary, a replica or all nodes, at a random moment of a
# maintenance command. The nodes start, each has the right rows, also through its indexes, and the command can be repeated.
# The long form is --rounds 200.
source "$(dirname "$0")/lib.sh"
rounds=3
[ "${1:-}" != --rounds ] || rounds=$2

# One row for each command: "what makes room for it | the command". Both are SQL for the table t, and must keep its rows.
# The first part runs before each try, and may be empty.
commands=(
    "| VACUUM FULL t"
    "ALTER TABLE t ADD extra text; UPDATE t SET extra = note WHERE id % 4 = 0; ALTER TABLE t DROP extra | VACUUM FULL t"
    "DROP INDEX IF EXISTS by_word | CREATE UNIQUE INDEX CONCURRENTLY by_word ON t (word)"
    "| REINDEX TABLE CONCURRENTLY t"
    "| VACUUM ANALYZE t"
    "| REINDEX TABLE t"
    "CREATE INDEX IF NOT EXISTS by_word ON t (word) | DROP INDEX CONCURRENTLY by_word"
    "ALTER TABLE t SET TABLESPACE pg_default | ALTER TABLE t SET TABLESPACE other"
    "| CHECKPOINT"
    "| ANALYZE ALL"
)

up 3
export PGOPTIONS='-c client_min_messages=warning -c rustydb.read_consistency=strong'
mapfile -t names < <(node_names)
mkdir "$WORK/other" && must "$P" "CREATE TABLESPACE other LOCATION '$WORK/other'"
must "$P" "CREATE TABLE t (id int PRIMARY KEY, word text, round int, note text); CREATE INDEX by_round ON t (round, id);
           INSERT INTO t SELECT g, md5(g::text), 0, repeat(md5(g::text), CASE WHEN g % 500 = 0 THEN 5000 ELSE 3 END)
           FROM generate_series(1, 8000) g"

# digest COLUMN: a query for a digest of all rows. An index on that column can serve it.
digest() {
    echo "SELECT md5(string_agg(concat_ws(',', id, word, round, left(note, 64), right(note, 64)), ';' ORDER BY id))
          FROM t WHERE $1 >= '0'"
}
# A replica plans without an index until it has built it.
reads_index() { [[ $(sql "$1" "SET enable_seqscan = off; EXPLAIN $(digest "$2")") = *'Index Scan'* ]]; }
check_rows() {
    local port column
    for port in $(all_ports); do
        equal "$1: the rows at $port" "$wanted" "$(must "$port" "$(digest note)")"
        for column in id round $(must "$port" "SELECT 'word' FROM pg_class WHERE relname = 'by_word'"); do
            wait_for 60 reads_index "$port" "$column"
            equal "$1: the index on $column at $port" "$wanted" "$(must "$port" "SET enable_seqscan = off; $(digest "$column")")"
        done
    done
}
prepare() { [ -z "${1// /}" ] || must "$P" "$1"; }
now_ms() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }

declare -A took_ms
first=$((RANDOM % ${#commands[@]}))
for ((round = 1; round <= rounds; round++)); do
    row=${commands[(first + round) % ${#commands[@]}]}
    room=${row%%|*} command=${row#*| }
    if [ -z "${took_ms[$row]:-}" ]; then # the kill comes within the time that the command takes here
        prepare "$room"
        begun=$(now_ms)
        must "$P" "$command"
        took_ms[$row]=$(($(now_ms) - begun + 1))
    fi
    wanted=$(must "$P" "UPDATE t SET round = $round, word = md5(word) WHERE id % 7 = $round % 7; $(digest note)")
    prepare "$room"
    primary=$(primary_name)
    case $((RANDOM % 3)) in
    0) victims=("$primary") ;;
    1) victims=("$(node_names | grep -vx "$primary" | sed -n "$((RANDOM % 2 + 1))p")") ;;
    2) victims=("${names[@]}") ;;
    esac
    after_ms=$((RANDOM * took_ms[$row] / 32768))
    what="round $round, $command, ${victims[*]} killed after $after_ms ms"
    sql "$(port_of "$primary")" "$command" >/dev/null 2>&1 &
    client=$!
    sleep "$((after_ms / 1000)).$(printf %03d $((after_ms % 1000)))"
    kill_node "${victims[@]}"
    wait "$client"
    up_again
    wait_for 60 all_healthy
    check_rows "$what"
    prepare "$room"
    equal "$what: the repetition" "" "$(must "$P" "$command" 2>&1)"
    check_rows "$what, repeated"
    expect_one_hash
done
