#!/usr/bin/env bash
# parallel_apply_test.sh: a replica that applies a backlog on several threads gets the primary's rows and index entries,
# shows commits in their order, and keeps new rows in theirs.
source "$(dirname "$0")/lib.sh"
up 3
replica=$(node_names | grep -vx "$(primary_name)" | head -n 1)
restart_with "$replica" storage "apply_workers = 3"
wait_for 60 all_healthy
primary=$(port_of "$(primary_name)") there=$(port_of "$replica")
[ "$primary" != "$there" ] || fail "the restarted node leads"

must "$primary" "
CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
CREATE INDEX ON account (balance);
INSERT INTO account SELECT g, 0 FROM generate_series(1, 5000) g;
CREATE TABLE moved (id serial PRIMARY KEY, amount int, tags int[], note text);
CREATE INDEX ON moved (amount);
CREATE INDEX ON moved USING gin (tags);
CREATE TABLE paper (id int PRIMARY KEY, body text);
CREATE INDEX ON paper (md5(body));
INSERT INTO paper SELECT g, '' FROM generate_series(1, 20) g;
CREATE TABLE line (n int, filler text)" >/dev/null
cat >"$WORK/transfer.sql" <<'SQL'
\set a random(1, 2500)
\set b random_zipfian(2501, 5000, 1.1)
\set amount random(1, 99)
BEGIN;
UPDATE account SET balance = balance - :amount WHERE id = :a;
SAVEPOINT s;
UPDATE account SET balance = 0 WHERE id = :a;
ROLLBACK TO s;
UPDATE account SET balance = balance + :amount WHERE id = :b;
INSERT INTO moved (amount, tags, note) VALUES (:amount, ARRAY[:a, :b], repeat('n', 200)) RETURNING id \gset
UPDATE moved SET amount = amount + 100 WHERE id = :id - 20 AND id % 3 = 0;
DELETE FROM moved WHERE id = :id - 40 AND id % 7 = 0;
UPDATE paper SET body = (SELECT string_agg(md5((:id + g)::text), '') FROM generate_series(1, 200) g) WHERE id = :amount AND :a < 200;
COMMIT;
SQL
locally() { PGOPTIONS="-c rustydb.read_consistency=local" sql "$there" "$1"; }
caught_up() { [ "$(locally "SELECT count(*) FROM line")" = "$1" ]; }

cluster local pause "$replica"
bench load -c 4 -t 600 -f "$WORK/transfer.sql" -p "$primary"
must "$primary" "CREATE INDEX ON line (n)"
for ((n = 1; n <= 300; n++)); do echo "INSERT INTO line VALUES ($n, repeat('x', 300));"; done | psql -Xq -p "$primary"
must "$primary" "BEGIN; UPDATE account SET id = id; SAVEPOINT s; INSERT INTO line SELECT g, repeat('y', 100) FROM generate_series(301, 30000) g; COMMIT"
cluster local resume "$replica"
until caught_up 30000; do
    equal "the sum of all balances at the replica" 0 "$(locally "SELECT coalesce(sum(balance), 0) FROM account")"
done

expect_one_hash
grep -qx parallel "/proc/$(node_pid "$replica")"/task/*/comm || fail "the replica has started no worker"
equal "rows out of order" 0 "$(locally "SELECT count(*) FROM (SELECT n, row_number() OVER () AS place FROM line) l WHERE n <> place")"
for query in "count(*), sum(id) FROM account WHERE balance > -99999" "count(*), sum(id) FROM moved WHERE amount > 0" \
    "count(*), sum(amount) FROM moved WHERE id > 0" "count(*), sum(id) FROM moved WHERE tags && ARRAY[2501, 2502, 7]" \
    "count(*), sum(id) FROM paper WHERE md5(body) > ''" "count(*), sum(length(filler)) FROM line WHERE n > 0"; do
    equal "$query by an index" "$(must "$primary" "SET enable_indexscan = off; SET enable_bitmapscan = off; SELECT $query")" \
        "$(locally "SET enable_seqscan = off; SELECT $query")"
done
