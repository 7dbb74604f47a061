#!/usr/bin/env bash
# partition_test.sh: a partition is detached and attached again and again, while prepared statements write and read
# through the primary and through a replica. No row is lost or misplaced, and all of it survives kill -9.
source "$(dirname "$0")/lib.sh"
up 2
primary=$(port_of "$(primary_name)")
replica=$(all_ports | grep -vx "$primary")
export PGOPTIONS='-c rustydb.read_consistency=strong'
must "$replica" "CREATE TABLE t (k int, id serial, PRIMARY KEY (k, id)) PARTITION BY RANGE (k)
                     (PARTITION low VALUES LESS THAN (10), PARTITION middle VALUES LESS THAN (20));
                 ALTER TABLE t ADD PARTITION high VALUES LESS THAN (MAXVALUE)"

# The replica's cached plan follows.
open_session 1 "$replica"
must "$primary" "INSERT INTO t VALUES (1), (11), (21)"
expect 1 "PREPARE above (int) AS SELECT sum(k) FROM t WHERE k > \$1" PREPARE
expect 1 "EXECUTE above (5)" "sum; 32"
must "$primary" "ALTER TABLE t DETACH PARTITION middle"
expect 1 "EXECUTE above (5)" "sum; 21"
must "$primary" "ALTER TABLE t ATTACH PARTITION middle FOR VALUES FROM (10) TO (20); TRUNCATE t; INSERT INTO middle VALUES (12)"
expect 1 "EXECUTE above (5)" "sum; 12"
close_session 1
must "$primary" "DELETE FROM t"

client() {
    {
        echo "PREPARE put (int) AS INSERT INTO t VALUES (\$1);"
        echo "PREPARE move (int) AS UPDATE t SET k = (k + 10) % 30 WHERE k = \$1;"
        echo "PREPARE get (int) AS SELECT FROM t WHERE k = \$1 LIMIT 1;"
        for ((i = 0; i < 45; i++)); do
            k=$((i % 3 * 10 + $2))
            echo "EXECUTE put ($k); EXECUTE move ($k); EXECUTE get ($k);"
        done
    } | psql -XAt -v VERBOSITY=verbose -p "$1" >"$DIR/client$2" 2>&1
    touch "$DIR/done$2"
}
client "$primary" 1 &
client "$replica" 2 &
until [ -e "$DIR/done1" ] && [ -e "$DIR/done2" ]; do
    must "$replica" "ALTER TABLE t DETACH PARTITION middle"
    before=$(must "$primary" "SELECT count(*) FROM middle")
    equal "rows of the detached table" "$before" "$(must "$primary" "SELECT count(*) FROM middle")"
    must "$primary" "ALTER TABLE t ATTACH PARTITION middle FOR VALUES FROM (10) TO (20)"
done
equal "other errors than a missing partition" "" "$(grep -h ERROR "$DIR"/client[12] | grep -v '23514: no partition' | sort -u)"
written=$(cat "$DIR"/client[12] | grep -c '^INSERT 0 1')

# A key whose function lies about being immutable is computed once, so the nodes agree. A dump restores honest keys.
must "$replica" "CREATE FUNCTION coin(int) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN random() < 0.5; END';
                 CREATE TABLE tossed (n int) PARTITION BY LIST (coin(n));
                 CREATE TABLE heads PARTITION OF tossed FOR VALUES IN (true);
                 CREATE TABLE tails PARTITION OF tossed FOR VALUES IN (false);
                 INSERT INTO tossed SELECT generate_series(1, 100)"
heads="SELECT string_agg(n::text, ',' ORDER BY n) FROM heads"
equal "rows by a lying key" "$(must "$primary" "$heads")" "$(must "$replica" "$heads")"
must "$primary" "CREATE OR REPLACE FUNCTION coin(int) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN \$1 < 4; END';
                 UPDATE tossed SET n = n"
must "$primary" "CREATE DATABASE restored"
pg_dump -p "$replica" | psql -Xq -v ON_ERROR_STOP=1 -p "$replica" -d restored >/dev/null || fail "the dump does not restore"
equal "restored rows" 1,2,3 "$(psql -XAt -p "$primary" -d restored -c "$heads")"

kill_node $(node_names)
up_again
for port in "$primary" "$replica"; do
    wait_for 20 answers "$port"
    equal "port $port" "$written|$written|0" "$(must "$port" "SELECT count(*), count(DISTINCT id),
        count(*) FILTER (WHERE tableoid::regclass::text <> (ARRAY['low', 'middle', 'high'])[k / 10 + 1]) FROM t")"
done
expect_one_hash
