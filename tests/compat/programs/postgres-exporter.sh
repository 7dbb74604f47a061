# postgres-exporter.sh: Prometheus' postgres_exporter scrapes without an error.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
UNPACKED=(prometheus-postgres-exporter)

serve() {
    DATA_SOURCE_NAME="$DATABASE_URL?sslmode=disable" "$PACKAGES/usr/bin/prometheus-postgres-exporter" --web.listen-address "127.0.0.1:$HTTP_PORT"
}

work() {
    http /metrics >metrics
    grep -x 'pg_up 1' metrics
    grep -x 'pg_exporter_last_scrape_error 0' metrics
    grep '^pg_stat_database_xact_commit.*datname="app"' metrics
}
