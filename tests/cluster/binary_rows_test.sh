#!/usr/bin/env bash
# binary_rows_test.sh: a field of a binary row may have the type number 0, which release 0.6.0 accepts and PostgreSQL refuses.
source "$(dirname "$0")/lib.sh"

up 1
must "$P" "CREATE TYPE single AS (n int); CREATE TABLE t (r single)" >/dev/null
# A bytea carries the bytes: one field, its type, its size and its value.
psql -Xp "$P" -c "COPY (SELECT decode('00000001 00000000 00000004 00000007', 'hex')) TO STDOUT (FORMAT binary)" >"$WORK/row" ||
    fail "writing the file"
must "$P" "\\copy t FROM '$WORK/row' (FORMAT binary)" >/dev/null
equal "the row" "(7)" "$(must "$P" "TABLE t")"
