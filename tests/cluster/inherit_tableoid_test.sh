#!/usr/bin/env bash
# inherit_tableoid_test.sh: a policy holds its table's oid as a constant, which a child's rows must not get.
source "$(dirname "$0")/lib.sh"
up 1
child="CREATE TABLE c () INHERITS (p)"
must "$P" "CREATE TABLE p (a int NOT NULL); CREATE POLICY own ON p USING (tableoid = 'p'::regclass)"
equal "a child under the policy" 0A000 "$(sqlstate_of "$P" "$child")"
must "$P" "DROP POLICY own ON p; CREATE VIEW v AS SELECT tableoid AS source FROM p; $child; INSERT INTO c VALUES (1)"
equal "a view's tableoid" c "$(must "$P" 'SELECT source::regclass FROM v')"
equal "a policy over children" 0A000 "$(sqlstate_of "$P" 'CREATE POLICY own ON p USING (tableoid <> 0)')"
must "$P" "DROP TABLE c"
open_session 1 "$P"
expect 1 "CREATE TEMP TABLE c () INHERITS (p)" "CREATE TABLE"
equal "a policy over another session's child" 0A000 "$(sqlstate_of "$P" 'CREATE POLICY own ON p USING (tableoid <> 0)')"
close_session 1
