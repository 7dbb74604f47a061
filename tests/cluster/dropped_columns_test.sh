#!/usr/bin/env bash
# dropped_columns_test.sh: VACUUM FULL erases the values of dropped columns on each node by itself. Nodes that have erased
# them and nodes that have not keep one state hash through writes, a switchover, snapshots and a backup.
source "$(dirname "$0")/lib.sh"

up 3
primary_node=$(primary_name)
primary=$(port_of "$primary_node")
for name in $(node_names); do [ "$name" = "$primary_node" ] || late_node=$name; done
late=$(port_of "$late_node")

told() { psql -XAtq -p "$1" -c "$2" 2>&1; }
quietly() { must "$@" 2>/dev/null; }
size_kb() { must "$1" "SELECT pg_table_size('t') / 1024"; }
content() { must "$1" "SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM t"; }
log_position() { must "$primary" "SELECT commit_index FROM v_raft_status"; }
expect_sound() {
    expect_one_hash
    for port in $(all_ports); do equal "rows at $port" "$(content "$primary")" "$(content "$port")"; done
    for name in $(node_names); do # this computes the hash from the rows, and checks long values and indexes
        "$BIN/rusty-db-backup" --port "$(port_of "$name")" --type full --output "$WORK/full.backup" --verify >"$WORK/out" 2>&1 ||
            fail "verify on $name: $(cat "$WORK/out")"
        ! grep -q unwanted "$WORK/full.backup" || fail "the backup of $name has erased values"
    done
}

quietly "$primary" "ALTER SYSTEM SET auto_vacuum = false"
must "$primary" "CREATE FUNCTION noise(seed int, n int) RETURNS text LANGUAGE sql AS \$\$ SELECT string_agg(md5(seed || '/' || g), '') FROM generate_series(1, n) g \$\$;
    CREATE TABLE t (id int PRIMARY KEY, fixed int8, short text, packed text, long text, n int, kept text);
    INSERT INTO t SELECT g, g, noise(g, 8), repeat('p', g % 3 * 1500), noise(g, (g % 20 = 0)::int * 700), 0, noise(-g, (g % 500 = 0)::int * 400)
    FROM generate_series(1, 3000) g"
quietly "$primary" "CREATE SNAPSHOT whole"
whole=$(content "$primary")
quietly "$primary" CHECKPOINT
before_kb=$(size_kb "$primary")

say "an older transaction on one replica still reads the values, and that node says so"
open_session 1 "$late"
ask 1 "BEGIN READ ONLY; DECLARE older CURSOR FOR SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM t"
must "$primary" "ALTER TABLE t DROP fixed, DROP short, DROP packed, DROP long"
rest=$(content "$primary")
position=$(log_position)
answer=$(told "$primary" "VACUUM FULL t")
[[ $answer == *"WARNING:  $late_node: keeps values of dropped columns"* && $(grep -c WARNING <<<"$answer") = 1 ]] || fail "$answer"
[ $(($(log_position) - position)) -le 5 ] || fail "the rows went through the log" # the orders to the nodes, and reltuples
[ "$(size_kb "$primary")" -lt $((before_kb / 4)) ] || fail "the primary has $(size_kb "$primary") of $before_kb KiB"
[ "$(size_kb "$late")" -gt $((before_kb * 3 / 4)) ] || fail "the replica has erased"
ask 1 "FETCH older"
[[ $GOT == *"$whole"* ]] || fail "the older transaction reads: $GOT"
ask 1 COMMIT
close_session 1
equal "the other columns" "$rest" "$(content "$primary")"

must "$primary" "CREATE TABLE few AS SELECT g AS id, 'unwanted ' || g AS note FROM generate_series(1, 20) g;
    DELETE FROM few WHERE id > 5; ALTER TABLE few DROP note"
quietly "$primary" "VACUUM FULL few"

say "writes from a node that has erased, and from one that has not"
change="UPDATE t SET n = n + 1 WHERE id % 7 = \$k; DELETE FROM t WHERE id % 11 = \$k; INSERT INTO t VALUES (-\$k, 0, noise(1, 300))"
must "$primary" "ALTER TABLE t ADD later int DEFAULT 5; ${change//\$k/1}"
quietly "$primary" "CREATE SNAPSHOT erased"
erased=$(content "$primary")
cluster switchover --from "$primary_node" --to "$late_node" >/dev/null || fail "switchover"
must "$late" "${change//\$k/2}"
expect_sound

say "snapshots from after and before are restored"
quietly "$late" "RESTORE SNAPSHOT erased"
equal "rows" "$erased" "$(content "$primary")"
answer=$(told "$late" "VACUUM FULL t")
[[ $answer != *WARNING* ]] || fail "$answer"
[ "$(size_kb "$late")" -lt $((before_kb / 4)) ] || fail "the repeat has not erased"
must "$late" "${change//\$k/3}"
expect_sound
quietly "$late" "RESTORE SNAPSHOT whole"
equal "rows" "$whole" "$(content "$primary")"
expect_one_hash

say "VACUUM FULL removes the rows of the DELETE that it has waited for"
for session in 1 2; do open_session $session "$late"; done
behind_delete() {
    for _ in 1 2 3; do
        must "$late" "CREATE TABLE emptied AS SELECT generate_series(1, 100) AS id"
        ask 1 "BEGIN; DELETE FROM emptied"
        send 2 "VACUUM FULL emptied; DROP TABLE emptied"
        wait_for 30 sessions_are "$late" 1 "wait_event_type = 'Lock'"
        ask 1 COMMIT
        answer 2
        [[ $GOT == *"$late_node: vacuumed 1 table, removed 100 "* ]] || LATE=$GOT
    done
}
in_time behind_delete

say "a new snapshot does not hold VACUUM FULL back"
after_snapshot() {
    ask 1 "DROP SNAPSHOT IF EXISTS newest; CREATE TABLE emptied AS SELECT generate_series(1, 100) AS id"
    ask 1 "CREATE SNAPSHOT newest; DELETE FROM emptied; VACUUM FULL emptied; DROP TABLE emptied"
    [ "$(grep -o 'removed 100 ' <<<"$GOT" | wc -l)" = 3 ] || LATE=$GOT
}
in_time after_snapshot
equal "rows of the snapshot" 100 "$(must "$primary" "SELECT count(*) FROM emptied AS OF SNAPSHOT newest")"
for session in 1 2; do close_session $session; done
