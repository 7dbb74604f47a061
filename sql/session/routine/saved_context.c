/* saved_context.c: see saved_context.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/saved_context.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"

void
saved_context__look_back(struct sql_session *session, struct catalog *catalog)
{
    struct catalog *before = session->cx.catalog;
    if (before == catalog) {
        return;
    }
    session->cx.catalog = catalog_ref(catalog);
    if (session->routines.looks_back) {
        catalog_unref(before);
    } else {
        session->routines.looks_back = true;
        session->routines.set_aside = before;
    }
}

void
saved_context__look_ahead(struct sql_session *session)
{
    if (session->routines.looks_back) {
        catalog_unref(session->cx.catalog);
        session->cx.catalog = session->routines.set_aside;
        session->routines.looks_back = false;
    }
}

void
saved_context__save(struct sql_session *session, struct saved_context *saved_out)
{
    *saved_out =
        (struct saved_context){.outer = session->routines.saved,
                               .snapshot = txn_snapshot(session->transaction.txn),
                               .command = txn_command_id(session->transaction.txn),
                               .looks_at_newest = txn_looks_at_newest(session->transaction.txn),
                               .looks_back = session->routines.looks_back,
                               .catalog = catalog_ref(session->cx.catalog),
                               .catalog_seen = session->transaction.catalog_seen,
                               .definition_count = session->routines.definition_count,
                               .old_catalogs = session->transaction.old_catalogs,
                               .events = session->foreign_keys.events};
    txn_look_again(session->transaction.txn);
    session->routines.saved = saved_out;
    session->transaction.old_catalogs = (struct old_catalogs){0};
    session->foreign_keys.events = (struct key_events){0};
}

void
saved_context__renew_all(struct sql_session *session)
{
    for (struct saved_context *one = session->routines.saved; one != NULL; one = one->outer) {
        catalog_unref(one->catalog);
        one->catalog = catalog_ref(session->cx.catalog);
        one->catalog_seen = session->transaction.catalog_seen;
        one->definition_count = session->routines.definition_count;
        one->snapshot = txn_snapshot(session->transaction.txn);
        one->command = txn_command_id(session->transaction.txn);
        one->looks_at_newest = one->looks_back = false;
    }
    for (struct routine_call *call = session->routines.call; call != NULL; call = call->outer) {
        call_sites_clear(&call->own_sites);
    }
}

static void
restore_snapshot(struct sql_session *session, struct saved_context *saved)
{
    if (saved->looks_back || saved->definition_count != session->routines.definition_count) {
        saved_context__look_back(session, saved->catalog);
        catalog_unref(saved->catalog);
    } else { /* The caller may go on to change definitions, so its catalog is the session's. */
        saved_context__look_ahead(session);
        catalog_unref(session->cx.catalog);
        session->cx.catalog = saved->catalog;
        session->transaction.catalog_seen = saved->catalog_seen;
    }
    if (saved->looks_at_newest) {
        txn_look_at_newest_again(session->transaction.txn, saved->snapshot);
    } else {
        txn_look_through(session->transaction.txn, saved->snapshot);
    }
    txn_resume_command(session->transaction.txn, saved->command);
}

void
saved_context__restore(struct sql_session *session, struct saved_context *saved)
{
    ASSERT(session->routines.saved == saved);
    if (session->transaction.txn != NULL) {
        restore_snapshot(session, saved);
    } else { /* the COMMIT of a procedure has failed */
        catalog_unref(saved->catalog);
    }
    key_events_deinit(&session->foreign_keys.events);
    session->foreign_keys.events = saved->events;
    session->transaction.old_catalogs = saved->old_catalogs;
    session->routines.saved = saved->outer;
}

const struct saved_context *
saved_context_innermost(const struct sql_session *session)
{
    return session->routines.saved;
}

uint64_t
saved_context_definition_count(const struct sql_session *session)
{
    return session->routines.definition_count;
}
