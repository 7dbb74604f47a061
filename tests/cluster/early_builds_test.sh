#!/usr/bin/env bash
# early_builds_test.sh: what builds before release 0.6.0 left behind. Their data directory is refused without a change, and
# configurations that they accepted still start. operator_test.sh has their REST calls, and carry_test.sh carries their data over.
source "$(dirname "$0")/backup_lib.sh"

say "a data directory of format 1"
tar -xzf "$ROOT/tests/releases/data/format-1.tar.gz" -C "$WORK" --no-same-owner || fail "unpacking"
home=$WORK/n1
files() { find "$home" -printf '%p %T@\n' -type f -exec cksum {} + | sort; }
before=$(files)
refused 'written by RustyDB before release 0.6.0 in format 1' rusty-db-server --home "$home"
said 0A000
said "rusty-db-upgrade --from 0.6"
refused 'written by RustyDB before release 0.6.0 in format 1' \
    rusty-db-upgrade --from 0.6 --to 0.6 --data-dir "$home/data" --config "$home/conf/rustydb.toml"
said --old-bindir
equal "the files after the refusals" "$before" "$(files)"

say "names of clusters"
up 2
for name in '' "$(printf 'é%.0s' {1..95})a"; do
    stop_all
    for node in n1 n2; do
        rm -r "$DIR/$node/data"
        sed -i '/^cluster_name/d' "$DIR/$node/conf/rustydb.toml"
        configure $node clustering "cluster_name = \"$name\""
    done
    up_again
    wait_for 30 all_healthy
    equal "the name" "$name" "$(must "$P" 'SELECT cluster_name FROM v_cluster_status')"
    ok rusty-db-backup --type full --output "$B/${#name}" --verify
    equal "the type in the backup's head" full "$(info "$B/${#name}" type)"
done
equal "api_port in the status" $((P + 1000)) "$(cluster status | awk -F'|' '/^n1/ { print $NF + 0 }')"
equal "a bare value" 1 "$(rusty-db-cli -t -o csv -c 'SELECT 1')"

say "a buffer pool beyond the memory"
restart_with n1 storage 'buffer_pool_pages = 1073741824'
grep -q 'WARNING.*counts pages, not bytes' "$DIR/n1/logs/rustydb.log" || fail "the log has no warning"
ok rusty-db-server --home "$DIR/n1" --check-config
said 'counts pages, not bytes'
