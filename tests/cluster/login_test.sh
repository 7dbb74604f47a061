#!/usr/bin/env bash
# login_test.sh: passwords and [auth] rules without TLS, for SQL, relayed sessions, REST and the tools.
# Failed logins are recorded and slowed down.
source "$(dirname "$0")/access_lib.sh"
up 2
printf '[logging]\naudit_enabled = true\n' | tee -a "$DIR"/n?/conf/rustydb.toml >/dev/null
restart_with n1 auth 'failure_delay_ms = 200'
restart_with n2 auth 'failure_delay_ms = 600000'
must "$P" "CREATE TABLE t (who text); CREATE ROLE staff; CREATE ROLE bare LOGIN; ALTER ROLE postgres PASSWORD 'top';
    CREATE ROLE ann LOGIN SUPERUSER PASSWORD 'apple' IN ROLE staff; CREATE ROLE bob LOGIN PASSWORD 'bean';
    CREATE ROLE old LOGIN PASSWORD 'o' VALID UNTIL '2001-01-01'; CREATE ROLE shut SUPERUSER PASSWORD 's';
    SET password_encryption = md5; CREATE ROLE legacy LOGIN PASSWORD 'leek';
    CREATE ROLE slow LOGIN PASSWORD
    'SCRAM-SHA-256\$50000:MDEyMzQ1Njc4OWFiY2RlZg==\$SPYq/50tShnT9a0ZUpmKqfC0j2nrTMGFpUpD9aaEVy4=:86Ebf8yvcp6l/NXn/kzZj40ihsunMdLytBRwNpkCqFU='"
wait_for 30 sql $((P + 1)) "TABLE t"
replica=$(port_of "$(node_names | grep -vx "$(primary_name)")")
# as USER PASSWORD [TEXT [PORT]]
as() { PGUSER=$1 PGPASSWORD=$2 sql "${4:-$P}" "${3:-SELECT current_user}"; }

say "rules"
rules n1 'host all bob,\"all\" all reject' 'host sameuser,samerole all all reject' 'host all all 10.0.0.0/8 trust' \
    'host postgres +staff localhost trust'
PGDATABASE=$'\xff' refused "no pg_hba.conf entry" as ann -
logged n1 'login failed .* user="ann" database="?"'
equal "a member of the group" ann "$(as ann -)"
refused "rejects connection" as bob bean
PGDATABASE=ann refused "rejects connection" as ann -
PGDATABASE=staff refused "rejects connection" as ann -
PGDATABASE=template1 refused "no pg_hba.conf entry" as ann -
PGDATABASE=other refused "no pg_hba.conf entry" as ann -
rules n1 'host all all all trust' 'host all all all ident'
refused "rejects connection" as bob bean

say "MD5 passwords"
rules n1 'host all legacy,ann all md5' 'host all all all trust'
equal "an MD5 password" legacy "$(as legacy leek)"
refused "password authentication failed" as legacy wrong
python3 "$ROOT/tests/cluster/login_client.py" 127.0.0.1 "$P" md5 || fail "login_client.py md5"
equal "SCRAM under that rule" ann "$(as ann apple)"
equal "REST knows the role" 403 "$(post "http://127.0.0.1:$((P + 1000))" -u legacy:leek)"
equal "REST with a wrong one" 401 "$(post "http://127.0.0.1:$((P + 1000))" -u legacy:wrong)"

say "passwords"
for name in n1 n2; do rules $name 'host all all all scram-sha-256'; done
equal "a relayed session" ann "$(as ann apple "INSERT INTO t VALUES (current_user) RETURNING who" "$replica")"
# SASLprep keeps the first of these, changes the second, prohibits the third and empties the fourth.
for word in 'bÖhne' $'I\xc2\xadX \xe2\x85\xa8\xc2\xa0' $'\xe2\x85\xa8\a' $'\xc2\xad' bean; do
    as ann apple "ALTER ROLE bob PASSWORD '$word'" "$replica" || fail "ALTER ROLE"
    equal "a password that was just set through the replica" bob "$(as bob "$word" "" "$replica")"
done
for user in ann bare old nobody; do
    refused "password authentication failed for user \"$user\"\$" as $user o
done
logged n1 'login failed service=sql address=127.0.0.1 user="old" .*the password has expired'
refused "password authentication failed" as legacy leek
refused "not permitted to log in" as shut s
for mode in plain guess; do
    python3 "$ROOT/tests/cluster/login_client.py" 127.0.0.1 "$P" $mode || fail "login_client.py $mode"
done
python3 "$ROOT/tests/cluster/login_client.py" 127.0.0.1 $((P + 1)) park || fail "login_client.py park"
! grep -q '^forged' "$DIR/n1/logs/rustydb.log" || fail "a client wrote a line of the log"

say "REST"
rest=http://127.0.0.1:$((P + 1001))
equal "health" 200 "$(http "$rest/api/v1/health")"
equal "without a password" 401 "$(post "$rest")"
for case in ann:apple=400 bob:bean=403 shut:s=403 old:o=401 bare:=401 $'\xff:x=401'; do
    equal "$case" "${case#*=}" "$(post "$rest" -u "${case%=*}")"
done
equal "a right password without the privilege" 403403403403403403 "$(for _ in {1..6}; do post "$rest" -u bob:bean; done)"
guesses() { for word in 1 2 3 4 5 apple; do post "$rest" --interface 127.0.0.9 -u "ann:$word" && echo; done; }
equal "guesses" "401 401 401 401 401 429" "$(guesses | xargs)"
equal "recorded attempts, the throttled one included" "ann|6" "$(as ann apple "SELECT username, count(*)
    FROM v_failed_logins WHERE (service, ip_address) = ('rest', '127.0.0.9') GROUP BY 1" $((P + 1)))"
equal "another address" 400 "$(post "$rest" -u ann:apple)"
slow_login() { http "$rest/api/v1/$1" --interface 127.0.0.10 -u "slow:$2"; }
equal "a verifier that is checked on a thread of its own" "200 401 403 400" \
    "$(slow_login cluster/config apple) $(slow_login cluster/config pear) $(slow_login logs apple) $(slow_login 'metrics?x=1' apple)"
equal "a long body" 413 "$(post "$rest" -d @<(seq 60000))"
equal "a long body in chunks" 413 "$(post "$rest" -H 'Transfer-Encoding: chunked' -d @<(seq 60000))"

say "tools"
refused "no password supplied" "$BIN/rusty-db-cli" -c "SELECT 1"
(umask 077 && printf '*:*:*:%s\n' postgres:top ann:apple >"$PGPASSFILE")
equal "the user" ann "$(RUSTYDB_DIR='' PGPORT=$P PGUSER=ann "$BIN/rusty-db-cli" -t -c "SELECT current_user" | xargs)"
printf '[far]\nport=%s\nuser=bob\npassword=bean\n' $((P + 1)) >"$WORK/services"
equal "a service" "bob $((P + 1))" "$(RUSTYDB_DIR='' PGSERVICEFILE=$WORK/services PGSERVICE=far "$BIN/rusty-db-cli" -t \
    -c "SELECT current_user || ' ' || inet_server_port()" | xargs)"
"$BIN/rusty-db-backup" --port "$P" --type full --output "$WORK/backup" >/dev/null || fail "backup with a password"

say "a session does not become the role that takes its name"
PGUSER=ann open_session 1 "$replica"
expect 1 "RESET ALL" "RESET"
must "$P" "ALTER ROLE ann RENAME TO anna; CREATE ROLE ann LOGIN SUPERUSER"
expect 1 "BEGIN READ WRITE; SELECT current_user; COMMIT" "BEGIN; current_user; anna;"
close_session 1

say "the audit log"
for event in 'ok","username":"ann".*127.0.0.1.*"'{sql,relay,rest} '28P01","username":"old".*"'{sql,rest}'.*expired' 08006; do
    grep -q "\"login\",\"status\":\"$event" "$DIR"/n?/logs/audit.log || fail "no event $event"
done
! grep apple "$DIR"/n?/logs/{audit,rustydb}.log || fail "a password in a log"
