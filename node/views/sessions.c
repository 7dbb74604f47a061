/* sessions.c: views of this node's sessions and their locks.
 *
 * As in PostgreSQL, every role sees that a session exists and which locks it has. Only members
 * of the session's role or of pg_read_all_stats see what it does.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/views.h"
#include "sql/catalog/access/access.h"
#include "sql/monitor.h"

/* For a column of type int4; 0 is NULL. */
static void
put_nonzero(struct view_writer *out, uint64_t pid)
{
    view_put(out, (struct value){.is_null = pid == 0, .i32 = (int32_t)pid});
}

/* ---- sessions ---- */

static const char *
state_name(const struct session_report *session)
{
    return session->is_active                  ? "active"
           : session->status == SQL_TXN_BLOCK  ? "idle in transaction"
           : session->status == SQL_TXN_FAILED ? "idle in transaction (aborted)"
                                               : "idle";
}

static const char *
member_name(const struct cluster_state *cluster, uint64_t id)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (cluster->members[i].member.id == id) {
            return cluster->members[i].member.name;
        }
    }
    return NULL;
}

/* The columns from client_addr to query. */
static void
put_activity(struct view_writer *out, const struct session_report *session)
{
    static const char *const waits[][2] = {[ACTIVITY_RUNS] = {NULL, NULL},
                                           [ACTIVITY_COMMITS] = {"IPC", "SyncRep"},
                                           [ACTIVITY_RELAYS] = {"IPC", "Primary"},
                                           [ACTIVITY_SLEEPS] = {"Timeout", "PgSleep"}};
    view_put_text(out, session->client.host[0] == '\0' ? NULL : session->client.host);
    put_nonzero(out, session->client.port);
    view_put_time(out, session->login_us);
    view_put_time(out, session->transaction_us);
    view_put_time(out, session->request_us);
    view_put_time(out, session->change_us != 0 ? session->change_us : session->login_us);
    view_put_text(out, session->is_active ? waits[session->wait][0] : "Client");
    view_put_text(out, session->is_active ? waits[session->wait][1] : "ClientRead");
    view_put_text(out, state_name(session));
    view_put_float(out, (double)session->cpu_ns / 1e6);
    view_put_text_from(out, session->encoding, session->text);
}

enum status
view_shows_role(struct sql_context *cx, uint32_t role_id, bool *shows_out)
{
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_READ_ALL_STATS_OID,
                         shows_out));
    return *shows_out || role_id == 0
               ? STATUS_OK
               : access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, role_id, shows_out);
}

struct listed_session {
    const struct session_report *report;
    const char *client_node;
    bool is_shown; /* what it does */
};

static enum status
each_session(struct services *services, struct view_writer *out,
             void (*put)(struct view_writer *out, const struct listed_session *listed))
{
    struct cluster_state cluster;
    struct buf list = BUF_EMPTY;
    enum status status = STATUS_OK;
    cluster_state(services->cluster, &cluster);
    sql_list_sessions(services->engine, &list);
    const struct session_report *sessions = (const void *)list.data;
    for (size_t i = 0; status == STATUS_OK && i < list.size / sizeof(*sessions); i++) {
        uint64_t router_id = sessions[i].router_id;
        struct listed_session listed = {
            .report = &sessions[i],
            .client_node = member_name(&cluster, router_id != 0 ? router_id : cluster.id)};
        status = view_shows_role(out->cx, sessions[i].role_id, &listed.is_shown);
        if (status == STATUS_OK) {
            put(out, &listed);
        }
    }
    buf_deinit(&list);
    return status;
}

static void
put_session(struct view_writer *out, const struct listed_session *listed)
{
    const struct session_report *session = listed->report;
    put_nonzero(out, session->session_no);
    view_put_text_from(out, DATABASE_UTF8, session->database);
    view_put_int(out, session->role_id);
    view_put_text_from(out, DATABASE_UTF8, session->user);
    view_put_text(out, session->application);
    view_put_text(out, listed->client_node);
    if (listed->is_shown) {
        put_activity(out, session);
    } else {
        view_put_nulls(out, out->table->column_count - out->column_no - 1);
        view_put_text(out, "<insufficient privilege>");
    }
}

static enum status
session_rows(void *services, struct view_writer *out)
{
    return each_session(services, out, put_session);
}

/* The source of `pg_stat_activity` and `v$active_sessions`. */
const struct view_definition sessions_view = {
    .columns = "pid int4, datname name, usesysid oid, usename name, application_name text, "
               "client_node text, client_addr text, client_port int4, backend_start "
               "timestamptz, xact_start timestamptz, query_start timestamptz, state_change "
               "timestamptz, wait_event_type text, wait_event text, state text, cpu_time_ms "
               "float8, query text",
    .rows = session_rows,
};

/* ---- encryption ---- */

static void
put_tls(struct view_writer *out, const struct listed_session *listed)
{
    if (!listed->is_shown || !listed->report->has_client) {
        return;
    }
    put_nonzero(out, listed->report->session_no);
    for (const char *field = listed->report->tls; out->column_no != 0;) {
        size_t size = strcspn(field, "\t");
        view_put_parsed(out, slice_make(field, size));
        field += size + (field[size] != '\0');
    }
}

static enum status
tls_rows(void *services, struct view_writer *out)
{
    return each_session(services, out, put_tls);
}

/* PostgreSQL's view, for the sessions of this node. A session that serves the client of a
 * replica shows that client's connection; it has NULLs if the replica is too old to tell. */
const struct view_definition stat_ssl_view = {
    .columns = "pid int4, ssl bool, version text, cipher text, bits int4, client_dn text, "
               "client_serial numeric, issuer_dn text",
    .rows = tls_rows,
};

/* PostgreSQL's view. No session uses GSSAPI, because RustyDB does not offer it. */
const struct view_definition stat_gssapi_view = {
    .columns = "pid int4, gss_authenticated bool, principal text, encrypted bool",
    .query = "SELECT pid, false, NULL::text, false FROM pg_stat_ssl",
};

/* ---- COPY ---- */

void
view_put_progress_head(struct view_writer *out, uint64_t session_no, uint32_t database_id,
                       const char *database)
{
    put_nonzero(out, session_no);
    view_put_int(out, database_id);
    view_put_text_from(out, DATABASE_UTF8, database);
}

static void
put_copy(struct view_writer *out, const struct listed_session *listed)
{
    const struct copy_report *copy = &listed->report->copy;
    if (copy->direction == COPIES_NOTHING) {
        return;
    }
    view_put_progress_head(out, listed->report->session_no, listed->report->database_id,
                           listed->report->database);
    if (!listed->is_shown) {
        view_end_row(out);
        return;
    }
    view_put_int(out, copy->table);
    view_put_text(out, copy->direction == COPIES_IN ? "COPY FROM" : "COPY TO");
    view_put_text(out, "PIPE");
    view_put_count(out, copy->bytes);
    view_put_count(out, 0); /* as PostgreSQL says of a pipe */
    view_put_count(out, copy->rows);
    view_put_count(out, copy->excluded_rows);
}

static enum status
copy_rows(void *services, struct view_writer *out)
{
    return each_session(services, out, put_copy);
}

/* PostgreSQL's view: each COPY that runs on this node. That of a replica's client runs on the
 * primary if it writes. */
const struct view_definition progress_copy_view = {
    .columns = "pid int4, datid oid, datname name, relid oid, command text, type text, "
               "bytes_processed int8, bytes_total int8, tuples_processed int8, "
               "tuples_excluded int8",
    .rows = copy_rows,
};

/* ---- locks ---- */

static void
put_lock(struct view_writer *out, const struct lock_report *lock)
{
    static const char *const kinds[] = {[LOCK_OF_TABLE] = "relation",
                                        [LOCK_OF_ROW] = "tuple",
                                        [LOCK_OF_TRANSACTION] = "transactionid",
                                        [LOCK_OF_KEY] = "advisory",
                                        [LOCK_OF_KEY_PAIR] = "advisory"};
    static const char *const modes[] = {
        [TABLE_LOCK_ACCESS_SHARE] = "AccessShareLock",
        [TABLE_LOCK_ROW_SHARE] = "RowShareLock",
        [TABLE_LOCK_ROW_EXCLUSIVE] = "RowExclusiveLock",
        [TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE] = "ShareUpdateExclusiveLock",
        [TABLE_LOCK_SHARE] = "ShareLock",
        [TABLE_LOCK_SHARE_ROW_EXCLUSIVE] = "ShareRowExclusiveLock",
        [TABLE_LOCK_EXCLUSIVE] = "ExclusiveLock",
        [TABLE_LOCK_ACCESS_EXCLUSIVE] = "AccessExclusiveLock"};
    put_nonzero(out, lock->owner);
    view_put_text(out, kinds[lock->kind]);
    view_put(out, (struct value){.is_null = lock->table == 0, .u32 = lock->table});
    view_put(out, (struct value){.is_null = lock->kind == LOCK_OF_TABLE,
                                 .i64 = (int64_t)lock->number});
    put_nonzero(out, lock->kind == LOCK_OF_KEY ? 1 : lock->kind == LOCK_OF_KEY_PAIR ? 2 : 0);
    view_put_text(out, modes[lock->mode]);
    view_put_bool(out, lock->granted);
    view_put_bool(out, lock->is_fast);
    view_put_time(out, lock->waits_since_us);
    put_nonzero(out, lock->blocker);
}

static enum status
lock_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct buf list = BUF_EMPTY;
    sql_list_locks(services->engine, &list);
    const struct lock_report *locks = (const void *)list.data;
    for (size_t i = 0; i < list.size / sizeof(*locks); i++) {
        put_lock(out, &locks[i]);
    }
    buf_deinit(&list);
    return STATUS_OK;
}

/* The source of `pg_locks` and `v$lock_waits`. `number` is a row id, an xid or an advisory key.
 * A lock that is awaited has a row for each blocker. */
const struct view_definition locks_view = {
    .columns = "pid int4, locktype text, relation oid, number int8, key_parts int4, mode text, "
               "granted bool, fastpath bool, waitstart timestamptz, blocker_pid int4",
    .rows = lock_rows,
};

/* ---- queries of these ---- */

/* PostgreSQL's view, for the sessions of this node. */
const struct view_definition pg_stat_activity_view = {
    .columns =
        "datid oid, datname name, pid int4, leader_pid int4, usesysid oid, usename name, "
        "application_name text, client_addr inet, client_hostname text, client_port "
        "int4, backend_start timestamptz, xact_start timestamptz, query_start "
        "timestamptz, state_change timestamptz, wait_event_type text, wait_event text, "
        "state text, backend_xid xid, backend_xmin xid, query_id int8, query text, "
        "backend_type text",
    .query =
        "SELECT d.oid, s.datname, s.pid, NULL::int4, usesysid, usename, application_name, "
        "client_addr::inet, NULL::text, client_port, backend_start, xact_start, query_start, "
        "state_change, CASE WHEN state = 'active' AND awaited IS NOT NULL THEN 'Lock' ELSE "
        "wait_event_type END, coalesce(CASE WHEN state = 'active' THEN awaited END, "
        "wait_event), state, (own_xid & 4294967295)::text::xid, NULL::xid, NULL::int8, query, "
        "CASE WHEN state IS NOT NULL THEN 'client backend' END FROM rustydb_sessions s LEFT "
        "JOIN pg_database d ON d.datname = s.datname LEFT JOIN (SELECT pid, min(locktype) "
        "FILTER (WHERE NOT granted) AS awaited, min(number) FILTER (WHERE granted AND locktype "
        "= 'transactionid') AS own_xid FROM rustydb_locks GROUP BY pid) l ON l.pid = s.pid",
};

/* PostgreSQL's view, for the locks of this node. Writers have theirs on the primary. */
const struct view_definition pg_locks_view = {
    .columns = "locktype text, database oid, relation oid, page int4, tuple int2, virtualxid "
               "text, transactionid xid, classid oid, objid oid, objsubid int2, "
               "virtualtransaction text, pid int4, mode text, granted bool, fastpath bool, "
               "waitstart timestamptz",
    .query =
        "SELECT locktype, CASE WHEN locktype <> 'transactionid' THEN d.oid END, relation, "
        "NULL::int4, NULL::int2, NULL::text, CASE WHEN locktype = 'transactionid' THEN (number "
        "& 4294967295)::text::xid END, CASE WHEN locktype = 'advisory' THEN number >> 32 & "
        "4294967295 END, CASE WHEN locktype = 'advisory' THEN number & 4294967295 END, "
        "key_parts, NULL::text, l.pid, mode, granted, fastpath, waitstart FROM (SELECT "
        "DISTINCT pid, locktype, relation, number, key_parts, mode, granted, fastpath, "
        "waitstart FROM rustydb_locks) l LEFT JOIN rustydb_sessions s ON s.pid = l.pid LEFT "
        "JOIN pg_database d ON d.datname = s.datname",
};

/* The sessions of this node. `duration_seconds` counts from the login, `execution_time_ms` from
 * the start of the running request. `cpu_time_ms` is the processor time of the session's
 * statements on this node, the running one included ([more](statistics.md#statements)).
 * `client_node` has the connection. */
const struct view_definition active_sessions_view = {
    .columns =
        "session_id int4, username text, status text, query text, duration_seconds "
        "float8, execution_time_ms float8, idle_time_seconds float8, cpu_time_ms float8, "
        "transaction_seconds float8, application_name text, client_address text, "
        "client_node text",
    .query =
        "SELECT pid, usename, state, query, extract(epoch FROM at - backend_start), CASE "
        "WHEN state = 'active' THEN 1000 * extract(epoch FROM at - query_start) END, CASE WHEN "
        "state <> 'active' THEN extract(epoch FROM at - state_change) END, cpu_time_ms, "
        "extract(epoch FROM at - xact_start), application_name, client_addr, client_node "
        "FROM (SELECT *, clock_timestamp() AS at FROM rustydb_sessions) s",
};

/* A row for each session that waits for a lock on this node, and each session in its way. */
const struct view_definition lock_waits_view = {
    .columns =
        "blocked_session int4, blocker_session int4, lock_type text, wait_time_seconds "
        "float8, lock_mode text, table_name text, blocked_query text, blocker_query text",
    .query =
        "SELECT l.pid, blocker_pid, locktype, extract(epoch FROM clock_timestamp() - "
        "waitstart), mode, relation::regclass::text, a.query, b.query FROM (SELECT DISTINCT "
        "pid, blocker_pid, locktype, waitstart, mode, relation FROM rustydb_locks WHERE NOT "
        "granted) l LEFT JOIN rustydb_sessions a ON a.pid = l.pid LEFT JOIN rustydb_sessions b "
        "ON b.pid = blocker_pid",
};
