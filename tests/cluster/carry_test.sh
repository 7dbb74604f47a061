#!/usr/bin/env bash
# carry_test.sh: rusty-db-upgrade carries the directories of commit f8acc5d over, whole, and leaves the old ones intact.
"$(dirname "$0")/../releases/build_first.sh" format-1 || exit
# shellcheck source=tests/cluster/backup_lib.sh
source "$(dirname "$0")/backup_lib.sh"
DATA=$ROOT/tests/releases/data/format-1
OLD=$BUILD/releases/format-1/bin
carry=(rusty-db-upgrade --from 0.6 --to 0.6 --data-dir "$DIR/n1/data" --config "$DIR/n1/conf/rustydb.toml" --old-bindir "$OLD")

# The stored homes keep their ports, because their logs name them.
place() {
    rm -rf "$DIR" && mkdir "$DIR"
    tar -xJf "$DATA/homes.tar.xz" -C "$DIR" --no-same-owner --wildcards "*$1/*" --transform "s#.*$1/##" || fail "unpacking $1"
    P=$(port_of n1)
    port_is_free "$P" || fail "port $P is in use"
    before=$(files data)
}
files() { for home in "$DIR"/n?; do (cd "$home/$1" && find . -type f -printf '%p %T@\n' -exec cksum {} + | sort); done; }
run_script() { PGOPTIONS='-c rustydb.read_consistency=strong' timeout 60 psql -XAt -p "$2" -f "$DATA/$1.sql" 2>"$WORK/said"; }
answers_as_recorded() { run_script "$@" | diff "$DATA/$1.out" - >&2 || fail "$1.sql has other answers at port $2"; }
is_whole() {
    equal "the old directories" "$before" "$(files data.format-1)"
    equal "what lies in the home" "conf data data.format-1" "$(cd "$DIR/n1" && echo *)"
    up_again
    wait_for 60 all_healthy
    for port in $(all_ports); do answers_as_recorded check "$port"; done
    answers_as_recorded write "$P"
    expect_one_hash
    ok rusty-db-backup --type full --output "$B/verified" --verify
    stop_all
}
start_old() {
    "$OLD/rusty-db-server" --home "$1" >"$WORK/old.out" 2>&1 &
    old_pid=$!
    HELPERS+=("$old_pid")
    wait_for 60 sql "$P" 'DROP TABLE IF EXISTS none_such'
}
stop_old() { kill "$old_pid" && wait "$old_pid"; }

say "one node"
place single-clean
refused 'has ended' "${carry[@]}" --old-bindir "$BIN"
said "database files are incompatible"
refused 'has ended' "${carry[@]}" --old-bindir "$WORK"
signal_at "$DIR/n1/data.scratch/new/data/pages" TERM "${carry[@]}"
equal "the status of an interrupted run" TERM "$(kill -l $?)"
equal "what an interrupted run leaves" "$DIR/n1/data" "$(echo "$DIR"/n1/data*)"
equal "the directory after the refusals" "$before" "$(files data)"
took_us ok "${carry[@]}"
is_whole

say "a killed node, and runs that are killed"
place single-killed
for _ in 1 2 3; do
    "${carry[@]}" >/dev/null 2>&1 &
    sleep_part_of "$TOOK_US"
    kill_was_in_time $!
done
ok "${carry[@]}"
ok "${carry[@]}"
is_whole

say "three nodes, and a kill just after the exchange"
place cluster-clean
members=(--member-home "$DIR/n2" --member-home "$DIR/n3")
refused 'only a majority' "${carry[@]}"
refused 'no other member' "${carry[@]}" --member-home "$DIR/n1"
ok "${carry[@]}" "${members[@]}"
mv "$DIR/n1/data.format-1" "$DIR/n1/data.exchange"
mv -T "$DIR/n3/data.format-1" "$DIR/n3/data"
ok "${carry[@]}" "${members[@]}"
is_whole

say "three killed nodes, of which one is named late"
place cluster-killed
ok "${carry[@]}" --member-home "$DIR/n3"
said 'Member "n2" was not named'
ok "${carry[@]}" "${members[@]}"
is_whole

say "corners, into an encrypted directory with large pages"
place single-clean
rm -r "$DIR/n1/data"
configure n1 storage 'page_size = 16384'
start_old "$DIR/n1"
timeout 60 psql -Xq -v ON_ERROR_STOP=1 -p "$P" -f "$DATA/corners.sql" >/dev/null || fail corners.sql
refused 'is running' "${carry[@]}"
stop_old
cp -a "$DIR/n1" "$WORK/copy"
start_old "$WORK/copy"
timeout 60 psql -XAt -p "$P" -f "$DATA/corners_check.sql" >"$WORK/wanted" 2>&1
stop_old
new_key >"$DIR/n1/master.key"
configure n1 storage 'encryption_enabled = true' "encryption_key_file = \"$DIR/n1/master.key\""
ok "${carry[@]}"
said "column n of public.unchecked has values that do not fit numeric(4,1)[]"
up_again
timeout 60 psql -XAt -p "$P" -f "$DATA/corners_check.sql" 2>&1 | diff "$WORK/wanted" - >&2 || fail "the corners differ"
stop_all

say "a value that would change"
place single-clean
rm -r "$DIR/n1/data"
start_old "$DIR/n1"
must "$P" "CREATE TABLE gone (); CREATE TABLE names (r regclass); INSERT INTO names VALUES ('gone'); DROP TABLE gone"
stop_old
before=$(files data)
refused 'the rows of public.names would not be the same' "${carry[@]}"
equal "the directory after the refusal" "$before" "$(files data)"
equal "what lies beside it" "$DIR/n1/data" "$(echo "$DIR"/n1/data*)"
