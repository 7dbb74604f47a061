/* saved_context.h: the snapshot and the catalog of a statement, kept while other statements run
 * inside of it.
 *
 * A catalog loads definitions on demand, by the transaction's current snapshot. So the two must
 * always change together. While a statement goes on with an older pair, the session's newest
 * catalog is set aside, because it may hold the transaction's own changes.
 *
 * Promises: after a restore the statement reads as it did at the save. Vacuum keeps the rows of
 *           a saved snapshot. The statements in between check only the foreign keys of their
 *           own rows, and fire only their own triggers.
 * Thread:   the session's. Saved contexts nest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/key_events.h"
#include "sql/session/transaction.h"

struct saved_context {
    struct saved_context *outer;
    struct snapshot snapshot;
    uint32_t command;
    bool looks_at_newest, looks_back;
    struct catalog *catalog; /* a reference */
    uint64_t catalog_seen, definition_count;
    struct old_catalogs old_catalogs;
    struct key_events events;
};

void saved_context__save(struct sql_session *session, struct saved_context *saved_out);
void saved_context__restore(struct sql_session *session, struct saved_context *saved);
/* A routine has begun a new transaction: all saved contexts take its snapshot and catalog. */
void saved_context__renew_all(struct sql_session *session);
/* The session uses `catalog` until the next snapshot or saved_context__look_ahead(). */
void saved_context__look_back(struct sql_session *session, struct catalog *catalog);
void saved_context__look_ahead(struct sql_session *session);
/* Returns the context of the statement around the running one, or NULL. */
const struct saved_context *saved_context_innermost(const struct sql_session *session);
/* Rises with each statement by which a routine changes definitions. */
uint64_t saved_context_definition_count(const struct sql_session *session);
