# dbmate.sh: dbmate migrates, dumps the schema and rolls back.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(dbmate@2.36.0)

work() {
    export DATABASE_URL="$DATABASE_URL?sslmode=disable"
    mkdir -p db/migrations
    printf -- '-- migrate:up\nCREATE TABLE t%s (id serial PRIMARY KEY);\n-- migrate:down\nDROP TABLE t%s;\n' "$ROUND" "$ROUND" \
        >"db/migrations/${ROUND}_table.sql"
    dbmate up
    grep "CREATE TABLE public.t$ROUND" db/schema.sql
    dbmate rollback
    shows 'Pending: 1' dbmate status
    dbmate migrate
}
