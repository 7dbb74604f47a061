# repair_lib.sh: what the tests of page repair and of state hashes share; source it after lib.sh.
# shellcheck shell=bash

# spoil NODE WHAT TEXT: see spoil.py.
spoil() { python3 "$ROOT/tests/cluster/spoil.py" "$DIR/$1" "$2" "$3" || fail "spoil $*"; }

stop_node() { cluster local stop "$1" --dir "$DIR" >/dev/null || fail "local stop $1"; }

# launch NODE: starts its server, and does not wait until it serves.
launch() {
    "$BIN/rusty-db-server" --home "$DIR/$1" >>"$DIR/$1/logs/server.out" 2>&1 &
    HELPERS+=($!)
    disown
}

make_primary() {
    wait_for 30 all_healthy
    primary_is "$1" || cluster switchover --from "$(primary_name)" --to "$1" >/dev/null || fail "switchover to $1"
}

# says PORT QUERY WANTED
says() { [ "$(sql "$1" "$2")" = "$3" ]; }

# A table with a key, an index whose keys are in no heap page, and long values.
make_rows() {
    must "$1" "CREATE TABLE t (id int PRIMARY KEY, n int, what text, doc text);
        INSERT INTO t SELECT g, 0, 'row number ' || g || '.' FROM generate_series(1, 6000) g;
        CREATE INDEX t_upper ON t (upper(md5(what)));
        UPDATE t SET doc = (SELECT string_agg(md5(id || '/' || g), '') FROM generate_series(1, 400) g) WHERE id <= 3"
}
md5_of() { printf %s "$1" | md5sum | cut -c1-32; }
IN_INDEX=$(md5_of 'row number 77.' | tr a-f A-F | cut -c9-)
IN_LONG_VALUE=$(md5_of 2/200 | cut -c1-16)

# content PORT: a digest of t as that node has it, and two rows through the indexes.
content() {
    sql "$1" "SELECT md5(string_agg(concat(id, n, what, doc), '' ORDER BY id)),
        (SELECT id FROM t WHERE upper(md5(what)) = upper(md5('row number 77.'))), (SELECT what FROM t WHERE id = 3001) FROM t"
}

# expect_repair NODE COUNT PATTERN: the node has made COUNT repairs and serves; the last event matches.
expect_repair() {
    local port event events="FROM v_cluster_history WHERE kind = 'repair' AND node_name = '$1'"
    port=$(port_of "$1")
    wait_for 60 says "$port" "SELECT count(*) $events" "$2"
    event=$(must "$port" "SELECT event || '; ' || reason || '; ' || cost $events ORDER BY event_time DESC LIMIT 1")
    say "  $event"
    [[ $event =~ $3 ]] || fail "the repair of $1 should say: $3"
}
