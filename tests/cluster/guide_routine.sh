# guide_routine.sh: the blocks of the maintenance guide that an operator runs again and again, each with a check of its effect.
# For guide_blocks_test.sh. The order is one in which each block finds what it needs.
# shellcheck shell=bash

value() { PGOPTIONS='-c client_min_messages=warning' must "$P" "$1"; }
size_of() { value "SELECT pg_relation_size('$1')"; }
dead_rows() { value "SELECT n_dead_tup FROM pg_stat_user_tables WHERE relname = 'customers'"; }
# churn ROWS: so many versions of customers die.
churn() { value "UPDATE customers SET credit_limit = credit_limit + 1 WHERE customer_id <= $1"; }
planned_rows() { value "EXPLAIN SELECT * FROM customers WHERE credit_limit = -$1" | sed -n '1s/.* rows=\([0-9]*\) .*/\1/p'; }
plan_knows() { [ "$(planned_rows "$1")" -gt 1000 ]; }
has_no_dead_rows() { [ "$(dead_rows)" = 0 ]; }
checkpoints() { cat "$DIR"/*/logs/rustydb.log | grep -c 'storage: checkpoint at'; }
checkpoints_exceed() { [ "$(checkpoints)" -gt "$1" ]; }

statistics_blocks() {
    local number
    for number in 04 05 10 18 28; do # each time the planner learns of a value that has become common
        value "UPDATE customers SET credit_limit = -$number WHERE customer_id <= 2000"
        ! plan_knows $number || fail "the planner knows the value before block $number"
        run_block $number
        [ $number != 10 ] || block_shows customers large_table
        wait_for 30 plan_knows $number
        value "VACUUM customers"
    done
}

vacuum_blocks() {
    local number before
    for number in 14 17; do
        churn 1000
        [ "$(dead_rows)" -ge 1000 ] || fail "dead rows before block $number"
        run_block $number
        wait_for 30 has_no_dead_rows
    done
    for number in 11 15; do
        value "DELETE FROM customers WHERE customer_id > (SELECT max(customer_id) - $((number == 11 ? 10500 : 5000)) FROM customers)"
        before=$(size_of customers)
        run_block $number
        [ $number != 11 ] || block_shows 'public *\| *customers *\| *10500 *\| *49500 *\| *17.50'
        [ "$(size_of customers)" -lt "$before" ] || fail "block $number leaves the table as large as it was"
    done
}

index_blocks() {
    local number before
    for _ in 1 2 3; do run_block 26; done
    block_shows 'Seq Scan on customers.*actual.* rows=1 '
    run_block 27 && block_shows 'customers *\| *email '
    run_block 26 && block_shows 'Index Scan using idx_customers_email'
    equal "advice for an index that exists" 0 "$(value "SELECT count(*) FROM v_missing_indexes WHERE column_names = 'email'")"
    for number in 07 20; do # each time the index has become bloated
        value "UPDATE customers SET email = email || repeat('x', 60) WHERE customer_id % 10 = 0"
        value "UPDATE customers SET email = rtrim(email, 'x') WHERE customer_id % 10 = 0"
        value "VACUUM customers"
        before=$(size_of idx_customers_email)
        run_block $number
        [ "$(size_of idx_customers_email)" -lt "$before" ] || fail "block $number leaves the index as large as it was"
    done
    run_block 21 && block_shows 'customers *\| *idx_customers_email *\| *[0-9]+ kB'
    run_block 29 && block_shows idx_unused_index
    run_block 30 && equal "block 30" "" "$(value "SELECT to_regclass('idx_unused_index')")"
    value "DROP INDEX idx_customers_email"
    run_block 35
    run_block 26 && block_shows 'Index Scan using idx_customers_email'
}

schema_blocks() {
    run_block 34
    equal "block 34" "0|0" "$(value "SELECT sum(loyalty_points), count(preferences) FROM customers")"
    run_block 36
    equal "block 36" orders_2026 "$(value "INSERT INTO orders VALUES (0, 0, '2026-06-01', 1) RETURNING tableoid::regclass")"
    run_block 37
    equal "block 37" "1636|" "$(value "SELECT count(*), to_regclass('orders_2020') FROM orders")"
    run_block 38 && block_shows 'orders_2024 *\| *[0-9]+ kB' orders_2025 orders_2026
    run_block 50 && block_shows 'postgres *\| *[0-9]+ MB'
    run_block 51 && block_shows 'public *\| *customers( *\| *[0-9]+ [kM]B){3}'
    run_block 31 && block_shows 'buffer_hit_ratio' '\| *(1|0\.[0-9]+) *\|'
}

checkpoint_blocks() {
    local number before
    for number in 22 23; do
        churn 1
        before=$(checkpoints)
        run_block $number
        wait_for 30 checkpoints_exceed "$before"
    done
}

window_blocks() {
    local snapshot
    run_block 01 && block_shows 'standby_name *\| *lag_seconds' 'completed successfully'
    rusty-db-backup --type full --output "/backups/night-$EPOCHREALTIME.backup" >/dev/null || fail "the nightly backup"
    run_block 02 && block_shows 'full *\| *completed'
    run_block 39 && block_shows 'full *\| *completed'
    grep -q healthy /tmp/pre-maintenance-health.txt && grep -q connections /tmp/pre-maintenance-resources.txt &&
        cmp "$INSTANCE"/conf/rustydb.toml "$(ls "$INSTANCE"/conf/*.bak | tail -n 1)" || fail "the files of block 39"
    equal "a write in the window" 25006 "$(sqlstate_of "$P" "DELETE FROM orders")"
    run_block 40 -u # grep fails when it finds nothing
    block_shows 'storage .*a snapshot holds' '^ *44500$' '^ *1636$' '"cache_hit_ratio":' 'maintenance_mode .*read.only'
    ! grep -i error "$WORK/block.out" | grep -v '^6. Checking for errors' || fail "block 40 shows an error"
    value "DELETE FROM customers WHERE customer_id = 2"
    snapshot=$(value "SELECT max(snapshot_name) FROM v_snapshots")
    equal "the snapshot of block 39" 44500 "$(value "SELECT count(*) FROM customers AS OF SNAPSHOT $snapshot")"
    value "DROP SNAPSHOT $snapshot"
}

routine_blocks() {
    rusty-db-cli --file "$ROOT/tests/guide/fixtures.sql" >/dev/null 2>"$WORK/fixtures" || fail "$(cat "$WORK/fixtures")"
    value "VACUUM ANALYZE"
    statistics_blocks
    vacuum_blocks
    index_blocks
    schema_blocks
    checkpoint_blocks
    window_blocks
}
