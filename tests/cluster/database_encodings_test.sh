#!/usr/bin/env bash
# database_encodings_test.sh: databases in SQL_ASCII and LATIN1 through a replica, in dumps, and in the indexes of other nodes.
source "$(dirname "$0")/lib.sh"
unset PGCLIENTENCODING
in_db() { PGDATABASE=$1 must "$2" "$3"; }
fails_with() { equal "$3" "$1" "$(PGDATABASE=$2 PGCLIENTENCODING=UTF8 sqlstate_of "$R" "$3")"; }
summary() { in_db "$1" "$R" "SELECT getdatabaseencoding(), count(*), md5(string_agg(name, '' ORDER BY name)) FROM file"; }
up 3
wait_for 30 all_healthy
PRIMARY=$(port_of "$(primary_name)")
read -r R OTHER <<<"$(all_ports | grep -vx "$PRIMARY" | xargs)"
ALL_BYTES=$(python3 -c 'import hashlib; print(hashlib.md5(bytes(range(1, 256))).hexdigest())')
must "$R" 'CREATE ROLE é LOGIN; CREATE ROLE "Ã©"; CREATE ROLE "Ж"; CREATE ROLE "Константин Александров" LOGIN'

for encoding in SQL_ASCII LATIN1; do
    db=${encoding,,}
    say "$encoding: every byte comes back"
    must "$R" "CREATE DATABASE $db ENCODING '$encoding' LC_COLLATE 'C' LC_CTYPE 'C' TEMPLATE template0"
    equal "the client's encoding" "$encoding" "$(psql -XAt -p "$R" "$db" -c '\encoding')"
    in_db "$db" "$R" $'CREATE TABLE file (name text); CREATE UNIQUE INDEX "h\xe4sh" ON file (md5(name)) WHERE octet_length(name) = 1'
    in_db "$db" "$R" "INSERT INTO file SELECT chr(i) FROM generate_series(1, 252) i"
    equal "a write" $'\xfd|1\n\xfe|1' "$(in_db "$db" "$R" $'INSERT INTO file VALUES (\'\xfd\'), (E\'\\xfe\') RETURNING name, length(name)')"
    printf '\xff\n' | psql -Xq -p "$R" "$db" -c "COPY file FROM STDIN" || fail "COPY"
    equal "all bytes" "$encoding|255|$ALL_BYTES" "$(summary "$db")"
    psql -Xq -p "$OTHER" "$db" -c "COPY file TO STDOUT (FORMAT binary)" >"$WORK/binary"
    equal "the size of a binary copy" $((19 + 255 * 7 + 2)) "$(wc -c <"$WORK/binary")"
    psql -Xq -p "$R" "$db" -c "TRUNCATE file" -c "COPY file FROM STDIN (FORMAT binary)" <"$WORK/binary" || fail "binary COPY"
    printf '%s\n' "SELECT 1 / (octet_length(:v::text) = 2 AND :v = E'\\xe9\\xff')::int FROM file LIMIT 1 FOR UPDATE" >"$WORK/script"
    pgbench -n -t 2 -M prepared -D v=$'\xe9\xff' -f "$WORK/script" -p "$R" "$db" >"$WORK/said" 2>&1 || fail "parameters: $(cat "$WORK/said")"
    equal "a setting of the login" '\xc3a9' "$(PGOPTIONS='-c app.x=é' in_db "$db" "$R" "SELECT current_setting('app.x')::bytea FROM file LIMIT 1 FOR UPDATE")"
    for port in $(all_ports); do
        equal "the index at port $port" $'\xe9' "$(PGOPTIONS='-c enable_seqscan=off' in_db "$db" "$port" \
            "SELECT name FROM file WHERE md5(name) = md5('\\xe9'::bytea) AND octet_length(name) = 1")"
    done

    say "$encoding: an index over a function of an extension"
    in_db "$db" "$R" "CREATE EXTENSION pgcrypto; CREATE INDEX by_digest ON file (digest(name, 'md5'))"
    equal "the row" $'\xe9' "$(PGOPTIONS='-c enable_seqscan=off' in_db "$db" "$R" \
        "SELECT name FROM file WHERE digest(name, 'md5') = digest('\\xe9'::bytea, 'md5')")"
    in_db "$db" "$R" "DROP EXTENSION pgcrypto CASCADE"

    say "$encoding: dumps"
    owner=é
    [ "$encoding" != LATIN1 ] || owner=postgres # pg_restore -C would send its bytes to a UTF8 database as LATIN1
    must "$R" "ALTER DATABASE $db OWNER TO $owner; COMMENT ON DATABASE $db IS 'é Ж'; ALTER DATABASE $db SET app.y = 'é Ж'"
    in_db "$db" "$R" "ALTER TABLE file OWNER TO \"Ж\"; GRANT SELECT ON file TO \"Ж\", PUBLIC"
    in_db "$db" "$R" "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
        CREATE TRIGGER t AFTER DELETE ON file EXECUTE FUNCTION f(E'\\xe9')"
    equal "roles whose names spell each other" 2 "$(in_db "$db" "$R" "SELECT count(DISTINCT rolname) FROM pg_roles
        WHERE rolname IN ('é', 'Ã©') AND quote_ident(rolname)::regrole = oid")"
    in_db "$db" "$R" 'ALTER DEFAULT PRIVILEGES GRANT SELECT ON SEQUENCES TO "Ж"'
    pg_dump -p "$R" -Fc -f "$WORK/dump" "$db" || fail "pg_dump"
    must "$R" "DROP DATABASE $db"
    pg_restore -p "$R" -C -e -d postgres "$WORK/dump" || fail "pg_restore"
    equal "after pg_restore" "$encoding|255|$ALL_BYTES" "$(summary "$db")"
    equal "what all databases share" "$owner|é Ж|{\"app.y=é Ж\"}" "$(must "$R" "SELECT pg_get_userbyid(datdba), shobj_description(oid, 'pg_database'),
        setconfig FROM pg_database JOIN pg_db_role_setting ON setdatabase = oid WHERE datname = '$db'")"
    equal "the owner and the setting" 'Ж|"Ж"=arwdDxt/"Ж"|t' "$(in_db "$db" "$R" "SELECT rolname, relacl[1],
        current_setting('app.y') LIKE '% Ж' FROM pg_class JOIN pg_roles r ON r.oid = relowner WHERE relname = 'file' AND rolname = 'Ж'")"
    equal "a role in other places" '"Ж"|Ж|Ж' "$(in_db "$db" "$R" "SET ROLE \"Ж\"; SELECT DISTINCT grantor::regrole, current_user, current_setting('role')
        FROM pg_class, aclexplode(relacl) WHERE relname = 'file'")"
    in_db "$db" "$R" 'CREATE TABLE granted (); GRANT SELECT ON granted TO "Ã©"'
    equal "a grantee and its description" 'Ã©|role Ã©|t' "$(in_db "$db" "$R" "SELECT grantee, pg_describe_object('pg_authid'::regclass, '\"Ã©\"'::regrole, 0),
        to_regrole(E'\\xe9') IS NULL FROM information_schema.table_privileges WHERE table_name = 'granted' AND grantee <> 'postgres'")"
    [[ $(psql -X -p "$R" "$db" -c 'DROP ROLE "Ã©"' 2>&1) == *'role "Ã©" cannot be dropped'* ]] || fail "DROP ROLE"
    equal "an ACL in a view, and as texts" '"Ã©"|t' "$(in_db "$db" "$R" "CREATE VIEW v AS SELECT grantee::regrole FROM pg_class, aclexplode(relacl)
        WHERE relname = 'granted' AND grantee <> relowner; SELECT grantee, array_cat(relacl, '{}'::text[])::text LIKE '%Ã©%' FROM v, pg_class WHERE relname = 'granted'")"
    equal "a long name at the login" 'Константин Александров|??' "$(PGAPPNAME=é PGUSER='Константин Александров' in_db "$db" "$R" \
        "SELECT current_setting('session_authorization'), current_setting('application_name')")"
    [[ $(psql -X -p "$R" -U Ж "$db" -c '' 2>&1) == *'role "Ж" is not permitted'* ]] || fail "a refused login"
    equal "a login beyond ASCII" 'é|é' "$(PGUSER=é in_db "$db" "$R" "SELECT session_user, usename FROM pg_stat_activity WHERE pid = pg_backend_pid()")"
    PGUSER=é in_db "$db" "$R" "SET password_encryption = md5; ALTER ROLE CURRENT_USER PASSWORD 'secret'"
    equal "the name is the salt" t "$(must "$R" "SELECT rolpassword = 'md5' || md5('secreté') FROM pg_authid WHERE rolname = 'é'")"
    fails_with 0A000 postgres "ALTER DATABASE $db RENAME TO é"
    equal "the arguments of a trigger" '\xe900' "$(in_db "$db" "$R" "SELECT tgargs FROM pg_trigger")"
    equal "the name of the index" $'h\xe4sh' "$(in_db "$db" "$R" "SELECT indexname FROM pg_indexes WHERE tablename = 'file'")"

    say "$encoding: what is not built"
    long=$(printf 'é%.0s' {1..32}) stem=éé$(printf '_%.0s' {1..10})
    for statement in "SELECT 1 AS $long" "SELECT repeat('é', 32)::name" "SELECT '{$long}'::name[]" "CREATE TABLE ${stem}_0123456789_0123456789_0123456789_0123456789_0 (a int PRIMARY KEY)" \
        "SELECT 1 AS U&\"${long//é/\\00e9}\"" "CREATE TYPE ${stem}_0123456789_0123456789_0123456789_0123456789_0 AS RANGE (subtype = int)" \
        "SELECT jsonb_build_object(chr(233), 1, 'ab', 2)" "SELECT jsonb_object_agg(k, 1) FROM unnest(ARRAY[chr(233), 'ab']) k" \
        "SELECT E'{\"\\xe9\": 1, \"ab\": 2}'::jsonb" "CREATE EXTENSION hstore" "CREATE ROLE bob PASSWORD 'é'" \
        "SELECT pg_column_size(ARRAY['é'])" "SET client_encoding = 'SJIS'" "COPY file TO STDOUT (ENCODING 'SJIS')" \
        "COPY file TO STDOUT (DELIMITER E'\\xa7')" "CREATE EXTENSION citext; SELECT citext_hash('é')" \
        "CREATE EXTENSION pgcrypto; SELECT pgp_sym_encrypt('é', 'key')" "CREATE EXTENSION fuzzystrmatch; SELECT dmetaphone('ç')"; do
        fails_with 0A000 "$db" "$statement"
    done
done
fails_with 0A000 sql_ascii "COMMENT ON DATABASE sql_ascii IS E'\\xe9'"
fails_with 0A000 postgres "CREATE DATABASE é ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0"

say "pg_dumpall, REST and the prompt"
pg_dumpall -p "$R" | grep -av '^CREATE ROLE ' >"$WORK/all" || fail "pg_dumpall"
must "$R" "DROP DATABASE sql_ascii"
must "$R" "DROP DATABASE latin1"
psql -Xq -v ON_ERROR_STOP=1 -p "$R" -f "$WORK/all" >/dev/null || fail "loading the dump"
equal "after pg_dumpall" "SQL_ASCII|255|$ALL_BYTES LATIN1|255|$ALL_BYTES" "$(summary sql_ascii) $(summary latin1)"
said=$(curl -s --noproxy '*' -m 60 -H 'Content-Type: application/json' -H "RustyDB-Database: latin1" \
    -d "{\"sql\": \"SELECT name || octet_length('é') FROM file WHERE name = 'é'\"}" "http://127.0.0.1:$((R + 1000))/api/v1/query")
[[ $said == *'"é1"'* ]] || fail "REST: $said"
said=$("$BIN/rusty-db-cli" --port "$R" --database latin1 -c "SELECT chr(233) || length('é')" 2>&1)
[[ $said == *é1* ]] || fail "rusty-db-cli: $said"
