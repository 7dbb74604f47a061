#!/usr/bin/env bash
# secret_test.sh: members prove to each other that they know the secret of their cluster. `local up`
# makes one that other users of the machine cannot read; a node with another one stays out, and one
# whose secret others may read does not start.
source "$(dirname "$0")/lib.sh"
up 3
secret=$DIR/cluster.secret
equal "access to the secret" 600 "$(stat -c %a "$secret")"
! grep -q 'no \[clustering\] secret_file' "$DIR"/*/logs/rustydb.log || fail "a node has no secret"
primary=$(primary_name)
away=$(node_names | grep -vx "$primary" | head -n 1)
kill_node "$away"

printf 'not the secret of this cluster\n' >"$WORK/other"
chmod 600 "$WORK/other"
sed -i "s|^secret_file = .*|secret_file = \"$WORK/other\"|" "$DIR/$away/conf/rustydb.toml"
"$BIN/rusty-db-server" --home "$DIR/$away" >"$WORK/other.out" 2>&1 &
server=$!
HELPERS+=($server)
wait_for 20 grep -q "turned away node=$away.*does not know the secret" "$DIR/$primary/logs/rustydb.log"
! answers "$(port_of "$away")" 2>/dev/null || fail "$away serves without the others"
must "$(port_of "$primary")" "CREATE TABLE t (a int)"
kill -9 $server
wait $server

chmod 644 "$WORK/other"
"$BIN/rusty-db-server" --home "$DIR/$away" --check-config >"$WORK/check" 2>&1
equal "status with a secret that others may read" 2 $?
grep -q 'may be read by others' "$WORK/check" || fail "$(cat "$WORK/check")"

sed -i 's|^secret_file = .*|secret_file = "../cluster.secret"|' "$DIR/$away/conf/rustydb.toml"
cluster local start "$away" --dir "$DIR" || fail "local start $away"
wait_for 20 all_healthy
expect_one_hash
