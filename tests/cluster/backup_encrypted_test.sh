#!/usr/bin/env bash
# backup_encrypted_test.sh: backups and archived log of an encrypted node show no plain text and need their key.
# One table comes back from them, and an export loads into RustyDB and PostgreSQL.
source "$(dirname "$0")/backup_lib.sh"
shows() { grep -rqaF confidential "$@"; }
new_key >"$WORK/old.key"
new_key >"$WORK/new.key"
cp "$WORK/old.key" "$WORK/master.key"
mkdir "$B/log"
DATA=$DIR/n1/data
up 1
fill "$P" 100
ok rusty-db-backup --type full --output "$WORK/plain"
shows "$WORK/plain" || fail "the test cannot see plain text"
ok rusty-db-backup --type full --output "$B/asked" --encrypt --key-file "$WORK/old.key" --verify

say "a restore encrypts a node"
stop_all
configure n1 storage 'encryption_enabled = true' "encryption_key_file = \"$WORK/master.key\""
configure n1 wal "$(archive_into "$B/log")"
ok rusty-db-restore --input "$WORK/plain" --data-dir "$DATA" --force
up_again
ok rusty-db-backup --type full --output "$B/full" --verify
said 'encrypted, verified'
must "$P" "INSERT INTO t (words) VALUES ('confidential, too')"
ok rusty-db-backup --type incremental --output "$B/more" --verify --home "$DIR/n1" --threads 2
must "$P" "INSERT INTO t (words) VALUES ('confidential, only in the log')"
before_drop=$(must "$P" "SELECT clock_timestamp()")
must "$P" "DROP TABLE t"

say "keys"
stop_all
! shows "$B" "$DATA" || fail "plain text in $(grep -rlaF confidential "$B" "$DATA")"
refused 'no master key' rusty-db-backup --verify "$B/full"
cp "$WORK/new.key" "$WORK/master.key"
refused 'none of the master keys' rusty-db-restore --input "$B/more" --data-dir "$DATA" --force
ok rusty-db-restore --input "$B/more" --data-dir "$DATA" --force --key-file "$WORK/old.key" --archive-dir "$B/log" --verify
! shows "$DATA" || fail "plain text in the restored directory"
up_again
equal "the dropped table" 42P01 "$(sqlstate_of "$P" 'TABLE t')"

say "one table"
# The variables of the running instance, as a container has them, must not reach the scratch node.
ok env RUSTYDB_PATHS_DATA_DIR="$DATA" RUSTYDB_SERVER_LISTEN_PORT="$P" PGDATABASE=other \
    rusty-db-restore --input "$B/more" --key-file "$WORK/old.key" --table t --output "$WORK/t.sql" \
    --archive-dir "$B/log" --recovery-target-time "$before_drop"
! grep certificate "$WORK/said" || fail "the certificates of the scratch node were mentioned"
[ ! -e "$WORK/t.sql.scratch" ] || fail "the scratch folder is left"
ok rusty-db-cli --file "$WORK/t.sql"
equal "rows" 102 "$(must "$P" 'SELECT count(*) FROM t')"
must "$P" "INSERT INTO t (words) VALUES (E'its sequence; goes ''on''\n\\\\restrict')"

say "export"
must "$P" "CREATE TABLE parted (a text) PARTITION BY LIST (a); CREATE TABLE \"All rows\" PARTITION OF parted DEFAULT;
    INSERT INTO parted VALUES ('in a partition')"
ok rusty-db-export --table 'PUB*."part"e?' --table t
said 'in a partition'
said 'confidential, too'
refused 'No space left' sh -c 'rusty-db-export --table parted >/dev/full'
refused 'no matching tables' rusty-db-export --table t --table nosuch
must "$P" "DROP TABLE parted"
digest="SELECT md5(string_agg(t::text, '' ORDER BY id)), (SELECT md5(v) FROM long_values) FROM t"
wanted=$(must "$P" "$digest")
must "$P" "CREATE ROLE clerk LOGIN PASSWORD 'secret'; ALTER TABLE t OWNER TO clerk; CREATE POLICY own ON t TO clerk USING (id > 1)"
ok rusty-db-export --output "$WORK/all.sql"
! grep -q SCRAM "$WORK/all.sql" || fail "the export has a password's verifier"
ok rusty-db-export --schema-only --role-passwords
said SCRAM
must "$P" "DROP TABLE t, long_values; DROP ROLE clerk"
ok rusty-db-cli <"$WORK/all.sql"
equal "rows in RustyDB" "$wanted" "$(must "$P" "$digest")"
PG=/usr/lib/postgresql/15/bin
as_postgres() { if [ "$(id -u)" = 0 ]; then (cd / && runuser -u postgres -- "$@"); else "$@"; fi; }
also_clean_up() { as_postgres "$PG/pg_ctl" -D "$WORK/pg/data" -m immediate stop >/dev/null 2>&1; }
chmod 711 "$WORK" && mkdir -m 777 "$WORK/pg"
as_postgres "$PG/initdb" -D "$WORK/pg/data" -U postgres -A trust -E UTF8 --no-sync >/dev/null || fail initdb
as_postgres "$PG/pg_ctl" -D "$WORK/pg/data" -l "$WORK/pg/log" -o "-p $((P + 4)) -k '' -h 127.0.0.1 -F" -w start >/dev/null ||
    fail "starting PostgreSQL"
ok psql -Xq -v ON_ERROR_STOP=1 -p $((P + 4)) -f "$WORK/all.sql"
equal "rows in PostgreSQL" "$wanted" "$(must $((P + 4)) "$digest")"
