#!/usr/bin/env bash
# wide_rows_test.sh: rows of 1,600 columns beside writers, on replicas, after kill -9, in a snapshot, a backup and a dump.
# The keys are made after the rows, as when a dump is loaded, so the first versions have no copies of them.
source "$(dirname "$0")/lib.sh"

each() { seq -s , -f "$1" "$2" "$3"; }
digest() { must "$1" "SET enable_seqscan = ${2:-on}; SELECT count(*), md5(string_agg(w::text, '' ORDER BY id)) FROM w WHERE c1600 > 0"; }
same_rows() {
    local port
    for port in $(all_ports); do
        equal "port $port: rows" "$1" "$(digest "$port")"
        equal "port $port: rows by the index" "$1" "$(digest "$port" off)"
    done
    expect_one_hash
}

up 3
export PGOPTIONS="$PGOPTIONS -c client_min_messages=warning"
R=$(all_ports | grep -vx "$P" | head -n 1)
must "$R" "CREATE TABLE w (id int, $(each 'c%g int' 2 1600))"
for id in $(seq 200); do seq -s , "$id" $((id + 1599)); done >"$WORK/rows.csv"
must "$R" "COPY w FROM STDIN CSV" <"$WORK/rows.csv"
must "$R" "COPY (TABLE w ORDER BY id) TO STDOUT CSV" | cmp - "$WORK/rows.csv" || fail "COPY"
must "$R" "ALTER TABLE w ADD PRIMARY KEY (id); CREATE TABLE child (id int REFERENCES w)"

say "a result of 1,664 columns, each with a format of its own"
python3 - "$R" <<'PY' || fail "1,664 formats"
import socket, struct, sys
def message(kind, body):
    return kind + struct.pack("!i", len(body) + 4) + body
query = b"SELECT *, " + b",".join([b"7"] * 64) + b" FROM w WHERE id = 1"
link = socket.create_connection(("127.0.0.1", int(sys.argv[1])), 30)
link.sendall(message(b"", b"\0\3\0\0user\0postgres\0\0") + message(b"P", b"\0" + query + b"\0\0\0")
             + message(b"B", b"\0" * 6 + struct.pack("!h", 1664) + b"\0\1" * 1664)
             + message(b"E", b"\0" * 5) + message(b"S", b"") + message(b"X", b""))
row = b"".join(struct.pack("!ii", 4, n) for n in [*range(1, 1601), *[7] * 64])
sys.exit(message(b"D", struct.pack("!h", 1664) + row) not in link.makefile("rb").read())
PY

say "an update that keeps the key does not hold up a foreign key, and one that waits sees the new row"
open_session 1 "$P"
open_session 2 "$R"
expect 1 "BEGIN; UPDATE w SET c2 = 1000 WHERE id = 1" BEGIN
must "$P" "SET lock_timeout = '20s'; INSERT INTO child VALUES (1)"
send 2 "UPDATE w SET c2 = c2 + c1599 WHERE id = 1 RETURNING c2"
wait_for 30 sessions_are "$P" 1 "wait_event_type = 'Lock'"
expect 1 COMMIT COMMIT
answer 2
equal "the second update" "c2; 2599; (1 row); UPDATE 1" "$GOT"
close_session 1
close_session 2
must "$P" "DROP TABLE child"

say "writers, index builds and vacuum"
cat >"$WORK/fight.sql" <<'SQL'
\set a random(1, 20)
\set b random(1, 20)
UPDATE w SET c3 = c3 + 1, c1600 = c1600 + 1000 WHERE id = :a;
BEGIN;
UPDATE w SET c3 = 0, c1600 = c1600 + 5000 WHERE id = :b;
ROLLBACK;
SQL
before=$(must "$P" "SELECT sum(c3) FROM w")
timeout 120 pgbench -n -p "$P" -c 4 -t 100 -M prepared --random-seed "$RANDOM" -f "$WORK/fight.sql" >"$WORK/fight.out" 2>&1 &
fight=$!
HELPERS+=("$fight")
must "$P" "CREATE UNIQUE INDEX CONCURRENTLY ON w (c1600)"
must "$P" "VACUUM w"
wait "$fight" || fail "the clients: $(cat "$WORK/fight.out")"
equal "updates" $((before + 400)) "$(must "$R" "SELECT sum(c3) FROM w")"
rows=$(digest "$P")
kill_node n1 n2 n3
up_again
wait_for 30 all_healthy
must "$P" "VACUUM ANALYZE w"
same_rows "$rows"

say "a snapshot, and a dropped column"
must "$P" "CREATE SNAPSHOT early"
must "$P" "ALTER TABLE w DROP c800"
rest=$(digest "$P")
must "$P" "VACUUM FULL w"
same_rows "$rest"
must "$P" "RESTORE SNAPSHOT early"
same_rows "$rows"

say "a backup and a dump"
"$BIN/rusty-db-backup" --port "$P" --type full --output "$WORK/backup" --verify >"$WORK/said" 2>&1 || fail "$(cat "$WORK/said")"
must "$P" "CREATE DATABASE again"
pg_dump -p "$R" | psql -Xq -v ON_ERROR_STOP=1 -p "$R" again >/dev/null || fail "pg_dump"
equal "rows of the dump" "$rows" "$(PGDATABASE=again digest "$R")"
must "$P" "CREATE DATABASE clone TEMPLATE again"
equal "rows of a copied database" "$rows" "$(PGDATABASE=clone digest "$R")"
