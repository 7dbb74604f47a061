#!/usr/bin/env bash
# temporary_types_test.sh: the types of pg_temp belong to one session, hold what they are made of, and follow a switchover.
# Nothing permanent can use them. SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 all_healthy
NEXT=$(node_names | grep -vx "$(primary_name)" | head -n 1)
R=$(port_of "$(node_names | grep -vx "$(primary_name)" | tail -n 1)")
must "$R" "CREATE DOMAIN positive AS int CHECK (VALUE > 0); CREATE TYPE level AS ENUM ('a', 'b'); CREATE TYPE lasting AS (n int);
    CREATE FUNCTION fits(int) RETURNS bool LANGUAGE sql IMMUTABLE RETURN \$1 < 10; CREATE DOMAIN code AS varchar(3);
    CREATE FUNCTION cut(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT \$1::code::text';
    CREATE TABLE kept (n int, s text); CREATE UNIQUE INDEX ON kept (cut(s)); CREATE ROLE guest"
MAKE="CREATE TYPE pg_temp.mood AS ENUM ('sad', 'glad'); CREATE DOMAIN pg_temp.digit AS positive CHECK (fits(VALUE));
    CREATE TYPE pg_temp.pair AS (m mood, l level); CREATE TYPE pg_temp.span AS RANGE (SUBTYPE = float8)"

say "nothing permanent uses them"
for statement in "CREATE TABLE t (m mood)" "CREATE TABLE t AS SELECT '{}'::digit[]" "CREATE TABLE t OF pair" \
    "ALTER TABLE kept ALTER n TYPE digit" "ALTER TABLE kept ADD CHECK (n::digit > 0)" "ALTER TABLE kept ALTER n SET DEFAULT 1::digit" \
    "CREATE INDEX ON kept (n) WHERE 'sad'::mood IS NULL" "CREATE DOMAIN d AS mood" "CREATE DOMAIN d AS mood[]" \
    "CREATE DOMAIN d AS text DEFAULT 'sad'::mood" "ALTER DOMAIN positive ADD CHECK ('sad'::mood IS NOT NULL)" "CREATE TYPE c AS (s span)" \
    "ALTER TYPE lasting ADD ATTRIBUTE p pair" "CREATE TYPE r AS RANGE (SUBTYPE = mood)" \
    "CREATE TYPE r AS RANGE (SUBTYPE = int, MULTIRANGE_TYPE_NAME = pg_temp.rs)" "CREATE FUNCTION f(mood) RETURNS int RETURN 1" \
    "CREATE FUNCTION f() RETURNS span_multirange LANGUAGE sql AS 'SELECT NULL::span_multirange'" \
    "CREATE FUNCTION f() RETURNS text RETURN 'sad'::mood" "CREATE AGGREGATE g(digit) (SFUNC = array_append, STYPE = digit[])" \
    "CREATE CAST (mood AS int) WITH INOUT" "CREATE CAST (level AS mood) WITH INOUT" "CREATE VIEW public.v AS SELECT 'sad'::mood" \
    "CREATE MATERIALIZED VIEW v AS SELECT 'sad'::mood::text" "CREATE POLICY p ON kept USING (s::mood = 'sad')" "CREATE TYPE pg_temp.shell" \
    "CREATE FUNCTION pg_temp.f(mood) RETURNS int RETURN 1; CREATE OPERATOR !! (RIGHTARG = mood, FUNCTION = pg_temp.f)"; do
    equal "$statement" 0A000 "$(sqlstate_of "$R" "$MAKE; $statement")"
done

say "an index does not see them"
must "$R" "INSERT INTO kept VALUES (1, 'abcd')"
equal "a key" 23505 "$(sqlstate_of "$R" "CREATE DOMAIN pg_temp.code AS varchar(1); INSERT INTO kept VALUES (2, 'abce')")"

say "other sessions"
open_session 1 "$R"
expect 1 "$MAKE; GRANT USAGE ON TYPE mood TO guest" CREATE
equal "their catalog" "" "$(must "$(port_of "$(primary_name)")" "SELECT typname FROM pg_type WHERE typname ~ 'mood|digit|pair|span'")"
for statement in "DROP DOMAIN positive CASCADE" "DROP TYPE level CASCADE" "DROP FUNCTION fits CASCADE" "DROP ROLE guest"; do
    equal "$statement" 2BP01 "$(sqlstate_of "$R" "$statement")"
done

say "a switchover"
expect 1 "CREATE TEMP TABLE t (m mood PRIMARY KEY, d digit, p pair, s span); INSERT INTO t VALUES ('glad', 2, '(sad,b)', '[1,2)');
    DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT t, ROW(m, ARRAY[s]) AS r, p FROM t; PREPARE p (mood) AS SELECT d FROM t WHERE m = \$1" CREATE
LOOK="TABLE t; FETCH FIRST IN c; EXECUTE p ('glad')"
ask 1 "$LOOK"
SEEN=$GOT
[[ $SEEN != *ERROR* ]] || fail "$SEEN"
cluster switchover --to "$NEXT" >/dev/null || fail "switchover"
ask 1 "$LOOK"
equal "after it" "$SEEN" "$GOT"
expect 1 "SELECT 10::digit" "ERROR:  23514"
expect 1 "ALTER TYPE mood ADD VALUE 'calm' BEFORE 'glad'; SELECT enum_range(NULL::mood)" "ALTER TYPE; enum_range; {sad,calm,glad}"
equal "what they are made of" 2BP01 "$(sqlstate_of "$R" "DROP TYPE level CASCADE")"
equal "a rule for their rows" 2BP01 "$(sqlstate_of "$R" "ALTER DOMAIN positive ADD CHECK (VALUE > 5)")"

say "a failover"
for session in 2 3 4; do open_session $session "$R"; done
expect 2 "$MAKE; DROP TYPE pair, mood, digit, span" CREATE
expect 3 "$MAKE; DISCARD TEMP" CREATE
expect 4 "BEGIN; $MAKE; SELECT 'sad'::mood, '{1}'::digit[]" BEGIN
expect_one_hash
kill_node "$NEXT"
for session in 2 3; do expect $session "INSERT INTO kept VALUES ($session, '$session')" "INSERT 0 1"; done
expect 4 "SELECT '(glad,a)'::pair; COMMIT" "pair; (glad,a); (1 row); COMMIT"
send 1 "SELECT 'sad'::mood"
last_words 1
[[ $GOT == *57P01* ]] || fail "a session goes on without its types: $GOT"
