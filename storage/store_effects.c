/* store_effects.c: what transactions of other nodes did, repeated here (walk B): rows, tables
 * and indexes, under one local xid that nobody sees yet. Their share of hashes and row counts
 * is kept aside until they commit.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/discard.h"
#include "storage/snapshot/snapshots.h"
#include "storage/store_apply.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/sequences.h"

#include <inttypes.h>

struct ddl_list *
store__apply_ddl(struct store *store)
{
    return &store->apply->into->ddl;
}

void
foreign_add_delta(struct foreign *to, const struct txn_delta *delta)
{
    if (delta->body == NULL) {
        return;
    }
    body_add_pending(delta->body, delta->rows);
    for (size_t i = to->delta_count; i-- > 0;) {
        if (to->deltas[i].body == delta->body) {
            to->deltas[i].hash = hash128_add(to->deltas[i].hash, delta->hash);
            to->deltas[i].rows += delta->rows;
            return;
        }
    }
    GROW(to->deltas, to->delta_count, to->delta_capacity);
    to->deltas[to->delta_count++] = *delta;
}

static enum status
diverged(enum status status, const struct effect *effect, struct diag *diag)
{
    if (status == STATUS_NOT_FOUND) {
        if (diag != NULL) {
            diag_clear(diag);
        }
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the log changes storage object %" PRIu32
                         ", which does not exist here",
                         effect->object.v);
    }
    return status;
}

static enum status
apply_to_rows(struct store *store, const struct effect *effect, int64_t *patience_ns_io,
              struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    const struct table_view *view = objects_table_apply(store, a->into->xid, effect->object);
    if (view == NULL || view->table->kind != OBJECT_TABLE) {
        return diverged(STATUS_NOT_FOUND, effect, diag);
    }
    struct row_work work = {.applier = {.store = store,
                                        .xid = a->into->xid,
                                        .first_xid = a->into->xid,
                                        .view = view,
                                        .is_in_log_order = true},
                            .old = &a->old,
                            .patience_ns = *patience_ns_io,
                            .catalog_keys = &a->into->catalog_keys};
    struct txn_delta delta;
    TRY(diverged(store__apply_to_rows(&work, effect, &delta, diag), effect, diag));
    *patience_ns_io = work.patience_ns;
    foreign_add_delta(a->into, &delta);
    return STATUS_OK;
}

static enum status
apply_discard(struct store *store, const struct effect *effect, struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    struct hash128 change = {0};
    early_make_way(store, effect->object);
    const struct table_view *view = objects_table_apply(store, a->into->xid, effect->object);
    if (view == NULL || view->table->kind != OBJECT_TABLE) {
        return diverged(STATUS_NOT_FOUND, effect, diag);
    }
    struct heap heap = heap_of(store, view->table);
    TRY(discard_apply(&heap, a->into->xid, effect, &change, diag));
    foreign_add_delta(a->into, &(struct txn_delta){.body = heap.body, .hash = change});
    return STATUS_OK;
}

static enum status
apply_generation(struct store *store, const struct effect *effect, struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    struct generation *made;
    switch (effect->reason) {
    case GENERATION_CREATE:
        return objects_create_table(store, NULL, a->into->xid, effect->object, effect->bytes,
                                    &made, diag);
    case GENERATION_TRUNCATE:
    case GENERATION_REWRITE:
        return objects_replace_table(store, NULL, a->into->xid, effect->object,
                                     effect->reason == GENERATION_TRUNCATE, diag);
    case GENERATION_ALTER:
        return objects_alter(store, NULL, a->into->xid, effect->object, effect->bytes, diag);
    case GENERATION_SNAPSHOT:
        return snapshots_add(store, NULL, a->into->xid, effect, diag);
    }
    return STATUS_CORRUPT; /* the decoder lets no other through */
}

static enum status
apply_index(struct store *store, const struct effect *effect, struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    struct generation *index;
    gate_enter(store->pages);
    enum status status =
        objects_create_index(store, NULL, a->into->xid, effect->bytes, &index, diag);
    gate_leave(store->pages);
    TRY(diverged(status, effect, diag));
    return table_apply_index_build(store, a->into->xid, index->index_def, diag);
}

static enum status
apply_effect(struct store *store, const struct effect *effect, int64_t *patience_ns_io,
             struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    enum status status = STATUS_OK;
    switch (effect->kind) {
    case EFFECT_INSERT:
    case EFFECT_UPDATE:
    case EFFECT_DELETE:
    case EFFECT_INSERT_ROWS:
    case EFFECT_PIECE:
    case EFFECT_PIECES_END:
        return apply_to_rows(store, effect, patience_ns_io, diag);
    case EFFECT_DISCARD:
        return apply_discard(store, effect, diag);
    case EFFECT_BUILD_INDEX:
        early_make_way(store, effect->table);
        return apply_index(store, effect, diag);
    case EFFECT_NEW_GENERATION:
    case EFFECT_DROP:
    case EFFECT_SEQUENCE_SET:
        early_make_way(store, effect->object);
        gate_enter(store->pages);
        status = effect->kind == EFFECT_NEW_GENERATION ? apply_generation(store, effect, diag)
                 : effect->kind == EFFECT_DROP
                     ? objects_drop(store, NULL, a->into->xid, effect->object, diag)
                     : sequence_apply_set(store, a->into->xid, effect, diag);
        gate_leave(store->pages);
        return diverged(status, effect, diag);
    case EFFECT_MESSAGE:
        buf_bytes(&a->into->messages, effect->bytes);
        break;
    case EFFECT_SAVEPOINT:
    case EFFECT_WRITER:
    case EFFECT_ROLLBACK:
        break;
    }
    return status;
}

static bool
is_rolled_back(const struct apply_scratch *a, uint64_t number)
{
    size_t low = 0, high = a->rolled_back_count;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (a->rolled_back[middle] < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < a->rolled_back_count && a->rolled_back[low] == number;
}

enum status
store__next_effect(const struct store *store, struct effect_cursor *cursor,
                   struct effect *effect_out, struct diag *diag)
{
    for (;;) {
        TRY(effect_decode(&cursor->in, effect_out, diag));
        if (effect_out->kind == EFFECT_SAVEPOINT) {
            cursor->skips = is_rolled_back(store->apply, effect_out->number);
        } else if (effect_out->kind == EFFECT_WRITER) {
            cursor->writer = (uint32_t)effect_out->number;
        } else if (!cursor->skips && effect_out->kind != EFFECT_ROLLBACK) {
            effect_out->writer = cursor->writer;
            return STATUS_OK;
        }
    }
}

enum status
store__apply_effects(struct store *store, struct slice effects, struct diag *diag)
{
    struct effect_cursor cursor = {.in = reader_make(effects)};
    int64_t patience_ns = ROOM_PATIENCE_NS;
    const bool spreads = spread_begin(store, effects.size);
    for (;;) {
        struct effect effect;
        enum status status = store__next_effect(store, &cursor, &effect, diag);
        if (status == STATUS_OK && spreads && spread_add(store, store->apply->into, &effect)) {
            continue;
        }
        TRY(status == STATUS_NOT_FOUND ? STATUS_OK : status);
        TRY(spreads ? spread_run(store, diag) : STATUS_OK);
        if (status == STATUS_NOT_FOUND) {
            return STATUS_OK;
        }
        store_pause_for_room(store, &patience_ns);
        TRY(apply_effect(store, &effect, &patience_ns, diag));
    }
}

enum status
store__read_part(struct store *store, struct gtid gtid, uint64_t index,
                 struct slice *effects_out, struct diag *diag)
{
    struct buf *part = &store->apply->part;
    ASSERT(store->options.read_entry != NULL);
    buf_clear(part);
    TRY(part_copies_read(store, index, part, diag));
    struct entry_view view;
    TRY(entry_decode(buf_slice(part), &view, diag));
    struct gtid owner = {0};
    if (view.kind == ENTRY_TXN_PART) {
        TRY(txn_part_decode(view.payload, &owner, effects_out, diag));
    }
    if (view.kind != ENTRY_TXN_PART || !gtid_equal(gtid, owner)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "log entry %" PRIu64 " is not a part of the transaction that names it",
                         index);
    }
    return STATUS_OK;
}

static int
compare_u64(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return x < y ? -1 : x > y;
}

static enum status
broken_list(struct diag *diag)
{
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                     "transaction record with a broken list");
}

enum status
store__note_rolled_back(struct apply_scratch *a, struct slice numbers, struct diag *diag)
{
    struct reader in = reader_make(numbers);
    a->rolled_back_count = 0;
    while (!in.failed && reader_left(&in) > 0) {
        GROW(a->rolled_back, a->rolled_back_count, a->rolled_back_capacity);
        a->rolled_back[a->rolled_back_count++] = read_varint(&in);
    }
    if (a->rolled_back_count > 1) {
        qsort(a->rolled_back, a->rolled_back_count, sizeof(*a->rolled_back), compare_u64);
    }
    return in.failed ? broken_list(diag) : STATUS_OK;
}

/* All but the first `applied` ones. */
static enum status
apply_parts(struct store *store, const struct txn_record *record, size_t applied,
            struct diag *diag)
{
    struct reader parts = reader_make(record->parts);
    while (!parts.failed && reader_left(&parts) > 0) {
        uint64_t index = read_varint(&parts);
        struct slice effects = {0};
        if (applied > 0) {
            applied--;
        } else if (!parts.failed) {
            TRY(store__read_part(store, record->gtid, index, &effects, diag));
            TRY(store__apply_effects(store, effects, diag));
        }
    }
    return parts.failed || applied > 0 ? broken_list(diag) : STATUS_OK;
}

enum status
store__apply_record(struct store *store, const struct txn_record *record, struct diag *diag)
{
    struct apply_scratch *a = store->apply;
    struct early *early = early_find(store, record->gtid);
    TRY(store__note_rolled_back(a, record->rolled_back, diag));
    if (early != NULL && a->rolled_back_count > 0 && a->rolled_back[0] <= early->savepoint) {
        early_drop(store, record->gtid);
        early = NULL;
    }
    a->into = &a->entry;
    if (early != NULL) {
        early->commits = true;
        a->into = &early->foreign;
    }
    if (a->into->xid.v == 0) {
        a->into->xid = xids_assign(&store->xids);
    }
    TRY(apply_parts(store, record, early == NULL ? 0 : early->part_count, diag));
    TRY(store__apply_effects(store, record->effects, diag));
    store__take_messages(a, buf_slice(&a->into->messages));
    buf_deinit(&a->into->messages);
    return STATUS_OK;
}

/* ---- undoing it ---- */

static void
count_undone_rows(void *arg, struct generation *g)
{
    const struct foreign *foreign = arg;
    for (size_t i = 0; i < foreign->delta_count; i++) {
        struct txn_delta *delta = &foreign->deltas[i];
        if (delta->body == g->body || delta->body == body_pieces(g->body)) {
            body_settle_pending(delta->body, delta->rows, false);
            delta->rows = 0; /* generations share bodies */
        }
    }
}

void
foreign_undo(struct store *store, struct foreign *foreign)
{
    ddl_undo(store, &foreign->ddl, 0);
    if (foreign->xid.v != 0) {
        gate_enter(store->pages);
        xids_set(&store->xids, foreign->xid, XID_VALUE_ABORTED);
        gate_leave(store->pages);
    }
    /* Bodies are looked up: a table may have been dropped and freed since its early work. */
    if (foreign->delta_count > 0) {
        mutex_lock(&store->objects.mu);
        objects_foreach(store, count_undone_rows, foreign);
        mutex_unlock(&store->objects.mu);
    }
    foreign->xid.v = 0;
    foreign->delta_count = 0;
    catalog_keys_clear(&foreign->catalog_keys);
    buf_deinit(&foreign->messages);
}

void
foreign_free(struct foreign *foreign)
{
    free(foreign->ddl.items);
    free(foreign->deltas);
    buf_deinit(&foreign->messages);
}
