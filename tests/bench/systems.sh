# systems.sh: PostgreSQL 15, or that of PG_BIN, and RustyDB, started alike so that a bench can compare them; sourced after lib.sh.
# The bench sets $system while it starts one, $pool_mb, PG_PORT and PG3_PORT. What is not measured is paused.
# shellcheck shell=bash disable=SC2034,SC2154

readonly PG=${PG_BIN:-/usr/lib/postgresql/15/bin}
readonly TICKS=$(getconf CLK_TCK)
PG_HOMES=()

# certify NODE CLUSTER_ID FOLDER: a certificate of the same kind for every system, if the bench sets $tls.
certify() {
    cluster init --out "$WORK/ca.$system" --cluster-name rustydb-cluster ${2:+--cluster-id "$2"} --node "$1=127.0.0.1" >/dev/null || fail init
    mkdir -p "$3" && cp "$WORK/ca.$system/node-$1"/* "$3"
}

# ---- PostgreSQL ----

# pg_start HOME PORT: a PostgreSQL of ours; its postmaster joins POSTMASTERS_$system.
pg_start() {
    as_postgres $PG/pg_ctl -D "$1/data" -o "-p $2 -k $1" -w -l "$1/log" start >/dev/null || { cat "$1/log" >&2; fail "PostgreSQL"; }
    printf -v "POSTMASTERS_$system" '%s %s' "$(postmasters_of "$system")" "$(head -n 1 "$1/data/postmaster.pid")"
    PG_HOMES+=("$1")
}

# start_postgresql PORT: one node.
start_postgresql() {
    local home=$WORK/$system
    [ -x $PG/initdb ] || fail "no PostgreSQL in $PG"
    chmod 755 "$WORK"
    install -d -o postgres -g postgres "$home"
    as_postgres $PG/initdb -D "$home/data" -A trust -U postgres --locale=C.UTF-8 --encoding=UTF8 >"$WORK/initdb.log" 2>&1 ||
        { cat "$WORK/initdb.log" >&2; fail initdb; }
    cat >>"$home/data/postgresql.conf" <<CONF
listen_addresses = '127.0.0.1'
shared_buffers = ${pool_mb}MB
fsync = on
synchronous_commit = on
max_connections = 200
max_wal_size = 4GB
checkpoint_timeout = 60s
timezone = UTC
CONF
    if [ -n "${tls:-}" ]; then
        certify postgresql "" "$home/data"
        chown -R postgres "$home/data"
        echo 'ssl = on' >>"$home/data/postgresql.conf"
    fi
    pg_start "$home" "$1"
}

# start_postgresql3 PORT: a primary and two standbys, of which one has to have each commit.
start_postgresql3() {
    local i home
    start_postgresql "$1"
    for i in 1 2; do
        home=$WORK/$system.standby$i
        install -d -o postgres -g postgres "$home"
        as_postgres $PG/pg_basebackup -h 127.0.0.1 -p "$1" -U postgres -D "$home/data" -R -c fast >"$WORK/backup.log" 2>&1 ||
            { cat "$WORK/backup.log" >&2; fail pg_basebackup; }
        pg_start "$home" $(($1 + i))
    done
    sql "$1" "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'"
    sql "$1" "SELECT pg_reload_conf()" >/dev/null
    wait_for 20 has_standbys "$1"
}

has_standbys() { [ "$(sql "$1" "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")" = 2 ]; }

postmasters_of() {
    local var=POSTMASTERS_$1
    echo "${!var:-}"
}

as_postgres() { (cd / && runuser -u postgres -- "$@"); }

also_clean_up() {
    local pid home
    for home in "${PG_HOMES[@]}"; do as_postgres $PG/pg_ctl -D "$home/data" -m immediate stop >/dev/null 2>&1; done
    for pid in ${PIDS_one:-} ${PIDS_three:-} ${PIDS_encrypted:-} ${PIDS_old_one:-} ${PIDS_old_three:-}; do kill -CONT "$pid" 2>/dev/null; done
    for dir in "$WORK"/*/; do
        [ ! -e "$dir/cluster.json" ] || cluster local down --dir "$dir" >/dev/null 2>&1
    done
}

# ---- RustyDB ----

# encrypt_anew HOME: empties the stopped node; its configuration ends with [storage].
encrypt_anew() {
    rm -r "$1/data"
    printf 'encryption_enabled = true\nencryption_key_command = "echo %064d"\n' "$SEED" >>"$1/conf/rustydb.toml"
}

# start_ours NAME NODES: as `local up` makes it, but for the size of the pool.
start_ours() {
    DIR=$WORK/$1
    up "$2"
    local id
    [ -z "${tls:-}" ] || id=$(must "$P" "SELECT DISTINCT cluster_id FROM v_cluster_nodes")
    cluster local down --dir "$DIR" >/dev/null || fail "local down"
    for name in $(node_names); do
        printf '\n[storage]\nbuffer_pool_pages = %d\n' $((pool_mb * 256)) >>"$DIR/$name/conf/rustydb.toml"
        [ "$1" != encrypted ] || encrypt_anew "$DIR/$name"
        if [ -n "${tls:-}" ]; then
            certify "$name" "$id" "$DIR/$name/conf/secrets/tls"
            printf '[tls]\nenabled = true\n' >>"$DIR/$name/conf/rustydb.toml"
        fi
    done
    cluster local up --dir "$DIR" >/dev/null || fail "local up"
    printf -v "PIDS_$1" '%s' "$(for name in $(node_names); do node_pid "$name"; done | xargs)"
}

pids_of() {
    local var=PIDS_$1
    is_postgresql "$1" || echo "${!var}"
}

is_postgresql() { [[ $1 == postgresql* ]]; }

# What others are compared with.
is_rival() { [[ $1 == postgresql* || $1 == old_* ]]; }

pause() { is_postgresql "$1" || kill -STOP $(pids_of "$1"); }

# The port to talk to: of the primary, once it is known again.
resume() {
    [ "$1" != postgresql ] || { echo "$PG_PORT"; return; }
    [ "$1" != postgresql3 ] || { echo "$PG3_PORT"; return; }
    kill -CONT $(pids_of "$1")
    DIR=$WORK/$1
    local i name
    for ((i = 0; i < 100; i++)); do
        name=$(primary_name) && sql "$(port_of "$name")" "CREATE TABLE awake (a int); DROP TABLE awake" >/dev/null 2>&1 &&
            { port_of "$name"; return; }
        sleep 0.1
    done
    return 1
}

# ---- figures ----

# Ticks of CPU that a system has used. PostgreSQL: live processes, and those that have ended, which
# the postmaster has waited for.
ticks_of() {
    local pid postmaster
    if is_postgresql "$1"; then
        for postmaster in $(postmasters_of "$1"); do
            cut -d')' -f2- "/proc/$postmaster/stat" | awk '{ print $12 + $13 + $14 + $15 }'
            for pid in $(pgrep -P "$postmaster"); do
                cut -d')' -f2- "/proc/$pid/stat" 2>/dev/null | awk '{ print $12 + $13 }'
            done
        done
    else
        for pid in $(pids_of "$1"); do
            cut -d')' -f2- "/proc/$pid/stat" | awk '{ print $12 + $13 }'
        done
    fi | awk '{ sum += $1 } END { print sum }'
}

# median FILE COLUMN
median() { awk -v c="$2" '{ print $c }' "$1" | sort -g | awk '{ a[NR] = $1 } END { print a[int((NR + 1) / 2)] }'; }
