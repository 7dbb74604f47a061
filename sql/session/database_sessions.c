/* database_sessions.c: see database_sessions.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/database_sessions.h"
#include "base/env.h"
#include "sql/catalog/rows/change.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

#define PATIENCE_NS INT64_C(5000000000) /* as PostgreSQL's */
#define FIRST_POLL_NS INT64_C(1000000)
#define LAST_POLL_NS INT64_C(100000000)

struct census {
    struct buf clients; /* struct session_signal */
    unsigned others;    /* sessions that serve the client of a replica, or the node itself */
};

static void
count_here(struct sql_engine *engine, uint32_t database, const struct sql_session *asking,
           struct census *census)
{
    mutex_lock(&engine->sessions_mu);
    LIST_EACH(it, &engine->sessions)
    {
        struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        if (session == asking || session->login_role == 0 ||
            session->cx.database_id != database) {
            continue;
        }
        if (session->is_of_node && asking != NULL) {
            waiter_cancel(session->waiter);
        }
        if (session->is_of_node || session->activity.router_id != 0) {
            census->others++;
        } else {
            const struct session_signal client = {.session_no = session->session_no,
                                                  .role = session->login_role};
            buf_append(&census->clients, &client, sizeof(client));
        }
    }
    mutex_unlock(&engine->sessions_mu);
}

void
sql_engine_database_clients(struct sql_engine *engine, uint32_t database, struct buf *clients)
{
    struct census census = {.clients = *clients};
    count_here(engine, database, NULL, &census);
    *clients = census.clients;
}

/* A client of a replica has a session there, too, with the same number. */
static void
leave_out(struct buf *list, uint64_t session_no)
{
    struct session_signal *clients = (void *)list->data;
    size_t kept = 0;
    for (size_t i = 0; i < list->size / sizeof(*clients); i++) {
        if (clients[i].session_no != session_no) {
            clients[kept++] = clients[i];
        }
    }
    list->size = kept * sizeof(*clients);
}

/* The caller frees census_out->clients, also after a failure. */
static enum status
take_census(struct sql_session *session, uint32_t database, struct census *census_out)
{
    const struct sql_context *cx = &session->cx;
    *census_out = (struct census){0};
    count_here(session->engine, database, session, census_out);
    if (cx->host->clients_elsewhere != NULL) {
        TRY(cx->host->clients_elsewhere(cx->host_arg, session->waiter, database,
                                        &census_out->clients, cx->diag));
    }
    leave_out(&census_out->clients, session->session_no);
    return STATUS_OK;
}

static enum status
report_used(struct diag *diag, const char *noun, const char *name, size_t count)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
              "%s \"%s\" is being accessed by other users", noun, name);
    diag_detail(diag, "There %s %zu other session%s using the database.",
                count == 1 ? "is" : "are", count, count == 1 ? "" : "s");
    return STATUS_INVALID;
}

enum status
database_require_unused(struct sql_session *session, const struct database *database,
                        const char *noun)
{
    struct sql_context *cx = &session->cx;
    struct clock *clock = session->engine->options.env->clock;
    const int64_t end_ns = clock_monotonic_ns(clock) + PATIENCE_NS;
    if (database->id == DATABASE_TEMPLATE0_OID) {
        return STATUS_OK; /* it never takes connections */
    }
    for (int64_t poll_ns = FIRST_POLL_NS;; poll_ns = MIN(2 * poll_ns, LAST_POLL_NS)) {
        struct census census;
        enum status status = take_census(session, database->id, &census);
        size_t count = census.clients.size / sizeof(struct session_signal);
        count = count > 0 ? count : census.others;
        buf_deinit(&census.clients);
        if (status != STATUS_OK || count == 0) {
            return status;
        }
        const int64_t now_ns = clock_monotonic_ns(clock);
        if (now_ns >= end_ns) {
            return report_used(cx->diag, noun, database->name, count);
        }
        waiter_arm(session->waiter);
        STATUS_IGNORED(waiter_wait(session->waiter, now_ns + poll_ns));
        TRY(txn_check(cx->txn, cx->diag));
    }
}

enum status
database_end_sessions(struct sql_session *session, uint32_t database)
{
    struct sql_context *cx = &session->cx;
    struct census census;
    enum status status = take_census(session, database, &census);
    const struct session_signal *clients = (const void *)census.clients.data;
    const size_t count = census.clients.size / sizeof(*clients);
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        status = session__check_interrupt(cx, clients[i].role, true);
    }
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        status = session__interrupt(cx, clients[i].session_no, true, &(bool){false});
    }
    buf_deinit(&census.clients);
    return status;
}

enum status
database_reset_counts(struct sql_session *session, uint32_t database)
{
    const struct sql_context *cx = &session->cx;
    if (cx->host->reset_counts == NULL) {
        return STATUS_OK;
    }
    struct sql_context in = catalog_context_in(cx, database);
    const enum status status = cx->host->reset_counts(cx->host_arg, &in, RESET_DATABASE);
    catalog_unref(in.catalog);
    return status;
}

static enum status
report_gone(const struct sql_session *session, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATABASE_DROPPED,
                     "database \"%s\" has been dropped or renamed", session->database);
}

uint32_t
sql_database_id(const struct sql_session *session)
{
    return session->cx.database_id;
}

enum status
sql_require_database(const struct sql_session *session, uint32_t id, struct diag *diag)
{
    return session->cx.database_id == id ? STATUS_OK : report_gone(session, diag);
}

enum status
database_check_own(struct sql_session *session, struct diag *diag)
{
    if ((session->is_of_node && session->cx.database_id == DATABASE_POSTGRES_OID) ||
        session->login_role == 0) {
        return STATUS_OK;
    }
    struct sql_context cx = session->cx;
    struct database database;
    struct arena arena;
    arena_init(&arena);
    cx.arena = &arena;
    cx.diag = diag;
    enum status status = catalog_database_by_name(&cx, session->database, &database);
    arena_deinit(&arena);
    if (status != STATUS_OK || database.id == cx.database_id) {
        return status;
    }
    catalog_touch(&session->cx); /* so that the next snapshot comes here again */
    if (session->terminate != NULL) {
        session->terminate(session->node_arg);
    }
    return report_gone(session, diag);
}
