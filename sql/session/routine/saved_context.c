/* saved_context.c: see saved_context.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/saved_context.h"

void
vantage__look_back(struct sql_session *session, struct catalog *catalog)
{
    struct catalog *before = session->cx.catalog;
    if (before == catalog) {
        return;
    }
    session->cx.catalog = catalog_ref(catalog);
    if (session->looks_back) {
        catalog_unref(before);
    } else {
        session->looks_back = true;
        session->set_aside = before;
    }
}

void
vantage__look_ahead(struct sql_session *session)
{
    if (session->looks_back) {
        catalog_unref(session->cx.catalog);
        session->cx.catalog = session->set_aside;
        session->looks_back = false;
    }
}

void
vantage__save(struct sql_session *session, struct vantage *vantage_out)
{
    *vantage_out = (struct vantage){.outer = session->vantage,
                                    .snapshot = txn_snapshot(session->txn),
                                    .command = txn_command_id(session->txn),
                                    .looks_at_newest = txn_looks_at_newest(session->txn),
                                    .looks_back = session->looks_back,
                                    .catalog = catalog_ref(session->cx.catalog),
                                    .catalog_seen = session->catalog_seen,
                                    .definition_count = session->definition_count,
                                    .old_catalogs = session->old_catalogs,
                                    .pending_keys = session->key_events.pending,
                                    .keys_size = session->key_events.keys.size};
    txn_look_again(session->txn);
    session->vantage = vantage_out;
    session->old_catalogs = (struct old_catalogs){0};
    session->key_events.pending = BUF_EMPTY;
}

void
vantage__restore(struct sql_session *session, struct vantage *vantage)
{
    ASSERT(session->vantage == vantage);
    if (vantage->looks_back || vantage->definition_count != session->definition_count) {
        vantage__look_back(session, vantage->catalog);
        catalog_unref(vantage->catalog);
    } else { /* The caller may go on to change definitions, so its catalog is the session's. */
        vantage__look_ahead(session);
        catalog_unref(session->cx.catalog);
        session->cx.catalog = vantage->catalog;
        session->catalog_seen = vantage->catalog_seen;
    }
    if (vantage->looks_at_newest) {
        txn_look_at_newest_again(session->txn, vantage->snapshot);
    } else {
        txn_look_through(session->txn, vantage->snapshot);
    }
    txn_resume_command(session->txn, vantage->command);
    buf_deinit(&session->key_events.pending);
    session->key_events.pending = vantage->pending_keys;
    session->old_catalogs = vantage->old_catalogs;
    session->vantage = vantage->outer;
}
