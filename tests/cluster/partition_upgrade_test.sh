#!/usr/bin/env bash
# partition_upgrade_test.sh: partitions that release 0.6.0 has filled. Pruning finds a row that an earlier result of a corrected
# function has placed, and such results place rows until finalize. Until then, DETACH CONCURRENTLY is one transaction.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

SURNAME="regexp_replace(name, '^(Mr|Mrs)\\s*(.*)\$', '\\2')" # 0.6.0 gives "s Smith" for "Mrs Smith"
SMITHS="SELECT count(*) FROM people WHERE $SURNAME = 'Smith'"
scanned() { must "$P" "EXPLAIN $SMITHS" | grep -oE 'Scan on \w+' | cut -d' ' -f3 | xargs; }
checks_of() { must "$P" "SELECT count(*) FROM pg_constraint WHERE conrelid = '$1'::regclass"; }
expect_smiths() {
    equal "$1, pruned by the planner" 2 "$(must "$P" "$SMITHS")"
    equal "$1, pruned at run time" 2 "$(must "$P" "SELECT count(*) FROM people WHERE $SURNAME = (SELECT 'Smith')")"
}

BIN=$OPT/0.6.0/bin up_installed 3
must "$P" "CREATE TABLE people (name text) PARTITION BY LIST ($SURNAME);
           CREATE TABLE smiths PARTITION OF people FOR VALUES IN ('Smith');
           CREATE TABLE strays PARTITION OF people FOR VALUES IN ('s Smith');
           INSERT INTO people VALUES ('Mr Smith'), ('Mrs Smith');
           CREATE TABLE t (k int) PARTITION BY RANGE (k) (PARTITION low VALUES LESS THAN (10), PARTITION high VALUES LESS THAN (20))"
equal "0.6.0" "Mrs Smith" "$(must "$P" "TABLE strays")"

say "before finalize"
cluster upgrade --to 0.6.1 >/dev/null || fail "upgrade"
expect_smiths "before finalize"
must "$P" "CREATE TABLE browns PARTITION OF people FOR VALUES IN ('Brown')"
must "$P" "ALTER TABLE t DETACH PARTITION low CONCURRENTLY"
equal "CHECKs after one transaction" 0 "$(checks_of low)"
must "$P" "CREATE TABLE words (s text COLLATE \"C\") PARTITION BY LIST (initcap(s));
           CREATE TABLE known PARTITION OF words FOR VALUES IN ('Éa');
           CREATE TABLE others PARTITION OF words DEFAULT"
must "$P" "INSERT INTO words VALUES ('éa'); INSERT INTO people VALUES ('Mrs Smith'); UPDATE strays SET name = name"

say "after a rollback"
cluster upgrade --rollback >/dev/null || fail "rollback"
wait_for 30 all_healthy
equal "rows by the earlier regular expression" 2 "$(must "$P" "SELECT count(*) FROM people WHERE $SURNAME = 's Smith'")"
equal "rows by the earlier initcap" 1 "$(must "$P" "SELECT count(*) FROM words WHERE initcap(s) = 'Éa'")"
must "$P" "DELETE FROM strays; INSERT INTO people VALUES ('Mrs Smith')"
cluster upgrade --to 0.6.1 >/dev/null || fail "the second upgrade"

say "after finalize"
cluster finalize >/dev/null || fail "finalize"
expect_smiths "after finalize"
equal "rows by the corrected initcap" 1 "$(must "$P" "SELECT count(*) FROM words WHERE initcap(s) = 'éA'")"
must "$P" "ALTER TABLE t DETACH PARTITION high CONCURRENTLY"
equal "CHECKs after two transactions" 1 "$(checks_of high)"
must "$P" "CREATE TABLE taylors PARTITION OF people FOR VALUES IN ('Taylor')"
equal "a new partition is pruned" "browns smiths strays" "$(scanned)"
must "$P" "UPDATE people SET name = name"
must "$P" "ALTER TABLE people DETACH PARTITION strays CONCURRENTLY"
equal "CHECKs of a bound that rows may not meet" 0 "$(checks_of strays)"
must "$P" "ALTER TABLE people ATTACH PARTITION strays FOR VALUES IN ('s Smith')"
equal "a partition that was attached again is pruned" "browns smiths" "$(scanned)"
expect_smiths "after the move"
