# pgbouncer.sh: PgBouncer pools sessions and transactions for pgbench, and each client keeps its time zone.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(libevent-2.1-7 libc-ares2)
UNPACKED=(pgbouncer)

prepare() {
    pgbench -i -q
    echo "\"$PGUSER\" \"$PGPASSWORD\"" >users
    cat >pgbouncer.ini <<END
[databases]
session = host=$PGHOST port=$PGPORT dbname=$PGDATABASE pool_mode=session
transaction = host=$PGHOST port=$PGPORT dbname=$PGDATABASE pool_mode=transaction pool_size=2
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $HTTP_PORT
unix_socket_dir =
auth_file = users
END
}

serve() { "$PACKAGES/usr/sbin/pgbouncer" --user nobody pgbouncer.ini; }

work() {
    local mode
    for mode in session transaction; do
        shows 'processed: 80/80' pgbench -n -c 4 -t 20 -p "$HTTP_PORT" $mode
        PGTZ=Asia/Tokyo shows '09:00:00+09' psql -p "$HTTP_PORT" $mode -c 'SELECT to_timestamp(0)'
    done
}
