/* own_generations.c: what a transaction has made since the snapshot that it reads through.
 *
 * It sees its own generations at once, also in a query that an earlier command has opened.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/objects.h"
#include "storage/txn/txn_state.h"

static bool
looks_back(const struct txn *txn)
{
    return txn->snapshot.command < txn->last_command;
}

/* objects.mu */
static bool
is_made_later(struct txn *txn, const struct generation *generation)
{
    return generation->created_by.v != 0 && txn_is_mine(txn, generation->created_by) &&
           txn->snapshot.command < generation->created_command;
}

/* objects.mu */
static const struct generation *
predecessor(const struct generation *generation)
{
    const struct generation *older = generation->older;
    while (older != NULL && older->created_aborted) {
        older = older->older;
    }
    return older;
}

bool
objects_filled_later(struct txn *txn, const struct generation *generation)
{
    if (!looks_back(txn)) {
        return false;
    }
    bool is_filled = false;
    mutex_lock(&txn->store->objects.mu);
    while (!is_filled && generation != NULL && is_made_later(txn, generation)) {
        const struct generation *older = predecessor(generation);
        const bool has_new_body = older == NULL || older->body != generation->body;
        is_filled = has_new_body && (generation->kind != OBJECT_TABLE ||
                                     (older != NULL && !generation->body->follows_truncation));
        generation = older;
    }
    mutex_unlock(&txn->store->objects.mu);
    return is_filled;
}
