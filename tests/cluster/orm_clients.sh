#!/usr/bin/env bash
# orm_clients.sh: six ORMs and two drivers (clients/) make tables, change, query and reflect them, through a
# replica of three nodes and at the primary. By hand: needs Node.js, a JDK, and Debian's python3-django,
# python3-sqlalchemy, python3-alembic, python3-asyncpg, python3-psycopg2, ruby-activerecord, ruby-pg and
# libpostgresql-jdbc-java. It installs Knex, Sequelize and TypeORM with npm into the build folder.
# SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
FIRST=${PORT:-15980}
export NODE_PATH=$BUILD/npm/node_modules CLASSPATH=/usr/share/java/postgresql.jar
declare -A RUNS=([py]=/usr/bin/python3 [rb]=/usr/bin/ruby [js]=node [java]=java)

[ -d "$NODE_PATH" ] || npm install --silent --prefix "$BUILD/npm" --ignore-scripts knex@3 sequelize@6 typeorm@0.3 pg@8 || fail "npm install"
cluster local up --nodes 3 --dir "$DIR" --port "$FIRST" >"$WORK/up" || fail "$(cat "$WORK/up")"
for port in $((FIRST + 1)) "$FIRST"; do
    for client in "$ROOT"/tests/cluster/clients/*.*; do
        psql -q -p "$port" -c 'DROP SCHEMA public CASCADE' -c 'CREATE SCHEMA public' 2>/dev/null
        timeout 120 "${RUNS[${client##*.}]}" "$client" "$port" >"$WORK/said" 2>&1 || fail "$(basename "$client") at port $port: $(tail -n 40 "$WORK/said")"
        say "$(basename "$client") at port $port: ok"
    done
done
