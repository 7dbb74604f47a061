#!/usr/bin/env bash
# before_finalize_test.sh: what release 0.6.0 could not use after a rollback is refused until finalize, and the refusal says so.
# What that release can use is accepted, and keys keep its results.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

WAITING=(
    "CREATE VIEW v1 AS SELECT pg_sleep(0)::text"
    "CREATE VIEW v2 AS SELECT (r).f1 FROM (SELECT (SELECT ROW(1, 2)) AS r) x"
    "CREATE VIEW v3 AS SELECT regexp_replace(s, s, '', 1, 1, 'e') FROM t"
    "CREATE VIEW v4 AS SELECT * FROM regexp_matches('a', '(?e)a')"
    "CREATE VIEW v5 AS SELECT s ~ ANY ('{a,(?b)a}') FROM t"
    "CREATE VIEW v6 AS SELECT to_jsonb(s) @? '\$ ? (@ like_regex \"(?<=x.*)y\")' FROM t"
    "ALTER TABLE t ADD CHECK (s !~ '(?<=x.*)y')"
    "CREATE POLICY p ON t USING (s ~ '(?b)a')"
    "CREATE INDEX ON t ((s ~ '(?<=x.*)y'))"
    "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT pg_column_size(1)'"
    "ALTER SYSTEM SET wal.mark_sync_interval_ms = 20"
)
waits() { refused 'HINT: .*rusty-db-cluster finalize' psql -Xp "$P" -c "$1"; }

BIN=$OPT/0.6.0/bin up_installed 1
must "$P" "CREATE TABLE t (s text); CREATE TABLE patterns (s text); CREATE INDEX ON patterns (('a' ~ s));
           CREATE TABLE unusable (a int, s text, g bool GENERATED ALWAYS AS (s ~ '(?b)a') STORED);
           CREATE TABLE keys (s text); CREATE UNIQUE INDEX ON keys (regexp_instr(s, 'a', 1, 1, 0, '', 1));
           INSERT INTO keys VALUES ('a');
           CREATE TABLE w (a int, b int); CREATE VIEW whole AS SELECT count(w) FROM w"
cluster upgrade --to 0.6.1 --accept-downtime >/dev/null || fail "upgrade"
wait_for 30 all_healthy

say "before finalize"
for statement in "${WAITING[@]}" "INSERT INTO patterns VALUES ('(?b)a')" "ALTER TABLE w DROP a" "ALTER TABLE w ALTER a TYPE text"; do
    waits "$statement"
done
refused 'HINT: +Use DROP ... CASCADE' psql -Xp "$P" -c "CREATE VIEW reader AS SELECT a FROM w; ALTER TABLE w DROP a"
refused 'duplicate key' psql -Xp "$P" -c "INSERT INTO keys VALUES ('ba')" # both keys are 0 in release 0.6.0
must "$P" "CREATE VIEW accepted AS SELECT s ~ '(?<=x)y' AS a, s ~ '(' AS b, regexp_like(s, '(?b)', 'q') AS c, s || pg_sleep(0) AS d FROM t;
           ALTER TABLE unusable DROP a"
must "$P" "ALTER SYSTEM RESET wal.mark_sync_interval_ms"

say "after finalize"
cluster finalize >/dev/null || fail "finalize"
for statement in "${WAITING[@]}"; do
    must "$P" "$statement"
done
must "$P" "CREATE OR REPLACE VIEW whole AS SELECT count(w) FROM w; ALTER TABLE w DROP a"
