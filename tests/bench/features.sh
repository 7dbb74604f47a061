#!/usr/bin/env bash
# features.sh [--runs N (5)] [--count N (4000)] [--tests "touch audit notify serializable template"]: the processor time of one
# node by PostgreSQL 15's, for features that applications use. Both do the same work in turns. The ratio is that of the medians.
#   touch         an UPDATE of one row, with a BEFORE trigger that sets updated_at
#   audit         an UPDATE of one row, with an AFTER trigger that stores the old and the new row as jsonb
#   notify        a NOTIFY that 100 listeners receive
#   serializable  pgbench's tpcb under SERIALIZABLE at scale 10, with its retries
#   template      CREATE DATABASE from a template of 200 tables, each with a serial key, an index and ten rows
# COUNT is the number of transactions of each of four clients. notify sends half as many in all, and template makes 10 databases.
source "$(dirname "$0")/../cluster/lib.sh"
source "$(dirname "$0")/machine.sh"
source "$(dirname "$0")/systems.sh"

runs=5 count=4000 tests="touch audit notify serializable template"
export pool_mb=512
while [ $# -gt 0 ]; do
    [[ $1 =~ ^--(runs|count|tests)$ ]] || { sed -n '2,9p' "$0" >&2; exit 2; }
    declare "${1#--}=$2"
    shift 2
done
CLIENTS=4 COPIES=10

# Each test has prepare_NAME PORT, and run_NAME PORT, which prints how many operations it has done.

accounts() {
    must "$1" "CREATE TABLE $2 (id int PRIMARY KEY, name text, balance int, updated_at timestamptz);
        INSERT INTO $2 SELECT n, md5(n::text), 0, now() FROM generate_series(1, 100000) n; ANALYZE $2"
    printf '\\set id random(1, 100000)\nUPDATE %s SET balance = balance + 1 WHERE id = :id\n' "$2" >"$WORK/$2.sql"
}

run_pgbench() {
    pgbench -n -M prepared -c $CLIENTS -t "$count" --max-tries=1000 -p "$@" >"$WORK/run.log" 2>&1 || fail "$(cat "$WORK/run.log")"
    awk -F '[ /]' '/transactions actually processed/ { print $(NF - 1) }' "$WORK/run.log"
}

prepare_touch() {
    accounts "$1" touched
    must "$1" "CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.updated_at := now(); RETURN NEW; END';
        CREATE TRIGGER touch BEFORE UPDATE ON touched FOR EACH ROW EXECUTE FUNCTION touch()"
}
run_touch() { run_pgbench "$1" -f "$WORK/touched.sql"; }

prepare_audit() {
    accounts "$1" audited
    must "$1" "CREATE TABLE audit (id bigserial PRIMARY KEY, at timestamptz, who text, what text, old_row jsonb, new_row jsonb);
        CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS \$\$ BEGIN
            IF TG_OP = 'UPDATE' THEN
                INSERT INTO audit (at, who, what, old_row, new_row)
                    VALUES (now(), current_user, TG_TABLE_NAME || ' ' || TG_OP, to_jsonb(OLD), to_jsonb(NEW));
            END IF;
            RETURN NULL;
        END \$\$;
        CREATE TRIGGER audit AFTER UPDATE ON audited FOR EACH ROW EXECUTE FUNCTION audit()"
}
run_audit() { run_pgbench "$1" -f "$WORK/audited.sql"; }

prepare_notify() { :; }
run_notify() { python3 "$ROOT/tests/bench/listeners.py" "$1" 100 $((count / 2)) && echo $((count / 2)); }

prepare_serializable() { pgbench -q -i -s 10 -p "$1" >"$WORK/init.log" 2>&1 || fail "pgbench -i"; }
run_serializable() { PGOPTIONS='-c default_transaction_isolation=serializable' run_pgbench "$1"; }

prepare_template() {
    local n
    must "$1" "CREATE DATABASE original"
    for ((n = 0; n < 200; n++)); do
        echo "CREATE TABLE t$n (id serial PRIMARY KEY, name text, at timestamptz DEFAULT now()); CREATE INDEX ON t$n (name);
            INSERT INTO t$n (name) SELECT 'name ' || generate_series(1, 10);"
    done | psql -Xq -v ON_ERROR_STOP=1 -p "$1" -d original || fail "the template"
}
run_template() {
    seq -f "CREATE DATABASE copy%g TEMPLATE original;" $COPIES | psql -Xq -v ON_ERROR_STOP=1 -p "$1" && echo $COPIES
}

drop_copies() { seq -f "DROP DATABASE copy%g;" $COPIES | psql -Xq -v ON_ERROR_STOP=1 -p "$1" || fail "DROP DATABASE"; }

# measure SYSTEM TEST: prints the microseconds of processor time for each operation. The checkpoint at the end counts, so that
# neither system leaves work behind.
measure() {
    local port before operations
    port=$(resume "$1") || fail "$1 does not come back"
    must "$port" CHECKPOINT 2>/dev/null
    before=$(ticks_of "$1")
    operations=$("run_$2" "$port") || fail "$1: $2"
    must "$port" CHECKPOINT 2>/dev/null
    sleep 0.2 # PostgreSQL's processes end
    echo $((($(ticks_of "$1") - before) * 1000000 / TICKS / operations))
    [ "$2" != template ] || drop_copies "$port"
    pause "$1"
}

base=${PORT:-$(free_base)} || fail "no free ports"
PG_PORT=$((base + 5))
system=postgresql start_postgresql "$PG_PORT"
PORT=$base system=one start_ours one 1
machine
printf '%-13s %14s %11s %6s\n' test 'PostgreSQL, us' 'RustyDB, us' ratio
for test in $tests; do
    for system in postgresql one; do
        "prepare_$test" "$(resume $system)"
        measure $system "$test" >/dev/null # It warms the caches.
    done
    for ((run = 0; run < runs; run++)); do
        for system in postgresql one; do measure $system "$test" >>"$WORK/$test.$system"; done
    done
    awk -v test="$test" -v theirs="$(median "$WORK/$test.postgresql" 1)" -v ours="$(median "$WORK/$test.one" 1)" \
        'BEGIN { printf "%-13s %14d %11d %6.2f\n", test, theirs, ours, ours / theirs }'
done
