/* store_early.c: large transactions are applied while they run (walk H), so that their commit
 * costs a follower no more than that of a small one, and a new primary has nothing to catch up.
 *
 * A part is applied when it arrives, after those before it, under a local xid that stays in
 * progress until the commit: readers see nothing of it, as of a transaction that runs here. All
 * of this may be given up at any time; the commit then finds the parts in the log, as it does
 * after a restart, which aborts what was in progress (rule 10).
 *
 * Effects of a savepoint may be rolled back, and nothing may be built on them then. A part that
 * names its writer says so before its next effect, and early work ends there. Release 0.6.0
 * tells it only with the commit, so with its parts early work ends behind the first savepoint.
 * The work is given up if the commit names a savepoint that may be among its effects.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_apply.h"
#include "storage/store_shared.h"

struct early *
early_find(struct store *store, struct gtid gtid)
{
    struct apply_scratch *a = store->apply;
    for (size_t i = 0; i < a->early_count; i++) {
        if (gtid_equal(a->early[i].gtid, gtid)) {
            return &a->early[i];
        }
    }
    return NULL;
}

static struct early *
find_or_add(struct store *store, struct gtid gtid)
{
    struct apply_scratch *a = store->apply;
    struct early *early = early_find(store, gtid);
    if (early == NULL) {
        GROW(a->early, a->early_count, a->early_capacity);
        early = &a->early[a->early_count++];
        *early = (struct early){.gtid = gtid};
    }
    return early;
}

/* Rows, tables and indexes may be; a sequence is not versioned. Notes the highest savepoint. */
static bool
may_be_early(struct early *early, struct slice effects)
{
    struct reader in = reader_make(effects);
    struct effect effect;
    enum status status;
    uint64_t highest = early->savepoint, current = 0;
    bool tells_rollbacks = false, leaves_savepoint = false;
    while ((status = effect_decode(&in, &effect, NULL)) == STATUS_OK) {
        if (effect.kind == EFFECT_SEQUENCE_SET || effect.kind == EFFECT_ROLLBACK) {
            return false;
        }
        current = effect.kind == EFFECT_SAVEPOINT ? effect.number : current;
        leaves_savepoint |= highest != 0 && current != highest;
        highest = MAX(highest, current);
        tells_rollbacks |= effect.kind == EFFECT_WRITER;
    }
    if (status != STATUS_NOT_FOUND || (leaves_savepoint && !tells_rollbacks)) {
        return false;
    }
    early->savepoint = highest;
    return true;
}

static enum status
apply_next(struct store *store, struct early *early, struct slice effects)
{
    struct apply_scratch *a = store->apply;
    early->closed = !may_be_early(early, effects);
    if (early->closed) {
        return STATUS_OK;
    }
    if (early->foreign.xid.v == 0) {
        early->foreign.xid = xids_assign(&store->xids);
    }
    a->into = &early->foreign;
    a->rolled_back_count = 0;
    TRY(store__apply_effects(store, effects, NULL));
    early->part_count++;
    return STATUS_OK;
}

static void
undo(struct store *store, struct early *early)
{
    foreign_undo(store, &early->foreign);
    early->part_count = 0;
    early->closed = true; /* else each new part would begin with the first one again */
    early->commits = false;
}

static bool
touches(const struct foreign *foreign, const struct generation *object)
{
    bool found = false;
    for (size_t i = 0; i < foreign->ddl.count; i++) {
        found |= foreign->ddl.items[i].generation->table.v == object->table.v;
    }
    for (size_t i = 0; i < foreign->delta_count; i++) {
        found |= foreign->deltas[i].body == object->body;
    }
    return found;
}

/* DDL nearly always needs a lock that such work would still hold, had the primary not rolled it
 * back. Its rows must not reach a new index, or be decoded by new columns. Giving up is right
 * in the other cases too, because the commit then reads the parts from the log. */
void
early_make_way(struct store *store, struct object_id object)
{
    struct apply_scratch *a = store->apply;
    for (size_t i = 0; i < a->early_count; i++) {
        struct early *early = &a->early[i];
        const struct table_view *view = objects_table_apply(store, a->into->xid, object);
        if (view != NULL && &early->foreign != a->into && !early->commits &&
            touches(&early->foreign, view->table)) {
            undo(store, early);
        }
    }
}

void
early_take_part(struct store *store, struct gtid gtid, struct slice effects)
{
    if (store__is_own(store, gtid) || gtid.term < store->newest_term) {
        return;
    }
    struct early *early = find_or_add(store, gtid);
    const struct pending_parts *before = parts_find(&store->parts, gtid);
    size_t count = before == NULL ? 0 : before->count;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && !early->closed && early->part_count < count) {
        struct slice earlier = {0}; /* of before a restart */
        uint64_t index = before->indexes[early->part_count];
        status = store__read_part(store, gtid, index, &earlier, NULL);
        /* A savepoint may have been rolled back since, and others' DDL may have followed. */
        early->closed =
            status != STATUS_OK || !may_be_early(early, earlier) || early->savepoint != 0;
        if (!early->closed) {
            status = apply_next(store, early, earlier);
        }
    }
    if (status == STATUS_OK && !early->closed) {
        status = apply_next(store, early, effects);
    }
    if (status != STATUS_OK) {
        undo(store, early); /* no room, or something is wrong: the commit will tell */
    }
}

/* ---- the end ---- */

static void
forget(struct apply_scratch *a, size_t at)
{
    foreign_free(&a->early[at].foreign);
    a->early[at] = a->early[--a->early_count];
}

void
early_drop(struct store *store, struct gtid gtid)
{
    struct early *early = early_find(store, gtid);
    if (early != NULL) {
        undo(store, early);
        forget(store->apply, (size_t)(early - store->apply->early));
    }
}

void
early_drop_older_terms(struct store *store, uint64_t term)
{
    struct apply_scratch *a = store->apply;
    for (size_t i = a->early_count; i-- > 0;) {
        if (a->early[i].gtid.term < term) {
            undo(store, &a->early[i]);
            forget(a, i);
        }
    }
}

bool
early_give_up(struct store *store)
{
    struct apply_scratch *a = store->apply;
    bool any = false;
    for (size_t i = 0; i < a->early_count; i++) {
        any = any || a->early[i].part_count > 0;
        undo(store, &a->early[i]);
    }
    return any;
}

void
early_forget_committed(struct store *store)
{
    struct apply_scratch *a = store->apply;
    for (size_t i = a->early_count; i-- > 0;) {
        if (a->early[i].commits) {
            forget(a, i);
        }
    }
}
