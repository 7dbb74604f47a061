/* own_generations.c: what a transaction has made since the snapshot that it reads through.
 *
 * It sees its own generations at once, also in a query that an earlier command has opened. But
 * table_renew() copies only the newest versions, so such a query goes on with the body before.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/objects.h"
#include "storage/txn/objects/txn_objects.h"
#include "storage/txn/snapshot.h"
#include "storage/txn/txn_state.h"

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
objects_filled_later(struct txn *txn, const struct generation *index)
{
    if (!txn__looks_back(txn)) {
        return false;
    }
    bool is_filled = false;
    mutex_lock(&txn->store->objects.mu);
    while (!is_filled && index != NULL && is_made_later(txn, index)) {
        const struct generation *older = predecessor(index);
        is_filled = older == NULL || older->body != index->body;
        index = older;
    }
    mutex_unlock(&txn->store->objects.mu);
    return is_filled;
}

/* Returns the last command whose generations of the table count: that of the snapshot, or a
 * later one that has truncated it. objects.mu */
static uint32_t
last_counted_command(struct txn *txn, const struct generation *table)
{
    while (table != NULL && is_made_later(txn, table)) {
        const struct generation *older = predecessor(table);
        if (older == NULL || (older->body != table->body && table->body->follows_truncation)) {
            return table->created_command;
        }
        table = older;
    }
    return txn->snapshot.command;
}

/* Returns what `mode` showed in place of `g` at the end of `command`, or NULL. objects.mu */
static struct generation *
as_of_command(struct txn *txn, enum view_mode mode, struct generation *g, uint32_t command)
{
    for (; g != NULL; g = g->older) {
        const bool counts =
            g->created_by.v != 0
                ? txn_is_mine(txn, g->created_by) && g->created_command <= command
                : mode != VIEW_READ || g->created_csn.v <= txn->snapshot.csn.v;
        if (counts && !g->created_aborted) {
            break;
        }
    }
    return g;
}

/* Returns the generation with the body that the snapshot reads: `seen`, or an older one. An
 * index goes with its table. objects.mu */
static struct generation *
before_renewal(struct txn *txn, enum view_mode mode, struct generation *seen)
{
    if (!object_kind_has_pages(seen->kind) || !is_made_later(txn, seen)) {
        return seen;
    }
    struct generation *table =
        objects_find(txn->store, txn, (struct xid){0}, mode, seen->table);
    const uint32_t command = last_counted_command(txn, table);
    const struct generation *former_table = as_of_command(txn, mode, table, command);
    if (former_table == NULL || former_table->body == table->body) {
        return seen;
    }
    struct generation *former = as_of_command(txn, mode, seen, command);
    return former != NULL ? former : seen;
}

const struct table_view *
objects__before_renewal(struct txn *txn, const struct table_view *view)
{
    const struct cached_view *cached = CONTAINER_OF(view, const struct cached_view, view);
    if (cached->settled) {
        return view;
    }
    mutex_lock(&txn->store->objects.mu);
    struct generation *former = before_renewal(txn, cached->mode, view->table);
    mutex_unlock(&txn->store->objects.mu);
    if (former == view->table) {
        return view;
    }
    txn->views.former = *view;
    txn->views.former.table = former;
    return &txn->views.former;
}

bool
txn_has_renewed_alone(struct txn *txn, struct object_id table)
{
    mutex_lock(&txn->store->objects.mu);
    struct generation *newest =
        objects_find(txn->store, txn, (struct xid){0}, VIEW_WRITE, table);
    const struct generation *seen =
        as_of_command(txn, VIEW_READ, newest, txn->snapshot.command);
    const struct generation *taken = newest;
    while (taken != NULL && is_made_later(txn, taken)) {
        taken = predecessor(taken);
    }
    const bool is_alone = taken == NULL || (seen != NULL && seen->body == taken->body);
    mutex_unlock(&txn->store->objects.mu);
    return is_alone;
}

bool
body_froze_own_row(const struct body *body, const struct txn *txn, uint32_t command)
{
    return MAX(command, txn->snapshot.command) < body->frozen_command &&
           txn_is_mine(txn, body->frozen_by);
}
