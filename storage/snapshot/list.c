/* list.c: named snapshots as storage objects: create, drop, find. See named_snapshot.h.
 *
 * The definition of such an object is the time of creation (u64) and the name.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/snapshot/snapshot_internal.h"
#include "storage/store_shared.h"

#include <stdlib.h>

/* Only locked: no catalog has this id. */
#define SNAPSHOT_LIST_ID ((struct object_id){CATALOG_OBJECT_ID_END - 1})

/* ---- looking ---- */

struct listing {
    struct txn *txn;
    enum view_mode mode;
    struct buf found; /* struct named_snapshot */
};

static void
add_if_seen(void *arg, struct generation *g)
{
    struct listing *listing = arg;
    struct txn *txn = listing->txn;
    if (g->kind != OBJECT_SNAPSHOT ||
        objects_find(txn_store(txn), txn, (struct xid){0}, listing->mode, g->id) != g) {
        return;
    }
    struct reader in = reader_make(g->definition);
    struct named_snapshot snapshot = {.id = g->id,
                                      .created_us = (int64_t)read_u64(&in),
                                      .position = g->created_csn.v,
                                      .hash = g->body->snapshot.hash,
                                      .is_new = g->body->snapshot.awaits_pin};
    memcpy(snapshot.name, in.next, MIN(reader_left(&in), sizeof(snapshot.name) - 1));
    buf_append(&listing->found, &snapshot, sizeof(snapshot));
}

/* The caller frees the list. */
static struct named_snapshot *
list_seen(struct txn *txn, enum view_mode mode, unsigned *count_out)
{
    struct listing listing = {.txn = txn, .mode = mode};
    mutex_lock(&txn_store(txn)->objects.mu);
    objects_foreach(txn_store(txn), add_if_seen, &listing);
    mutex_unlock(&txn_store(txn)->objects.mu);
    *count_out = (unsigned)(listing.found.size / sizeof(struct named_snapshot));
    struct named_snapshot *list = calloc(*count_out + 1, sizeof(*list));
    ASSERT(list != NULL);
    if (*count_out > 0) {
        memcpy(list, listing.found.data, listing.found.size);
    }
    buf_deinit(&listing.found);
    return list;
}

static int
by_id(const void *a, const void *b)
{
    const struct named_snapshot *x = a, *y = b;
    return (x->id.v > y->id.v) - (x->id.v < y->id.v);
}

struct named_snapshot *
named_snapshots_list(struct txn *txn, struct arena *arena, unsigned *count_out)
{
    struct named_snapshot *list = list_seen(txn, VIEW_READ, count_out);
    struct named_snapshot *kept = arena_array(arena, struct named_snapshot, *count_out + 1);
    qsort(list, *count_out, sizeof(*list), by_id); /* ids are drawn under the list's lock */
    memcpy(kept, list, *count_out * sizeof(*list));
    free(list);
    return kept;
}

enum status
named_snapshot_find(struct txn *txn, const char *name, struct named_snapshot *snapshot_out,
                    struct diag *diag)
{
    unsigned count = 0, at = 0;
    struct named_snapshot *list = list_seen(txn, VIEW_WRITE, &count);
    while (at < count && strcmp(list[at].name, name) != 0) {
        at++;
    }
    *snapshot_out = list[at]; /* zeros behind the last one */
    free(list);
    if (at < count) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
              "snapshot \"%s\" does not exist", name);
    diag_hint(diag, "SELECT * FROM v$snapshots lists the snapshots.");
    return STATUS_NOT_FOUND;
}

bool
named_snapshot_exists(struct store *store, struct object_id id)
{
    mutex_lock(&store->objects.mu);
    const struct generation *g = objects_find(store, NULL, (struct xid){0}, VIEW_WRITE, id);
    bool exists = g != NULL && g->kind == OBJECT_SNAPSHOT;
    mutex_unlock(&store->objects.mu);
    return exists;
}

/* ---- changing ---- */

enum status
named_snapshots_lock(struct txn *txn, struct diag *diag)
{
    return table_lock(txn, SNAPSHOT_LIST_ID, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE, LOCK_WAIT,
                      diag);
}

enum status
snapshots_add(struct store *store, struct txn *txn, struct xid xid, const struct effect *effect,
              struct diag *diag)
{
    if (effect->bytes.size <= sizeof(uint64_t)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "snapshot %u has no name", effect->object.v);
    }
    return objects_create_unpaged(store, txn, xid, effect->object, effect->bytes,
                                  body_new(OBJECT_SNAPSHOT), diag);
}

static enum status
check_new_name(struct txn *txn, const char *name, struct diag *diag)
{
    struct named_snapshot other;
    if (strlen(name) >= SNAPSHOT_NAME_BYTES) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_NAME_TOO_LONG,
                  "the name of the snapshot is too long");
        diag_hint(diag, "Use at most %u bytes.", SNAPSHOT_NAME_BYTES - 1);
        return STATUS_INVALID;
    }
    if (named_snapshot_find(txn, name, &other, NULL) == STATUS_OK) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                  "snapshot \"%s\" already exists", name);
        diag_hint(diag, "Choose another name, or drop the old one with DROP SNAPSHOT.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

enum status
named_snapshot_create(struct txn *txn, const char *name, struct diag *diag)
{
    struct store *store = txn_store(txn);
    struct effect effect = {.kind = EFFECT_NEW_GENERATION, .reason = GENERATION_SNAPSHOT};
    TRY(check_new_name(txn, name, diag));
    TRY(object_id_next(txn, &effect.object, diag));
    struct buf definition = BUF_EMPTY;
    buf_u64(&definition, (uint64_t)clock_wall_us(store->env->clock));
    buf_append_text(&definition, name);
    effect.bytes = buf_slice(&definition);
    struct xid xid;
    gate_enter(store->pages);
    enum status status = txn_write_xid(txn, &xid, diag);
    if (status == STATUS_OK) {
        status = snapshots_add(store, txn, xid, &effect, diag);
    }
    if (status == STATUS_OK) {
        txn_log_effect(txn, &effect);
    }
    gate_leave(store->pages);
    buf_deinit(&definition);
    return status;
}

enum status
named_snapshot_drop(struct txn *txn, const char *name, struct diag *diag)
{
    struct named_snapshot snapshot;
    TRY(named_snapshot_find(txn, name, &snapshot, diag));
    return object_drop(txn, snapshot.id, diag);
}
