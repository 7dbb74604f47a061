#!/usr/bin/env bash
# guide_upgrade_test.sh: blocks 41 to 45 of the maintenance guide run byte for byte. They take an installed release 0.6.0 to
# this release, then to the tests' 1.0.0, and back to 0.6.0 with a backup that this release has written.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/guide_machine.sh"
source "$(dirname "$0")/guide_service.sh"
export DOWNLOADS=$WORK/download
version_is() { [ "$(sql $P 'SELECT version()')" = "PostgreSQL 15.0 (RustyDB $1)" ]; }
rows() { must $P "SELECT count(*), md5(string_agg(name, '' ORDER BY id)) FROM customers"; }

# The tests' 1.0.0 has only the programs that differ.
mkdir -p /opt/rustydb/1.0.0/bin
cp "$BIN"/* /opt/rustydb/1.0.0/bin && cp "$BUILD"/releases/1.0.0/bin/* /opt/rustydb/1.0.0/bin || fail "release 1.0.0"
"$ROOT/deploy/package.sh" tar "$BIN" "$DOWNLOADS" >/dev/null || fail "package.sh"
install_packages "$BUILD/releases/0.6.0/bin"
systemctl start rustydb
wait_for 30 version_is 0.6.0
must $P "CREATE TABLE customers (id int PRIMARY KEY, name text); INSERT INTO customers SELECT g, md5(g::text) FROM generate_series(1, 2000) g"

run_block 41 && rusty-db-backup --verify /backups/pre-upgrade-0.6.1.backup >/dev/null || fail "block 41"
run_block 42
run_block 43 && block_shows 'RustyDB 0.6.1' 'database *\| *healthy'
must $P "INSERT INTO customers VALUES (0, 'written by 0.6.1')"
before=$(rows)
equal "rows after block 43" 2001 "${before%|*}"

run_block 44
version_is 1.0.0 && grep -q 'CREATE TABLE public.customers' schema-0.6.sql || fail "block 44"
equal "rows after block 44" "$before" "$(rows)"
must $P "TRUNCATE customers"
run_block 45
wait_for 30 version_is 0.6.0
equal "rows after block 45" "$before" "$(rows)"
PASSED=yes
