# liquibase.sh: Liquibase updates, generates a changelog from the database, and drops everything.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(default-jre-headless)
NPM=(liquibase@4.28.1)
export LIQUIBASE_ANALYTICS_ENABLED=false

liquibase() {
    bash "$PACKAGES/node_modules/liquibase/dist/liquibase/liquibase" --url "jdbc:postgresql://$PGHOST:$PGPORT/$PGDATABASE" \
        --username "$PGUSER" --password "$PGPASSWORD" "$@"
}

prepare() {
    cat >changes.yaml <<'END'
databaseChangeLog:
- changeSet:
    id: 1
    author: tester
    changes:
    - createTable:
        tableName: person
        columns:
        - column: {name: id, type: int, autoIncrement: true, constraints: {primaryKey: true}}
        - column: {name: user, type: varchar(50)}
    - createIndex: {tableName: person, indexName: by_user, columns: [{column: {name: user}}]}
    - insert: {tableName: person, columns: [{column: {name: user, value: x}}]}
END
}

work() {
    liquibase --changelog-file changes.yaml update
    liquibase --changelog-file "$ROUND.yaml" generate-changelog
    grep by_user "$ROUND.yaml"
    liquibase drop-all
}
