#!/usr/bin/env bash
# encryption_test.sh: a running cluster is encrypted node by node. No file shows a value afterwards; pages, log
# and temporary files can be read back; master keys change without a restart; a wrong key harms nothing.
source "$(dirname "$0")/lib.sh"
umask 077
word=confidential
new_key() { od -An -N32 -tx1 /dev/urandom | tr -d ' \n'; }
old=$(new_key) new=$(new_key)
keys() { printf '%s\n' "$@" >"$DIR/master.key"; }
shows() { grep -rqaF $word "$DIR/$1"; }
insert() { must "$P" "INSERT INTO t SELECT g, '$word' || md5(g::text) FROM generate_series($1, $2) g"; }
has_rows() { [ "$(sql "$(port_of "$1")" "SELECT count(*) FROM t WHERE v = '$word' || md5(k::text)")" = "$2" ]; }
encrypt() { printf '\n[storage]\nbuffer_pool_pages = 256\nencryption_enabled = true\n%s\n' "$2" >>"$DIR/$1/conf/rustydb.toml"; }
resync() { cluster resync "$1" --force --discard --wait 120 >/dev/null || fail "resync $1"; wait_for 30 all_healthy; }
wrapped_twice() { [ "$(grep -c 'now wrapped' "$DIR/$1/logs/rustydb.log")" = 2 ]; }
# refuses NAME TEXT: the stopped node does not start, and says so.
refuses() {
    timeout 60 "$BIN/rusty-db-server" --home "$DIR/$1" >"$WORK/refusal" 2>&1
    equal "exit status for \"$2\"" 2 $?
    grep -q "$2" "$WORK/refusal" || fail "$(cat "$WORK/refusal")"
}

up 3
keys "$old"
must "$P" "CREATE TABLE t (k int, v text PRIMARY KEY)"
insert 1 20000
must "$P" CHECKPOINT
shows n1/data/pages && shows n1/data/wal || fail "the test cannot see plain text"

say "node by node"
encrypt n1 'encryption_key_file = "../master.key"'
encrypt n2 'encryption_key_command = "cat ../master.key"'
kill_node n1
refuses n1 'Only a new directory'
wait_for 30 a_primary_that_is_not n1
wait_for 30 sql "$(port_of n2)" "DELETE FROM t WHERE k = 0"
resync n1
primary_is n3 || cluster --switchover --from "$(primary_name)" --to n3 >/dev/null || fail "switchover"
resync n2
must "$P" CHECKPOINT
insert 20001 21000

say "temporary files"
open_session 1 "$P"
ask 1 "SET work_mem = '64kB'; BEGIN READ ONLY; DECLARE c CURSOR FOR SELECT v FROM t ORDER BY k DESC; MOVE 1 IN c"
[ -n "$(find "$DIR/n1/data/temp" -type f -size +0)" ] || fail "the sort did not spill: $GOT"
! shows n1/data && ! shows n2/data || fail "plain text in $(grep -rlaF $word "$DIR"/n[12]/data)"
expect 1 "MOVE 20998 IN c; FETCH c" "MOVE 20998; v; $word$(must "$P" "SELECT md5('1')")"
close_session 1

say "a new master key"
keys "$new"
kill -HUP "$(node_pid n1)"
wait_for 30 grep -q 'next start would fail' "$DIR/n1/logs/rustydb.log"
equal "a reload with that key" F0000 "$(sqlstate_of "$P" "SELECT pg_reload_conf()")"
keys "$new" "$old"
for name in n1 n2; do
    kill -HUP "$(node_pid $name)"
    wait_for 30 wrapped_twice $name
done

say "wrong keys"
kill_node n1 n2 n3
keys "$old" && refuses n1 'none of the master keys'
keys "${new}0" && refuses n1 '64 hexadecimal digits'
rm "$DIR/master.key" && refuses n2 'encryption_key_command.*failed'
keys "$new"
cp "$DIR/n1/data/key" "$DIR/n1/conf/rustydb.toml" "$WORK"
cp "$DIR/n2/data/key" "$DIR/n1/data" && refuses n1 'was written with data key'
sed -i /^encryption/d "$DIR/n1/conf/rustydb.toml" && refuses n1 'encryption_enabled is off'
rm "$DIR/n1/data/key" && refuses n1 'has data key 00000000'
cp "$WORK/key" "$DIR/n1/data" && cp "$WORK/rustydb.toml" "$DIR/n1/conf"

say "recovery"
up_again
for name in n1 n2 n3; do wait_for 30 has_rows $name 21000; done
expect_one_hash
