#!/usr/bin/env bash
# definitions_test.sh [--seconds N]: sessions at all nodes create, alter, use and drop the same few tables,
# types, views, indexes, schemas and foreign keys, in blocks and without, for N seconds (10). No node ends,
# no session is left, and all nodes are equal, also after a restart.
source "$(dirname "$0")/lib.sh"
seconds=10
[ "${1:-}" != --seconds ] || seconds=$2
up 3
timeout $((seconds + 60)) python3 "$ROOT/tests/cluster/hostile_client.py" definitions "$P" "$seconds" "$SEED" || fail "the clients"
for name in $(node_names); do [ -n "$(node_pid "$name")" ] || fail "$name has ended"; done
expect_one_hash

# What each node says of all its tables, read there.
contents() {
    local table
    must "$1" "SELECT table_schema, table_name, column_name, data_type FROM information_schema.columns
              WHERE table_schema IN ('public', 's1') ORDER BY 1, 2, ordinal_position"
    for table in $(must "$1" "SELECT quote_ident(table_schema) || '.' || quote_ident(table_name) FROM information_schema.tables
                             WHERE table_schema IN ('public', 's1') ORDER BY 1"); do
        must "$1" "SELECT '$table', count(*), md5(string_agg(t::text, ' ' ORDER BY t::text)) FROM $table t"
    done
}
all_equal() {
    local port
    for port in $(all_ports); do contents "$port" >"$WORK/contents.$port" || fail "reading at port $port"; done
    for port in $(all_ports); do diff "$WORK/contents.$P" "$WORK/contents.$port" >&2 || fail "nodes differ $1"; done
}
all_equal "while they run"
cluster local down --dir "$DIR" >/dev/null || fail "local down"
up_again
wait_for 30 all_healthy
all_equal "after a restart"
expect_one_hash
