#!/usr/bin/env bash
# unnoticed.sh [--kills N (200)] [--hangs N (50)] [--stops N (20)] [--switchovers N (200)]:
# psycopg, JDBC and node-postgres (unnoticed/) work without any retry while the primary is lost.
# A client on rows of its own must see no error, and one that competes only 40001.
# The tables must then hold exactly what was acknowledged. By hand: needs Node.js with the package pg in NODE_PATH, a JDK, and
# Debian's python3-psycopg and libpostgresql-jdbc-java.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
declare -A rounds=([--kills]=200 [--hangs]=50 [--stops]=20 [--switchovers]=200)
while [ $# -gt 0 ]; do rounds[$1]=$2 && shift 2; done
HERE=$ROOT/tests/cluster/unnoticed

up 3
psql -Xq -v ON_ERROR_STOP=1 -p "$P" -f "$HERE/schema.sql" || fail "the schema"
javac -cp /usr/share/java/postgresql.jar -d "$WORK" "$HERE/Writers.java" || fail "javac"
python3 -B "$HERE/trial.py" "$BIN/rusty-db-cluster" "$DIR" "$WORK" \
    "${rounds[--kills]}" "${rounds[--hangs]}" "${rounds[--stops]}" "${rounds[--switchovers]}" || fail "the trial"
expect_one_hash
