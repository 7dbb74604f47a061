#!/usr/bin/env bash
# overload_upgrade_test.sh: release 0.6.0 chose among overloads by base types, and a function before a cast. Its definitions keep
# their functions, and the statements that were valid only so still run.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

choices_hold() {
    equal "a default and a check" "2|a@b@x" "$(must "$P" "TRUNCATE t; INSERT INTO t VALUES (2) RETURNING *")"
    equal "a view" "2|a@b@x" "$(must "$P" "TABLE shown")"
    equal "a function's body" 2 "$(must "$P" "SELECT body(2)")"
    must "$P" "CREATE INDEX ON t ((abs(p) + 1))"
}

BIN=$OPT/0.6.0/bin up_installed 1
must "$P" "CREATE DOMAIN positive AS int CHECK (VALUE > 0); CREATE DOMAIN email AS text;
           CREATE FUNCTION abs(positive) RETURNS text LANGUAGE sql AS 'SELECT NULL';
           CREATE FUNCTION email(text) RETURNS text LANGUAGE sql AS 'SELECT \$1 || ''@x''';
           CREATE FUNCTION body(positive) RETURNS int LANGUAGE sql AS 'SELECT abs(\$1)';
           CREATE TABLE t (p positive CHECK (abs(p) IS NOT NULL), e text DEFAULT email('a@b'));
           CREATE VIEW shown AS SELECT abs(p), email('a@b') FROM t"
choices_hold

for step in "upgrade --to 0.6.1 --accept-downtime" finalize; do
    say "$step"
    read -ra words <<<"$step"
    cluster "${words[@]}" >/dev/null || fail "$step"
    wait_for 30 all_healthy
    equal "a query" "|a@b" "$(must "$P" "SELECT abs(p), email('a@b') FROM t")"
    choices_hold
done
