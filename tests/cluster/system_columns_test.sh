#!/usr/bin/env bash
# system_columns_test: ctid and xmin are the same on all nodes and outlast VACUUM, a failover and a restart; transaction
# ids keep rising and keep their outcomes; a look-up by ctid reads no other rows.
# shellcheck source=tests/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

up 3
replica=$(all_ports | grep -vx "$P" | head -n 1)
must "$replica" "CREATE TABLE t (id int PRIMARY KEY, v text); CREATE TABLE seen (id int, version xid)"
# The first transaction goes to the log in several parts, and its first effects are rolled back.
must "$replica" "BEGIN; SAVEPOINT s; INSERT INTO t VALUES (0, ''); ROLLBACK TO s;
    INSERT INTO t SELECT n, repeat('x', 100) FROM generate_series(1, 20000) n; COMMIT"
must "$replica" "WITH u AS (UPDATE t SET v = v WHERE id % 100 = 0 RETURNING id, xmin AS version) INSERT INTO seen TABLE u"
must "$replica" "INSERT INTO t VALUES (0, 'one')"
equal "transactions in xmin" 3 "$(must "$replica" "SELECT count(DISTINCT xmin::text) FROM t")"
equal "rows with the returned xmin" 200 "$(must "$replica" "SELECT count(*) FROM t JOIN seen USING (id) WHERE t.xmin = version")"
must "$replica" "BEGIN; UPDATE t SET v = v WHERE id < 9; SAVEPOINT s; UPDATE t SET v = v WHERE id < 6; RELEASE s;
    UPDATE t SET v = v WHERE id < 3; SAVEPOINT s; UPDATE t SET v = v WHERE id < 8; ROLLBACK TO s; COMMIT"
# It has more savepoints than ids for them.
must "$replica" "CREATE TABLE many (n int); DO \$\$ BEGIN FOR n IN 1 .. 66000 LOOP
    BEGIN INSERT INTO many VALUES (n); EXCEPTION WHEN others THEN RAISE; END; END LOOP; END \$\$"

for condition in "ctid = '(1,1)'" "ctid IN (SELECT ctid FROM t ORDER BY id LIMIT 100)" \
    "ctid = ANY (ARRAY(SELECT ctid FROM t ORDER BY id LIMIT 100))"; do
    plan=$(must "$P" "EXPLAIN DELETE FROM t WHERE $condition")
    [[ $plan == *"Tid Scan"* && $plan != *"Seq Scan"* ]] || fail "$condition: $plan"
done
for statement in "SELECT xmax FROM t" "SELECT cmin FROM t" "CREATE INDEX ON t ((ctid::text))" "ALTER TABLE t ADD CHECK (xmin <> 0)" \
    "CREATE POLICY p ON t USING (xmin <> 0)" "SELECT ctid FROM pg_type" "SELECT xmin FROM pg_depend"; do
    equal "$statement" 0A000 "$(sqlstate_of "$P" "$statement")"
done

# A queue has rows in blocks beyond its size. Ranges that would miss them are warned, also on a replica.
must "$P" "CREATE TABLE queue (n int); CREATE INDEX ON queue (n); INSERT INTO queue SELECT generate_series(1, 50000)"
warnings() { must "$1" "SELECT count(*) FROM queue WHERE $2" 2>&1 | grep -c 'whose ctid lies beyond' || true; }
equal "warnings before the deletion" 0 "$(warnings "$P" "ctid >= '(0,0)' AND ctid < '(9,0)'")"
must "$P" "UPDATE queue SET n = n WHERE n IN (100, 200)"
equal "warnings for a range that cuts updated rows off" 1 "$(warnings "$P" "ctid BETWEEN '(0,0)' AND '(0,291)'")"
equal "warnings for a range between two rows" 0 "$(warnings "$P" "ctid BETWEEN '(0,0)' AND '(0,356)'")"
must "$P" "UPDATE queue SET n = n WHERE n = 35" # its ctid becomes (0,291)
page="ARRAY(SELECT format('(0,%s)', i)::tid FROM generate_series(0, 291) i)"
for range in "ctid BETWEEN '(0,1)' AND '(0,291)'" "ctid > '(0,0)' AND ctid < '(0,291)'" "ctid = ANY ($page)"; do
    equal "warnings for $range" 1 "$(warnings "$P" "$range")"
done
equal "warnings for a list of rows" 0 "$(warnings "$P" "ctid = ANY (ARRAY(SELECT ctid FROM queue LIMIT 999))")"
must "$P" "DELETE FROM queue WHERE n <= 49000"
must "$P" "VACUUM FULL queue" 2>/dev/null
pages=$(must "$P" "SELECT relpages FROM pg_class WHERE relname = 'queue'")
for port in "$P" "$replica"; do
    equal "warnings for the first range" 1 "$(warnings "$port" "ctid < '(1,0)'")"
    equal "warnings up to the end of a block" 1 "$(warnings "$port" "ctid <= '($pages,65535)'")"
    equal "warnings for the last range" 1 "$(warnings "$port" "ctid >= '(1,0)' AND ctid < '($pages,0)' AND n = 49500")"
    equal "warnings of an index scan" 1 "$(warnings "$port" "ctid < '(1,0)' AND n = 49500")"
    equal "warnings of a join" 1 "$(warnings "$port" "ctid BETWEEN '(0,0)' AND '($pages,0)' AND n IN (SELECT generate_series(1, 2))")"
done
for range in "ctid <= '($pages,291)'" "(ctid::text::point)[0] < $pages" "split_part(ctid::text, ',', 1) = '(0'" \
    "ctid IN (SELECT format('(%s,%s)', b, o)::tid FROM generate_series(0, $pages) b, generate_series(1, 291) o)" \
    "ctid IN (SELECT format('(0,%s)', o)::tid FROM generate_series(1, 2) o)" \
    "(SELECT count(*) FROM queue q WHERE q.n = queue.n AND q.ctid < '($pages,0)') > 0"; do
    equal "warnings for $range" 1 "$(warnings "$P" "$range")"
done
for range in "ctid::text = '(194,7)'" "EXISTS (SELECT FROM queue q WHERE q.n = queue.n AND q.ctid < queue.ctid)" \
    "ctid = (SELECT '(194,7)'::text)::tid" "(SELECT count(*) FROM queue q WHERE q.n = queue.n AND q.ctid < queue.ctid) > 0"; do
    equal "warnings for $range" 0 "$(warnings "$P" "$range")"
done
for range in "ctid >= '($pages,0)'" "ctid BETWEEN '(0,0)' AND (SELECT max(ctid) FROM queue)" "ctid < '(194,7)'"; do
    equal "warnings for $range" 0 "$(warnings "$P" "$range")"
done
plan=$(must "$P" "EXPLAIN (ANALYZE, COSTS OFF) SELECT FROM queue WHERE ctid >= '(193,0)' AND ctid < '(194,0)' AND n < 0" 2>/dev/null)
[[ $plan == *"Tid Range Scan"*"Rows Removed by Filter: 256"* ]] || fail "a range reads other rows: $plan"

digest="SELECT md5(string_agg(concat(id, ctid, xmin), ' ' ORDER BY id)) FROM t"
expected=$(must "$P" "$digest")
writes="INSERT INTO seen VALUES (-1) RETURNING txid_current()"
kept=$(must "$replica" "$writes" | grep -xE '[0-9]+')
undone=$(must "$replica" "BEGIN; $writes; ROLLBACK" | grep -xE '[0-9]+')
must "$replica" "INSERT INTO seen VALUES (-2)"
equal "age on a replica" 3 "$(must "$replica" "SELECT age(xmin) FROM seen WHERE id = -1")"
# These commit without a change of a permanent table.
unwritten=$(for text in "SELECT txid_current()" "BEGIN; SET TRANSACTION READ ONLY; SELECT txid_current(); COMMIT" \
    "BEGIN; CREATE TEMP TABLE scratch ON COMMIT DROP AS SELECT 1; SELECT txid_current_if_assigned(); COMMIT" \
    "BEGIN; SAVEPOINT s; $writes; ROLLBACK TO s; COMMIT"; do
    must "$replica" "$text" | grep -xE '[0-9]+'
done | paste -sd,)
# These do not ask for their ids, but another session sees them.
open_session 1 "$P"
expect 1 "BEGIN; SELECT FROM t WHERE id = 1 FOR UPDATE" BEGIN
unwritten+=,$(must "$P" "SELECT txid_snapshot_xmin(txid_current_snapshot())")
expect 1 "COMMIT; BEGIN; CREATE TEMP TABLE scratch ON COMMIT DROP AS SELECT 1" "COMMIT; BEGIN; SELECT 1"
unwritten+=,$(must "$P" "SELECT max(transactionid::text::int8) FROM pg_locks")
expect 1 COMMIT COMMIT
close_session 1
# A function's definition and its privileges have different writers.
must "$P" "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'"
must "$P" "REVOKE ALL ON FUNCTION f FROM PUBLIC"
function_xmin() { must "$1" "SELECT xmin FROM pg_proc WHERE proname = 'f'"; }
function_xmins=$(function_xmin "$P")
last_id=0
check() {
    local port id
    for port in "${@:2}"; do
        equal "$1: ctid and xmin on port $port" "$expected" "$(must "$port" "$digest")"
        equal "$1: xmin of a function on port $port" "$function_xmins" "$(function_xmin "$port")"
        equal "$1: outcomes on port $port" "committed|aborted|t" "$(must "$port" "SELECT txid_status($kept),
            txid_status($undone), txid_snapshot_xmin(txid_current_snapshot()) > $undone")"
        equal "$1: commits without changes on port $port" 6 \
            "$(must "$port" "SELECT count(*) FROM unnest('{$unwritten}'::int8[]) id WHERE txid_status(id) = 'committed'")"
        equal "$1: ids of savepoints on port $port" "65537|t" "$(must "$port" "SELECT count(DISTINCT xmin::text),
            bool_and(txid_status($kept::int8 >> 32 << 32 | xmin::text::int8) = 'committed') FROM many")"
        id=$(must "$port" "SELECT txid_current()")
        [ "$id" -gt "$last_id" ] || fail "$1: the transaction id $id follows $last_id"
        last_id=$id
    done
}
mapfile -t ports < <(all_ports)
check "at first" "${ports[@]}"
must "$P" "VACUUM FULL t" 2>/dev/null
must "$P" "CHECKPOINT" 2>/dev/null
check "after VACUUM" "${ports[@]}"

old=$(primary_name)
kill_node "$old"
wait_for 60 a_primary_that_is_not "$old"
check "after a failover" "$(port_of "$(primary_name)")"

cluster local down --dir "$DIR" >/dev/null || fail "the cluster does not stop"
up_again
wait_for 60 all_healthy
check "after a restart" "${ports[@]}"
for change in "ALTER FUNCTION f COST 5" "GRANT ALL ON FUNCTION f TO PUBLIC" "ALTER FUNCTION f COST 6"; do
    must "${ports[0]}" "$change"
    function_xmins+=$'\n'$(function_xmin "${ports[0]}")
done
equal "values of xmin across a jump of the ids" 4 "$(sort -u <<<"$function_xmins" | wc -l)"

# The last change gives xmin, even if its transaction has the lower id.
P=${ports[0]}
must "$P" "CREATE TABLE child (id int CONSTRAINT fk REFERENCES t)"
open_session 1 "$P"
# overlap QUERY FIRST LAST: the transaction of LAST has its id before FIRST commits.
overlap() {
    local before
    expect 1 "BEGIN; SELECT txid_current()" BEGIN
    must "$P" "$2"
    before=$(must "$P" "$1")
    expect 1 "$3" "${3%% *}"
    expect 1 COMMIT COMMIT
    [ "$before" != "$(must "$P" "$1")" ] || fail "xmin stays after $3"
}
query="SELECT xmin FROM pg_proc WHERE proname = 'f'"
overlap "$query" "ALTER FUNCTION f COST 7" "REVOKE ALL ON FUNCTION f FROM PUBLIC"
overlap "$query" "GRANT ALL ON FUNCTION f TO PUBLIC" "ALTER FUNCTION f COST 8"
query="SELECT DISTINCT xmin::text FROM pg_trigger WHERE tgrelid = 't'::regclass"
overlap "$query" "ALTER TABLE t DISABLE TRIGGER ALL" "ALTER TABLE child ALTER CONSTRAINT fk DEFERRABLE"
overlap "$query" "ALTER TABLE child ALTER CONSTRAINT fk NOT DEFERRABLE" "ALTER TABLE t ENABLE TRIGGER ALL"
