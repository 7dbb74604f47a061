#!/usr/bin/env bash
# drop_elsewhere_test.sh: a DROP finds the users of a type that another primary has made, and those that a
# restored snapshot has brought back, although the node has looked for users before.
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 all_healthy
lead() { primary_is "$1" || cluster --switchover --from "$(primary_name)" --to "$1" >/dev/null || fail "switchover"; }

lead n1
must "$P" "CREATE TYPE mood AS ENUM (); CREATE TYPE unused AS ENUM (); DROP TYPE unused"
lead n2
must "$P" "CREATE TABLE t (m mood)"
lead n1
equal "a user from another primary" 2BP01 "$(sqlstate_of "$P" "DROP TYPE mood")"

must "$P" "CREATE SNAPSHOT s"
lead n2
must "$P" "DROP TABLE t"
lead n1
must "$P" "DROP TYPE mood"
must "$P" "RESTORE SNAPSHOT s"
equal "a user from a snapshot" 2BP01 "$(sqlstate_of "$P" "DROP TYPE mood")"
