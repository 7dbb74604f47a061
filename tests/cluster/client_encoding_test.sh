#!/usr/bin/env bash
# client_encoding_test.sh: clients in other encodings read and write through every node. Input in SQL_ASCII is still validated.
source "$(dirname "$0")/lib.sh"
up 2
for port in $(all_ports); do
    said=$(timeout 120 python3 "$ROOT/tests/cluster/encoding_client.py" "$port" 2>&1) || fail "port $port: $said"
done
must "$P" "CREATE TABLE t (a text)"
in_c_locale() { LC_ALL=C PGCLIENTENCODING=auto psql -XqAt "$@"; }
for port in $(all_ports); do
    equal "a write at port $port" $'ä|1|SQL_ASCII\nSQL_ASCII' \
        "$(in_c_locale -p "$port" -c "INSERT INTO t VALUES ('ä') RETURNING a, length(a), pg_client_encoding()" -c '\encoding')"
    said=$(in_c_locale -p "$port" -c $'INSERT INTO t VALUES (\'\xe4\')' 2>&1)
    [[ $said == *"invalid byte sequence"* ]] || fail "invalid input at port $port: $said"
done
