#!/usr/bin/env bash
# guide_blocks_test.sh: the blocks of the maintenance guide (tests/guide) run byte for byte, and have their effect, on a machine
# on which the Debian packages are installed. The routine blocks run on one node, and again through a replica of a cluster.
# guide_upgrade_test.sh runs blocks 41 to 45. Blocks 46 to 49 need a machine for each node: upgrade_checks_test.sh runs them.
source "$(dirname "$0")/guide_machine.sh"
source "$(dirname "$0")/guide_service.sh"
source "$ROOT/tests/cluster/guide_routine.sh"

restart() { systemctl stop rustydb && systemctl start rustydb && wait_for 30 answers $P; }
server_pid() { cat "$INSTANCE/run/rustydb.pid"; }
as_service() { setpriv --reuid rustydb --regid rustydb --clear-groups "$@"; }

# days_ago DAYS SQL [USER]: the server runs on that day for one statement.
days_ago() {
    as_service env LD_PRELOAD="$(echo /usr/lib/*/faketime/libfaketime.so.1)" FAKETIME="-$1d" \
        FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 \
        rusty-db-server >>/journal 2>&1 &
    local pid=$!
    wait_for 30 answers $P
    PGUSER=${3:-postgres} must $P "$2" >/dev/null
    kill "$(server_pid)" && wait $pid || fail "the server of $1 days ago"
}

make_history() {
    days_ago 101 "CREATE ROLE dormant LOGIN; CREATE ROLE disabled NOLOGIN; CREATE ROLE guessed LOGIN PASSWORD 'right';
                  CREATE TABLE grown (n int, pad text); CREATE INDEX idx_forgotten ON grown (n)"
    days_ago 100 "SELECT 1" dormant
    for day in 7 2 1; do
        days_ago $day "INSERT INTO grown SELECT n, repeat(md5(n::text), 10) FROM generate_series(1, 20000) n"
    done
}

configuration_blocks() {
    local number pages
    mkdir -p "$INSTANCE/conf/overrides.d"
    openssl rand -hex 16 | install -o rustydb -m 600 /dev/stdin "$INSTANCE/secret"
    printf '%s\n' '[clustering]' 'secret_file = "secret"' '[auth]' 'failure_delay_ms = 0' \
        'rules = ["host all guessed all scram-sha-256", "host all all all trust"]' >"$INSTANCE/conf/overrides.d/auth.toml"
    for number in 16 19 24 32; do cat "$ROOT"/tests/guide/$number-*.toml >>"$INSTANCE/conf/rustydb.toml"; done
    systemctl start rustydb
    rusty-db-server --show-config >"$WORK/block.out"
    block_shows auto_vacuum=true vacuum_threshold_percent=20 auto_statistics_gather=true 'statistics_gather_interval=86400' \
        checkpoint_interval_ms=60000
    wait_for 30 answers $P
    echo wrong >"$INSTANCE/conf/overrides.d/wrong.toml"
    ! "$STAND_INS/systemctl" reload rustydb 2>/dev/null || fail "a reload that was refused succeeds"
    rm "$INSTANCE/conf/overrides.d/wrong.toml"
    equal "block 32: 1 GB" 1024 "$(must $P 'SELECT size_mb::int FROM v$buffer_pool_stats')"
    pages=$(sed -n 's/.*= \([0-9,]*\) pages/\1/p' "$ROOT"/tests/guide/33-*.txt | tr -d ,)
    equal "block 33: the pages of 4096 MB" "$pages" "$(must $P 'SELECT (total_pages * 4096 / size_mb)::int FROM v$buffer_pool_stats')"
}

history_blocks() {
    must $P "SELECT pg_sleep(1.05)" >/dev/null
    for _ in {1..11}; do ! PGUSER=guessed PGPASSWORD=wrong sql $P "SELECT 1" 2>/dev/null || fail "a wrong password"; done
    restart # what the blocks read is kept
    run_block 06 && block_shows 'pg_sleep' 'grown *\| *idx_forgotten *\| *0'
    run_block 09 && block_shows '\|.*\| *0\.01[0-9]' '\(2 rows\)' # two loads of 7 MB in the last week
    run_block 12 && block_shows '^ *dormant ' '^ *disabled .*\| *f' 'guessed *\| *127.0.0.1 *\| *11 '
    run_block 25 && block_shows pg_sleep
    run_block 52 && block_shows '^ *disk *\| *[0-9.]+ *\| *[0-9]'
    run_block 03 -u && block_shows 'SLOW QUERY.*pg_sleep' # grep fails when it finds nothing
    equal "lines with the word error" "" "$(grep -i error "$WORK/block.out")"
    wait_for 30 grep -q . "$INSTANCE/logs/rustydb.log.1"
    cp "$INSTANCE/logs/rustydb.log.1" week-old.log && cp week-old.log "$INSTANCE/logs/rustydb.log.7"
    run_block 08
    zcat /archive/logs/rustydb.log.7.gz | cmp - week-old.log || fail "block 08"
}

volume_block() {
    truncate -s 256M /var/sdb && ln -s /var/sdb /dev/sdb # mount gives a file a loop device
    run_block 53
    equal "the tablespace" data2 "$(must $P "SELECT tablespace FROM pg_tables WHERE tablename = 'large_table'")"
    must $P CHECKPOINT 2>/dev/null
    [ "$(du -sm /var/lib/rustydb/data2 | cut -f 1)" -ge 5 ] && mountpoint -q /var/lib/rustydb/data2 || fail "the bytes have not moved"
}

scaling_block() {
    AFTER_STOP="printf '[storage]\nbuffer_pool_pages = 524288\n[server]\nmax_connections = 1000\n' >$INSTANCE/conf/overrides.d/54.toml" \
        run_block 54
    block_shows '^ *connections .*\| *1000 ' '^ *buffer_pool .*\| *524288 '
}

# join NAME NUMBER [OPTIONS]: another instance of this machine.
join() {
    rusty-db-cluster add-node "$1" --address "127.0.0.1:$((7432 + $2))" "${@:3}" -o json | jq -r .token |
        as_service rusty-db-cluster join --token - --home "$DIR/$1" --sql-port $((P + $2)) --rest-port $((8080 + $2)) >/dev/null ||
        fail "adding $1"
    systemctl start "rustydb@$1"
    rusty-db-cluster wait --timeout 60 >/dev/null || fail "$1 does not join"
}

install_packages "$BIN"
printf '127.0.0.1 localhost dr-site.company.com\n' >/etc/hosts
make_history
configuration_blocks
history_blocks
say "one node"
routine_blocks
volume_block
scaling_block

say "through a replica"
join standby-1 1
join dr-dc2 2 --site dr
rusty-db-cluster switchover --from default --to standby-1 >/dev/null || fail "switchover"
run_block 13 && block_shows '5 received' 'dr-dc2 *\| *[0-9]'
routine_blocks
block_shows 'dr-dc2 .*streaming'

say "an installed node is resynchronised"
resync() { rusty-db-cluster resync "$1" --home "$DIR/dr-dc2" --force >"$WORK/block.out" 2>&1; }
! resync default && block_shows 'is not the home of node' || fail "resync in another node's home"
! resync dr-dc2 && block_shows 'stop its service first' || fail "resync of a node that runs"
systemctl stop rustydb@dr-dc2
resync dr-dc2 && block_shows 'its old data is in' || fail "resync: $(cat "$WORK/block.out")"
systemctl start rustydb@dr-dc2
rusty-db-cluster wait --timeout 60 >/dev/null || fail "the state hashes differ"
PASSED=yes
