#!/usr/bin/env bash
# in_list_upgrade_test.sh: release 0.6.0 gave all values of an IN list one type. Its definitions keep that meaning, and the
# statements and arguments that were valid only so still run.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

MIXED="i IN (f, b)" # for this row, true only if b is rounded to real
ROW="(1, 0, 16777216, 16777217)"

definitions_keep_their_meaning() {
    equal "a view" t "$(must "$P" "TABLE shown")"
    equal "a materialized view" t "$(must "$P" "REFRESH MATERIALIZED VIEW kept; TABLE kept")"
    equal "a check and a generated column" t "$(must "$P" "INSERT INTO checked VALUES $ROW RETURNING g")"
    equal "a policy" 1 "$(must "$P" "SET ROLE reader; SELECT count(*) FROM m")"
    equal "a partition key" matched "$(must "$P" "INSERT INTO parted VALUES $ROW; SELECT DISTINCT tableoid::regclass FROM parted")"
    equal "an index predicate" 23505 "$(sqlstate_of "$P" "INSERT INTO m VALUES $ROW")"
    equal "an index key" 23505 "$(sqlstate_of "$P" "INSERT INTO keyed VALUES $ROW")"
    must "$P" "INSERT INTO m VALUES $ROW ON CONFLICT (id) WHERE $MIXED DO NOTHING"
    must "$P" "INSERT INTO keyed VALUES $ROW ON CONFLICT (($MIXED)) DO NOTHING"
}

# by_bind VALUE STATEMENT: sends :v as a parameter without a type. The statement divides by zero for a wrong answer.
by_bind() { pgbench -np "$P" -M prepared -t 2 -D "v=$1" -f - <<<"$2" >/dev/null || fail "$2 with $1"; }
statements_still_run() {
    equal "a literal that suits only the common type" f "$(must "$P" "SELECT i IN (f, '1.5') FROM (SELECT 1 AS i, 2::real AS f) x")"
    equal "comparisons that deduce two types" "t|bigint" \
        "$(must "$P" "PREPARE p AS SELECT \$1 IN (s, b), pg_typeof(\$1) FROM w; EXECUTE p (5000000000)")"
    equal "another use of the parameter" a "$(must "$P" "PREPARE p AS SELECT \$1 FROM w WHERE v IN (\$1, 'b'); EXECUTE p ('a')")"
    equal "an argument of EXECUTE" "t f" "$(must "$P" "PREPARE p AS SELECT \$1 IN (b, 1, 2) FROM w; EXECUTE p (5000000000); EXECUTE p (3)" | xargs)"
    by_bind 5000000000 "SELECT 1 / count(*) FROM w WHERE :v IN (b, 1, 2)"
    by_bind 1.5 "SELECT 1 / count(*) FROM w WHERE s NOT IN (n, 1, :v)"
    equal "an argument that suits no type" 22P02 "$(sqlstate_of "$P" "PREPARE p AS SELECT s IN (n, 1, \$1) FROM w; EXECUTE p ('x')")"
}

# Each statement takes two values of the sequence, and only the second argument's former type can hold 5000000000.
arguments_run_once() {
    local args="p (nextval('q'), nextval('q') * 0 + 5000000000)" caller
    local prepare="CREATE TEMP SEQUENCE q; PREPARE p AS SELECT \$1::int8 AS n FROM w WHERE \$2 IN (b, 1, 2)"
    equal "the arguments of EXECUTE" "1 2" "$(must "$P" "$prepare; EXECUTE $args; SELECT lastval()" | xargs)"
    for caller in "EXPLAIN ANALYZE" "CREATE TEMP TABLE made AS"; do
        equal "the arguments of $caller" 2 "$(must "$P" "$prepare; $caller EXECUTE $args; SELECT lastval()" | tail -1)"
    done
    equal "an argument that fails by itself" 1 "$(must "$P" "$prepare; DO \$\$BEGIN EXECUTE 'EXECUTE p (1, 1 / (nextval(''q'') - 1))';
        EXCEPTION WHEN division_by_zero THEN END\$\$; SELECT lastval()")"
}

BIN=$OPT/0.6.0/bin up_installed 1
must "$P" "CREATE TABLE m (id int, f real, i int, b bigint); INSERT INTO m VALUES $ROW; CREATE UNIQUE INDEX ON m (id) WHERE $MIXED;
           CREATE INDEX of_others ON m (id) WHERE NOT $MIXED;
           CREATE VIEW shown AS SELECT $MIXED FROM m; CREATE MATERIALIZED VIEW kept AS SELECT $MIXED FROM m;
           CREATE TABLE checked (LIKE m, CHECK ($MIXED), g bool GENERATED ALWAYS AS ($MIXED) STORED);
           CREATE TABLE keyed AS TABLE m; CREATE UNIQUE INDEX ON keyed (($MIXED));
           CREATE TABLE parted (LIKE m) PARTITION BY LIST (($MIXED)); CREATE TABLE matched PARTITION OF parted FOR VALUES IN (true);
           CREATE ROLE reader; GRANT SELECT ON m TO reader; CREATE POLICY p ON m USING ($MIXED); ALTER TABLE m ENABLE ROW LEVEL SECURITY;
           CREATE TABLE w AS SELECT 2::int2 AS s, 5000000000 AS b, 0.5 AS n, 'a'::varchar AS v"
equal "a query of 0.6.0" t "$(must "$P" "SELECT $MIXED FROM m")"
definitions_keep_their_meaning
statements_still_run

for step in "upgrade --to 0.6.1 --accept-downtime" finalize; do
    say "$step"
    read -ra words <<<"$step"
    cluster "${words[@]}" >/dev/null || fail "$step"
    wait_for 30 all_healthy
    equal "a query" f "$(must "$P" "SELECT $MIXED FROM m")"
    equal "a query beside an index with its text" 1 "$(must "$P" "SET enable_seqscan = off; SELECT id FROM m WHERE id = 1 AND NOT $MIXED")"
    definitions_keep_their_meaning
    statements_still_run
    arguments_run_once
done

say "definitions that are written anew"
must "$P" "ALTER TABLE m ADD other int; ALTER TABLE m DROP other; REINDEX TABLE m; ALTER TABLE checked ALTER id TYPE bigint;
           ALTER TABLE keyed ALTER f TYPE real"
definitions_keep_their_meaning
