#!/usr/bin/env bash
# analytic.sh [--parcels N] [--runs N]: 22 analytic questions (analytic.sql) to a parcel service of N
# parcels (600,000), put to a RustyDB node and to a PostgreSQL 15 in turn. Prints the least processor time of N runs (3)
# of each, and the geometric mean of the ratios. Status 1 if an answer differs.
# Run as root. SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/questions.sh"
parcels=600000 runs=3
while [ $# -gt 0 ]; do
    case $1 in
    --parcels) parcels=$2; shift 2 ;;
    --runs) runs=$2; shift 2 ;;
    *) sed -n '2,5s/^# //p' "$0" >&2; exit 2 ;;
    esac
done

# fill PORT: what looks like chance is a number's remainder, so that both hold the same.
fill() {
    psql -X -q -p "$1" -v ON_ERROR_STOP=1 -v parcels="$parcels" <<'SQL'
CREATE TABLE area (id int PRIMARY KEY, name text NOT NULL);
CREATE TABLE town (id int PRIMARY KEY, area int NOT NULL, name text NOT NULL);
CREATE TABLE depot (id int PRIMARY KEY, town int NOT NULL, name text NOT NULL);
CREATE TABLE driver (id int PRIMARY KEY, town int NOT NULL, name text NOT NULL);
CREATE TABLE client (id int PRIMARY KEY, town int NOT NULL, name text NOT NULL, balance numeric(12, 2) NOT NULL);
CREATE TABLE item (id int PRIMARY KEY, kind text NOT NULL, grams int NOT NULL, name text NOT NULL);
CREATE TABLE stock (depot int, item int, amount int NOT NULL, cost numeric(12, 2) NOT NULL, PRIMARY KEY (depot, item));
CREATE TABLE shipment (id int PRIMARY KEY, client int NOT NULL, driver int NOT NULL, booked date NOT NULL, due date NOT NULL,
    state text NOT NULL, note text NOT NULL);
CREATE TABLE parcel (shipment int, line int, item int NOT NULL, depot int NOT NULL, amount int NOT NULL, price numeric(12, 2) NOT NULL,
    rebate numeric(4, 2) NOT NULL, sent date NOT NULL, arrived date NOT NULL, came_back boolean NOT NULL, PRIMARY KEY (shipment, line));
INSERT INTO area SELECT i, (ARRAY['coast', 'hills', 'lakes', 'plain', 'woods'])[i] FROM generate_series(1, 5) i;
INSERT INTO town SELECT i, 1 + i % 5, 'town ' || i FROM generate_series(1, 30) i;
INSERT INTO depot SELECT i, 1 + i * 7 % 30, 'depot ' || i FROM generate_series(1, 60) i;
INSERT INTO driver SELECT i, 1 + i * 11 % 30, 'driver ' || i * 37 % 1009 FROM generate_series(1, 1000) i;
INSERT INTO client SELECT i, 1 + i * 13 % 30, 'client ' || i, i::bigint * 7919 % 1100000 / 100.0 - 1000 FROM generate_series(1, :parcels / 40) i;
INSERT INTO item SELECT i, (ARRAY['glass', 'paper', 'tools', 'wine', 'wool', 'toys', 'tea'])[1 + i * 5 % 7], 50 + i * 97 % 4000, 'item ' || i
    FROM generate_series(1, :parcels / 30) i;
INSERT INTO stock SELECT DISTINCT ON (1, 2) 1 + ((i * 4 + n) * 48271::bigint + 5) % 2147483647 * 69621 % 2147483647 % 60, i, 1 + (i + n * 31) % 500, 1 + ((i * 4 + n) * 48271::bigint + 77) % 2147483647 * 69621 % 2147483647 % 9000 / 100.0
    FROM generate_series(1, :parcels / 30) i, generate_series(0, 3) n ORDER BY 1, 2, 3, 4;
INSERT INTO shipment SELECT i, 1 + ((i) * 48271::bigint + 1) % 2147483647 * 69621 % 2147483647 % (:parcels / 40), 1 + ((i) * 48271::bigint + 222) % 2147483647 * 69621 % 2147483647 % 1000, day, day + 4 + i % 7,
    (ARRAY['open', 'brought', 'brought', 'dropped'])[1 + ((i) * 48271::bigint + 3333) % 2147483647 * 69621 % 2147483647 % 4],
    (ARRAY['please', 'ring', 'leave', 'hand'])[1 + i % 4] || ' ' || (ARRAY['at the door', 'be careful', 'careful at the door', 'in the yard'])[1 + i / 5 % 4]
    FROM (SELECT i, date '2020-01-01' + (((i) * 48271::bigint + 44444) % 2147483647 * 69621 % 2147483647 % 1461)::int AS day FROM generate_series(1, :parcels / 4) i) x;
INSERT INTO parcel SELECT s, n, 1 + ((s * 8 + n) * 48271::bigint + 9) % 2147483647 * 69621 % 2147483647 % (:parcels / 30), 1 + ((s * 8 + n) * 48271::bigint + 88) % 2147483647 * 69621 % 2147483647 % 60, 1 + ((s * 8 + n) * 48271::bigint + 777) % 2147483647 * 69621 % 2147483647 % 20, 1 + ((s * 8 + n) * 48271::bigint + 6666) % 2147483647 * 69621 % 2147483647 % 50000 / 100.0,
    (s + n) % 11 / 100.0, booked + 1 + n % 3, booked + 2 + n % 3 + (((s * 8 + n) * 48271::bigint + 55555) % 2147483647 * 69621 % 2147483647 % 14)::int, ((s * 8 + n) * 48271::bigint + 31) % 2147483647 * 69621 % 2147483647 % 23 = 0
    FROM (SELECT id AS s, booked FROM shipment) x, generate_series(1, 7) n WHERE n <= 1 + s % 7;
CREATE INDEX ON shipment (client);
CREATE INDEX ON shipment (driver);
CREATE INDEX ON parcel (item);
CREATE INDEX ON stock (item);
ANALYZE;
SQL
}

compare_questions "$ROOT/tests/bench/analytic.sql" "$runs"
