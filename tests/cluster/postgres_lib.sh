# postgres_lib.sh: lib.sh, and a PostgreSQL 15 beside the cluster, for tests that compare the two; source it instead of lib.sh.
# PG_BIN names another folder of PostgreSQL's programs.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
PG_BIN=${PG_BIN:-/usr/lib/postgresql/15/bin}

# PostgreSQL refuses to run as root.
as_postgres() { if [ "$(id -u)" = 0 ]; then (cd / && runuser -u postgres -- "$@"); else "$@"; fi; }

# postgres_up [options of postgres]: an empty PostgreSQL without fsync, which ends with the test. Call it after `up` of at most
# four nodes: it takes the SQL port of a fifth node, and sets PG_PORT to that port.
postgres_up() {
    PG_PORT=$((P + 4))
    chmod 711 "$WORK" && mkdir -m 777 "$WORK/pg" || fail "making a directory for PostgreSQL"
    {
        as_postgres "$PG_BIN/initdb" -D "$WORK/pg/data" -A trust -U postgres --locale=C.UTF-8 --encoding=UTF8 --no-sync &&
            as_postgres "$PG_BIN/pg_ctl" -D "$WORK/pg/data" -l "$WORK/pg/log" -w \
                -o "-p $PG_PORT -k '' -h 127.0.0.1 -c fsync=off -c TimeZone=UTC $*" start
    } >"$WORK/postgres.log" 2>&1 || { cat "$WORK/postgres.log" "$WORK/pg/log" >&2; fail "starting PostgreSQL"; }
}

also_clean_up() {
    [ ! -e "$WORK/pg/data/postmaster.pid" ] || as_postgres "$PG_BIN/pg_ctl" -D "$WORK/pg/data" -m immediate -w stop >/dev/null
}
