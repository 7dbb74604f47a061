/* plan_shelf.h: the node keeps the plans that a session gives up, until another takes them.
 *
 * A client that connects for each request finds the plans of earlier connections there.
 *
 * Promises: a plan has one owner at a time, the shelf or a session. It only goes to a session
 *           with the same database, role and meaning of texts, which then checks it against
 *           the definitions like any plan of its own.
 * Owns:     a bounded number and size of texts. They count in the account that made them.
 * Thread:   any. A text's hash chooses one of several mutexes.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/prepared.h"

struct plan_shelf;
struct plan_shelf *plan_shelf_new(void);
void plan_shelf_delete(struct plan_shelf *shelf);

struct shelved {
    uint64_t hash;
    struct slice key; /* of a model (shapes.h), in its arena; else empty */
    struct sql_prepared *prepared;
};
/* Takes the caller's reference. The text is dropped if no other session could use its plan. */
void plan_shelf_put(struct sql_session *session, struct shelved text);

/* Runs under a mutex of the shelf. */
typedef bool shelved_fits_fn(struct sql_session *session, const struct shelved *text,
                             const void *arg);
/* `prepared` is a reference, or NULL if no text with that hash fits. */
struct shelved plan_shelf_take(struct sql_session *session, uint64_t hash,
                               shelved_fits_fn *fits, const void *arg);

/* Has some session lately asked this for the same hash of a shape? */
bool plan_shelf_note_shape(struct sql_session *session, uint64_t hash);
