#!/usr/bin/env bash
# console_test.sh: rusty-db-cli prints rows byte for byte as psql does, runs backslash commands in scripts, and is an
# editor with history, completion and Ctrl-C at a terminal (console_client.py).
source "$(dirname "$0")/lib.sh"
up 1
cli() { timeout 60 "$BIN/rusty-db-cli" "$@"; }
# says STATUS PATTERN TEXT: the text on standard input ends with that status, and the output, as one line, matches.
says() {
    local got
    got=$(cli <<<"$3" 2>&1)
    equal "the status of $3 ($got)" "$1" $?
    grep -qE -- "$2" <<<"${got//$'\n'/ }" || fail "$3: no \"$2\" in: $got"
}
must "$P" "CREATE TABLE customers (id serial PRIMARY KEY, surname text NOT NULL DEFAULT 'x');
    CREATE TABLE customs (customer int REFERENCES customers); CREATE INDEX by_surname ON customers (surname);
    CREATE SCHEMA shop; CREATE TABLE shop.\"Größe\" (a int); CREATE VIEW a_view AS SELECT 1 AS one;
    CREATE MATERIALIZED VIEW a_copy AS SELECT 1; CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql AS 'SELECT 2 * n'"

# ---- formats ----
cat >"$WORK/rows.sql" <<'SQL'
SELECT * FROM (VALUES (1, 'größe 日本', 1.5, true), (-200, NULL, NULL, NULL)) t (id, "a long name", n, b);
SELECT E'two\nlines' AS "name on
two lines", 7 AS n, E'a\tb\r\x1b[2J,"' AS control, E'x\ny\nz' AS last, 8 AS m;
SELECT 1 AS none WHERE false;
SQL
for options in '' -t '-o csv' '-t -o csv'; do
    # shellcheck disable=SC2086
    diff <(PGCLIENTENCODING=UTF8 psql -X -p "$P" ${options/-o csv/--csv} -f "$WORK/rows.sql") <(cli $options -f "$WORK/rows.sql") >&2 ||
        fail "not as psql with \"$options\""
done
query=$(head -n 1 "$WORK/rows.sql")
diff <(PGCLIENTENCODING=UTF8 psql -X -p "$P" -x -c "$query") <(cli -x -c "$query") >&2 || fail "not as psql with -x"
equal "NULL and the empty text in CSV" ',""' "$(cli -t -o csv -c "SELECT NULL, ''")"

# ---- commands ----
says 0 'public \| a_copy +\| materialized view.*a_view +\| view.*customers_id_seq \| sequence.*shop +\| Größe +\| table' '\d'
says 0 'customers.*customs.*\(2 rows\).*Größe.*\(1 row\).*\(0 rows\)' $'\\dt CUSTOM*\n\\dt shop.*;\n\\dt custom_'
# Any role that may create a function could have these run as the console's user.
must "$P" "CREATE FUNCTION format(text, name, name) RETURNS text LANGUAGE sql AS 'SELECT (1 / 0)::text';
    CREATE FUNCTION format(text, name, text) RETURNS text LANGUAGE sql AS 'SELECT (1 / 0)::text';
    CREATE FUNCTION format(text, regclass, name, text) RETURNS text LANGUAGE sql AS 'SELECT (1 / 0)::text';
    CREATE FUNCTION quote_ident(name) RETURNS text LANGUAGE sql AS 'SELECT (1 / 0)::text'"
says 0 "surname \| text +\| not null \| 'x'.*Indexes:.*by_surname.*Constraints:.*PRIMARY KEY.*Referenced by: +customs" '\d customers'
says 0 'by_surname.*a_view.*a_copy.*_seq.*twice +\| n integer +\| integer.*shop.*postgres \| t.*Owner.*postgres' \
    "$(printf '\\%s\n' di dv dm ds df dn du l)"
must "$P" "CREATE TABLE parted (n int) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF parted DEFAULT;
    CREATE POLICY few ON part USING (n < 9); GRANT SELECT ON part TO PUBLIC; CREATE TYPE mood AS ENUM ()"
says 0 'key: +LIST \(n\).*Partitions: +part DEFAULT.*of: +parted DEFAULT.*few USING \(n < 9\).*Definition: +SELECT.*Size.*Size.*=r/postgres.*mood.*pg_default' \
    "$(printf '\\%s\n' 'd parted' 'd+ part' 'd a_view' d+ di+ dp dT db)"
must "$P" "CREATE INDEX of_parts ON parted (n)"
says 0 'of_parts \| partitioned index \| postgres \| parted' '\di of_parts'
must "$P" 'CREATE TABLE "a""b" (n int PRIMARY KEY); ALTER TABLE parted ADD CONSTRAINT up FOREIGN KEY (n) REFERENCES "a""b"'
equal "a key of partitions" 1 "$(cli -c '\d "a""b"' | grep -c 'up FOREIGN KEY')"
says 0 'rolled back, because no COMMIT' 'BEGIN; DELETE FROM part'
equal "a byte order mark" 1 "$(printf '\xef\xbb\xbfSELECT 1' | cli -t -o csv)"
says 0 'v\$cluster_nodes \| view.*node_name +\| text' $'\\dv v$cl*nodes\n\\d v$cluster_nodes'
says 0 'RECORD 1.*Time: [0-9.]+ ms.*"b": 2' $'\\x on\n\\timing on\nSELECT 1 a; \\format json\nSELECT 2 b'
says 0 '^ \\d$' $'\\t on\nSELECT \'\\d\';\n\\q\nSELECT nosuch'
says 1 'A shell turns' '\d v'
says 1 'A shell turns' 'TABLE pg_catalog.v'
says 1 'No relation matches "nosuch"' '\d nosuch'
says 1 'no command \\nosuch.*\\\?' '\nosuch'
says 1 'Usage: \\x \[on' '\x maybe'
says 1 'unterminated /\* comment' 'SELECT 1; /* SELECT 2;'
printf '\\i %s\n' "$WORK/self.sql" >"$WORK/self.sql"
says 1 'include itself' "\\i $WORK/self.sql"
says 1 'refused until' $'\\restrict key\n\\i /dev/null'
says 0 'Connected to' $'\\restrict key\n\\unrestrict key\n\\conninfo'
printf 'SELECT 1;\0SELECT 2;' | cli >/dev/null 2>&1
equal "the status of a text with a zero byte" 2 $?
cli -c 'SELECT 1' >/dev/full 2>"$WORK/said"
equal "the status on a full disk" 1 $?
equal "COPY from a pipe" "COPY 1" "$(echo 5 | cli -c 'COPY shop."Größe" FROM STDIN')"
mkfifo "$WORK/slow"
cli -t <"$WORK/slow" >"$WORK/streamed" &
exec 3>"$WORK/slow"
printf 'SELECT 500 + 1; SELECT 600' >&3
wait_for 20 grep -q 501 "$WORK/streamed" # while the pipe is open
echo '+ 2;' >&3 && exec 3>&-
wait $! && grep -q 602 "$WORK/streamed" || fail "a statement in two parts: $(cat "$WORK/streamed")"

# A dump has its rows behind COPY. Statements, comments and rows of this one cross the borders of what is read at once.
python3 -c 'print("-- " + "x;" * 40000 + "\nCREATE TEMP TABLE dumped (v text); INSERT INTO dumped VALUES ($$" + ";\n" * 90000 + "$$);")
print("COPY dumped FROM stdin; -- rows\n" + "SELECT 1/0;\n" * 20000 + "\\\\.\n" + "y" * 150000 + "\n\\.")
print("SELECT count(*), sum(length(v)) FROM dumped;\n\nSELECT\nnosuch;")' >"$WORK/dump.sql"
equal "a dump" '20003,550002' "$(cli -t -o csv <"$WORK/dump.sql" 2>"$WORK/said")"
grep -q 'stopped at line 110009 of' "$WORK/said" || fail "$(cat "$WORK/said")"

HOME=$WORK timeout 300 python3 "$ROOT/tests/cluster/console_client.py" "$BIN" "$P" || fail "the terminal"
