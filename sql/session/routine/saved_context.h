/* saved_context.h: the snapshot and the catalog of a statement, kept while other statements run
 * inside of it.
 *
 * A catalog loads definitions on demand, by the transaction's current snapshot. So the two must
 * always change together. While a statement goes on with an older pair, the session's newest
 * catalog is set aside, because it may hold the transaction's own changes.
 *
 * Promises: after vantage__restore() the statement reads as it did at vantage__save(). Vacuum
 *           keeps the rows of a saved snapshot. The statements in between check only the
 *           foreign keys of their own rows.
 * Thread:   the session's. Vantages nest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/session_internal.h"

struct vantage {
    struct vantage *outer;
    struct snapshot snapshot;
    uint32_t command;
    bool looks_at_newest, looks_back;
    struct catalog *catalog; /* a reference */
    uint64_t catalog_seen, definition_count;
    struct old_catalogs old_catalogs;
    struct buf pending_keys; /* key_events.pending */
    size_t keys_size;        /* of key_events.keys */
};

void vantage__save(struct sql_session *session, struct vantage *vantage_out);
void vantage__restore(struct sql_session *session, struct vantage *vantage);
/* session->cx.catalog becomes `catalog`, until the next snapshot or vantage__look_ahead(). */
void vantage__look_back(struct sql_session *session, struct catalog *catalog);
void vantage__look_ahead(struct sql_session *session);
